"""Images: the state and the resources of a key, as a value that another node can restore.

The serialized form is `[version, mailbox limit, state type, message type, state, resources, uptime,
Unix time, init digest]`. Each resource is a tuple that starts with a tag. Timers and monitors keep
their references, because the state may contain them.

A later release can append fields to the image and to each resource, which this one ignores. Any
other change needs a new version. The first two fields stay the same in all versions, because a node
reads them even if it cannot read the rest.
"""

from dataclasses import dataclass
from time import monotonic, time_ns
from typing import Any, Final, NamedTuple

import msgpack

from meshrt.cluster.sharding.finished_ids import KnownIds
from meshrt.cluster.sharding.protocol.entries import HandlerName
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.services import Sharded, StateFunction
from meshrt.cluster.terms.codec import MAX_ITEMS, TermCodec, UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.process.behaviours.subscriptions import NODES, Topic
from meshrt.process.core.pid import Pid
from meshrt.process.core.system_messages import NO_REPLACEMENT
from meshrt.system.uptime import node_uptime_ns
from meshrt.values import Variant
from meshrt.values.collections.list import List

VERSION: Final = 1
"""The version of the serialized form."""

MAX_IMAGE: Final = 1 << 30
"""The serialized size of a state that moves, with its timers and ids.

Limit (sharded services, bytes): The key loses its state in a move, and the node logs that.

A large image travels in several messages.
"""

# The most bytes that the array's header and the first two fields can take.
_HEADER_BYTES: Final = 32

_TRAP_EXIT, _LIMIT, _OWN_TIMER, _TIMER, _MONITOR, _KEY_MONITOR, _FEED, _NODE_MONITOR = range(8)
_CAST, _KNOWN_IDS, _OPEN_ID, _WATCH = range(8, 12)


@dataclass(slots=True)
class TrapExit:
    """The key traps exits."""


@dataclass(slots=True)
class MailboxLimit:
    """The argument of `Process.limit`."""

    messages: int


@dataclass(slots=True)
class OwnTimer:
    """A timer that sends `message` to the key.

    `due` is a monotonic time. `interval` is in seconds, or 0 to send once. `number` is the ID that
    the program has for the timer, or 0.
    """

    due: float
    interval: float
    number: int
    message: object


@dataclass(slots=True)
class OutgoingTimer:
    """A timer that the key has started for `receiver`. The other fields are as in `OwnTimer`.

    The message is serialized by itself. Its type belongs to the receiver, so a change of that type
    must not make the key's state unreadable.
    """

    due: float
    interval: float
    number: int
    receiver: Pid
    data: bytes


@dataclass(slots=True)
class HeldMonitor:
    """A monitor that the key holds. `replacement` is its message, or `NO_REPLACEMENT`."""

    ref: int
    target: Pid
    replacement: object


@dataclass(slots=True)
class StartingMonitor:
    """A monitor on a key of `service`, whose pid is not known yet."""

    ref: int
    service: str
    key: Key
    replacement: object


@dataclass(slots=True)
class Subscribed:
    """A subscription with its two variants, and the members that the key knows."""

    topic: Topic
    joined: Any
    left: Any
    known: list[Any]


@dataclass(slots=True)
class NodeMonitor:
    """A monitor on the node `name`, with what the key knows of that node."""

    name: str
    is_connected: bool
    replacement: object


@dataclass(slots=True)
class Watching:
    """A subscription to the watch with the full name `watch`, whose values the variant `wrap` gets.

    `data` has the key, the arguments, the presence and the stamps of the rosters in the last value.
    They are serialized by themselves, so that a change of the watch does not make the subscriber's
    state unreadable. `known` is as for `watches.subscriptions.subscribe`.
    """

    watch: tuple[str, str, str]
    data: bytes
    wrap: Any
    known: bytes


@dataclass(slots=True, eq=False)
class DelayedCast:
    """A cast that waits in the key until the monotonic time `due`. `name` is that of its timer."""

    due: float
    handler: HandlerName
    arguments: tuple[Any, ...]
    name: str | None
    outlives_deletion: bool


@dataclass(slots=True)
class OpenId:
    """The `id:` of a call that awaits a later reply at the address with the ID `number`.

    `callers` has the reply addresses of the call and of its repetitions.
    """

    id: str
    digest: bytes
    number: int
    callers: tuple[Pid, ...]


