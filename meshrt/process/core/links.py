"""The effect of an exit signal on its receiver.

The rules follow Erlang (Erlang Reference Manual, "Processes"), with one difference: an exit with
reason `shutdown` does not propagate to linked processes.
"""

from enum import Enum

from meshrt.process.core.reason import Reason, linked_reason
lazy from meshrt.process.core.pid import Pid


class Effect(Enum):
    """The effect of an exit signal that does not terminate its receiver."""

    IGNORED = "ignored"
    MESSAGE = "message"


def from_link(sender: Pid, reason: Reason, trapping: bool) -> Reason | Effect:
    """Decide the effect of the linked process `sender` exiting with `reason`.

    Returns the receiver's exit reason, or an `Effect` if the receiver survives.
    """
    if trapping:
        return Effect.MESSAGE
    if reason.crashing:
        return linked_reason(sender, reason)
    return Effect.IGNORED


def by_request(reason: Reason, trapping: bool) -> Reason | Effect:
    """Decide the effect of an explicit exit signal. The result is as for `from_link`.

    A kill cannot be trapped, and `normal` never terminates the receiver.
    """
    if reason.kind == "killed":
        return reason
    if trapping:
        return Effect.MESSAGE
    if reason.kind == "normal":
        return Effect.IGNORED
    return reason
