"""The messages between members, and the limits on their contents.

A member sends a *batch* to a node: its store's identifier, its node name and a tuple of items. An
item is a string, or the number of a kind followed by the fields of one of the tuples in `Item`.
Arguments and replies are serialized separately, so a value that the receiver cannot decode fails
only its own call.
"""

from collections.abc import Iterator, Sequence
from itertools import product
from types import NoneType
from typing import Any, Final, NamedTuple

from meshrt.cluster.terms.size import MAX_VALUE_BYTES
from meshrt.cluster.wire import statuses
from meshrt.durable.store.shards import WORKFLOW_PREFIX

MAX_NAME: Final = 512
"""The size of a key, an `id:`, a timer name or a lease name, in UTF-8.

Limit (entities, bytes): A request fails with `Refused`. A handler that casts or sets the timer
panics, and so does `Lease.hold`.
"""

MAX_ARGUMENTS: Final = 1 << 20
"""The size of the serialized arguments of a request.

Limit (entities, bytes): The request fails with `Refused`. A handler that sends such a cast panics.
"""

MAX_REPLY: Final = 4 << 20
"""The size of a serialized reply.

Limit (entities, bytes): The call fails with `Crashed`, and the turn has no effect.
"""

# A request to a run has one value, with room for its types and for the error of an earlier attempt.
_MAX_RUN_REQUEST: Final = MAX_VALUE_BYTES + (64 << 10)

LARGE_REQUEST: Final = 1024
"""The bytes of arguments from which a request waits for room in its `window`."""

RETRY_WINDOW: Final = 300.0
"""The time for which a call to an entity is resent after its node or its connection was lost.

Limit (entities, seconds): The call fails with `Timeout`, even if its own timeout is longer.
"""

REPLY_LIFETIME: Final = 2 * RETRY_WINDOW
"""The seconds for which the kept replies of a client, and those of a deleted entity, last."""

# The statuses of a reply. After `REDIRECTED`, the caller looks up the owner again and retries.
OK: Final = statuses.OK
REDIRECTED: Final = statuses.REDIRECTED
PANICKED: Final = statuses.PANICKED
INIT_PANICKED: Final = statuses.INIT_PANICKED
REFUSED: Final = statuses.REFUSED
OVERLOADED: Final = statuses.OVERLOADED
# A refusal because of the owner's build. Only a request of a client gets it.
INCOMPATIBLE: Final = statuses.INCOMPATIBLE
# The failures that only the caller's own member reports.
UNAVAILABLE: Final = statuses.UNAVAILABLE
UNKNOWN: Final = statuses.UNKNOWN
# The outcome of a long poll whose guard is false. It never leaves the owner.
PARKED: Final = -1

# Hints only save the receiver from waiting for its next poll of the store.
CLAIMS_CHANGED: Final = "claims"
MESSAGES_STORED: Final = "messages"

# The sender is about to stop for a full garbage collection, and asks not to be evicted for it.
PAUSING: Final = "pausing"

# The sender has stopped, but could not delete its row. It takes over no work.
STOPPED: Final = "stopped"

# The sender cannot use the store, so its disappearance would not indicate a crash.
OUTAGE: Final = "outage"

_BATCH_ITEMS: Final = 512
_BATCH_BYTES: Final = 1 << 20


class CallFields(NamedTuple):
    """The receiver and the contents of a call, which are the same in all of its attempts.

    Attributes:
        type: The stored name of the entity type.
        key: The result of `encode_key`.
        handler, signature: The stored name of the handler, and its types.
        data: The serialized arguments.
        id: The caller's `id:`, or None.
        delay: For a cast with `after:`, its delay in milliseconds. Otherwise None.
    """

    type: str
    key: bytes
    handler: str
    signature: str
    data: bytes
    id: bytes | None = None
    delay: int | None = None


class Request(NamedTuple):
    """One attempt of a call. It starts with the `CallFields`.

    Attributes:
        member: The id of the calling member.
        number: The call's number, which is unique for the member.
        floor: The lowest number for which the member still awaits a reply from this entity. For a
            client's call, it is the client's floor.
        epoch: The epoch in which the caller believes that the receiver owns the shard.
        timeout: The remaining time, in seconds.
        is_read_only: Whether the turn fails if it changes anything. The caller is a handler or the
            Python code of a step, which may run again, and has given no `id:`.
        is_retained: Whether the row of its `id:` is kept until a turn releases it. This also
            applies to a row that an earlier request has left.
        client, client_number: The id of the client for which the member calls, or 0, and the
            client's number of the call.
        is_resent: Whether the client has sent the call to another node before.
        holder: As in `RequestRow`.
    """

    type: str
    key: bytes
    handler: str
    signature: str
    data: bytes
    id: bytes | None = None
    delay: int | None = None
    member: int = 0
    number: int = 0
    attempt: int = 0
    floor: int = 0
    epoch: int = 0
    timeout: float = float("inf")
    is_read_only: bool = False
    is_retained: bool = False
    client: int = 0
    client_number: int = 0
    is_resent: bool = False
    holder: str = ""

    @property
    def address(self) -> tuple[str, bytes]:
        """The entity that receives the request."""
        return self.type, self.key


