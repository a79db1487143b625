"""Classification of failed service calls.

The reason of a failure is a string, which has the same form locally and between nodes:

    timeout: TEXT    No reply arrived in time. The handler may still run.
    noproc           The process does not exist.
    noproc: TEXT     The process is not an instance of the service.
    noconnection     The node is unreachable or was lost. The handler may have run.
    overloaded       The mailbox is full. The handler did not run.
    exit: TEXT       The service exited with the reason TEXT before it replied.
    panicked: TEXT   The handler of a key has panicked, and the key has its earlier state.
    rejected: TEXT   The key has not run the handler, because the key or the `id:` is invalid.

The prefix `exit: ` keeps a program's own exit reason, such as `noproc`, from being mistaken for one
of the other failures. The last two, and any other reason such as a signature mismatch, are
classified as `exit`.
"""

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.values import Err, Ok, Variant
from meshrt.values.call_error import (
    NO_HOST,
    Crashed,
    NoConnection,
    NoProcess,
    Overloaded,
    Refused,
    Timeout,
)
from meshrt.values.panic import CallPanic, RequestPanic
from meshrt.values.preemption_marks import preemptible_in_callback

OVERLOADED: Final = "overloaded"
"""The reason of a call that a full mailbox rejected."""

REJECTED: Final = "rejected"
"""The prefix of the reason of a call whose key or `id:` cannot be used."""

PANICKED: Final = "panicked"
"""The prefix of the reason of a call whose handler has panicked in a key."""

_MAX_SITE: Final = 4096

_ERRORS: Final[dict[str, Variant]] = {
    "timeout": Timeout,
    "noproc": NoProcess,
    "noconnection": NoConnection,
    OVERLOADED: Overloaded,
}
_PREFIXES: Final = (*_ERRORS, "exit", PANICKED, REJECTED)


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


def panic_failure(reason: Reason) -> str:
    """Return the reason of a call whose own handler has panicked in a key."""
    return with_crash_site(f"{PANICKED}: {reason.text}", reason.crash_site)


class CallFailed(RequestPanic):
    """The panic of a process whose service call failed with `reason`.

    Attributes:
        prefix: The prefix of the reason, or `exit` if it has no known one.
        kind: `timeout`, `noproc`, `noconnection`, `overloaded` or `exit`.
        text: The reason without its prefix.
    """

    def __init__(self, reason: str) -> None:
        self.reason = reason
        prefix, colon, text = reason.partition(": ")
        self.prefix = prefix if prefix in _PREFIXES else "exit"
        self.kind = prefix if prefix in _ERRORS else "exit"
        self.text = text if colon and prefix in _PREFIXES else str(reason)
        self.crash_site = getattr(reason, "crash_site", "")
        self.error = Crashed(self.text) if self.kind == "exit" else _ERRORS[self.kind]
        if self.prefix == REJECTED or isinstance(reason, Refusal):
            self.error = Refused(self.text.removeprefix("refused: "))
        is_unhosted = reason.startswith(NO_HOST)
        self.is_transient = is_unhosted or self.kind in ("timeout", "noconnection", OVERLOADED)
        self.by_shutdown = scheduler.stopping and self.text in ("noproc", "shutdown")
        detail = " (the process exited without replying)" if reason == "exit: normal" else ""
        super().__init__(f"service call failed: {self.text}{detail}")


@preemptible_in_callback
def catch_failed_call[Failure: CallPanic](
    me: Process, function: Callable[..., Any], kind: type[Failure], error: Callable[[Failure], Any]
) -> Generator[Any, Any, Variant]:
    """Return `Ok(function())`, or `Err(error(failure))` if it panics with a `kind`."""
    try:
        return Ok((yield from call(me, function)))
    except kind as failure:
        return Err(error(failure))
