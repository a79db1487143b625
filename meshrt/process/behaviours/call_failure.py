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
from typing import Any, Final, TypeVar

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.values import Err, Ok, Variant
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

F = TypeVar("F", bound=Panic)

OVERLOADED: Final = "overloaded"
"""The reason of a call that a full mailbox rejected."""

_KINDS: Final = ("timeout", "noproc", "noconnection", OVERLOADED, "exit")


class CallFailed(Panic):
    """The panic of a process whose service call failed with `reason`.

    Attributes:
        kind: `timeout`, `noproc`, `noconnection`, `overloaded` or `exit`.
        text: The reason without its prefix.
    """

    def __init__(self, reason: str) -> None:
        kind, colon, text = reason.partition(": ")
        self.kind = kind if kind in _KINDS else "exit"
        self.text = text if colon and kind in _KINDS else reason
        self.by_shutdown = scheduler.stopping and self.text in ("noproc", "shutdown")
        super().__init__(f"service call failed: {self.text}")


@preemptible_in_callback
def catch_failed_call(
    me: Process, function: Callable[..., Any], kind: type[F], error_of: Callable[[F], Variant]
) -> Generator[Any, Any, Variant]:
    """Return `Ok(function())`, or `Err(error_of(failure))` if it panics with a `kind`."""
    try:
        return Ok((yield from call(me, function)))
    except kind as failure:
        return Err(error_of(failure))
