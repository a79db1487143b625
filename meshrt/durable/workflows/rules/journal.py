"""The journal of a run: its operations, their recorded outcomes, and replay.

A body is deterministic, so it requests the same operations in the same order whenever it receives
the same outcomes. Replay checks that, and never returns the outcome of one operation to another.

The digests of two builds are compared by the optional fields that they share. If each has a field
that the other lacks, one may have been renamed. The digests then match only while the outline of
the body is unchanged.
"""

import zlib
from collections import deque
from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

import msgpack

from meshrt.cluster.terms.digest import has_replaced_fields, is_same_content
from meshrt.cluster.terms.size import MAX_VALUE_BYTES, excess
from meshrt.cluster.terms.stored import TOO_MANY_REMEDY, UnreadableState, encode_term, serialize
from meshrt.durable.schema import versions
from meshrt.durable.schema.versions import PatchHistory, is_among, result_type_of
from meshrt.values.panic import Panic

MAX_VALUE: Final = MAX_VALUE_BYTES
"""The serialized size of the arguments of a run, a signal, or the result of a step or a run. It is
16 MiB, with room for the encoding.

Limit (workflows, bytes): Arguments and signals panic the caller, and a result blocks the run.
Distributed SQL allows less.
"""

MAX_SMALL_VALUE: Final = 1_024_000
"""The serialized size of a stream's value, or of the arguments of a named schedule.

Limit (streams, bytes): The caller panics.

Such a value shares its row with others.
"""

_RequestKind = Literal["call", "start", "signal", "cancel", "status", "schedule", "unschedule"]
_WaitKind = Literal["await", "sleep", "receive"]
_OwnKind = Literal["input", "now", "patch", "commit", "tail call", "panic", "compensation"]
Kind = Literal["step", _RequestKind, _WaitKind, _OwnKind]

# The kinds of operation. `INPUT` is the first entry of each journal, and has the arguments.
INPUT: Final = "input"
STEP: Final = "step"
CALL: Final = "call"
START: Final = "start"
SIGNAL: Final = "signal"
CANCEL: Final = "cancel"
STATUS: Final = "status"
SCHEDULE: Final = "schedule"
UNSCHEDULE: Final = "unschedule"
AWAIT: Final = "await"
SLEEP: Final = "sleep"
RECEIVE: Final = "receive"
NOW: Final = "now"
PATCH: Final = "patch"
COMMIT: Final = "commit"
WAITS: Final = (AWAIT, SLEEP, RECEIVE)
# These have an entry only if a cancellation has taken their place.
TAIL_CALL: Final = "tail call"
PANIC: Final = "panic"
# This has an entry only if a compensation has returned `Err`. See `rules.compensation`.
COMPENSATION: Final = "compensation"

Outcome = Literal["returned", "failed", "cancelled"]

RETURNED: Final = "returned"
FAILED: Final = "failed"
CANCELLED: Final = "cancelled"

NOTHING: Final = encode_term(None)
"""The data of an entry without a value."""

DEPRECATED: Final = "deprecated"
"""The `types` of the entry that `Workflow.deprecate_patch` writes."""

ANY_ARGUMENTS: Final = b""
"""The item of `Replay.accepted` for the arguments and the parameters of steps."""

CORRECT_PANIC: Final = "correct the panic"
_RESTORE_TYPES: Final = "keep the old types for such runs. `meshc compat` names the change"

# The milliseconds from which a wait has no timeout.
_ENDLESS: Final = 2**61

# `msgpack.packb` would allocate a large buffer for each entry.
_pack: Final = msgpack.Packer().pack


class Target(NamedTuple):
    """The stored name of a workflow, and the id of one of its runs."""

    workflow: str
    id: str


class Operation(NamedTuple):
    """The identity of an operation.

    Attributes:
        name: The step, handler, workflow, signal or patch, or "".
        types: The printed types of its arguments and its result.
        digest: The `content_digest` of its arguments. An empty one matches any arguments. For a
            wait, it is the result of `encode_duration`.
    """

    kind: Kind
    name: str = ""
    types: str = ""
    digest: bytes = b""

    @property
    def target(self) -> Target | None:
        """The run to which the operation refers, or None."""
        if self.kind not in (START, SIGNAL, CANCEL, STATUS, AWAIT):
            return None
        workflow, _, id_ = self.name.partition(" ")
        return Target(workflow, id_)

    @property
    def duration(self) -> bytes:
        """The encoded duration of a wait. It is empty for any other operation."""
        return self.digest if self.kind in WAITS else b""

    def __str__(self) -> str:
        return f"{self.kind} {self.name.removeprefix('Main.')}".rstrip()


