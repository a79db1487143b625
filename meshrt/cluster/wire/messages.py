"""The message types of the distribution protocol.

Each message is a dataclass whose field annotations fully describe its wire format. `codec` derives
the encoder, decoder and validation from them, so adding a message only requires a new dataclass
here. The messages follow the Erlang distribution protocol (OTP documentation, "Distribution
Protocol", control messages), and the registry messages are modelled on OTP's `global`.

The supported field annotations are:

=====================  ==========================================================
``U32``, ``U64``       a non-negative integer below 2**32 or 2**63, respectively
``I64``                a signed 64-bit integer
``bool``, ``str``      a Boolean or a string
``bytes``              a byte string
``CallStatus``         the number of a status that is not negative
``Term``               any sendable Mesh value (see `meshrt.cluster.terms`)
a record class         a nested dataclass declared with ``@record``
``X | None``           an optional X
``tuple[X, ...]``      up to 2048 values of type X
=====================  ==========================================================

Tags are part of the protocol and must never be reused. An unknown tag is a protocol error, so a new
message goes only to the peers that announce its feature. A new field goes at the end and needs a
default, which the receiver uses if an older peer omits it. See "Extending the protocol" in
docs/reference/cluster-protocol.md.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import chain, repeat
from typing import Annotated, Any, ClassVar, Final, dataclass_transform

from meshrt.cluster.terms.primitives import U32, U64, PidTriple, record

PROTOCOL_VERSION = 6
"""The version in the handshake. Nodes with different versions refuse each other, so a change of the
protocol must append a field or announce a feature instead of increasing it.
"""

MAX_MESSAGE = 64 * 1024 * 1024
"""The encoded size of a message, call or reply between nodes.

Limit (clusters, bytes): The sender panics, or a `send` whose status is read returns 3.

The codec raises `TooLarge`. Fragmentation would allow larger messages, but encoding and decoding
block the whole node. A 64 MiB string takes a third of a second on each side, and collections take
longer.
"""

MAX_TOKEN_MESSAGE = 17 * 1024 * 1024
"""The encoded size of one request of a client with a token. Its arguments have the limits of a
workflow's arguments: 16 MiB, and the number of elements.

