"""Services that make their first state in their own process.

The monitors, links, timers and objects of Python's that `init` makes are then its own. Who starts
such a service waits for that, and fails as `init` does.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any

from meshrt.crash_report import message_of
from meshrt.process.behaviours.service import Server, Service, serve
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN, ExitSignal, error
from meshrt.process.core.spawning import spawn
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback


class _Start:
    """A start under way: `starter` waits for it; it is None when that is over."""

    __slots__ = ("starter",)

    starter: Process | None

    def __init__(self, starter: Process) -> None:
        self.starter = starter

    def over(self, failure: Exception | None) -> None:
        """The service has a state, or there will be none."""
        starter, self.starter = self.starter, None
        if starter is not None:
            starter.answer(self, failure)

    def ended(self, process: Process) -> None:
        """The process has ended, perhaps before it had a state."""
        if self.starter is not None:
            assert process.exit_reason is not None
            self.over(Panic(f"service start failed: {process.exit_reason.text}"))


def begin(
    service: Service, me: Process, init: Callable[..., Any], *arguments: Any
) -> Generator[Any, Any, Process]:
    """Start a process of `service` that makes its first state by iterating
    `init(process, *arguments)`, and wait until it has: its pid. Fails as that does."""
    server = Server(service, None)
    start = _Start(me)
    process = spawn(_begin, server, start, init, arguments)
    process.role = server
    process.at_exit(server.ended)
    process.at_exit(start.ended)
    me.awaiting = start
    try:
        failure = yield
    except ExitSignal:
        # Nobody will ever know of that process.
        process.interrupt(SHUTDOWN)
        raise
    if failure is not None:
        raise failure
    return process


@preemptible_in_callback
def _begin(
    me: Process,
    server: Server,
    start: _Start,
    init: Callable[..., Any],
    arguments: tuple[Any, ...],
) -> Generator[Any, Any, None]:
    """The life of the process."""
    try:
        server.state = yield from init(me, *arguments)
    except Exception as failure:
        # It is the starter that fails, and is reported if nobody expects that.
        start.over(failure)
        raise ExitSignal(error(message_of(failure))) from None
    start.over(None)
    yield from serve(me, server)
