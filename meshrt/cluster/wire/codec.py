"""Message serialization, derived from the annotations in `messages`.

A message is a msgpack array of its tag followed by its fields. A nested record is an array of its
fields, or None if it is optional and absent. Encoding extracts the fields with `attrgetter` and
handles records through the packer's hook for unknown types. Decoding validates every field with a
function derived from its annotation, so the state machine can rely on the declared types for any
input from a peer.

A later release may append fields to a message or a record. The decoder therefore ignores the fields
after those that it knows, and uses the declared default for a field that an older peer omits.

Sends, calls and replies are almost all of the traffic, so they have handwritten fast paths. A
message that fails the checks of a fast path takes the general path, which reports the error.
"""

import dataclasses
import types
import typing
from collections.abc import Callable
from operator import attrgetter
from typing import Any

from meshrt.cluster.terms.codec import Encoded, TermCodec, array_of, triple_of
from meshrt.cluster.terms.primitives import U32, U64, PidTriple, ProtocolError
from meshrt.cluster.wire.messages import (
    I64,
    MAX_MESSAGE,
    MESSAGES,
    Call,
    CallReply,
    CallStatus,
    Entry,
    GroupName,
    Incarnation,
    Message,
    NameStatus,
    PublicationFloor,
    Request,
    Send,
    SendMany,
    SessionStatus,
    ShardMember,
    Term,
    TooLarge,
    WaitingEntry,
    WireIds,
    WireReason,
    WireSnapshot,
)

Check = Callable[[Any], Any]

RECORDS = (
    *(PidTriple, WireReason, Entry, SessionStatus, NameStatus, Incarnation),
    *(ShardMember, WaitingEntry, GroupName, PublicationFloor, WireSnapshot, WireIds),
)
_SEND_TAG = Send.tag
_SEND_MANY_TAG = SendMany.tag
_REQUEST_TAG = Request.tag
_CALL_TAG = Call.tag
_REPLY_TAG = CallReply.tag
_CALL_STATUSES = {status.value: status for status in CallStatus if status.value >= 0}
_HEAD_OF_MANY = bytes((0x94, SendMany.tag))


class MessageCodec:
    """The encoder for a node's messages. `terms` encodes and decodes the values in them.

    `max_sent` and `max_received` limit the bytes of one message.
    """

    def __init__(
        self, terms: TermCodec, *, max_sent: int = MAX_MESSAGE, max_received: int = MAX_MESSAGE
    ) -> None:
        self.terms = terms
        self.max_sent = max_sent
        self.max_received = max_received
        for record in RECORDS:
            terms.register_encoder(record, _fields_getter(record))

    def encode(self, message: Message) -> Encoded:
        """Serialize a message. Raises `Unsendable` or `TooLarge`."""
        fields: object
        # The packer handles a list in C, but calls its hook for each tuple.
        if message.__class__ is Send:
            fields = [_SEND_TAG, message.number, message.creation, message.message]
        elif message.__class__ is CallReply:
            # The property `value` of an enumeration is several times slower than `_value_`.
            status = message.status._value_
            fields = [_REPLY_TAG, message.request, status, message.value, message.text]
        elif message.__class__ is Request:
            fields = [
                _REQUEST_TAG, message.request, message.requester, message.number, message.creation,
                message.service, message.handler, message.types, array_of(message.args),
            ]  # fmt: skip
        elif message.__class__ is Call:
            fields = [
                _CALL_TAG, message.request, message.requester, message.name, message.arity,
                message.signature, message.result, array_of(message.args),
            ]  # fmt: skip
        else:
            fields = _GETTERS[message.__class__](message)
        data = self.terms.pack_view(fields)
        if len(data) > self.max_sent:
            raise TooLarge(len(data), self.max_sent)
        return data

    def term_of(self, message: Send, data: Encoded) -> bytes:
        """Return the serialized value of a `Send`, whose whole encoding is `data`."""
        head = self.terms.pack_raw([_SEND_TAG, message.number, message.creation])
        return bytes(data[len(head) :])

    def head_of_many(self, creation: int, receivers: list[int]) -> bytes:
        """Serialize the part of a `SendMany` that precedes its array of terms."""
        return _HEAD_OF_MANY + self.terms.pack((creation, receivers))[1:]


def message_of(fields: Any) -> Message:
    """Validate a decoded array and convert it to a message. Raises `ProtocolError`."""
    if fields.__class__ is not tuple or not fields:
        raise ProtocolError("not a message")
    tag = fields[0]
    if tag.__class__ is not int:
        raise ProtocolError("unknown kind of message")
    if tag == _SEND_TAG and len(fields) == 4:
        _, number, creation, value = fields
        if (
            number.__class__ is int
            and creation.__class__ is int
            and number >= 0
            and 0 <= creation <= 0xFFFFFFFF
        ):
            return Send(number, creation, value)
    elif tag == _REPLY_TAG and len(fields) == 5:
        _, request, status, value, text = fields
        if (
            request.__class__ is status.__class__ is int
            and status in _CALL_STATUSES
            and text.__class__ is str
            and request >= 0
        ):
            return CallReply(request, _CALL_STATUSES[status], value, text)
    elif tag == _REQUEST_TAG and len(fields) == 9:
        _, request, requester, number, creation, service, handler, signature, args = fields
        if (
            request.__class__ is requester.__class__ is number.__class__ is int
            and creation.__class__ is int
            and service.__class__ is handler.__class__ is signature.__class__ is str
            and args.__class__ is tuple
            and request | requester | number >= 0
            and 0 <= creation <= 0xFFFFFFFF
        ):
            return Request(request, requester, number, creation, service, handler, signature, args)
    elif tag == _CALL_TAG and len(fields) == 8:
        _, request, requester, name, arity, signature, result, args = fields
        if (
            request.__class__ is requester.__class__ is arity.__class__ is int
            and name.__class__ is signature.__class__ is result.__class__ is str
            and args.__class__ is tuple
            and request | requester >= 0
            and 0 <= arity <= 0xFFFFFFFF
        ):
            return Call(request, requester, name, arity, signature, result, args)
    elif tag == _SEND_MANY_TAG:
        return _many_of(fields)
    return _validate_message(fields)


