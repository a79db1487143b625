"""The `send` of a program that reads its result. Any other `send` calls `Pid.send` directly."""

from meshrt.process.behaviours.bounded_mailbox import BoundedMailbox
from meshrt.process.core.held_effects import held_messages
from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.pid import Pid, RejectedMessage, SendStatus
from meshrt.process.core.process import Process


@preemption_point
def send_with_status(pid: Pid, message: object, is_local_only: bool = False) -> int:
    """Send a message and return the value of its `SendStatus`.

    A message that cannot go to another node gets a status instead of a panic. `is_local_only`
    says that it contains a Python object. A message that a key holds counts as queued.
    """
    receiver = pid.resolve()
    if is_local_only and not isinstance(receiver, Process):
        return SendStatus.UNSENDABLE.value
    try:
        return _send(pid, receiver, message).value
    except RejectedMessage as rejection:
        return rejection.status.value


def _send(pid: Pid, receiver: Pid, message: object) -> SendStatus:
    # This may wait for a full connection, so it precedes the other checks.
    pid.admit(message)
    status = pid.send_status()
    mailbox = receiver.mailbox
    if isinstance(mailbox, BoundedMailbox) and mailbox.would_drop(message):
        status = SendStatus.MAILBOX_FULL
    if status is SendStatus.QUEUED and (held := held_messages()) is not None:
        held.add(pid.send, message)
    else:
        # A message that is lost is still counted and logged.
        pid.send(message)
    return status
