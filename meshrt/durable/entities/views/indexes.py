"""The upkeep of the indexes of a view's table, which has those of all builds that write it.

The member with the lowest id compares them with the database's, and makes the changes.
"""

from collections.abc import Callable
from math import inf
from typing import Final

from meshrt.durable.entities.writer import Clock
from meshrt.durable.store.interface import Index, StoreError
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.queries.view_catalogue import Entry
from meshrt.durable.store.tables import SqlStore

_SUBJECT: Final = "the indexes of the view"

# The shortest rest between two steps, in seconds, in which other nodes can commit.
_REST: Final = 0.02

# The seconds after which a change is logged.
_REPORT_DELAY: Final = 5.0

# The seconds until a failed change is first tried again.
_FIRST_RETRY: Final = 1.0

_MAX_RETRY: Final = 600.0
"""The delay before a node retries a failed creation or removal of an `@index`, which doubles from 1
second.

Limit (views, seconds): The delay stops growing. The attempts continue without a limit.
"""


class IndexChange:
    """The steps that give the table of `view` exactly the indexes `wanted`.

    Attributes:
        due: The monotonic time of the next step, or `inf` after the last one.
        has_failed: Whether a step has failed.
        versions: The ids of the table's versions that the member has seen.
    """

    def __init__(
        self,
        store: SqlStore,
        clock: Clock,
        log: Callable[[str], None],
        view: Entry,
        wanted: set[Index],
    ) -> None:
        self._store = store
        self._clock = clock
        self._log = log
        self.view = view
        self.wanted = wanted
        self.due = clock.now()
        self.has_failed = False
        self.versions: set[int] = set()
        self._report_at = self.due + _REPORT_DELAY
        self._retry_delay = _FIRST_RETRY

    async def step(self) -> None:
        """Take the next step. Raises `StoreError` if its outcome cannot be recorded."""
        started_at = self._clock.now()
        try:
            is_done = await view_catalogue.change_indexes(self._store, self.view, self.wanted)
        except StoreError as error:
            self.has_failed = True
            self.due = self._clock.now() + self._retry_delay
            self._retry_delay = min(2 * self._retry_delay, _MAX_RETRY)
            await self._report(f"cannot be changed: {error}")
            return
        now = self._clock.now()
        if is_done:
            if self._report_at == inf or self.view.problem.startswith(_SUBJECT):
                await view_catalogue.record_problem(self._store, self.view, "")
            if self._report_at == inf:
                self._log(f"{_SUBJECT} {self.view.name} are complete")
        self.due = inf if is_done else now + max(_REST, now - started_at)
        if not is_done and now >= self._report_at:
            await self._report("are being changed")

    async def _report(self, text: str) -> None:
        self._report_at = inf
        problem = f"{_SUBJECT} {self.view.name} {text}"
        self._log(problem)
        await view_catalogue.record_problem(self._store, self.view, problem)