Limit (clients, bytes): The call is refused, and has no effect.
"""

I64 = Annotated[int, "i64"]
Term = Annotated[Any, "term"]


class TooLarge(Exception):
    """An encoded message exceeds `limit` and was not sent. `size` is its length in bytes."""

    def __init__(self, size: int, limit: int = MAX_MESSAGE) -> None:
        super().__init__(f"message of {size} bytes exceeds the limit of {limit}")
        self.size = size


class Message:
    """The base class of all protocol messages."""

    __slots__ = ()
    tag: ClassVar[int]


MESSAGES: dict[int, type[Message]] = {}
"""The message classes by tag, as registered by the `message` decorator."""


@dataclass_transform(frozen_default=True)
def message[T](tag: int) -> Callable[[type[T]], type[T]]:
    """Declare a message: a slotted, hashable dataclass with the wire tag `tag`.

    Messages are frozen only for the type checker. At run time, a frozen dataclass takes three times
    as long to construct (0.49 µs instead of 0.15 µs for `Send`), which is half the cost of
    receiving.
    """

    def declare(cls: type[T]) -> type[T]:
        message_class: Any = dataclass(slots=True, unsafe_hash=True)(cls)
        message_class.tag = tag
        if tag in MESSAGES:
            raise ValueError(f"tag {tag:#x} is already taken by {MESSAGES[tag].__name__}")
        MESSAGES[tag] = message_class
        return message_class  # type: ignore[no-any-return]

    return declare


# ---------------------------------------------------------------------------- records


@record
class WireReason:
    """A serialized exit reason.

    `text` is the innermost reason, as programs see it. For the kind `linked`, `pid` is the process
    that crashed.
    """

    kind: str
    text: str
    pid: PidTriple | None = None


@record
class Entry:
    """A registered global name.

    Attributes:
        home: The node of the process. Only this node adds and removes the entry.
        registrar: The node that requested the registration.
        registration: A number that is unique within `home`, so that a stale removal cannot delete a
            newer entry.
        time: The Unix time in nanoseconds on the clock of `home`. It orders conflicting entries
            after a partition.
    """

    name: str
    pid: PidTriple
    home: str
    registrar: str
    registration: U64
    time: U64


@record
class SessionStatus:
    """The status of one session.

    Attributes:
        state: A value of `session.State`.
        silent_ms: The time since the last received byte.
        round_trip_us: The round-trip time, or None if the peer did not respond in time.
    """

    name: str
    creation: U32
    state: str
    dialled: bool
    age_ms: U64
    silent_ms: U64
    received_bytes: U64
    sent_bytes: U64
    queued_bytes: U64
    round_trip_us: U64 | None


@record
class NameStatus:
    """A global name and its process."""

    name: str
    pid: PidTriple


@record
class Incarnation:
    """A node between its start and its stop."""

    name: str
    creation: U32


@record
class ShardMember:
    """A node in a view of sharded services.

    Attributes:
        level: The node is eligible for the shards below this number.
        services: The services that the node hosts, each with the type of its keys, sorted.
    """

    name: str
    level: U32
    is_leaving: bool
    services: tuple[str, ...]


@record
class WaitingEntry:
    """An entry that moves with its key. See `sharding.protocol.entries.Entry`.

    `kind` names the operation, and `fields` is the serialized tuple of its fields.
    """

    sender: Incarnation
    request: U64 | None
    round: U64
    serial: U64
    context: str
    kind: str
    fields: bytes


@record
class GroupName:
    """The text and the message type of a group."""

    text: str
    type: str


@record
class PublicationFloor:
    """The serial number of the last publication of `publisher` that a key has got."""

    publisher: Incarnation
    serial: U64


@record
class WireIds:
    """The request ids of a stopped key, as in an image. The table's origin is `age_ms` old."""

    data: bytes
    age_ms: U64
    is_deleted: bool


@record
class WireSnapshot:
    """A `sharding.protocol.slots.Snapshot`. `kind` names its class.

    The fields from `data` on are those of a `Saved`, and are empty for the other classes.
    """

    kind: str
    id: U64
    born: U64
    side: U32
    data: bytes = b""
    is_blocked: bool = False
    is_failing: bool = False
    floors: tuple[PublicationFloor, ...] = ()
    has_changed: bool = False
    moves: U64 = 0
    is_fallback: bool = False


# ------------------------------------------------------------------- session lifecycle


@message(0xF0)
class Ping(Message):
    """A heartbeat or liveness probe. The receiver replies with a `Pong` with the same token."""

    token: U64


@message(0xF1)
class Pong(Message):
    token: U64


@message(0xF2)
class Goodbye(Message):
    """The last message before a deliberate disconnect.

    `stops` is true if the sending node is stopping, and false if it disconnects from this peer
    only.
    """

    reason: str
    stops: bool


@message(0x60)
class Leaving(Message):
    """The sender has begun a graceful stop. The connection stays open until its `Goodbye`."""


@message(0x61)
class NodeInfo(Message):
    """The first message of a session. A node that had no peers repeats it once it has its order.

    Attributes:
        join_order: A Lamport timestamp of the sender's joining, or 0 if it has none yet.
        last_order: The highest `join_order` of the sender and its peers.
        roles: The sender's roles.
    """

    join_order: U64
    last_order: U64
    roles: tuple[str, ...]


@message(0x62)
class Meshed(Message):
    """The sender has met the nodes in the receiver's first `PeerList`, or has stopped waiting."""


@message(0x12)
class PeerList(Message):
    """Up to 1024 nodes that the sender is connected to. The receiver dials those that it lacks."""

    names: tuple[str, ...]


@message(0x1E)
class LostPeer(Message):
    """A report that the sender has lost a node, or cannot reach it (creation 0).

    Members use these reports to agree on the membership.
    """

    name: str
    creation: U32


# ----------------------------------------------------------- processes: send, link, monitor


