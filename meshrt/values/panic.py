"""The exceptions for panics and startup failures."""

lazy from typing import Any


class Panic(Exception):
    """A panic, which crashes the running process.

    `message` is the text after `Mesh panic at FILE:LINE: `. `by_shutdown` is true if the cause
    is that program shutdown has already stopped another process.
    """

    by_shutdown = False

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.message = message


class CallPanic(Panic):
    """The panic of a process whose call failed.

    `crash_site` is the position and node of the crash that failed the call, or is empty.
    `status` is the status of the reply (`meshrt.cluster.wire.statuses`), if the call has one.
    """

    error: Any
    status: int | None = None
    crash_site = ""


class RequestPanic(CallPanic):
    """The panic of a failed call of a service or an entity, which `Service.attempt` catches.

    `error` is a `CallError`. `is_undone` is true if the handler of an entity has panicked.
    `is_transient` is true after a timeout, a lost connection, an overload or an unknown outcome.
    """

    is_undone = False
    is_transient: bool


class RetryRequested(Panic):
    """The panic of `Workflow.retry`, which fails an attempt of a step without a crash report.

    `delay` is the number of milliseconds before the next attempt, or None for the usual backoff.
    """

    def __init__(self, message: str, delay: int | None = None) -> None:
        super().__init__(message)
        self.delay = delay


class MissingType(Panic):
    """The panic of generic code whose caller passed no dictionary, if a class is not enough."""


class NoStorePanic(Panic):
    """The panic in a Python host that has no store. A Python caller gets `NotConnected`."""


class StartupFailure(SystemExit):
    """A server could not start, and the reason has been reported.

    The program exits with status 1, so that a service manager notices. Only the REPL continues.
    """

    def __init__(self) -> None:
        super().__init__(1)
