"""The exceptions for panics and startup failures.

Generated code raises `Panic(message)`. A `ZeroDivisionError` or `RecursionError` from that code is
reported as `division by zero` or `stack overflow`.
"""


class Panic(Exception):
    """A panic, which crashes the running process.

    `message` is the text after `Mesh panic at FILE:LINE: `. `by_shutdown` is true if the cause
    is that program shutdown has already stopped another process.
    """

    by_shutdown = False

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.message = message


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