@message(0x10)
class Send(Message):
    """A message for the process `number` in the incarnation `creation` of the receiving node.

    The number 0 addresses the node's process groups (`meshrt.cluster.remote.groups`).
    """

    number: U64
    creation: U32
    message: Term


@message(0x63)
class TypedSend(Send):
    """A `Send` with the descriptor of its type. See `meshrt.process.core.message_types`."""

    type: Term


@message(0x11)
class SendMany(Message):
    """An ordered batch of messages for processes on the receiving node.

    `receivers` is run-length encoded: process numbers alternate with message counts.
    """

    creation: U32
    receivers: tuple[U64, ...]
    messages: tuple[Term, ...]

    def iter_sends(self) -> Iterator[Send]:
        """Yield the batch as individual `Send` messages."""
        numbers = self.receivers[::2]
        one_each = chain.from_iterable(map(repeat, numbers, self.receivers[1::2], strict=False))
        for number, message in zip(one_each, self.messages, strict=True):
            yield Send(number, self.creation, message)


@message(0x13)
class Link(Message):
    """A request to link `sender`, on the sending node, with `target`."""

    sender: PidTriple
    target: PidTriple


@message(0x14)
class Unlink(Message):
    """A request to unlink `sender` from `target`, acknowledged by `Unlinked` with the same `id`.

    Links and linked exit signals that arrive before the acknowledgement are ignored (see
    `session_links`).
    """

    sender: PidTriple
    target: PidTriple
    id: U64


@message(0x1F)
class Unlinked(Message):
    """The acknowledgement by `sender` of the `Unlink` with this `id` from `target`.

    Subsequent link messages from `sender` are valid again.
    """

    sender: PidTriple
    target: PidTriple
    id: U64


@message(0x15)
class Exit(Message):
    """An exit signal. It is explicit, or if `linked` is set, it comes from a link and removes
    it.
    """

    sender: PidTriple
    target: PidTriple
    reason: WireReason
    linked: bool


@message(0x16)
class Monitor(Message):
    """A request to send `watcher` a `MonitorExit` with `ref` when `target` exits."""

    watcher: PidTriple
    target: PidTriple
    ref: U64


@message(0x17)
class Demonitor(Message):
    watcher: PidTriple
    target: PidTriple
    ref: U64


@message(0x18)
class MonitorExit(Message):
    target: PidTriple
    watcher: PidTriple
    ref: U64
    reason: WireReason


@message(0x19)
class Spawn(Message):
    """A request to spawn the function `name`/`arity` with the parameter types `signature`.

    If `linked` is set, the new process is linked to `requester` before it runs.
    """

    request: U64
    requester: PidTriple
    linked: bool
    name: str
    arity: U32
    signature: str
    args: tuple[Term, ...]


@message(0x1A)
class SpawnReply(Message):
    """The reply to `Spawn`: the new process's `number` if `ok`, and otherwise the error `text`."""

    request: U64
    ok: bool
    number: U64
    text: str


@message(0x1B)
class Call(Message):
    """A request from the process `requester` to call the function `name`/`arity`.

    `signature` and `result` are the formatted parameter types and result type.
    """

    request: U64
    requester: U64
    name: str
    arity: U32
    signature: str
    result: str
    args: tuple[Term, ...]


class CallStatus(Enum):
    """The outcome of a call of a function or a service. It shows whether the call has run."""

    OK = 0

    FAILED = 1
    """The call has failed for a reason that has no status of its own. It may have run."""

    INCOMPATIBLE = 2
    """The call has not run, because the receiver's build lacks the function or the handler."""

    BAD_ARGUMENT = 3
    """The call has not run, because the receiver's build cannot read an argument."""

    STOPPING = 4
    """The function has not run, because its node is stopping."""

    INTERRUPTED = 5
    """The function has begun, and its node has stopped before the function returned."""

    # Only the caller's own node reports the negative statuses. They are invalid on the wire.

    TIMEOUT = -1
    """No reply has arrived in time. The call may still be running."""

    NO_CONNECTION = -2
    """The node is unreachable or was lost. The call may have run."""

    @property
    def is_refusal(self) -> bool:
        """Whether the receiver has refused the call before running it."""
        return self in (CallStatus.INCOMPATIBLE, CallStatus.BAD_ARGUMENT, CallStatus.STOPPING)

    @property
    def is_loss(self) -> bool:
        """Whether the call has failed with its node, so that it may succeed on another one."""
        return self in (CallStatus.INTERRUPTED, CallStatus.NO_CONNECTION)