def known_length(message: Message) -> int:
    """Return the number of items in this release's array for `message`, including the tag."""
    return 1 + len(_CHECKS[message.tag][1])


def _validate_message(fields: tuple[Any, ...]) -> Message:
    """Validate each field against its annotation, and return the message."""
    checks = _CHECKS.get(fields[0])
    if checks is None:
        raise ProtocolError("unknown kind of message")
    cls, per_field, required = checks
    if len(fields) > len(per_field) + 1:
        # The known fields may qualify for a fast path.
        return message_of(fields[: len(per_field) + 1])
    if len(fields) <= required:
        raise ProtocolError(f"malformed {cls.__name__}")
    try:
        values = [check(value) for check, value in zip(per_field, fields[1:], strict=False)]
    except ProtocolError as error:
        raise ProtocolError(f"malformed {cls.__name__}: {error}") from None
    return cls(*values)


def _many_of(fields: tuple[Any, ...]) -> SendMany:
    """Validate a `SendMany` in bulk, which avoids the general path's cost for each item."""
    if len(fields) >= 4:
        _, creation, receivers, messages = fields[:4]
        if (
            creation.__class__ is int
            and 0 <= creation <= 0xFFFFFFFF
            and messages.__class__ is tuple
            and receivers.__class__ is tuple
            and set(map(type, receivers)) <= _INT
            and min(receivers, default=0) >= 0
            and len(receivers) % 2 == 0
            and sum(receivers[1::2]) == len(messages)
        ):
            return SendMany(creation, receivers, messages)
    raise ProtocolError("malformed SendMany")


# ------------------------------------------------------- field validators


_INT = frozenset({int})


def _integer(low: int, high: int) -> Check:
    def check(value: Any) -> Any:
        if value.__class__ is not int or not low <= value < high:
            raise ProtocolError("integer expected")
        return value

    return check


def _instance(cls: type) -> Check:
    def check(value: Any) -> Any:
        if value.__class__ is not cls:
            raise ProtocolError(f"{cls.__name__} expected")
        return value

    return check


def _call_status(value: Any) -> CallStatus:
    if value.__class__ is not int or value < 0:
        raise ProtocolError("status expected")
    # A later release may have further statuses.
    return _CALL_STATUSES.get(value, CallStatus.FAILED)


def _any(value: Any) -> Any:
    return value


def _optional(inner: Check) -> Check:
    return lambda value: None if value is None else inner(value)


def _sequence(inner: Check) -> Check:
    def check(value: Any) -> Any:
        if value.__class__ is not tuple:
            raise ProtocolError("array expected")
        return tuple([inner(item) for item in value])

    return check


def _record(cls: type) -> Check:
    per_field, required = _field_checks(cls), required_fields(cls)

    def check(value: Any) -> Any:
        if value.__class__ is not tuple or len(value) < required:
            raise ProtocolError(f"{cls.__name__} expected")
        return cls(*[inner(item) for inner, item in zip(per_field, value, strict=False)])

    return check


_KINDS: dict[Any, Check] = {
    U32: _integer(0, 2**32),
    U64: _integer(0, 2**63),
    I64: _integer(-(2**63), 2**63),
    Term: _any,
    bool: _instance(bool),
    str: _instance(str),
    bytes: _instance(bytes),
    PidTriple: triple_of,
    CallStatus: _call_status,
}


def _check_for(annotation: Any) -> Check:
    simple_check = _KINDS.get(annotation)
    if simple_check is not None:
        return simple_check
    arguments = typing.get_args(annotation)
    origin = typing.get_origin(annotation)
    if origin is tuple and arguments[1:] == (Ellipsis,):
        return _sequence(_check_for(arguments[0]))
    if origin in (typing.Union, types.UnionType) and arguments[1:] == (types.NoneType,):
        return _optional(_check_for(arguments[0]))
    if annotation in RECORDS:
        return _record(annotation)
    raise TypeError(f"a message cannot have a field of type {annotation}")


def _field_names(cls: Any) -> list[str]:
    return [field.name for field in dataclasses.fields(cls)]


def required_fields(cls: Any) -> int:
    """Return the number of a dataclass's fields that have no default, so that a peer sends them."""
    return sum(field.default is dataclasses.MISSING for field in dataclasses.fields(cls))


def _field_checks(cls: type) -> list[Check]:
    hints = typing.get_type_hints(cls, include_extras=True)
    return [_check_for(hints[name]) for name in _field_names(cls)]


def _fields_getter(cls: type) -> Callable[[Any], list[Any]]:
    fields = attrgetter(*_field_names(cls))
    return lambda record: [*fields(record)]


def _message_getter(cls: type[Message]) -> Callable[[Any], tuple[Any, ...]]:
    names = _field_names(cls)
    # With a single name, `attrgetter` does not return a tuple.
    return attrgetter("tag", *names) if names else lambda _message: (cls.tag,)


_GETTERS: dict[type, Callable[[Any], tuple[Any, ...]]] = {
    cls: _message_getter(cls) for cls in MESSAGES.values()
}
_CHECKS: dict[int, tuple[type[Message], list[Check], int]] = {
    tag: (cls, _field_checks(cls), required_fields(cls)) for tag, cls in MESSAGES.items()
}
