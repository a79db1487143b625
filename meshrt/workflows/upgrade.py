"""The search for the unfinished calls to which Mesh 0.3.0 may have given nested keys.

A record does not show whether its step has called another one, so the compiler selects the steps.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from meshrt import log
from meshrt.entities.interface.schemas import History, complete
from meshrt.schema.registry import current_schema
from meshrt.store.interface import StateRow, decode_key
from meshrt.store.queries import row_pages, run_lists
from meshrt.store.tables import SqlStore
from meshrt.terms.stored import UnreadableState, decode_term
from meshrt.workflows.rules.record import FINISHED, Record, short_name

ADVICE: Final = (
    "let these calls finish before you change the keys in their steps, or they may repeat their "
    "effects. See `meshc explain E0088`"
)

# The number of calls that a node logs.
_MAX_LOGGED: Final = 100


async def calls_with_nested_keys(store: SqlStore, steps: set[str]) -> list[str]:
    """Describe the calls of the `steps`, which are stored names. Raises `StoreError`."""
    records, _ = row_pages.runs_except(FINISHED)
    lines: list[str] = []
    for type_ in await run_lists.run_types(store) if steps else ():
        after: Sequence[object] = ()
        while (page := await row_pages.read_page(store, records, type_, after, set(), steps)).end:
            after = page.end
            for row in page.rows:
                assert isinstance(row, StateRow)
                # `meshc store verify` reports a damaged row.
                with suppress(UnreadableState, ValueError):
                    record = Record.from_stored(decode_term(row.state or b""))
                    if record.has_old_keys and record.operation and record.operation.name in steps:
                        lines.append(
                            f"the run {short_name(type_)} `{decode_key(row.key)}` reached "
                            f"`{record.operation}` under Mesh 0.3.0, and may have used nested "
                            "idempotency keys"
                        )
    return lines


async def log_nested_keys(store: SqlStore, steps: set[str]) -> None:
    """Log the first `calls_with_nested_keys` as warnings."""
    if lines := await calls_with_nested_keys(store, steps):
        for line in *lines[:_MAX_LOGGED], f"{ADVICE}. `meshc compat` lists all {len(lines)}":
            log.write("warning", line, logger="mesh.workflows")


async def may_have_changed_keys(store: SqlStore, step: str) -> bool:
    """Return whether an earlier build had `step`, and another step that this build lacks.

    The former may have called the latter, and may now build its own keys. Raises `StoreError`.
    """
    history = History(store)
    await complete(history.read())
    own = current_schema().steps.keys()
    return any(step in old.steps and old.steps.keys() - own for old in history.schemas.values())