def serialize_value(value: object, description: str, limit: int = MAX_VALUE) -> bytes:
    """Serialize arguments, a result or a signal. `description` names the value in a `Panic`."""
    data = serialize(value, description, limit)
    if problem := excess(data):
        raise Panic(f"the encoding of {description} {problem}. {TOO_MANY_REMEDY}")
    return data


def encode_duration(ms: int) -> bytes:
    """Return the duration of a wait as it is written in Mesh."""
    return b"%d" % max(ms, 0) if ms < _ENDLESS else b":infinity"


class Entry(NamedTuple):
    """An operation and its outcome.

    Attributes:
        data: The serialized value, or the serialized description of a failure.
        started, finished: The times at which the run reached and passed the operation, in
            milliseconds since the Unix epoch.
        attempts: The number of times that it was tried.
        error: The reason of the last attempt that failed, or "".
        traceback: Its Python traceback, or "". An empty one is not stored.
    """

    operation: Operation
    outcome: Outcome
    data: bytes
    started: int
    finished: int
    attempts: int = 1
    error: str = ""
    traceback: str = ""

    def encode(self) -> bytes:
        """Serialize the entry."""
        data: bytes = _pack((*self.operation, *self[1 : None if self.traceback else -1]))
        return data

    @staticmethod
    def decode(data: bytes) -> Entry:
        """Invert `encode`, and ignore any fields of a later release. Raises `UnreadableState`."""
        try:
            fields = msgpack.unpackb(data)
            types = str, str, str, bytes, str, bytes, int, int, int, str
            if tuple(map(type, fields))[: len(types)] == types:
                has_traceback = len(fields) > len(types) and type(fields[len(types)]) is str
                stop = len(types) + 1 if has_traceback else len(types)
                return Entry(Operation(*fields[:4]), *fields[4:stop])
        except ValueError, TypeError, msgpack.UnpackException:
            pass
        raise UnreadableState("an entry of the journal is corrupt")


class CallFailure(NamedTuple):
    """The data of the entry of a failed request: its `protocol` status, and the reason."""

    status: int
    text: str


class Mismatch(BaseException):
    """This build cannot replay a journal. Mesh code never catches it.

    Attributes:
        advice: An edit with which the build can replay it.
        shortcut: A smaller edit, which is right only if no operation was added, removed or moved.
    """

    def __init__(self, text: str, advice: str = _RESTORE_TYPES, shortcut: str = "") -> None:
        super().__init__(text)
        self.advice = advice
        self.shortcut = shortcut


def old_path_mismatch(name: str) -> Mismatch:
    """Return the error for a patch that was deprecated too early."""
    return Mismatch(
        f"the run may have taken the old path of the patch `{name}`, which this build lacks",
        f'keep `Workflow.patched("{name}")` and both paths until such runs have finished',
    )