CALL_OK: Final = CallStatus.OK
"""An alias for hot paths. It saves reading the member from its enumeration."""


@message(0x1C)
class CallReply(Message):
    """The reply to a call: the returned `value` if `status` is `OK`, or else the error `text`.

    For a function that has panicked, `value` is a string with the position and node. For a service,
    it is the rest of the `Failure` (see `meshrt.cluster.remote.failures`).
    """

    request: U64
    status: CallStatus
    value: Term
    text: str

    @property
    def ok(self) -> bool:
        """Whether the call has returned a value."""
        return self.status is CALL_OK


@message(0x1D)
class Request(Message):
    """A call or cast from the process `requester` to a service, which is addressed as in `Send`.

    `types` is the handler's signature on the sending node. The reply to a call is a `CallReply`.
    For a cast, `request` is 0. With the `number` 0, the first argument is the key of a sharded
    service, unless the request is a query about a group.
    """

    request: U64
    requester: U64
    number: U64
    creation: U32
    service: str
    handler: str
    types: str
    args: tuple[Term, ...]


@message(0x42)
class CancelCall(Message):
    """The caller has abandoned `request`, so its function or its reply address must exit."""

    request: U64


@message(0x40)
class TracedCall(Call):
    """A `Call` with the caller's W3C `traceparent`, and optionally a space and its `tracestate`."""

    context: str


@message(0x41)
class TracedRequest(Request):
    """A `Request` with a context, as in `TracedCall`."""

    context: str


# ---------------------------------------------------------------------- global names


@message(0x20)
class RegisterRequest(Message):
    """Phase one of a registration: a request for the lock on the name in `entry`.

    `ballot` identifies the attempt. If `wait` is set and another attempt holds the lock, the vote
    is deferred until the lock is released.
    """

    ballot: U64
    entry: Entry
    wait: bool


@message(0x21)
class RegisterVote(Message):
    """The reply to `RegisterRequest`.

    In a denial, `holder` is the name's current entry, or None if another attempt holds the lock.
    """

    ballot: U64
    granted: bool
    holder: Entry | None = None


@message(0x22)
class RegisterCommit(Message):
    """Phase two of a successful registration: add `entry` and release the lock."""

    ballot: U64
    entry: Entry


@message(0x23)
class RegisterAbort(Message):
    """Phase two of a failed registration: release the lock on `name`."""

    ballot: U64
    name: str


@message(0x24)
class Registered(Message):
    """The sender has applied the commit or the removal of `ballot`."""

    ballot: U64


@message(0x25)
class Unregister(Message):
    """The removal of the sender's `registration` of `name`. Other registrations are unaffected.

    If `ballot` is not 0, the receiver confirms with `Registered`.
    """

    ballot: U64
    name: str
    registration: U64


@message(0x26)
class RegistrySync(Message):
    """A chunk of up to 1024 of the sender's global names. `last` marks the final chunk."""

    entries: tuple[Entry, ...]
    last: bool


@message(0x27)
class RegisterAtHome(Message):
    """A request to register the receiver's process `number` as `name`. The reply is `HomeReply`."""

    request: U64
    name: str
    number: U64


@message(0x28)
class UnregisterAtHome(Message):
    """A request to remove the receiver's `registration` of `name`. The reply is `HomeReply`."""

    request: U64
    name: str
    registration: U64


@message(0x29)
class HomeReply(Message):
    """The result of a forwarded request: 0 (done), 1 (taken or not registered) or 2 (undecided)."""

    request: U64
    code: U32


