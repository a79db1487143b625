"""Conversion between the `Failure` of a service call and its `CallReply`."""

from typing import Final

from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.wire.messages import CallReply, CallStatus
from meshrt.values.failure import Cause, Failure

_LOCAL_CAUSES: Final = {
    CallStatus.TIMEOUT: Cause.TIMEOUT,
    CallStatus.NO_CONNECTION: Cause.NO_CONNECTION,
}


def failure_reply(request: int, failure: Failure) -> CallReply:
    """Return the reply that fails a service call. Its value has the cause and the crash site."""
    # The monitor of a key asks again after a loss.
    status = CallStatus.INTERRUPTED if failure.cause is Cause.NO_CONNECTION else CallStatus.FAILED
    value = failure.cause.value, text_to_wire(failure.crash_site)
    return CallReply(request, status, value, text_to_wire(failure.text))


def failure_in(reply: CallReply) -> Failure:
    """Return the failure of a service call whose reply is not `OK`."""
    if reply.value.__class__ is tuple:
        match reply.value:
            case (int(cause), site, *_):
                return Failure.decode(cause, reply.text, site)
    # A node has failed the call before it knew its kind, and so in the same way as a function's.
    cause = Cause.INCOMPATIBLE if reply.status.is_refusal else Cause.NO_REPLY
    return Failure(_LOCAL_CAUSES.get(reply.status, cause), reply.text.removeprefix("refused: "))
