"""The panic of a failed call, and recovery from it. `meshrt.values.failure` has the record."""

from collections.abc import Callable, Generator
from typing import Any

from meshrt.process.core.process import Process
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.values import Err, Ok, Variant
from meshrt.values.failure import Cause, Failure
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback


def exit_failure(reason: Reason) -> Failure:
    """Return the failure of a call whose target has exited with `reason` instead of replying."""
    return Failure(Cause.EXITED, reason.text, reason.crash_site)


def panic_failure(reason: Reason) -> Failure:
    """Return the failure of a call whose own handler has panicked in a key."""
    return Failure(Cause.PANICKED, reason.text, reason.crash_site)


def init_failure(reason: Reason) -> Failure:
    """Return the failure of a call whose key has not started, because its `init` has panicked."""
    return Failure(Cause.INIT_PANICKED, f"`init` has panicked: {reason.text}", reason.crash_site)


class CallFailed(Panic):
    """The panic of a process whose call has failed, which `Service.attempt` catches.

    Attributes:
        cause, text, crash_site, error, is_transient: Those of `failure`.
        target: The handler of an entity or the operation on a run, such as `Account.balance`. It is
            "" for a service.
    """

    def __init__(self, failure: Failure, target: str = "") -> None:
        self.failure, self.target = failure, target
        self.cause, self.text, self.crash_site = failure
        self.error, self.is_transient = failure.error, failure.is_transient
        if target:
            super().__init__(f"entity call failed: {target} {_outcome(failure)}: {self.text}")
            return
        self.by_shutdown = scheduler.stopping and self.text in ("noproc", "shutdown")
        is_silent = self.cause is Cause.EXITED and self.text == "normal"
        detail = " (the process exited without replying)" if is_silent else ""
        super().__init__(f"service call failed: {failure}{detail}")


def _outcome(failure: Failure) -> str:
    if failure.cause is Cause.PANICKED:
        return "panicked"
    if failure.may_have_run:
        return "may or may not have taken effect"
    if failure.is_refusal:
        return "was refused"
    return "is overloaded" if failure.cause is Cause.OVERLOADED else "is unavailable"


@preemptible_in_callback
def catch_failed_call[Caught: Panic](
    me: Process, function: Callable[..., Any], kind: type[Caught], error: Callable[[Caught], Any]
) -> Generator[Any, Any, Variant]:
    """Return `Ok(function())`, or `Err(error(panic))` if it panics with a `kind`."""
    try:
        return Ok((yield from call(me, function)))
    except kind as failure:
        return Err(error(failure))