# -------------------------------------------------------------------- group events


@message(0x6A)
class GroupSubscribe(Message):
    """A request to report the receiver's members of a group, and all changes, with `GroupChange`.

    The sender never reuses `id`, so it recognizes the late changes of a cancelled subscription.
    """

    id: U64
    text: str
    type: str


@message(0x6B)
class GroupUnsubscribe(Message):
    id: U64


@message(0x6C)
class GroupChange(Message):
    """Up to 1024 of the sender's processes have joined or left the group of a subscription.

    `keys` has the pids of the keys among them, and `numbers` has the other processes.
    """

    id: U64
    has_joined: bool
    numbers: tuple[U64, ...]
    keys: tuple[Term, ...]


GroupMessage = GroupSubscribe | GroupUnsubscribe | GroupChange


# ---------------------------------------------------------------- sharded services


@message(0x70)
class ShardView(Message):
    """The marker of a round: the sender routes its later requests by the view `members`.

    Attributes:
        keys: The number of keys that run on the sender.
        keys_per_step: The number of those keys that should move in one round, given their size.
        is_new: Whether the sender has never sent a request or held a key.
    """

    round: U64
    members: tuple[ShardMember, ...]
    keys: U64
    keys_per_step: U64
    is_new: bool

    def services_of(self, node: str) -> tuple[str, ...]:
        """Return the services that `node` hosts in this view, each as `NAME(KEY_TYPE)`."""
        return next((member.services for member in self.members if member.name == node), ())


@message(0x71)
class ShardKeys(Message):
    """Up to 2048 of the keys whose slots the sender is going to send to the receiver.

    If `is_early` is set, the sender must stop although the round is unfinished. The receiver keeps
    the slots until a later round has finished, and passes on those that it does not own.
    `is_stopped` says that these keys have no state, so the receiver does not list them.
    """

    service: str
    keys: tuple[Term, ...]
    is_early: bool = False
    is_stopped: bool = False


@message(0x72)
class ShardDone(Message):
    """The sender has agreed on `round`, and has sent all of its `ShardKeys` for that round."""

    round: U64


@message(0x73)
class ShardEntries(Message):
    """Some entries of the slot of `key`, in order. They take effect with its `ShardSlot`."""

    service: str
    key: Term
    is_mailbox: bool
    entries: tuple[WaitingEntry, ...]


@message(0x75)
class ShardGroups(Message):
    """Some of the groups of `key`. They take effect with its `ShardSlot`."""

    service: str
    key: Term
    groups: tuple[GroupName, ...]


@message(0x74)
class ShardSlot(Message):
    """The last message of the slot of `key`. The receiver confirms the `number` of the move."""

    service: str
    key: Term
    snapshot: WireSnapshot | None
    number: U64
    ids: WireIds | None = None


@message(0x76)
class ShardStates(Message):
    """The slots of up to 2048 keys that have only a readable state, as one move with a `number`.

    Each tuple is one column.
    """

    service: str
    keys: tuple[Term, ...]
    ids: tuple[U64, ...]
    births: tuple[U64, ...]
    sides: tuple[U32, ...]
    states: tuple[bytes, ...]
    have_changed: tuple[bool, ...]
    moves: tuple[U64, ...]
    number: U64


@message(0x7B)
class ShardArrived(Message):
    """The numbers of up to 2048 of the receiver's moves that have arrived.

    A node repeats its recent confirmations at the start of each further connection. The last of
    those messages has `is_complete`, which says that no other unconfirmed move has arrived.
    """

    numbers: tuple[U64, ...]
    is_complete: bool = False


@message(0x77)
class ShardOperation(Message):
    """An operation of the process `requester` on a key, other than a call or a cast.

    `kind` names one of `sharding.protocol.entries`. `request` is None if no reply is expected.
    """

    request: U64 | None
    requester: U64
    service: str
    key: Term
    kind: str
    fields: tuple[Term, ...]
    context: str


@message(0x78)
class ShardQuery(Message):
    """A query for the receiver's keys of a service. The reply is a `CallReply` with their list."""

    request: U64
    service: str


