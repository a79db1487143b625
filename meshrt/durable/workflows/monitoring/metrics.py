"""The metrics of workflows that are read at a scrape: the unfinished runs, and the slots."""

from collections import Counter
from collections.abc import Callable, Iterator
from math import inf
from typing import Final

from meshrt.durable.entities.interface.runtime import current_driver
from meshrt.durable.store.interface import Store
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.monitoring.census import RunCensus
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules.controls import PAUSE, split_control_name
from meshrt.durable.workflows.rules.record import (
    FINISHED,
    PUBLIC_STATES,
    QUEUED,
    SETTLED,
    queue_of,
    short_name,
)
from meshrt.durable.workflows.rules.slots import Slots
from meshrt.process.observe import runtime_metrics as metrics

_STATUSES: Final = [
    status for status in dict.fromkeys(PUBLIC_STATES.values()) if status not in FINISHED
]


class RunTally:
    """The `Tally` of the unfinished runs, for the current driver."""

    def __init__(self, slots: Slots) -> None:
        self._slots = slots
        self._driver = current_driver()
        self._census = RunCensus(self._driver)
        # The runs by entity type and status, and the time of the oldest queued run of each type.
        self._runs: Counter[tuple[str, str]] = Counter()
        self._oldest: dict[str, float] = {}
        # The same by the kind and the name of a queue. A queue that has emptied keeps its series.
        self._queues: dict[tuple[str, str], tuple[int, float]] = {}

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        assert isinstance(store, SqlStore)
        if not await self._census.count_page(store, should_count):
            return False
        self._runs = Counter()
        self._oldest = {}
        self._queues = dict.fromkeys(self._queues, (0, inf))
        for (type_, state), runs in self._census.runs.items():
            self._runs[type_, PUBLIC_STATES[state]] += runs
        for count in self._census.counts:
            if PUBLIC_STATES[count.state] == QUEUED:
                self._oldest[count.type] = min(self._oldest.get(count.type, inf), count.since)
                queue = queue_of(count.type, count.state, count.queue)
                depth, oldest = self._queues.get(queue, (0, inf))
                self._queues[queue] = depth + count.size, min(oldest, count.since)
        return True

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        yield metrics.WORKFLOW_SLOT_LIMIT, (), self._slots.limit
        for (kind, queue), (depth, oldest) in self._queues.items():
            yield metrics.WORKFLOW_QUEUE_DEPTH, (kind, short_name(queue)), depth
            yield metrics.WORKFLOW_QUEUE_WAIT, (kind, short_name(queue)), age(oldest)
        for setting, paused in map(split_control_name, self._driver.membership.controls):
            if setting == PAUSE:
                yield metrics.WORKFLOW_PAUSED, (short_name(paused),), 1
        for type_ in dict.fromkeys([*WORKFLOWS, *(type_ for type_, _ in self._runs)]):
            name = short_name(type_)
            for status in _STATUSES:
                yield metrics.WORKFLOW_UNFINISHED, (name, status), self._runs[type_, status]
            yield metrics.WORKFLOW_QUEUE_AGE, (name,), age(self._oldest.get(type_, inf))
            yield metrics.WORKFLOW_SLOTS, (name,), self._slots.used_by(type_)
            # `increase` would miss the first event of a series that does not start at zero.
            yield metrics.WORKFLOW_MISMATCHES, (name,), 0
            yield metrics.WORKFLOW_UNREAD_SIGNALS, (name,), 0
            for event in ("started", "failed", *SETTLED):
                yield metrics.WORKFLOW_RUNS, (name, event), 0
