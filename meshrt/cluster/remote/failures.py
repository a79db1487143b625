"""Conversion between the reason of a failed call and its `CallReply`."""

from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.wire.messages import CallReply, CallStatus
from meshrt.process.behaviours.call_failure import BlockedRefusal, Refusal, with_crash_site


def failure_reply(request: int, reason: str, status: CallStatus = CallStatus.FAILED) -> CallReply:
    """Return the reply that fails a call. A `Refusal` has a status that says so."""
    if isinstance(reason, Refusal):
        status = (
            CallStatus.BLOCKED if isinstance(reason, BlockedRefusal) else CallStatus.INCOMPATIBLE
        )
    site = text_to_wire(getattr(reason, "crash_site", "")) or None
    return CallReply(request, status, site, text_to_wire(str(reason)))


def failure_reason(reply: CallReply) -> str:
    """Return the reason of a failed service call, in the form of `call_failure`."""
    if reply.status.is_refusal:
        return (BlockedRefusal if reply.status is CallStatus.BLOCKED else Refusal)(reply.text)
    return with_crash_site(reply.text, reply.value)
