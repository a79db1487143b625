"""The expiry of the finished runs in this node's shards.

The index of runs has each expiry, so a run needs no stored timer. A node keeps only the earliest
expiry of each shard in memory. It reads that when it acquires the shard, and learns the rest from
its own commits. An idle node therefore reads nothing.

The turn of a record makes the decision. A run that must stay gets a later expiry. That applies to a
run with pages of watchers, and to a child, which asks its parent or starter once in each retention
time. If a run or the store fails, the pass continues, and repeats that shard later.
"""

from collections.abc import Generator, Iterable, Sequence
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.durable.entities.interface.runtime import CallFailed, Driver, current_driver
from meshrt.durable.store.interface import StoreError, decode_key
from meshrt.durable.store.queries import run_expiry
from meshrt.durable.workflows import client
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address
from meshrt.durable.workflows.rules.requests import CheckExpiry
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE

# The milliseconds after which a shard is tried again if the store or one of its runs has failed.
_RETRY_DELAY: Final = 60_000

_SHARD_PREFIX: Final = f"shard:{TYPE_PREFIX}"


class Expiry:
    """The expiry for `driver`, which it attaches itself to."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        # The wall-clock time of the next pass over each shard, and the earliest of these.
        self._times: dict[str, float] = {}
        self._due = inf
        self._rests_until = 0.0
        self._is_running = False
        self._expect_now(driver.epochs)
        driver.on_snapshot.append(lambda: self._expect_now(driver.acquired))
        driver.after_step.append(self._start_if_due)
        driver.idle_checks.append(lambda: not (self._is_running or self._is_due()))
        driver.due_times.append(("expiry of finished runs", self._due_time))

    def expect(self, shard: str, time: float) -> None:
        """Plan a pass over a shard for a wall-clock time, unless an earlier one is planned."""
        self._times[shard] = min(self._times.get(shard, inf), time)
        self._due = min(self._due, time)

    def _expect_now(self, shards: Iterable[str]) -> None:
        for shard in shards:
            if shard.startswith(_SHARD_PREFIX):
                self.expect(shard, 0)

    def _due_time(self) -> float:
        # An open query would keep a program alive that cannot reach the store.
        return self._due if self.driver.is_open and not self.driver.store_error else inf

    def _is_due(self) -> bool:
        return self._due <= self.driver.clock.wall() and self._due_time() < inf

    def _start_if_due(self) -> None:
        if not self._is_running and self._is_due() and monotonic() >= self._rests_until:
            self._is_running = True
            spawn(self._run_pass).at_exit(self._after_pass)

    def _after_pass(self, _process: Process) -> None:
        self._is_running = False
        # The runs of a heartbeat share a pass. `Entity.advance` would wait for that at each stop.
        if not TEST_MODE.is_active:
            self._rests_until = monotonic() + self.driver.settings.heartbeat
        self.driver.notify()

    def _run_pass(self, me: Process) -> Generator[Any, Any]:
        driver = self.driver
        now = driver.clock.wall()
        times = self._times
        shards = [shard for shard, time in times.items() if time <= now and shard in driver.epochs]
        self._times = {shard: time for shard, time in times.items() if time > now}
        self._due = min(self._times.values(), default=inf)
        expiries = dict.fromkeys(shards, now)
        try:
            with suppress(StoreError):
                after = run_expiry.start_of(shards)
                while after and driver.is_open:
                    find = partial(run_expiry.due_runs, now=now, after=after)
                    runs, after = yield from driver.query(me, find, client.TIMEOUT)
                    yield from self._check_all(me, runs)
                find_first = partial(run_expiry.first_runs, shards=shards)
                runs = yield from driver.query(me, find_first, client.TIMEOUT)
                expiries = {run.shard: run.expiry for run in runs}
        finally:
            for shard, time in expiries.items():
                self.expect(shard, time if time > now else now + _RETRY_DELAY)

    def _check_all(
        self, me: Process, runs: Sequence[run_expiry.FinishedRun]
    ) -> Generator[Any, Any]:
        """Send the requests of a page at once, so that they share loads and commits."""
        left = len(runs)

        def count(_process: Process) -> None:
            nonlocal left
            left -= 1
            if not left:
                me.resume(self, None)

        for run in runs:
            spawn(self._check, run).at_exit(count)
        if runs:
            me.awaiting = self
            yield

    def _check(self, me: Process, run: run_expiry.FinishedRun) -> Generator[Any, Any]:
        # A run that fails stays in the index, and `meshc store verify` reports a damaged one.
        with suppress(CallFailed, ValueError):
            address = Address(run.type, str(decode_key(run.key)))
            yield from client.send(me, self.driver, address, CheckExpiry())


_expiry: Final[RunLocal[Expiry]] = RunLocal()


def current_expiry() -> Expiry:
    """Return the expiry of the current driver, and start both if necessary."""
    driver = current_driver()
    if _expiry.value is None or _expiry.value.driver is not driver:
        _expiry.value = Expiry(driver)
    return _expiry.value
