"""The journal of a run: its operations, their recorded outcomes, and replay.

A body is deterministic, so it requests the same operations in the same order whenever it receives
the same outcomes. Replay checks that, and never returns the outcome of one operation to another.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import Final, Literal, NamedTuple

import msgpack

from meshrt.terms.digest import is_same_content
from meshrt.terms.stored import UnreadableState, encode_term

MAX_VALUE: Final = 1_024_000
"""The size limit of arguments, a result or a signal, in bytes. A request has room for one."""

_RequestKind = Literal["call", "start", "signal", "cancel", "status"]
_WaitKind = Literal["await", "sleep", "receive"]
Kind = Literal["input", "step", _RequestKind, _WaitKind, "now", "patch", "tail call", "panic"]

# The kinds of operation. `INPUT` is the first entry of each journal, and has the arguments.
INPUT: Final = "input"
STEP: Final = "step"
CALL: Final = "call"
START: Final = "start"
SIGNAL: Final = "signal"
CANCEL: Final = "cancel"
STATUS: Final = "status"
AWAIT: Final = "await"
SLEEP: Final = "sleep"
RECEIVE: Final = "receive"
NOW: Final = "now"
PATCH: Final = "patch"
WAITS: Final = (AWAIT, SLEEP, RECEIVE)
# These have an entry only if a cancellation has taken their place.
TAIL_CALL: Final = "tail call"
PANIC: Final = "panic"

Outcome = Literal["returned", "failed", "cancelled"]

RETURNED: Final = "returned"
FAILED: Final = "failed"
CANCELLED: Final = "cancelled"

NOTHING: Final = encode_term(None)
"""The data of an entry without a value."""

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
        digest: The `content_digest` of its arguments. An empty one matches any arguments.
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

    def __str__(self) -> str:
        return f"{self.kind} {self.name.removeprefix('Main.')}".rstrip()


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
                return Entry(Operation(*fields[:4]), *fields[4 : len(types) + has_traceback])
        except (ValueError, TypeError, msgpack.UnpackException):
            pass
        raise UnreadableState("an entry of the journal is corrupt")


class CallFailure(NamedTuple):
    """The data of the entry of a failed request: its `protocol` status, and the reason."""

    status: int
    text: str


class Mismatch(BaseException):
    """This build cannot replay a journal. Mesh code never catches it."""


class Replay:
    """The part of a journal that a body has not passed yet.

    Args:
        entries: The entries after the input.
        pending: The operation that the run has reached without an outcome, or None.
        skips_patches: Whether to pass over the patches for which this build does not ask.
    """

    def __init__(
        self, entries: Iterable[Entry], pending: Operation | None, *, skips_patches: bool
    ) -> None:
        self._entries = deque(entries)
        self._pending = pending
        self._skips_patches = skips_patches
        self._number = 0

    @property
    def is_active(self) -> bool:
        """Whether an earlier attempt has already passed the point that the body is at."""
        return bool(self._entries) or self._pending is not None

    def take(self, operation: Operation) -> Entry | None:
        """Return the entry of the body's next operation, or None if it has no outcome yet.

        Raises `Mismatch` if the journal has another operation at this position.
        """
        self._skip_patches()
        if self._entries:
            entry = self._entries.popleft()
            self._compare(entry.operation, operation)
            return entry
        if self._pending is not None:
            pending = self._pending
            self._pending = None
            self._compare(pending, operation)
        return None

    def take_patch(self, name: str) -> bool:
        """Return whether the run has recorded the patch `name` at this position."""
        for index, entry in enumerate(self._entries):
            if entry.operation == Operation(PATCH, name):
                for _ in range(index + 1):
                    self._pop()
                return True
            if entry.operation.kind != PATCH or not self._skips_patches:
                break
        return False

    def finish(self) -> None:
        """Raise `Mismatch` if the journal continues although the body has returned."""
        self._skip_patches()
        if recorded := self._entries[0].operation if self._entries else self._pending:
            raise Mismatch(f"{self._describe(recorded)}, but this build returns before it")

    def _skip_patches(self) -> None:
        while self._skips_patches and self._entries and self._entries[0].operation.kind == PATCH:
            self._pop()

    def _pop(self) -> None:
        self._entries.popleft()
        self._number += 1

    def _compare(self, recorded: Operation, requested: Operation) -> None:
        if requested.kind == PANIC != recorded.kind:
            difference = "panics before it"
        elif recorded.kind != requested.kind or recorded.name != requested.name:
            difference = f"has `{requested}` there"
        elif recorded.types != requested.types:
            difference = f"has the types {requested.types} instead of {recorded.types}"
        elif recorded.digest and not is_same_content(recorded.digest, requested.digest):
            difference = "passes other arguments"
        else:
            self._number += 1
            return
        raise Mismatch(f"{self._describe(recorded)}, but this build {difference}")

    def _describe(self, recorded: Operation) -> str:
        return f"operation {self._number + 1} of the journal is `{recorded}`"
