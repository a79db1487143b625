"""The count of the states whose rows a version of a view has not written."""

from typing import Final

from meshrt.durable.entities.views.fill import REST_FACTOR
from meshrt.durable.entities.writer import Clock
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.queries.view_catalogue import Count, Entry
from meshrt.durable.store.tables import SqlStore

# The seconds until the first count, and at least between two counts.
_FIRST_COUNT: Final = 1.0
_COUNT_INTERVAL: Final = 5.0


class Census:
    """The repeated count of the states of `view`, one page at a time.

    Attributes:
        count: The last complete count, or None.
        due: The monotonic time of the next page.
    """

    def __init__(self, store: SqlStore, clock: Clock, view: Entry) -> None:
        self._store = store
        self._clock = clock
        self.view = view
        self.count: Count | None = None
        self.due = clock.now() + _FIRST_COUNT
        self._partial = Count()
        self._duration = 0.0

    async def count_page(self) -> Count | None:
        """Count the next page of states, and return the count if it is complete."""
        started_at = self._clock.now()
        count = await view_catalogue.count_page(self._store, self.view, self._partial)
        now = self._clock.now()
        self._duration += now - started_at
        self._partial = count
        if count.start is not None:
            return None
        self.due = now + max(_COUNT_INTERVAL, REST_FACTOR * self._duration)
        self.count = count
        self._partial = Count()
        self._duration = 0.0
        return count
