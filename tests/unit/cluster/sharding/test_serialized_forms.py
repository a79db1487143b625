"""The serialized forms of operations, images and pids, and the rejection of malformed ones."""

from dataclasses import replace
from typing import Any, get_args

import msgpack
import pytest

from meshrt.cluster.sharding import images
from meshrt.cluster.sharding.images import Image, UnreadableState, decode_image, encode_image
from meshrt.cluster.sharding.operation_codec import decode_operation, encode_operation
from meshrt.cluster.sharding.protocol import entries as ops
from meshrt.cluster.sharding.services import Sharded
from meshrt.cluster.terms.codec import KEY_PID, TermCodec
from meshrt.cluster.terms.key_pids import with_key_pids
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.process.behaviours.service import Service
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.system_messages import NO_REPLACEMENT
from meshrt.values import Err, Ok
from meshrt.values.collections.list import List

TERMS = with_key_pids(TermCodec(lambda _value: None, lambda triple: triple))
PID = KeyPid("Main.Room", "red", 7)


def unused(*_arguments: Any) -> Any:
    raise AssertionError


ROOM = Sharded(Service("Main.Room"), unused, "String", "Int", "Atom", 0, "", False, {}, None)

OPERATIONS = [
    ops.Invoke(("Main.Room", "add", "(Int) -> Int"), (1,)),
    ops.InvokeWithOptions(("Main.Room", "put", "(Int)"), (1,), "id", 0),
    ops.ClientCast((1,)),
    ops.Start(),
    ops.Cancel(3, True),
    ops.Message(7, "text"),
    ops.DelayedMessage(7, 1.5, "text"),
    ops.Notification(7, "text", "", ("membership", "nodes")),
    ops.Publication(7, "text"),
    ops.Ask(7, ("text",)),
    ops.Delivery(7, ()),
    ops.Stop(7),
    ops.Exit(7, PID, "custom", "text"),
    ops.Down(7, 3, PID, "normal", "normal"),
    ops.Monitor(7),
    ops.OpenCall(7, "add"),
]


def test_every_operation_survives_serialization() -> None:
    classes = {cls for cls in vars(ops).values() if isinstance(cls, type)}
    kinds = {cls for cls in classes if issubclass(cls, ops.Operation)}
    assert {*map(type, OPERATIONS)} == kinds - {ops.Operation, ops.PidOperation, ops.Undecoded}
    for operation in OPERATIONS:
        kind, fields = encode_operation(operation)
        assert decode_operation(kind, TERMS.decode(TERMS.pack(fields))) == operation


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        ("other", ()),
        ("start", None),
        ("stop", ()),
        ("stop", ("7",)),
        ("invoke", (("Main.Room", "add"), ())),
        *(
            ("invoke_with_options", (("Main.Room", "put", "()"), (), *options))
            for options in [(1, None), ("x" * 513, None), (None, -1), (None, 0.5)]
        ),
        ("invoke_with_options", (("Main.Room", "put"), (), "id", None)),
        ("exit", (7, PID, "other", "text")),
        ("down", (7, 3, 5, "normal", "normal")),
        ("delayed_message", (7, float("nan"), None)),
        ("notification", (7, None, "", ())),
    ],
)
def test_malformed_operation_is_rejected(kind: str, fields: object) -> None:
    with pytest.raises(ProtocolError):
        decode_operation(kind, fields)


@pytest.mark.parametrize(
    "fields", [None, ["Room", "red"], ["Room", 1.5, 7], ["Room", "red", 0], ["Room", "x" * 5000, 7]]
)
def test_malformed_pid_is_rejected(fields: object) -> None:
    with pytest.raises(ProtocolError):
        TERMS.decode(TERMS.pack({KEY_PID: fields}))


def test_pid_differs_by_service_key_and_id() -> None:
    others = [
        KeyPid("Main.Hall", "red", 7),
        KeyPid("Main.Room", "blue", 7),
        KeyPid("Main.Room", "red", 8),
    ]
    assert TERMS.decode(TERMS.pack(PID)) == PID
    assert PID not in others


