"""The census of the unfinished runs in this node's shards.

Any number of runs can sleep or wait for a signal. Those of a shard are therefore counted only once
after the node has acquired it, and the node's commits then keep that number current. Commits and
pages are both operations of the writer, so each page is exact. The other runs are work in progress
or faults, and each census counts them again.
"""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.store.interface import Address, Positions
from meshrt.durable.store.queries import run_counts, run_index
from meshrt.durable.store.shard_pages import LAST_KEY
from meshrt.durable.store.shards import shard_of, shards_of
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.record import FINISHED, PUBLIC_STATES, WAITING
from meshrt.process.core.run_state import RunLocal

_STATES: Final = [state for state in PUBLIC_STATES if state not in FINISHED]


@dataclass
class _Waiting:
    """The waiting runs of one shard whose keys are at most `counted_to`.

    Attributes:
        epoch: The claim under which the number stays current, or None if it does not.
    """

    type: str
    epoch: int | None
    runs: int = 0
    counted_to: bytes = b""


class RunCensus:
    """The census for `driver`. It replaces that of an earlier driver.

    Attributes:
        runs: The last complete numbers, by entity type and stored state.
        counts: The pages of the last complete census, except for the waiting runs.
    """

    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self.runs: Counter[tuple[str, str]] = Counter()
        self.counts: list[run_counts.RunCount] = []
        self._waiting: dict[str, _Waiting] = {}
        # The positions of the running census for each state that it has not finished.
        self._passes: dict[str, Positions] = {}
        self._pages: list[run_counts.RunCount] = []
        _current.value = self

    async def count_page(self, store: SqlStore, should_count: Callable[[str], bool]) -> bool:
        """Take the next step, and return whether the census is complete. Raises `StoreError`."""
        if self._passes:
            await self._read(store, next(iter(self._passes)))
        else:
            self._plan(await run_index.lanes(store, _STATES), should_count)
        self._passes = {state: after for state, after in self._passes.items() if after}
        if self._passes:
            return False
        self.counts = self._pages
        self._pages = []
        self.runs = Counter()
        for count in self.counts:
            self.runs[count.type, count.state] += count.size
        for waiting in self._waiting.values():
            self.runs[waiting.type, WAITING] += waiting.runs
        return True

    def _plan(self, lanes: list[run_index.Lane], should_count: Callable[[str], bool]) -> None:
        driver = self._driver
        known = self._waiting
        self._waiting = {}
        passes: dict[str, dict[str, tuple[str, bytes]]] = {state: {} for state in _STATES}
        for type_, state in lanes:
            for shard in filter(should_count, shards_of(type_)):
                if state == WAITING:
                    epoch = driver.epochs.get(shard)
                    if epoch is not None and shard in known and known[shard].epoch == epoch:
                        self._waiting[shard] = known[shard]
                        continue
                    # The previous owner may still commit the turns that it has pinned.
                    self._waiting[shard] = _Waiting(
                        type_, None if driver.membership.pins else epoch
                    )
                passes[state][shard] = state, b""
        self._passes = {**passes}

    async def _read(self, store: SqlStore, state: str) -> None:
        before = self._passes[state]
        counts, after = await run_counts.count_page(store, before)
        self._passes[state] = after
        if state != WAITING:
            self._pages += counts
            return
        for count in counts:
            self._waiting[count.shard].runs += count.size
        for shard in before:
            _, self._waiting[shard].counted_to = after.get(shard, (state, LAST_KEY))


_current: Final[RunLocal[RunCensus]] = RunLocal()


def _waiting_of(address: Address) -> _Waiting | None:
    census = _current.value
    return None if census is None else census._waiting.get(shard_of(*address))


def note_wait(address: Address, change: int) -> None:
    """Record the commit with which a run has begun (1) or stopped (-1) to wait."""
    _, key = address
    if (waiting := _waiting_of(address)) and key <= waiting.counted_to:
        waiting.runs += change


def note_deletion(address: Address) -> None:
    """Count a shard again, because an operator has deleted a run whose state is unknown."""
    if waiting := _waiting_of(address):
        waiting.epoch = None