@message(0x79)
class ShardCallMoved(Message):
    """The receiver's open call `request` has arrived on the sender with its key."""

    request: U64


@message(0x7A)
class ShardSample(Message):
    """The state and some timers of one key, with which a new node can test its build."""

    service: str
    key: Term
    data: bytes


@message(0x7C)
class ShardPart(Message):
    """The next bytes of a large image, whose rest is in the key's `ShardSlot` or `ShardSample`."""

    service: str
    key: Term
    data: bytes


ShardTransfer = ShardEntries | ShardGroups | ShardSlot | ShardStates
ShardMessage = (
    ShardView
    | ShardKeys
    | ShardDone
    | ShardTransfer
    | ShardArrived
    | ShardOperation
    | ShardQuery
    | ShardCallMoved
    | ShardSample
    | ShardPart
)


@message(0x7F)
class StoredTypes(Message):
    """The definitions against which a new node checks its sharded services.

    Attributes:
        entities: The stored names of the entity types that the sender hosts.
        key_schemas: The JSON text of the schema of each sharded service with optional fields.
    """

    entities: tuple[str, ...]
    key_schemas: tuple[str, ...]


# --------------------------------------------------------------------- admin tools


@message(0x30)
class StatusRequest(Message):
    """An admin tool's request for the node's status. The connection closes after the reply."""

    request: U64


@message(0x31)
class StatusReply(Message):
    """The status of a node.

    Attributes:
        connecting: The peers that the node is dialling.
        names: Up to 1000 of the `names_total` global names.
        runnable: The number of processes that are waiting for the CPU.
        strangers: The number of connections that have not authenticated yet.
    """

    request: U64
    name: str
    creation: U32
    uptime_ms: U64
    ticktime_ms: U64
    sessions: tuple[SessionStatus, ...]
    connecting: tuple[str, ...]
    names: tuple[NameStatus, ...]
    names_total: U32
    processes: U64
    runnable: U64
    strangers: U32


# ---------------------------------------------------------------- reauthentication


@message(0x64)
class CookieProofs(Message):
    """Proofs of cookies other than that of the handshake. The transport consumes this message."""

    proofs: tuple[str, ...]


# ------------------------------------------------------------------------- clients

FINAL_FLOOR = 2**63 - 1
"""The floor of a client that has closed, and none of whose requests can still be on its way."""


@message(0x50)
class ClientRequest(Message):
    """A client's request for an operation of `meshrt.cluster.clients.gateway.operations`.

    Attributes:
        request: The request's number, which stays the same when it is sent to another node.
        timeout_ms: The remaining time, or None for no limit.
        client: The client's random id.
        floor: The lowest number for which the client still awaits a reply from the same entity.
        age_ms: The time since the first attempt that was not answered, or None if there was none.
        lost_nodes: The nodes that have left such attempts unanswered, and may have crashed.
        schema_number: The number of the call's schema on this connection, from 1, or 0 for none.
        schema: The JSON text of that `CallSchema`. It is sent only the first time, and the node
            restores it in the other requests.
        trace: The context of the caller's span, or "".
    """

    request: U64
    operation: str
    args: tuple[Term, ...]
    timeout_ms: U64 | None
    client: U64
    floor: U64
    age_ms: U64 | None
    lost_nodes: tuple[Incarnation, ...]
    schema_number: U32 = 0
    schema: str = ""
    trace: str = ""


@message(0x51)
class ClientReply(Message):
    """The reply to a `ClientRequest`. Unless `status` is `OK`, `value` is the reason."""

    request: U64
    status: U32
    value: Term


@message(0x52)
class ClientEvent(Message):
    """An event of the stream that a `ClientRequest` has opened."""

    request: U64
    value: Term


@message(0x53)
class ClientCancel(Message):
    """The client no longer awaits the reply. The request may still take effect."""

    request: U64


@message(0x54)
class ClientAcknowledgement(Message):
    """The client will not send any request with a number below `floor` again."""

    client: U64
    floor: U64
