"""The requests to the record of a run. `commands` has the one with which an attempt advances.

`Lifecycle` describes their effects. Nodes exchange and store them, so see `positional` for changes.
"""

from contextlib import suppress
from typing import NamedTuple, cast

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.workflows.rules.positional import Positional
from meshrt.durable.workflows.rules.record import Address, Parent, Permit, Record


class Request[R](Positional):
    """A request to a run, a limiter or a schedule, whose reply has the type `R`."""

    def decode_reply(self, term: object) -> R:
        """Return the reply that the handler has encoded as `term`."""
        return cast(R, term)


class RecordRequest(Request[Record | None]):
    """A request whose reply is the run's record."""

    def decode_reply(self, term: object) -> Record | None:
        return Record.from_term(term) if term else None


# Requests of programs and operators.


class Tag(NamedTuple):
    """A label by which a run can be found."""

    name: str
    value: str


class StartRun(Request[None], tag="start", required=4):
    """Create the run, with the printed types of its workflow and serialized arguments.

    Attributes:
        priority: The run's priority, or None for the default.
        delay: The milliseconds before its body begins.
        is_retry: Whether a child of `parent` starts over if it has failed or was cancelled.
    """

    parameters: str
    result_type: str
    arguments: bytes
    parent: Parent | None = None
    starter: Parent | None = None
    priority: int | None = None
    delay: int = 0
    tags: tuple[Tag, ...] = ()
    is_retry: bool = False


class SignalRun(Request[str | None], tag="signal"):
    """Store a serialized value under a `signal_name`. A finished run replies with its state."""

    name: str
    data: bytes


class CancelRun(Request[str | None], tag="cancel"):
    """Cancel the run. With a `parent_uid`, do so only if that run has started it.

    A run with `Record.is_too_late_to_cancel` replies with its state.
    """

    is_forced: bool = False
    parent_uid: str = ""


class ResumeRun(Request[None], tag="resume"):
    """Continue a blocked run."""


class ReadStatus(RecordRequest, tag="status"):
    """Read the record without its result."""


class ReadResult(RecordRequest, tag="result"):
    """Read the whole record."""


class AwaitResult(RecordRequest, tag="await"):
    """Read the whole record as soon as the run is settled."""


# Requests of executors.


class Claim(RecordRequest, tag="claim", required=3):
    """Assign the run to an attempt. The reply is None unless that attempt is then current.

    Unless `lane` is empty, it is the state for which the attempt's slot was taken.
    """

    member: int
    node: str
    attempt: int
    lane: str = ""


class Lose(Request[None], tag="lose"):
    """Give up the attempt of an evicted member. `is_alone` means that it had no other run."""

    member: int
    is_alone: bool


class NoteOutage(Request[None], tag="note_outage"):
    """Record that an evicted member was lost in an outage, so that `Lose` counts no crash."""

    member: int


class Excuse(Request[None], tag="excuse"):
    """Take back the crash that `Lose` has counted, because `member` knows another `cause`."""

    member: int
    cause: str


class ReportWait(Request[None], tag="report_wait"):
    """Record whether the step at `position` waits for a Python worker, which delays its start."""

    member: int
    attempt: int
    position: int
    is_waiting: bool


class Revisit(Request[None], tag="revisit"):
    """Replay the run if it is stranded, or if it waits under another version than `version`."""

    version: str


class AwaitCancellation(Request[None], tag="await_cancellation", required=0):
    """Reply as soon as a cancellation takes the place of the pending operation.

    With `is_forced`, wait for a forced cancellation instead.
    """

    is_forced: bool = False


# Stored messages of runs, limiters and clustered work.


class Wake(Request[None], tag="wake"):
    """Handle the run's timer."""


class Grant(Request[None], tag="permit", required=1):
    """Take a permit, or return it unless the run waits for that limiter.

    `is_shared` means that other workflows may wait for it, so that a paused run must not keep it.
    """

    permit: Permit
    is_shared: bool = False


class CheckPermit(Request[None], tag="check_permit", required=2):
    """Tell a limiter if the run does not have a permit. `is_shared` is as in `Grant`."""

    limiter: str
    number: int
    is_shared: bool = False


class Dismiss(Request[None], tag="dismiss"):
    """Request a permit again, because `limiter` has dropped the run from its queue."""

    limiter: str


class Subscribe(Request[None], tag="subscribe", required=1):
    """Send `Notify` to `watcher` when the run is settled.

    With a `parent_uid`, send it when the run is not an unfinished child of that run.
    """

    watcher: Address
    parent_uid: str = ""


class Notify(Request[None], tag="notify"):
    """Read the awaited run, which is settled."""


class NotifyPage(Request[None], tag="notify_page"):
    """Notify the watchers in the stored pages before the page `stop`."""

    stop: int


class CheckExpiry(Request[None], tag="check_expiry"):
    """Delete the run or postpone its expiry, if that has come."""


class Disown(Request[None], tag="disown"):
    """Send `Expire` to a child, unless the run still has the journal `uid` and `base`."""

    uid: str
    base: int
    child: Address
    child_uid: str


class Expire(Request[None], tag="expire"):
    """Delete the run if it has this `uid`."""

    uid: str


class ForgetCrashes(Request[None], tag="forget_crashes"):
    """Reset the count of crashes."""


Change = StartRun | SignalRun | CancelRun | ResumeRun
"""The requests with which a program changes a run."""


def decode_change(handler: str, data: bytes) -> Change | None:
    """Return the request in a stored message, or None if it is damaged or is not a `Change`.

    A resumption has no fields, so the result for it is None too.
    """
    with suppress(UnreadableState, TypeError):
        match handler, decode_term(data):
            case StartRun.TAG, ((str(), str(), bytes(), *_) as term,):
                return StartRun.from_term(term)
            case SignalRun.TAG, ((str(), bytes(), *_) as term,):
                return SignalRun.from_term(term)
            case CancelRun.TAG, (term,):
                return CancelRun.from_term(term)
    return None
