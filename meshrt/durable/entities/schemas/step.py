"""The first step of the admission, which imports the check of the schema on first use.

A Python call fails if a copy of a bound struct could lose an unknown field. A removed field stays
in the data, and must not cause that forever. A member with a bound struct therefore refreshes
`DISUSED_FIELDS`, which has the keys that only records without members declare.
"""

import time
from math import inf
from typing import Final

from meshrt.cluster.terms.codec import DISUSED_FIELDS
from meshrt.durable.entities.admission import Candidate, Round
from meshrt.durable.entities.schemas.code_check import CODE_CHECKS
from meshrt.durable.entities.schemas.tasks import Rounds, Task, complete
from meshrt.durable.schema.registry import SCHEMA_TEXTS, current_schema
from meshrt.durable.store.tables import SqlStore
from meshrt.system.settings import SCHEMA_CHECK
from meshrt.values import TYPES
lazy from meshrt.durable.entities.schemas.records import History
lazy from meshrt.durable.entities.schemas.start_up import admit

# The seconds between two updates of `DISUSED_FIELDS`.
_REFRESH_INTERVAL: Final = 5.0


class SchemaStep:
    """The `admission.Step` that admits the running program's schema to `store`.

    Attributes:
        refresh_at: The monotonic time at which `refresh` is due.
        continue_at: The same for `continue_checks`.
    """

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._admitted: object = None
        self._history: History | None = None
        self._unfinished: list[Rounds[None]] = []
        self.refresh_at = self.continue_at = inf

    def __call__(self, candidate: Candidate) -> Round:
        return Rounds(self._run(candidate))

    def _run(self, candidate: Candidate) -> Task[None]:
        if not SCHEMA_TEXTS:
            # The program has only leases or clustered work, whose data the runtime defines.
            return
        build = current_schema()
        checks = [create(self._store, candidate.log) for create in CODE_CHECKS]
        identity = candidate.member, build, [check.code for check in checks]
        # Another step may repeat the admission, which must not stop a member that already runs.
        if identity == self._admitted:
            return
        only_warns = SCHEMA_CHECK.text() == "warn"
        yield from admit(self._store, build, candidate, only_warns=only_warns, code_checks=checks)
        self._admitted = identity
        self._unfinished += [Rounds(check.rest) for check in checks if check.rest is not None]
        self.continue_at = 0.0 if self._unfinished else inf
        if any(hasattr(cls, "mesh_bound_class") for cls in [*TYPES.values()]):
            yield from self._find_disused_fields()

    async def continue_checks(self) -> None:
        """Run one round of the checks that have used up their time during the admission."""
        if (delay := await self._unfinished[0]()) is None:
            del self._unfinished[0]
        self.continue_at = time.monotonic() + (delay or 0) if self._unfinished else inf

    async def refresh(self) -> None:
        """Update `DISUSED_FIELDS`, because members may have joined or left."""
        await complete(self._find_disused_fields())

    def _find_disused_fields(self) -> Task[None]:
        history = self._history = self._history or History(self._store)
        yield from history.read()
        is_declared = {
            (name, field.key): record.is_live
            for record in sorted(history.records(), key=lambda record: record.is_live)
            for name, struct in record.schema.structs.items()
            for field in struct.fields.values()
        }
        disused = {field for field, is_live in is_declared.items() if not is_live}
        # Other threads read the set, so it is never emptied in between.
        DISUSED_FIELDS.intersection_update(disused)
        DISUSED_FIELDS.update(disused)
        self.refresh_at = time.monotonic() + _REFRESH_INTERVAL
