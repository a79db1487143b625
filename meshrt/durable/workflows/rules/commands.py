"""An advance: the progress of an attempt, its next command, and the record's verdict on that.

`Lifecycle` applies them. Nodes exchange them, so see `positional` for changes.
"""

from typing import Any, Final, Literal, NamedTuple, Self, get_args

from meshrt.durable.workflows.rules.journal import Operation
from meshrt.durable.workflows.rules.positional import Positional, Term
from meshrt.durable.workflows.rules.record import Address, Failures, Limit
from meshrt.durable.workflows.rules.requests import Request

Verdict = Literal["proceed", "timed out", "cancel", "suspended", "stopped"]

PROCEED: Final = "proceed"
TIMED_OUT: Final = "timed out"
CANCEL: Final = "cancel"
# After these two, the attempt is over.
SUSPENDED: Final = "suspended"
STOPPED: Final = "stopped"


class Begin(Positional, tag="begin"):
    """Begin an attempt of a step or a request. With `must_yield`, leave it to another attempt.

    Attributes:
        limits, role: As in `Permits`.
        is_paused: Whether the step is paused, so that the permit for the last limit is void.
    """

    operation: Operation
    limits: tuple[Limit, ...] = ()
    role: str = ""
    is_interruptible: bool = False
    is_paused: bool = False
    must_yield: bool = False


class Wait(Positional, tag="wait"):
    """Wait for a time, a signal, or the run `target`. `ms` counts from the first attempt."""

    operation: Operation
    ms: int
    target: Address | None = None


class Retry(Positional, tag="retry", required=2):
    """Try the pending operation again after `ms`. With `is_excused`, this uses no retry."""

    error: str
    ms: int
    traceback: str = ""
    is_excused: bool = False


class Postpone(Positional, tag="postpone"):
    """Begin the pending operation after `ms`, or block the run for None. It counts no attempt."""

    error: str
    ms: int | None


class Release(Positional, tag="release", required=0):
    """Hand the run back. This uses no retry.

    Attributes:
        cause: The reason why a step was interrupted, which counts as an attempt. It is empty if
            the pending operation has not started.
        isolates: Whether the step's further attempts need a Python worker to themselves.
        is_crash: Whether the step may have stalled its node, which counts like a crash.
    """

    cause: str = ""
    isolates: bool = False
    is_crash: bool = False


class Note(Positional, tag="note"):
    """Only record the progress, and an error if that is not empty."""

    error: str = ""


class CancelChildren(Positional, tag="cancel_children"):
    """Cancel these runs, if this run has started them."""

    children: tuple[Address, ...]


class AwaitChild(Positional, tag="await_child"):
    """Wait until a child has finished. This is no operation, so the journal does not change."""

    child: Address


class Retract(Positional, tag="retract"):
    """Block the run before its pending operation, which had no effect. A fix may replace it."""

    error: str


class Fail(Positional, tag="fail", required=1):
    """Block the run, because its body has panicked or its pending operation has failed."""

    error: str
    traceback: str = ""
    is_logged: bool = False


class Refuse(Positional, tag="refuse"):
    """Offer the run to the other hosts, because the executor's build cannot replay it."""

    error: str


class Restart(Positional, tag="restart"):
    """Continue with an empty journal and these serialized arguments, for a tail call."""

    arguments: bytes


class Finish(Positional, tag="finish", required=1):
    """Complete the run with a serialized result, or without one as cancelled.

    `error` describes a result that is an `Err`.
    """

    result: bytes | None
    is_failed: bool = False
    error: str = ""


Command = (
    Begin
    | Wait
    | Retry
    | Postpone
    | Release
    | Note
    | CancelChildren
    | AwaitChild
    | Retract
    | Fail
    | Refuse
    | Restart
    | Finish
)

_BY_TAG: Final[dict[str, type[Command]]] = {cls.TAG: cls for cls in get_args(Command)}


class ReceivedSignal(NamedTuple):
    """The `signal_name` of a signal, and its position in its stream."""

    name: str
    position: int


class AnsweredRequest(NamedTuple):
    """The entity and the `id:` of a call whose reply the store retains."""

    type: str
    key: bytes
    id: bytes


class Chunk(NamedTuple):
    """Consecutive values of the stream `text`, as a serialized tuple.

    Attributes:
        values: The number of values.
        after_entries: The number of those that a body has emitted after its last entry.
        is_replacement: Whether they replace those of `StreamCount.from_body`.
    """

    text: str
    type: str
    values: int
    data: bytes
    after_entries: int
    is_replacement: bool


class Emit(Request[None], tag="emit"):
    """Append values of the running step. `batch` is as in `Progress`."""

    member: int
    attempt: int
    batch: int
    chunks: tuple[Chunk, ...]


class Progress(Positional, required=8):
    """The work of an attempt since its last advance.

    Attributes:
        position: The position of the first of the serialized `entries`.
        signal, request: The signal and the reply that the entries have taken over.
        version, path, belated: As in `Record`. `version` is "" until the replay has succeeded.
        batch, chunks: The expected `Streams.batches`, and the values that the body has emitted.
    """

    member: int
    attempt: int
    position: int
    entries: tuple[bytes, ...] = ()
    signal: ReceivedSignal | None = None
    request: AnsweredRequest | None = None
    has_compensations: bool = False
    is_compensating: bool = False
    version: str = ""
    path: int = 0
    belated: tuple[str, ...] = ()
    batch: int = 0
    chunks: tuple[Chunk, ...] = ()


class AdvanceReply(Positional, required=3):
    """The verdict on a command, and some fields of the `Record` after it."""

    verdict: Verdict
    reached: int = 0
    trace: str = ""
    failures: Failures | None = None
    is_stopping_children: bool = False


class Advance(Request[AdvanceReply], tag="advance"):
    """Record the progress of an attempt, and decide on its next command."""

    progress: Progress
    command: Command

    @classmethod
    def from_term(cls, term: Any) -> Self:
        progress, tag, command, *_ = term
        return cls(Progress.from_term(progress), _BY_TAG[tag].from_term(command))

    def to_term(self) -> Term:
        return self.progress.to_term(), self.command.TAG, self.command.to_term()

    def decode_reply(self, term: object) -> AdvanceReply:
        return AdvanceReply.from_term(term)
