"""The search for the runs in this node's shards that a deployment lets continue.

A stranded run is offered to each new host. If a body uses `Workflow.accept_duration`, each run that
waits under another version is replayed once, because its deadline may now be earlier. The index
shows what remains, so a crash loses nothing.
"""

from collections.abc import Generator
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.store.queries import run_index
from meshrt.durable.workflows import client
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules.record import BLOCKED, STRANDED, WAITING
from meshrt.process.core.process import Process

# The seconds after a full page, which leave most of the node's time to its other runs.
_PAUSE: Final = 0.75


class Revisits:
    """The search of `driver`.

    Attributes:
        due: The monotonic time of the next page, or `inf` if the search is complete.
    """

    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self._cursors: dict[run_index.Lane, tuple[int, bytes]] = {}
        self.restart()

    def restart(self) -> None:
        """Search again, because the members or this node's shards have changed."""
        self._is_outdated = True
        self.due = 0.0

    def next_page(self, me: Process) -> Generator[Any, Any, list[run_index.IndexedRun]]:
        """Return the next runs that need a `Revisit`. Raises `Stopped`."""
        runs = []
        if self._is_outdated:
            self._is_outdated = False
            yield from self._find_lanes(me)
        else:
            runs = yield from self._read(me, next(iter(self._cursors)))
        pause = _PAUSE if len(runs) == run_index.PAGE_SIZE else 0.0
        self.due = monotonic() + pause if self._cursors or self._is_outdated else inf
        return runs

    def _find_lanes(self, me: Process) -> Generator[Any, Any]:
        lanes = yield from client.query(
            me, self._driver, partial(run_index.lanes, states=[BLOCKED])
        )
        for type_, workflow in [*WORKFLOWS.items()]:
            if workflow.version.accepts_durations:
                lanes.append(run_index.Lane(type_, WAITING))
        self._cursors = {lane: (-1, b"") for lane in lanes if lane.type in WORKFLOWS}

    def _read(
        self, me: Process, lane: run_index.Lane
    ) -> Generator[Any, Any, list[run_index.IndexedRun]]:
        is_blocked = lane.state == BLOCKED
        find = partial(
            run_index.waiting_runs,
            member=self._driver.membership.me.id,
            lane=lane,
            after=self._cursors.pop(lane),
            cohort=STRANDED if is_blocked else WORKFLOWS[lane.type].version.digest,
            is_excluded=not is_blocked,
        )
        runs = yield from client.query(me, self._driver, find)
        if len(runs) == run_index.PAGE_SIZE:
            self._cursors[lane] = runs[-1].since, runs[-1].key
        return runs