SITE_SEPARATOR: Final = b"\xff"
"""The byte between the text of a panic and its position and node. It never occurs in UTF-8."""


class Reply(NamedTuple):
    """The answer to an attempt. `data` is the serialized reply, or the UTF-8 text of a failure."""

    member: int
    number: int
    attempt: int
    status: int
    data: bytes


class Notice(NamedTuple):
    """The hint that the store has a new cast, or a new timer that is due, for an entity."""

    type: str
    key: bytes
    is_cast: bool


class Acknowledgement(NamedTuple):
    """The hint that a client will not repeat its calls with numbers below `floor`."""

    client: int
    floor: int


class Abandonment(NamedTuple):
    """The hint that the caller of a long poll no longer waits. The fields are as in `Request`."""

    type: str
    key: bytes
    member: int
    number: int


class Inquiry(NamedTuple):
    """The question whether the receiver still sees the sender's row. See `standing`."""

    member: int
    asked_at: float


class Answer(NamedTuple):
    """The answer to an `Inquiry`, whose fields it repeats."""

    member: int
    asked_at: float
    is_member: bool


class Hint(NamedTuple):
    """A serialized hint of a higher layer."""

    data: bytes


Item = Request | Reply | Notice | Acknowledgement | Abandonment | Inquiry | Answer | Hint | str

# The types of the fields that a `Request` has after its `CallFields`.
_ATTEMPT_SHAPE: Final = (int, int, int, int, int, float, bool, bool, int, int, bool, str)

_REQUEST_SHAPES: Final[set[tuple[object, ...]]] = {
    (str, bytes, str, str, bytes, id_, delay, *_ATTEMPT_SHAPE)
    for id_, delay in product((bytes, NoneType), (int, NoneType))
}

# The class of each kind of item, with the valid types of its fields. Never reuse a number.
_KINDS: Final[dict[int, tuple[Any, set[tuple[object, ...]]]]] = {
    0: (Request, _REQUEST_SHAPES),
    1: (Reply, {(int, int, int, int, bytes)}),
    2: (Notice, {(str, bytes, bool)}),
    3: (Acknowledgement, {(int, int)}),
    4: (Abandonment, {(str, bytes, int, int)}),
    5: (Inquiry, {(int, float)}),
    6: (Answer, {(int, float, bool)}),
    7: (Hint, {(bytes,)}),
}
_HEADS: Final = {cls: (kind,) for kind, (cls, _) in _KINDS.items()}
_LAYOUTS: Final = {
    kind: (cls, slice(1, 1 + len(cls._fields)), shapes) for kind, (cls, shapes) in _KINDS.items()
}


def is_too_large(request: CallFields | Request) -> bool:
    """Return whether a request exceeds a limit that its sender should have enforced."""
    # An encoded key starts with a byte for its type.
    names = max(len(request.key) - 1, len(request.id or b""))
    limit = _MAX_RUN_REQUEST if request.type.startswith(WORKFLOW_PREFIX) else MAX_ARGUMENTS
    return names > MAX_NAME or len(request.data) > limit


def batches(
    store: str, node: str, items: Sequence[Item]
) -> Iterator[tuple[str, str, tuple[object, ...]]]:
    """Split `items` into batches that fit into a message. There is always at least one batch."""
    batch: list[object] = []
    size = 0
    for item in items:
        if len(batch) == _BATCH_ITEMS or size > _BATCH_BYTES:
            yield store, node, tuple(batch)
            batch = []
            size = 0
        if isinstance(item, str):
            batch.append(item)
        else:
            batch.append(_HEADS[item.__class__] + item)
            if isinstance(item, (Request, Reply, Notice, Hint)):
                size += len(item.key if isinstance(item, Notice) else item.data)
    yield store, node, tuple(batch)


def parse_batch(batch: object) -> tuple[str, str, list[Item]] | None:
    """Return the store, the node and the items of a received batch, or None if it is malformed.

    Items of an unknown kind are skipped, so that a later release can add some. It can also append
    fields to a batch or an item, which this one ignores.
    """
    if not isinstance(batch, tuple) or tuple(map(type, batch[:3])) != (str, str, tuple):
        return None
    items: list[Item] = []
    for item in batch[2]:
        if item.__class__ is str:
            items.append(item)
        elif item.__class__ is tuple and item and item[0].__class__ is int and item[0] in _LAYOUTS:
            cls, known, shapes = _LAYOUTS[item[0]]
            fields = item[known]
            if tuple(map(type, fields)) in shapes:
                items.append(tuple.__new__(cls, fields))
    return batch[0], batch[1], items
