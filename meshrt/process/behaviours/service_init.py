"""Service initialization in the service's own process.

The service owns the monitors, links, timers and Python objects that `init` creates. The process
that starts the service waits for `init` to finish, and panics if `init` panics.
"""

from collections.abc import Callable, Generator
from typing import Any

from meshrt.process.behaviours.service import Server, Service, serve
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN, ExitSignal, error
from meshrt.process.core.spawning import spawn
from meshrt.system.crash.report import message_of
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback


class _Start:
    """A pending service start. `starter` is the waiting process, or None once it is notified."""

    __slots__ = ("starter",)

    starter: Process | None

    def __init__(self, starter: Process) -> None:
        self.starter = starter

    def over(self, failure: Exception | None) -> None:
        """Notify the starter that `init` succeeded, or that it raised `failure`."""
        starter, self.starter = self.starter, None
        if starter is not None:
            starter.resume(self, failure)

    def on_exit(self, process: Process) -> None:
        """Fail the start if the service's process exits before `init` finishes."""
        if self.starter is not None:
            assert process.exit_reason is not None
            self.over(Panic(f"service start failed: {process.exit_reason.text}"))


def begin(
    service: Service,
    me: Process,
    init: Callable[..., Any],
    *arguments: Any,
    dictionaries: tuple[Any, ...] = (),
) -> Generator[Any, Any, Process]:
    """Start an instance of `service`, wait until it is initialized, and return its pid.

    The new process runs the generator `init(process, *arguments)` to create its initial state. An
    exception from `init` is re-raised in the caller. `dictionaries` are as for `Service.start`.
    """
    server = Server(service, None, dictionaries)
    start = _Start(me)
    process = spawn(_begin, server, start, init, arguments)
    process.role = server
    process.at_exit(server.on_exit)
    process.at_exit(start.on_exit)
    me.awaiting = start
    try:
        failure = yield
    except ExitSignal:
        # The starter is exiting, so no process would ever learn the service's pid.
        process.interrupt(SHUTDOWN)
        raise
    if failure is not None:
        try:
            raise failure
        finally:
            # The traceback refers to this frame.
            del failure
    return process


@preemptible_in_callback
def _begin(
    me: Process,
    server: Server,
    start: _Start,
    init: Callable[..., Any],
    arguments: tuple[Any, ...],
) -> Generator[Any, Any]:
    """Run `init` and then the message loop, in the service's process."""
    try:
        server.state = yield from init(me, *arguments)
        del arguments
    except Exception as failure:
        # The starter re-raises the exception, so any crash report comes from the starter.
        start.over(failure)
        raise ExitSignal(error(message_of(failure))) from None
    server.install_terminate(me)
    start.over(None)
    yield from serve(me, server)