Resource = (
    TrapExit
    | MailboxLimit
    | OwnTimer
    | OutgoingTimer
    | HeldMonitor
    | StartingMonitor
    | Subscribed
    | NodeMonitor
    | Watching
    | DelayedCast
    | KnownIds
    | OpenId
)

KeyTimer = OwnTimer | OutgoingTimer | DelayedCast


@dataclass(slots=True)
class Image:
    """A key without its process.

    Attributes:
        clock_offset: The nanoseconds by which the key's `Timer.now_ms` is ahead of the node's.
        upgrade: The function that must convert `state` first, if it has an older type.
        init_digest: The `Sharded.init_digest` with which the key has started, if it may still stop
            as an unchanged key. Otherwise it is "".
    """

    state: object
    resources: list[Resource]
    clock_offset: int
    upgrade: StateFunction | None = None
    init_digest: str = ""


class Header(NamedTuple):
    """The fields that every version of an image has. `mailbox_limit` is 0 if there is none."""

    version: int
    mailbox_limit: int


class UnreadableState(Exception):
    """This build cannot use an image. The argument says why."""


def encode_image(terms: TermCodec, sharded: Sharded, image: Image) -> bytes:
    """Serialize an image whose state has the current type. Raises `Unsendable`."""
    items = [*map(_encode, image.resources)]
    # A key can have more timers than a collection has room for.
    lists = [List.adopt(items[at : at + MAX_ITEMS]) for at in range(0, len(items), MAX_ITEMS)]
    limit = next((item[1] for item in items if item[0] == _LIMIT), 0) if items else 0
    uptime = node_uptime_ns() + image.clock_offset
    head = VERSION, limit, sharded.state_type, sharded.message_type
    data = terms.pack([*head, image.state, lists, uptime, time_ns(), image.init_digest])
    if len(data) > MAX_IMAGE:
        raise Unsendable(f"{len(data)} bytes, of which at most {MAX_IMAGE} can move")
    return data


def read_header(data: bytes) -> Header:
    """Return the header of a serialized image, or zeros if it is malformed."""
    unpacker = msgpack.Unpacker(max_buffer_size=_HEADER_BYTES)
    unpacker.feed(data[:_HEADER_BYTES])
    try:
        unpacker.read_array_header()
        version, limit = unpacker.unpack(), unpacker.unpack()
    except msgpack.UnpackException, ValueError:
        return Header(0, 0)
    is_valid = isinstance(version, int) and isinstance(limit, int) and limit >= 0
    return Header(version, limit) if is_valid else Header(0, 0)


def decode_image(terms: TermCodec, sharded: Sharded, data: bytes) -> Image:
    """Deserialize an image for this build. Raises `UnreadableState`."""
    try:
        return _decode_image(terms, sharded, data)
    except UnreadableState:
        # A newer version can fail in any way, so its number explains more than the error does.
        if (version := read_header(data).version) > VERSION:
            raise UnreadableState(
                f"a newer release of Mesh has written it in version {version} of the format, and "
                f"this release reads version {VERSION}"
            ) from None
        raise


def _decode_image(terms: TermCodec, sharded: Sharded, data: bytes) -> Image:
    try:
        fields = terms.decode(data)[:9]
        version, _, state_type, message_type, state, lists, uptime, wall_time, digest = fields
        if version != VERSION:
            raise ProtocolError("an unknown version")
        # The state may contain readings of the clock, which must not go back.
        offset = int(uptime + max(0, time_ns() - wall_time)) - node_uptime_ns()
        resources = [_decode(item) for items in lists for item in items]
        image = Image(state, resources, offset, None, str(digest))
    except UnknownType as error:
        raise UnreadableState(describe_unknown(error.name)) from None
    except (ProtocolError, TypeError, ValueError, OverflowError) as error:
        raise UnreadableState(f"it is malformed ({error})") from None
    # Other processes may hold the pid, so only a key without `receive` can get another type.
    if message_type not in (sharded.message_type, ""):
        raise UnreadableState(f"its messages have the type {message_type}")
    if state_type != sharded.state_type:
        image.upgrade = sharded.upgrades.get(str(state_type))
        if image.upgrade is None:
            raise UnreadableState(f"it has the type {state_type}, for which there is no `upgrade`")
    return image


