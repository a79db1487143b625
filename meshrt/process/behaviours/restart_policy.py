"""Restart policy: a supervisor's decisions to restart children, stop them or escalate.

This module uses no processes and no clock. The supervisor process (`supervisor`) reports every
start and exit, and executes the `Plan` that is returned.

The strategies, restart types and restart intensity follow Erlang/OTP (Design Principles,
"Supervisor Behaviour"). The intensity is a sliding window: the supervisor fails after more than
`max_restarts` failures within `max_seconds`. A failure counts once, regardless of how many children
it restarts.
"""

from __future__ import annotations

from collections import OrderedDict, deque
from collections.abc import Callable, Iterable
from typing import Any

from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason


class Child:
    """A child specification and its current process.

    Attributes:
        start: The function that starts a process for the child and returns its pid. Only a
            template can have None.
        restart: The restart type: `permanent`, `transient` or `temporary`.
        shutdown: The milliseconds that the child has to exit before it is killed, or None to kill
            it immediately.
        pid: The child's process, or None while it is not running.
        starts: The number of times that the child has been started.
    """

    __slots__ = ("name", "pid", "restart", "shutdown", "start", "starts")

    pid: Pid | None
    starts: int

    def __init__(
        self, name: str, start: Callable[..., Any] | None, restart: str, shutdown: int | None
    ) -> None:
        self.name = name
        self.start = start
        self.restart = restart
        self.shutdown = shutdown
        self.pid = None
        self.starts = 0

    def copy(self) -> Child:
        """Return a new child with the same specification."""
        return Child(self.name, self.start, self.restart, self.shutdown)

    def wants_restart(self, reason: Reason) -> bool:
        """Return whether the child should be restarted after it exits with `reason`."""
        if self.restart == "transient":
            return reason.crashing
        return self.restart == "permanent"


class RestartIntensity:
    """A limit of `max_restarts` restarts within `seconds` seconds."""

    __slots__ = ("_times", "max_restarts", "seconds")

    def __init__(self, max_restarts: int, seconds: int) -> None:
        self.max_restarts = max_restarts
        self.seconds = seconds
        self._times: deque[float] = deque()

    def allows(self, now: float) -> bool:
        """Record a restart at `now` (seconds). Return False if it would exceed the limit."""
        times = self._times
        while times and times[0] < now - self.seconds:
            times.popleft()
        if len(times) >= self.max_restarts:
            return False
        times.append(now)
        return True

    def __str__(self) -> str:
        return f"{self.max_restarts} restarts in {self.seconds} seconds"


class Plan:
    """A supervisor's response to an exit: stop the children in `stop`, then start those in
    `start`.

    If `failure` is set, the supervisor exits with that reason instead of starting any child.
    """

    __slots__ = ("failure", "start", "stop")

    def __init__(
        self,
        stop: Iterable[Child] = (),
        start: Iterable[Child] = (),
        failure: str | None = None,
    ) -> None:
        self.stop = list(stop)
        self.start = list(start)
        self.failure = failure


class Supervision:
    """The children of one supervisor, in start order.

    With `simple_one_for_one`, the first declared child is only a template and is never started.
    """

    __slots__ = ("_children", "_of", "limit", "strategy", "template")

    template: Child | None

    def __init__(self, strategy: str, limit: RestartIntensity, children: Iterable[Child]) -> None:
        self.strategy = strategy
        self.limit = limit
        # Children are removed at any time, and lookups start at the front. A `dict` would have to
        # skip the deleted entries there.
        self._children = OrderedDict.fromkeys(children)
        self.template = None
        if strategy == "simple_one_for_one" and self._children:
            self.template = next(iter(self._children))
            self._children.clear()
        self._of: dict[Pid, Child] = {}

    @property
    def children(self) -> list[Child]:
        """All children, including those that are not running."""
        return list(self._children)

    def add(self, start: Callable[..., Any] | None = None) -> Child | None:
        """Add a child from the template and return it. `start` replaces the template's function.

        Return None if there is no template or no start function.
        """
        if self.template is None or (start is None and self.template.start is None):
            return None
        child = self.template.copy()
        if start is not None:
            child.start = start
        self._children[child] = None
        return child

    def forget(self, child: Child) -> None:
        """Remove a child."""
        del self._children[child]

    def record_start(self, child: Child, pid: Pid) -> None:
        """Record that `child` runs as `pid`, which must not belong to another child."""
        child.pid = pid
        child.starts += 1
        self._of[pid] = child

    def record_stop(self, child: Child) -> None:
        """Record that `child` has stopped, so that a later exit signal from it is ignored."""
        if child.pid is not None:
            del self._of[child.pid]
            child.pid = None

    def child_of(self, pid: Pid) -> Child | None:
        """Return the running child whose process is `pid`, or None."""
        return self._of.get(pid)

    def child_named(self, name: str) -> Child | None:
        """Return the first running child with this name, or None."""
        for child in self._children:
            if child.name == name and child.pid is not None:
                return child
        return None

    def running(self) -> list[Child]:
        """Return the running children in shutdown order, the reverse of start order."""
        return [child for child in reversed(self._children) if child.pid is not None]

    @property
    def count(self) -> int:
        """The number of running children."""
        return len(self._of)

    def on_exit(self, pid: Pid, reason: Reason, now: float) -> Plan:
        """Record that `pid` exited with `reason` at `now` (seconds), and return the response."""
        child = self._of.get(pid)
        if child is None:
            return Plan()
        self.record_stop(child)
        if not child.wants_restart(reason):
            if child.restart == "temporary" or self.template is not None:
                self.forget(child)
            return Plan()
        if not self.limit.allows(now):
            return Plan(self.running(), failure=f"restart limit exceeded: {self.limit}")
        if self.strategy == "one_for_all":
            return self._together(self.children)
        if self.strategy == "rest_for_one":
            children = self.children
            return self._together(children[children.index(child) :])
        return Plan(start=[child])

    def _together(self, group: list[Child]) -> Plan:
        """Plan a restart of the whole `group`. Temporary children are stopped and removed."""
        stop = [child for child in reversed(group) if child.pid is not None]
        start = [child for child in group if child.restart != "temporary"]
        for child in group:
            if child.restart == "temporary":
                self.forget(child)
        return Plan(stop, start)