class Replay:
    """The part of a journal that a body has not passed yet.

    Args:
        entries: The entries after the input.
        pending: The operation that the run has reached without an outcome, or None.

    Attributes:
        accepted: The old durations that the running code accepts, and possibly `ANY_ARGUMENTS`.
        belated: The belated patches that the body has passed on the new path, without an entry.
    """

    def __init__(
        self, entries: Iterable[Entry], pending: Operation | None, patches: PatchHistory
    ) -> None:
        self._entries = deque(entries)
        self._pending = pending
        self._patches = patches
        self._number = 0
        self.accepted: list[bytes] = []
        self.belated: tuple[str, ...] = ()

    @property
    def is_active(self) -> bool:
        """Whether an earlier attempt has already passed the point that the body is at."""
        return bool(self._entries) or self._pending is not None

    @property
    def passed(self) -> int:
        """The number of the entries that the body has passed."""
        return self._number

    def take(self, operation: Operation) -> Entry | None:
        """Return the entry of the body's next operation, or None if it has no outcome yet.

        Raises `Mismatch` if the journal has another operation at this position.
        """
        self._skip_patches()
        if self._entries:
            self._compare(self._entries[0].operation, operation)
            return self._pop()
        if self._pending is not None:
            self._compare(self._pending, operation)
            self._pending = None
        return None

    def take_failure(self) -> Operation | None:
        """Pass and return the next operation if it records the `Err` of a compensation."""
        self._skip_patches()
        if self._entries and self._entries[0].operation.kind == COMPENSATION:
            return self._pop().operation
        return None

    def take_patch(self, name: str, *, is_deprecated: bool = False) -> bool:
        """Return whether the run has taken the new path of the patch `name` at this position.

        Raises `Mismatch` if this build does not have the run's path, or cannot know it.
        """
        for index, entry in enumerate(self._entries):
            if entry.operation[:2] == (PATCH, name):
                del self._entries[index]
                self._number += 1
                return True
            if not self._is_removed_patch(entry.operation):
                break
        if is_among(name, self._patches.belated):
            self.belated += (name,)
            return True
        if not is_deprecated and is_among(name, self._patches.dropped_by_run):
            raise Mismatch(
                f"the run has passed the patch `{name}` under a build that had removed it, so it "
                "may have taken either path",
                "if that build had the old path, add the patch to its code without any other edit, "
                "or use another name for the patch. Otherwise keep only the new path",
            )
        if is_deprecated and not is_among(name, self._patches.retired_by_run):
            raise old_path_mismatch(name)
        return is_deprecated

    def finish(self) -> None:
        """Raise `Mismatch` if the journal continues although the body has returned."""
        self._skip_patches()
        if recorded := self._entries[0].operation if self._entries else self._pending:
            raise self._mismatch(recorded, "returns before it")

    def _is_removed_patch(self, recorded: Operation) -> bool:
        is_deprecated = recorded.kind == PATCH and recorded.types == DEPRECATED
        return is_deprecated and is_among(recorded.name, self._patches.retired_by_build)

    def _skip_patches(self) -> None:
        while self._entries and self._is_removed_patch(self._entries[0].operation):
            self._pop()

    def _pop(self) -> Entry:
        self._number += 1
        return self._entries.popleft()

    def _compare(self, recorded: Operation, requested: Operation) -> None:
        # After the correction of a panic, its cancellation takes the place of any operation.
        if recorded == requested or recorded.kind == PANIC:
            return
        if requested.kind == PANIC:
            raise self._mismatch(recorded, "panics before it")
        if recorded.kind != requested.kind or recorded.name != requested.name:
            raise self._mismatch(recorded, f"has `{requested}` there")
        if recorded.types != requested.types:
            difference = f"has the types {requested.types} instead of {recorded.types}"
            has_same_result = result_type_of(recorded.types) == result_type_of(requested.types)
            if recorded.kind != STEP or not has_same_result:
                raise self._mismatch(recorded, difference)
            if recorded.digest and ANY_ARGUMENTS not in self.accepted:
                raise self._mismatch(recorded, difference, versions.ACCEPT_ARGUMENTS)
        if recorded.kind in WAITS:
            if recorded.duration not in self.accepted:
                old, new = (wait.digest.decode(errors="replace") for wait in (recorded, requested))
                shortcut = versions.ACCEPT_DURATION.format(old)
                raise self._mismatch(recorded, f"has the duration {new} instead of {old}", shortcut)
        elif recorded.digest and not self._has_same_arguments(recorded.digest, requested.digest):
            if recorded.kind != STEP:
                raise self._mismatch(recorded, "passes other arguments")
            if ANY_ARGUMENTS not in self.accepted:
                raise self._mismatch(recorded, "passes other arguments", versions.ACCEPT_ARGUMENTS)

    def _has_same_arguments(self, recorded: bytes, requested: bytes) -> bool:
        # A field that was renamed or retyped may hide another value.
        is_doubtful = self._patches.is_edited and has_replaced_fields(recorded, requested)
        return is_same_content(recorded, requested) and not is_doubtful

    def _mismatch(self, recorded: Operation, difference: str, shortcut: str = "") -> Mismatch:
        text = f"operation {self._number + 1} of the journal is `{recorded}`"
        is_removed = recorded.kind == PATCH and not is_among(recorded.name, self._patches.in_build)
        advice = (
            versions.DEPRECATE_PATCH.format(recorded.name) if is_removed else versions.ADD_PATCH
        )
        return Mismatch(f"{text}, but this build {difference}", advice, shortcut)


class Path:
    """A summary of a body's operations so far, which the runs at one position have in common.

    It ignores the order of repetitions, so that a loop with a branch has few paths of each length.
    """

    def __init__(self) -> None:
        self._seen: set[str] = set()
        self._length = self._checksum = 0

    def extend(self, operation: Operation) -> int:
        """Add an operation, and return the new summary."""
        target = operation.target
        label = f"{operation.kind} {target.workflow if target else operation.name}"
        if label not in self._seen:
            self._seen.add(label)
            self._checksum = zlib.crc32(label.encode(), self._checksum)
        self._length += 1
        return zlib.crc32(label.encode(), self._checksum + self._length)
