"""The first step of the admission. Only a program that has a schema imports the check."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from meshrt.entities.admission import Candidate, Round
from meshrt.entities.schemas.tasks import Rounds, Task
from meshrt.entities.store.tables import SqlStore
from meshrt.schema.registry import SCHEMA_TEXTS, current_schema
from meshrt.system.settings import SCHEMA_CHECK

BEFORE_SEARCH: Final[list[Callable[[], None]]] = []
"""Functions that add sources to the search. A start calls them only if it may read rows."""


class SchemaStep:
    """The `admission.Step` that admits the running program's schema to `store`."""

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._admitted: object = None

    def __call__(self, candidate: Candidate) -> Round:
        return Rounds(self._run(candidate))

    def _run(self, candidate: Candidate) -> Task[None]:
        if not SCHEMA_TEXTS:
            # The program has only leases or clustered work, whose data the runtime defines.
            return
        from meshrt.entities.schemas.start_up import admit

        build = current_schema()
        # Another step may repeat the admission, which must not stop a member that already runs.
        if (candidate.member, build) == self._admitted:
            return
        only_warns = SCHEMA_CHECK.text() == "warn"
        yield from admit(
            self._store, build, candidate, only_warns=only_warns, before_search=BEFORE_SEARCH
        )
        self._admitted = candidate.member, build
