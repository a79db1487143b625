"""Restart policy: a supervisor's decisions to restart children, stop them or escalate.

This module uses no processes and no clock. The supervisor process (`supervisor`) reports every
start and exit, and executes the `Plan` that is returned.

The strategies, restart types and restart intensity follow Erlang/OTP (Design Principles,
"Supervisor Behaviour"). The intensity is a sliding window: the supervisor fails after more than
`max_restarts` failures within `max_seconds`. A failure counts once, regardless of how many children
it restarts. A restart that fails is another failure. Three rules go beyond OTP:

* The loss of a node is one failure, regardless of how many children ran there.
* Delays and failed restarts take no time in the window. Otherwise they would spread a crash loop
  beyond it, and the loop would never escalate.
* With a `Backoff`, children that restart independently have separate limits, as in Akka. The outage
  that a supervisor survives then does not depend on the number of its children.
"""

from collections import OrderedDict, deque
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason


class Backoff(NamedTuple):
    """Exponential backoff from `first` up to `longest` milliseconds."""

    first: int
    longest: int

    def delay(self, earlier_restarts: int) -> float:
        """Return the delay of a restart in seconds."""
        return min(self.first << min(earlier_restarts, 64), self.longest) / 1000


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
        last_pid: The child's most recent process, even if it has exited.
        plan: The plan that will restart the child, or None.
        is_lost: Whether the node of its process is gone, and that failure has been counted.
        limit: Its own restart limit, if it has one and has failed before.
    """

    __slots__ = (
        "is_lost",
        "last_pid",
        "limit",
        "name",
        "pid",
        "plan",
        "restart",
        "shutdown",
        "start",
        "starts",
    )

    pid: Pid | None

    def __init__(
        self, name: str, start: Callable[..., Any] | None, restart: str, shutdown: int | None
    ) -> None:
        self.name = name
        self.start = start
        self.restart = restart
        self.shutdown = shutdown
        self.pid = None
        self.starts = 0
        self.last_pid: Pid | None = None
        self.plan: Plan | None = None
        self.is_lost = False
        self.limit: RestartIntensity | None = None

    def copy(self) -> Child:
        """Return a new child with the same specification."""
        return Child(self.name, self.start, self.restart, self.shutdown)

    def wants_restart(self, reason: Reason, is_shutting_down: bool) -> bool:
        """Return whether the child should be restarted after it exits with `reason`."""
        if self.restart == "temporary":
            return False
        return reason.crashing or (self.restart == "permanent" and not is_shutting_down)


class RestartIntensity:
    """A limit of `max_restarts` restarts within `seconds` seconds."""

    __slots__ = ("_skipped", "_times", "max_restarts", "seconds")

    def __init__(self, max_restarts: int, seconds: int) -> None:
        self.max_restarts = max_restarts
        self.seconds = seconds
        self._times: deque[float] = deque()
        self._skipped = 0.0

    def skip(self, seconds: float) -> None:
        """Stop the clock of the window for `seconds`, or until the next restart."""
        self._skipped += seconds

    def allows(self, now: float, *, is_retry: bool = False) -> bool:
        """Record a restart at `now` (seconds). Return False if it would exceed the limit.

        The retry of a failed restart counts as if no time had passed since the last one.
        """
        times = self._times
        if times and (is_retry or now - self._skipped < times[-1]):
            self._skipped = now - times[-1]
        now -= self._skipped
        while times and times[0] < now - self.seconds:
            times.popleft()
        if len(times) >= self.max_restarts:
            return False
        times.append(now)
        return True

    @property
    def count(self) -> int:
        """The number of restarts in the window, as of the last call of `allows`."""
        return len(self._times)

    def __str__(self) -> str:
        return f"{self.max_restarts} restarts in {self.seconds} seconds"


class Plan:
    """A response to a failure: stop the children in `stop`, wait `delay` seconds, start `start`.

    If `failure` is set, the supervisor exits with that reason instead of starting any child.
    """

    __slots__ = ("delay", "failure", "start", "stop")

    def __init__(
        self,
        stop: Iterable[Child] = (),
        start: Iterable[Child] = (),
        failure: str | None = None,
    ) -> None:
        self.stop = list(stop)
        self.start = list(start)
        self.failure = failure
        self.delay = 0.0


class Supervision:
    """The children of one supervisor, in start order.

    With `simple_one_for_one`, the first declared child is only a template and is never started.
    """

    __slots__ = ("_children", "_of", "_restarting", "backoff", "limit", "strategy", "template")

    template: Child | None

    def __init__(
        self,
        strategy: str,
        limit: RestartIntensity,
        children: Iterable[Child],
        backoff: Backoff | None = None,
    ) -> None:
        self.backoff = backoff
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
        # The children that have a plan, by their last pid.
        self._restarting: dict[Pid | None, Child] = {}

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
        self.cancel_restart(child)
        child.pid = child.last_pid = pid
        child.starts += 1
        self._of[pid] = child

    def record_stop(self, child: Child) -> None:
        """Record that `child` has stopped, so that a later exit signal from it is ignored."""
        if child.pid is not None:
            del self._of[child.pid]
            child.pid = None

    def cancel_restart(self, child: Child) -> None:
        """Remove `child` from its plan, if it has one."""
        child.plan = None
        self._restarting.pop(child.last_pid, None)

    def restarting_child_of(self, pid: Pid) -> Child | None:
        """Return the child that last ran as `pid` and waits for its restart, or None."""
        return self._restarting.get(pid)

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

    def on_exit(self, pid: Pid, reason: Reason, now: float, is_shutting_down: bool = False) -> Plan:
        """Record that `pid` exited with `reason` at `now` (seconds), and return the response.

        If `is_shutting_down`, a permanent child counts as transient. A child that has returned
        because of the shutdown flag would return again at once, until the supervisor gives up.
        """
        child = self._of.get(pid)
        if child is None:
            return Plan()
        self.record_stop(child)
        if not child.wants_restart(reason, is_shutting_down):
            if child.restart == "temporary" or self.template is not None:
                self.forget(child)
            return Plan()
        # A shutdown can also kill a child, or make it crash by stopping a process that it needs.
        is_node_lost = reason.kind == "noconnection" or pid.is_node_leaving
        if is_node_lost and pid.remote_node and not child.is_lost:
            for other_pid, other in self._of.items():
                other.is_lost |= other_pid.remote_node == pid.remote_node
        return self.on_failure(child, now)

    def on_failure(self, child: Child, now: float) -> Plan:
        """Count an exit or a failed restart of `child` at `now` (seconds), and return the response.

        The plan replaces any earlier plan of the children that it starts.
        """
        limit, backoff = self.limit, self.backoff
        if backoff is not None and self.strategy in ("one_for_one", "simple_one_for_one"):
            limit = child.limit = child.limit or RestartIntensity(limit.max_restarts, limit.seconds)
        is_counted = child.is_lost and limit is self.limit
        if not (is_counted or limit.allows(now, is_retry=child.plan is not None)):
            return Plan(self.running(), failure=f"restart limit exceeded: {limit}")
        plan = self._apply_strategy(child)
        if backoff is not None:
            plan.delay = backoff.delay(limit.count - 1)
            limit.skip(0.0 if is_counted else plan.delay)
        for member in plan.start:
            member.plan = plan
            member.is_lost = False
            self._restarting[member.last_pid] = member
        return plan

    def _apply_strategy(self, child: Child) -> Plan:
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
