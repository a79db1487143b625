"""The metrics of workflows that are read at a scrape: the unfinished runs, and the slots."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from math import inf
from typing import Final

from meshrt.observe import runtime_metrics as metrics
from meshrt.store.interface import Store
from meshrt.store.queries import run_index
from meshrt.store.tables import SqlStore
from meshrt.workflows.registry import WORKFLOWS
from meshrt.workflows.rules.record import (
    FINISHED,
    PUBLIC_STATES,
    QUEUED,
    SETTLED,
    short_name,
)
from meshrt.workflows.rules.slots import Slots

_STATES: Final = [state for state in PUBLIC_STATES if state not in FINISHED]
_STATUSES: Final = [*dict.fromkeys(PUBLIC_STATES[state] for state in _STATES)]


class RunTally:
    """The `Tally` of the unfinished runs. It never reads the many finished ones."""

    def __init__(self, slots: Slots) -> None:
        self._slots = slots
        # The runs by entity type and status, and the time of the oldest queued run of each type.
        self._runs: Counter[tuple[str, str]] = Counter()
        self._oldest: dict[str, float] = {}
        self._rewind()

    def _rewind(self) -> None:
        self._partial_runs: Counter[tuple[str, str]] = Counter()
        self._partial_oldest: dict[str, float] = {}
        self._states = list(_STATES)
        self._after: run_index.Position | None = None

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        assert isinstance(store, SqlStore)
        status = PUBLIC_STATES[self._states[-1]]
        oldest = self._partial_oldest
        counts, self._after = await run_index.count_page(store, self._states[-1], self._after)
        for type_, shard, runs, since in counts:
            if should_count(shard):
                self._partial_runs[type_, status] += runs
                if status == QUEUED:
                    oldest[type_] = min(oldest.get(type_, inf), since)
        if self._after is None:
            self._states.pop()
        if self._states:
            return False
        self._runs = self._partial_runs
        self._oldest = oldest
        self._rewind()
        return True

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        yield metrics.WORKFLOW_SLOT_LIMIT, (), self._slots.limit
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
