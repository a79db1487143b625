"""Classification of failed service calls.

The reason of a failure is a string, which has the same form locally and between nodes:

    timeout: TEXT    No reply arrived in time. The handler may still run.
    noproc           The process does not exist.
    noproc: TEXT     The process is not an instance of the service.
    noconnection     The node is unreachable or was lost. The handler may have run.
    overloaded       The mailbox is full. The handler did not run.
    exit: TEXT       The service exited with the reason TEXT before it replied.

The prefix `exit: ` keeps a program's own exit reason, such as `noproc`, from being mistaken for one
of the other failures. Any other reason, such as a signature mismatch, is classified as `exit`.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.values import Err, Ok, Variant
from meshrt.values.call_error import Crashed, NoConnection, NoProcess, Overloaded, Timeout
from meshrt.values.panic import CallPanic
from meshrt.values.preemption_marks import preemptible_in_callback

OVERLOADED: Final = "overloaded"
"""The reason of a call that a full mailbox rejected."""

_MAX_SITE: Final = 4096

_ERRORS: Final[dict[str, Variant]] = {
    "timeout": Timeout,
    "noproc": NoProcess,
    "noconnection": NoConnection,
    OVERLOADED: Overloaded,
}
_KINDS: Final = (*_ERRORS, "exit")


class CrashReason(str):
    """The reason of a failed call, with the position and node of the crash that caused it."""

    __slots__ = ("crash_site",)

    crash_site: str


class Refusal(str):
    """The reason of a call that has not run, because the builds of the two sides differ."""

    __slots__ = ()


class BlockedRefusal(Refusal):
    """The reason of a call that has not run, because its key is blocked."""

    __slots__ = ()


def with_crash_site(reason: str, site: object) -> str:
    """Attach `site` to `reason` if it is a valid crash site. It may come from another node."""
    if not isinstance(site, str) or not 0 < len(site) <= _MAX_SITE:
        return reason
    located = CrashReason(reason)
    located.crash_site = site
    return located


def exit_failure(reason: Reason) -> str:
    """Return the reason of a call whose target has exited with `reason` instead of replying."""
    return with_crash_site(f"exit: {reason.text}", reason.crash_site)


class CallFailed(CallPanic):
    """The panic of a process whose service call failed with `reason`.

    Attributes:
        kind: `timeout`, `noproc`, `noconnection`, `overloaded` or `exit`.
        text: The reason without its prefix.
    """

    def __init__(self, reason: str) -> None:
        self.reason = reason
        kind, colon, text = reason.partition(": ")
        self.kind = kind if kind in _KINDS else "exit"
        self.text = text if colon and kind in _KINDS else str(reason)
        self.crash_site = getattr(reason, "crash_site", "")
        self.error = Crashed(self.text) if self.kind == "exit" else _ERRORS[self.kind]
        self.by_shutdown = scheduler.stopping and self.text in ("noproc", "shutdown")
        detail = " (the process exited without replying)" if reason == "exit: normal" else ""
        super().__init__(f"service call failed: {self.text}{detail}")


@preemptible_in_callback
def catch_failed_call(
    me: Process, function: Callable[..., Any], kind: type[CallPanic]
) -> Generator[Any, Any, Variant]:
    """Return `Ok(function())`, or `Err(failure.error)` if it panics with a `kind`."""
    try:
        return Ok((yield from call(me, function)))
    except kind as failure:
        return Err(failure.error)
