"""Readiness: the phase of the program, and the checks that `/readyz` and a scrape run.

Checks run only when a client asks. All clients share one run of a check and its cached result, so
the request rate does not determine the load on a database.
"""

from collections.abc import Callable, Generator
from dataclasses import dataclass
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

import trio

from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import call
from meshrt.values.preemption_marks import preemptible_in_callback

_TIMEOUT: Final = 1.0
"""The running time of a readiness check.

Limit (operating, seconds): The check is killed, and fails.
"""

_LIFETIME: Final = 1.0
"""The time for which a node caches the result of a readiness check.

Limit (operating, seconds): The next probe or scrape runs the check again.
"""

STATUSES: Final = ("starting", "ready", "failing", "stopping")

BUILT_IN: Final[dict[str, Callable[[], bool]]] = {}
"""The checks of higher layers, by name. They run outside of a process, so they must not wait."""

SHARDED_SERVICES: Final = "sharded_services"
"""The name of the check that fails while `JOIN_STATUS` returns a `NotReady`."""


@dataclass(frozen=True, slots=True)
class NotReady:
    """The reason why a new node has not taken its share of the keys of sharded services.

    Attributes:
        reason: A clause for operators, such as "it is not connected to b@10.0.0.2:4370".
        is_final: Whether the node is not expected to become ready, so a deployment should stop.
    """

    reason: str
    is_final: bool = False


JOIN_STATUS: Final[RunLocal[Callable[[], NotReady | None]]] = RunLocal()
"""The check of a node with sharded services. It returns None once the node has joined."""


def join_status() -> NotReady | None:
    """Return the reason why this node has not taken its share of the keys, if there is one."""
    return None if JOIN_STATUS.value is None else JOIN_STATUS.value()


@dataclass(frozen=True, slots=True)
class Health:
    """The facts that determine whether a node is ready.

    Attributes:
        phase: The result of the function `phase`.
        failed_checks: The names of the checks that have failed, except for `SHARDED_SERVICES`.
        not_ready: The result of `join_status`.
    """

    phase: str
    failed_checks: tuple[str, ...] = ()
    not_ready: NotReady | None = None

    @property
    def status(self) -> str:
        """One of `STATUSES`. A node that is taking its keys is still `starting`."""
        if self.phase:
            return self.phase
        if self.failed_checks or self.is_final:
            return "failing"
        return "starting" if self.not_ready else "ready"

    @property
    def is_final(self) -> bool:
        """Whether the node will never become ready."""
        return self.not_ready is not None and self.not_ready.is_final

    @property
    def failing(self) -> list[str]:
        """The sorted names of all checks that fail."""
        is_joining = self.not_ready is not None and not self.phase
        return sorted([*self.failed_checks, *([SHARDED_SERVICES] if is_joining else [])])

    @property
    def obstacle(self) -> str:
        """A clause that says why the node is not ready, or "" if it is ready."""
        if self.phase == "stopping":
            return "it is stopping"
        # A node takes keys only after its start and its checks, so these come first.
        if self.phase and not self.is_final:
            return "`main` has not returned and no server listens"
        if self.failed_checks and not self.is_final:
            names = ", ".join(f"`{name}`" for name in self.failed_checks)
            is_single = len(self.failed_checks) == 1
            return f"the check {names} fails" if is_single else f"the checks {names} fail"
        return self.not_ready.reason if self.not_ready else ""


class Check:
    """A check of the program, and its latest result.

    Attributes:
        expires: The monotonic time until which `passed` is valid.
        waiters: The functions to call after the current run, or None if the check is not running.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        self.function = function
        self.passed = False
        self.expires = -inf
        self.waiters: list[Callable[[], None]] | None = None

    def refresh(self) -> None:
        """Start the check in a new process, unless it is running or its result is still valid."""
        if self.waiters is not None or monotonic() < self.expires:
            return
        waiters = self.waiters = []
        results: list[bool] = []
        process = spawn(_health_check, self.function, results)

        def finish(_cause: object) -> None:
            # The process may exit long after the timeout, for example from a long Python call.
            if self.waiters is waiters:
                self.waiters, self.passed = None, any(results)
                self.expires = monotonic() + _LIFETIME
                scheduler.timers.cancel(timer)
                process.interrupt(KILLED)
                for waiter in waiters:
                    waiter()

        timer = scheduler.timers.start(monotonic() + _TIMEOUT, finish)
        process.at_exit(finish)


@preemptible_in_callback
def _health_check(
    me: Process, function: Callable[..., Any], results: list[bool]
) -> Generator[Any, Any]:
    results.append((yield from call(me, function)))


CHECKS: Final[dict[str, Check]] = per_run({})
"""The checks of `Health.check`, by name. Each replaces a built-in check of the same name."""


class Readiness:
    """One evaluation of the program's readiness. Creating it starts the checks.

    Without `includes_join`, it ignores `JOIN_STATUS`. A node takes keys once the rest passes.
    """

    def __init__(self, *, includes_join: bool = True) -> None:
        self._phase = phase()
        self._includes_join = includes_join
        self.checks = {} if self._phase else dict(CHECKS)
        for check in self.checks.values():
            check.refresh()

    async def wait(self) -> None:
        """Wait in a Trio task until every check has finished or timed out."""
        for check in self.checks.values():
            if check.waiters is not None:
                finished = trio.Event()
                check.waiters.append(finished.set)
                await finished.wait()

    def result(self) -> tuple[str, dict[str, bool]]:
        """Return one of `STATUSES`, and whether each check has passed, by name."""
        health = self.health()
        return health.status, self._results() | dict.fromkeys(health.failing, False)

    def health(self) -> Health:
        """Return the outcome of the evaluation."""
        failed = sorted(name for name, passed in self._results().items() if not passed)
        not_ready = join_status() if self._includes_join else None
        # A shutdown may have begun while the checks ran.
        return Health(self._phase or phase(), tuple(failed), not_ready)

    def _results(self) -> dict[str, bool]:
        if self._phase:
            return {}
        results = {name: passes() for name, passes in BUILT_IN.items()}
        return results | {name: check.passed for name, check in self.checks.items()}


def readiness(me: Process) -> Generator[Any, Any, Health]:
    """Run the checks, and return the health of the program.

    The checks run concurrently, so `me` waits for at most one timeout. They run only while the
    program has no `phase`.
    """
    run = Readiness()
    for check in run.checks.values():
        if check.waiters is not None:
            check.waiters.append(partial(me.resume, check, None))
            me.awaiting = check
            yield
    return run.health()


def phase() -> str:
    """Return `starting` or `stopping`, or "" between the two."""
    if scheduler.draining:
        return "stopping"
    is_serving = any(map(scheduler.holds, ("HTTP server", "TCP server", "WebSocket server")))
    return "starting" if scheduler.main and scheduler.main.maybe_alive and not is_serving else ""