def _optional(replacement: object) -> tuple[object, ...]:
    return () if replacement is NO_REPLACEMENT else (replacement,)


def _encode(resource: Resource) -> tuple[Any, ...]:
    match resource:
        case TrapExit():
            return (_TRAP_EXIT,)
        case MailboxLimit(messages):
            return _LIMIT, messages
        case OwnTimer(due, interval, number, message):
            return _OWN_TIMER, max(due - monotonic(), 0.0), float(interval), number, message
        case OutgoingTimer(due, interval, number, receiver, data):
            return _TIMER, max(due - monotonic(), 0.0), float(interval), number, receiver, data
        case HeldMonitor(ref, target, replacement):
            return _MONITOR, ref, target, _optional(replacement)
        case StartingMonitor(ref, service, key, replacement):
            return _KEY_MONITOR, ref, service, key, replacement
        case Subscribed(topic, joined, left, known):
            # A value of each variant identifies it in another build.
            return _FEED, topic, joined(None), left(None), List.adopt(known)
        case NodeMonitor(name, is_connected, replacement):
            return _NODE_MONITOR, name, is_connected, _optional(replacement)
        case Watching(watch, data, wrap, known):
            return _WATCH, *watch, data, wrap(None), known
        case DelayedCast(due, handler, arguments, timer, outlives_deletion):
            return _CAST, max(due - monotonic(), 0.0), handler, arguments, timer, outlives_deletion
        case KnownIds(origin, data):
            return _KNOWN_IDS, float(monotonic() - origin), data
        case OpenId(id_, digest, number, callers):
            return _OPEN_ID, id_, digest, number, callers


def _decode(resource: Any) -> Resource:
    tag, *fields = resource
    match fields:
        case _ if tag == _TRAP_EXIT:
            return TrapExit()
        case [float(age), bytes(data), *_] if tag == _KNOWN_IDS and age >= 0:
            known = KnownIds(monotonic() - age, data)
            # A dormant key unpacks them only when it wakes, which is too late to reject the image.
            known.unpack()
            return known
        case [str(id_), bytes(digest), int(number), tuple(callers), *_] if tag == _OPEN_ID:
            if all(isinstance(address, Pid) for address in callers):
                return OpenId(id_, digest, number, callers)
        case [float(left), tuple(name), tuple(values), str() | None as timer, bool(outlives), *_]:
            if tag == _CAST and left >= 0 and [*map(type, name)] == [str] * 3:
                return DelayedCast(monotonic() + left, name, values, timer, outlives)
        case [int(messages), *_] if tag == _LIMIT and messages > 0:
            return MailboxLimit(messages)
        case [float(left), float(interval), int(number), *rest] if left >= 0 and interval >= 0:
            match rest:
                case [message, *_] if tag == _OWN_TIMER:
                    return OwnTimer(monotonic() + left, interval, number, message)
                case [Pid() as receiver, bytes(data), *_] if tag == _TIMER:
                    return OutgoingTimer(monotonic() + left, interval, number, receiver, data)
        case [int(ref), Pid() as target, tuple(given), *_] if tag == _MONITOR and ref > 0:
            return HeldMonitor(ref, target, given[0] if given else NO_REPLACEMENT)
        case [int(ref), str(service), str() | int() as key, message, *_] if tag == _KEY_MONITOR:
            return StartingMonitor(ref, service, key, message)
        case [topic, Variant() as joined, Variant() as left, List() as known, *_] if tag == _FEED:
            if topic == NODES or (topic.__class__ is tuple and [*map(type, topic)] == [str, str]):
                return Subscribed(topic, joined.__class__, left.__class__, [*known])
        case [str(node), bool(is_connected), tuple(given), *_] if tag == _NODE_MONITOR:
            return NodeMonitor(node, is_connected, given[0] if given else NO_REPLACEMENT)
        case [str(service), str(watch), str(types), bytes(data), Variant() as to, bytes(known), *_]:
            if tag == _WATCH:
                return Watching((service, watch, types), data, to.__class__, known)
    raise ProtocolError("an unknown resource")
