"""Pages: the rows in which a run keeps a list that is too long for its state."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface.runtime import current_driver
from meshrt.durable.entities.interface.turns import Refusal, current_turn
from meshrt.durable.store.interface import JournalRange, StoreError
from meshrt.durable.workflows.rules.positional import P, decode_parts
from meshrt.durable.workflows.storage import journals
from meshrt.process.core.process import Process


def read_page(
    me: Process, cls: type[P], stream: str, position: int, subject: str
) -> Generator[Any, Any, tuple[P, ...]]:
    """Return a committed page of the running turn's entity. Raises `Refusal`, with `subject`."""
    page = JournalRange(*current_turn("Workflow").address, stream, position, 1)
    try:
        rows = yield from journals.try_read(me, current_driver(), page)
        if not rows or rows[0].position != position:
            raise UnreadableState("it is missing")
        return decode_parts(cls, decode_term(journals.data_of(rows[0])))
    except (StoreError, UnreadableState) as error:
        raise Refusal(f"a page of {subject} cannot be read: {error}") from None
