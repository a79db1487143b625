"""The decoders accept the shapes of earlier and later releases. The tests derive all shapes."""

import dataclasses
import random
import struct
from typing import Any

import msgpack
import pytest

from meshrt.cluster.sharding import operation_codec
from meshrt.cluster.sharding.operation_codec import decode_operation
from meshrt.cluster.terms.codec import STRUCT
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.codec import RECORDS, message_of, required_fields
from meshrt.cluster.wire.framing import ONE, FrameReader
from meshrt.cluster.wire.messages import MESSAGES, Exit, Message, Send, SendMany, WireReason
from meshrt.process.core.process import NULL_PID
from tests.fuzz import wellformed
from tests.unit.cluster.wire.frames import make_codec, never
from tests.upgrade import protocol_layouts
from tests.upgrade.newer_release import LATER, extended

UNKNOWN_STRUCT = {STRUCT: "Later.Deadline", "ms": 5}

each_message = pytest.mark.parametrize("cls", MESSAGES.values(), ids=lambda cls: cls.__name__)


def samples(cls: type[Message]) -> list[Message]:
    """Return valid messages with random fields, whose terms are all 1."""
    if cls is SendMany:
        return [SendMany(1, (2, 1), (3,))]
    rng = random.Random(cls.tag)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(wellformed, "term", lambda _rng: 1)
        patch.setattr(wellformed, "pid", lambda _rng: wellformed.PidTriple("a@h:1", 2, 3))
        return [wellformed.record(rng, cls) for _ in range(10)]


def frame(fields: tuple[Any, ...]) -> bytes:
    payload = msgpack.packb(fields)
    return struct.pack(">BI", ONE, len(payload)) + payload


@each_message
def test_additional_fields_of_a_message_and_its_records_are_ignored(cls: type[Message]) -> None:
    reader = FrameReader(make_codec(), never)
    for message in samples(cls):
        assert reader.receive(frame(extended(message))) == [message]
        assert reader.receive(frame((*extended(message), UNKNOWN_STRUCT))) == [message]


def test_samples_contain_every_record() -> None:
    names: set[str] = set()
    for cls in MESSAGES.values():
        extended(tuple(samples(cls)), names.add)
    assert names >= {record.__name__ for record in RECORDS}


def test_unknown_type_in_a_longer_batch_drops_only_its_own_message() -> None:
    dropped: list[Message] = []
    reader = FrameReader(make_codec(), lambda _name, message: dropped.append(message))
    fields = SendMany.tag, 7, (1, 2), (UNKNOWN_STRUCT, "known"), LATER
    assert reader.receive(frame(fields)) == [Send(1, 7, "known")]
    assert dropped == [Send(1, 7, None)]


@each_message
def test_omitted_fields_of_a_message_get_their_defaults(cls: type[Message]) -> None:
    message, count = samples(cls)[0], required_fields(cls)
    defaults = {field.name: field.default for field in dataclasses.fields(cls)[count:]}
    assert message_of(extended(message)[: 1 + count]) == dataclasses.replace(message, **defaults)


def test_record_may_omit_only_the_fields_with_defaults() -> None:
    pid = "a@h:1", 2, 3
    assert message_of((Exit.tag, pid, pid, ("error", "x"), True)).reason == WireReason("error", "x")
    with pytest.raises(ProtocolError, match="WireReason expected"):
        message_of((Exit.tag, pid, pid, ("error",), True))


@pytest.mark.parametrize("kind", operation_codec._KINDS)
def test_operation_may_have_more_fields_but_not_fewer(kind: str) -> None:
    cls, classes = operation_codec._KINDS[kind]
    values = {tuple: ("a", "b", "c"), str: "error", object: None, int: 1, float: 1.0, bool: True}
    fields = tuple(values.get(each, NULL_PID) for each in classes)
    assert decode_operation(kind, (*fields, LATER)) == cls(*fields)
    if count := required_fields(cls):
        with pytest.raises(ProtocolError):
            decode_operation(kind, fields[: count - 1])


def test_additional_parts_of_the_name_of_a_handler_are_ignored() -> None:
    assert decode_operation("invoke", (("a", "b", "c", LATER), ())).handler == ("a", "b", "c")


def test_recorded_layouts_have_only_gained_fields_with_defaults() -> None:
    changed = protocol_layouts.breaks(protocol_layouts.recorded(), protocol_layouts.current())
    assert changed == [], (
        "released nodes cannot read these shapes. If no release has them yet, run "
        "`python -m tests.upgrade.protocol_layouts`"
    )


def test_check_of_layouts_finds_each_kind_of_break() -> None:
    old = {name: ["a", "b"] for name in ("kept", "removed", "shifted", "required")}
    new = {"kept": ["a", "b", "c?"], "shifted": ["a", "c?", "b"], "required": ["a", "b", "c"]}
    assert protocol_layouts.breaks(old, new) == ["removed", "shifted", "required"]