RESOURCES: list[images.Resource] = [
    images.TrapExit(),
    images.MailboxLimit(5),
    images.OwnTimer(50.0, 0.0, 1, "text"),
    images.OutgoingTimer(50.0, 1.0, 2, PID, b"data"),
    images.HeldMonitor(3, PID, NO_REPLACEMENT),
    images.HeldMonitor(4, PID, None),
    images.StartingMonitor(5, "Main.Room", "blue", "text"),
    images.Subscribed(("news", "Int"), Ok, Err, [PID]),
    images.NodeMonitor("b", False, NO_REPLACEMENT),
    images.Watching(("Main.Room", "watch size", "()"), b"data", Ok, b"known"),
    images.DelayedCast(50.0, ("Main.Room", "put", "(Int)"), (1,), None, True),
    images.KnownIds(4.0, msgpack.packb([["x"], [bytes(42)]])),
    images.OpenId("z", b"digest", 9, (PID,)),
]


@pytest.fixture
def data(monkeypatch: pytest.MonkeyPatch) -> bytes:
    """Stop the clock, and return an image with each kind of resource."""
    monkeypatch.setattr(images, "monotonic", lambda: 10.0)
    return encode_image(TERMS, ROOM, Image(9, RESOURCES, 0, None, "digest"))


def assert_is_whole(data: bytes) -> None:
    image = decode_image(TERMS, ROOM, data)
    assert (image.state, image.upgrade, image.init_digest) == (9, None, "digest")
    assert repr(image.resources) == repr(RESOURCES)


def test_resources_survive_serialization(data: bytes) -> None:
    assert {*map(type, RESOURCES)} == {*get_args(images.Resource)}
    assert_is_whole(data)


@pytest.mark.usefixtures("data")
def test_image_has_room_for_more_resources_than_a_list(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(images, "MAX_ITEMS", 3)
    data = encode_image(TERMS, ROOM, Image(9, RESOURCES, 0, None, "digest"))
    assert {len(items) for items in TERMS.decode(data)[5][:-1]} == {3}
    assert_is_whole(data)


def test_trailing_fields_of_an_image_and_of_its_resources_are_ignored(data: bytes) -> None:
    fields = [*TERMS.decode(data), "newer", 1]
    fields[5] = [List.adopt([(*item, "newer", 1) for item in items]) for items in fields[5]]
    assert_is_whole(TERMS.pack(fields))


@pytest.mark.parametrize("has_other_fields", [False, True])
def test_image_of_a_newer_version_is_unreadable(data: bytes, has_other_fields: bool) -> None:
    _, limit, *rest = TERMS.decode(data)
    newer = TERMS.pack([images.VERSION + 1, limit, *([{-99: 1}] if has_other_fields else rest)])
    with pytest.raises(UnreadableState, match="a newer release of Mesh has written it in version"):
        decode_image(TERMS, ROOM, newer)
    assert images.read_header(newer) == (images.VERSION + 1, 5)


def test_state_of_another_type_needs_an_upgrade() -> None:
    data = encode_image(TERMS, replace(ROOM, state_type="String"), Image("9", [], 0))
    with pytest.raises(UnreadableState, match="type String, for which there is no `upgrade`"):
        decode_image(TERMS, ROOM, data)
    assert decode_image(TERMS, replace(ROOM, upgrades={"String": unused}), data).upgrade is unused


def test_build_can_add_a_first_receive_block_but_cannot_change_its_type() -> None:
    def move_from(message_type: str) -> Image:
        data = encode_image(TERMS, replace(ROOM, message_type=message_type), Image(9, [], 0))
        return decode_image(TERMS, ROOM, data)

    assert move_from("").state == 9
    with pytest.raises(UnreadableState, match="its messages have the type Int"):
        move_from("Int")


HEAD = images.VERSION, 0, "Int", "Atom", 9


@pytest.mark.parametrize(
    "value",
    [
        None,
        HEAD,
        ("x" * 100, 0),
        (0, *HEAD[1:], (), 0, 0, ""),
        (*HEAD, (), "now", 0, ""),
        (*HEAD, (), float("inf"), 0, ""),
        (*HEAD, 5, 0, 0, ""),
        *(
            (*HEAD, (List.adopt([resource]),), 0, 0, "")
            for resource in [
                *[(), (99,), (1, 0), (2, -1.0, 0.0, 0, None), (4, 0, PID, ()), (6, 1, Ok(1))],
                (8, 1.0, ("Main.Room",), (), None, True),
                (10, "x", b"digest", 9, (5,)),
            ]
        ),
    ],
)
def test_malformed_image_is_unreadable(value: object) -> None:
    with pytest.raises(UnreadableState, match="malformed"):
        decode_image(TERMS, ROOM, TERMS.pack(value))
