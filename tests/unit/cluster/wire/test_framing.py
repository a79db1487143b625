"""Message serialization and framing: validation, batching, fragmentation and partial reads."""

import dataclasses
import struct
import sys
from annotationlib import Format, get_annotations
from typing import Any

import msgpack
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from meshrt.cluster.terms.codec import MAX_ARRAY, Unsendable
from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.cluster.wire import codec as codec_module
from meshrt.cluster.wire.codec import message_of
from meshrt.cluster.wire.framing import (
    LAST,
    MANY,
    MAX_PAYLOAD,
    ONE,
    PIECE,
    FrameReader,
    FrameWriter,
)
from meshrt.cluster.wire.messages import (
    MAX_MESSAGE,
    MESSAGES,
    Call,
    CallReply,
    CallStatus,
    Entry,
    Exit,
    GroupName,
    Incarnation,
    Message,
    NameStatus,
    PeerList,
    Ping,
    Pong,
    PublicationFloor,
    RegisterVote,
    RegistrySync,
    Request,
    Send,
    SendMany,
    SessionStatus,
    ShardMember,
    Spawn,
    TooLarge,
    Unregister,
    WaitingEntry,
    WireIds,
    WireReason,
    WireSnapshot,
)
from meshrt.values import Some
from tests.support.tiers import examples
from tests.unit.cluster.wire.frames import drain, each, make_codec, never

A = PidTriple("a@h:1", 5, 17)
B = PidTriple("b@[::1]:2", 4_000_000_000, 2**63 - 1)
ENTRY = Entry("db", A, "a@h:1", "b@h:2", 9, 1_700_000_000_000_000_000)
NODE = Incarnation("a@h:1", 5)

SAMPLES: dict[Any, Any] = {
    "u32": 2**32 - 1,
    "u64": 2**63 - 1,
    "i64": -(2**63),
    "term": ("x", Some(1)),
    bool: True,
    str: "grüße",
    bytes: b"\x00\xff",
    ShardMember: ShardMember("a@h:1", 1024, True, ("Main.Room(String)",)),
    WaitingEntry: WaitingEntry(NODE, 9, 3, 4, "", "stop", b"\x91\x01"),
    GroupName: GroupName("news", "Int"),
    WireSnapshot: WireSnapshot("saved", 7, 1, 2, b"\x01", True, True, (PublicationFloor(NODE, 4),)),
    WireIds: WireIds(b"\x01", 1500, True),
    CallStatus: CallStatus.BAD_ARGUMENT,
    PidTriple: B,
    WireReason: WireReason("linked", "boom", A),
    Entry: ENTRY,
    Incarnation: NODE,
    NameStatus: NameStatus("db", A),
    SessionStatus: SessionStatus("a@h:1", 5, "ready", True, 1, 2, 3, 4, 5, 2**63 - 1),
}


def sample_of(annotation: str) -> Any:
    """Return a sample value for a field, given its type annotation in `messages`."""
    by_name = {
        "U32": "u32", "U64": "u64", "I64": "i64", "Term": "term", "bool": bool, "str": str,
        "PidTriple": PidTriple, "WireReason": WireReason, "Entry": Entry, "Entry | None": Entry,
        "NameStatus": NameStatus, "SessionStatus": SessionStatus,
        "U64 | None": "u64", "Incarnation": Incarnation, "bytes": bytes,
        "ShardMember": ShardMember, "WaitingEntry": WaitingEntry, "GroupName": GroupName,
        "WireSnapshot | None": WireSnapshot, "WireIds | None": WireIds,
        "CallStatus": CallStatus,
    }  # fmt: skip
    if annotation.startswith("tuple["):
        item = sample_of(annotation.removeprefix("tuple[").removesuffix(", ...]"))
        return (item, item)
    return SAMPLES[by_name[annotation]]


def field_types(cls: Any) -> list[str]:
    """Return the annotation of each field as it is written in the source."""
    written = {}
    for base in reversed(cls.__mro__):
        written |= get_annotations(base, format=Format.STRING)
    return [written[field.name] for field in dataclasses.fields(cls)]


def sample_message(cls: Any) -> Message:
    if cls is SendMany:
        # The fields of `SendMany` must be consistent with each other.
        return SendMany(2**32 - 1, (2**63 - 1, 2, 1, 0, 7, 1), (SAMPLES["term"], 2, (3,)))
    message: Message = cls(*map(sample_of, field_types(cls)))
    return message


def transfer(*messages: Message) -> list[Message]:
    codec = make_codec()
    writer = FrameWriter(codec)
    for message in messages:
        writer.put(message)
    return drain(writer, FrameReader(codec, never))


@pytest.mark.parametrize("cls", MESSAGES.values(), ids=lambda cls: cls.__name__)
def test_every_message_round_trips(cls: type[Message]) -> None:
    message = sample_message(cls)
    (back,) = transfer(message)
    assert back == message
    assert back.__class__ is cls
    assert hash(back) == hash(message)


def test_optional_fields_round_trip() -> None:
    messages = [
        RegisterVote(1, True, None),
        RegisterVote(1, False, ENTRY),
        Exit(A, B, WireReason("killed", "killed"), True),
    ]
    assert transfer(*messages) == messages


def test_empty_sequences_round_trip() -> None:
    messages = [
        PeerList(()),
        RegistrySync((), True),
        Spawn(1, A, True, "worker", 0, "()", ()),
    ]
    assert transfer(*messages) == messages


@pytest.mark.parametrize("cls", MESSAGES.values(), ids=lambda cls: cls.__name__)
def test_field_count_and_types_are_validated(cls: type[Message]) -> None:
    codec = make_codec()
    whole = msgpack.unpackb(codec.encode(sample_message(cls)), use_list=False, strict_map_key=False)
    assert whole[0] == cls.tag
    if required := codec_module.required_fields(cls):
        with pytest.raises(ProtocolError, match=cls.__name__):
            message_of(whole[:required])
    for at, annotation in enumerate(field_types(cls), 1):
        if annotation == "Term":
            continue
        for junk in (-1, 1.5, "x" if "bytes" in annotation else b"x", [1], {"a": 1}, object()):
            with pytest.raises(ProtocolError, match=cls.__name__):
                message_of((*whole[:at], junk, *whole[at + 1 :]))


@pytest.mark.parametrize(
    "fields", [(), 1, None, "abc", (0x7F,), ("x",), (True,), ((1,), 2), [0xF0, 1]]
)
def test_value_without_a_valid_tag_is_rejected(fields: Any) -> None:
    with pytest.raises(ProtocolError):
        message_of(fields)


def test_creation_in_send_is_limited_to_32_bits() -> None:
    with pytest.raises(ProtocolError):
        message_of((Send.tag, 1, 2**32, None))


def test_unsupported_field_annotation_is_rejected() -> None:
    with pytest.raises(TypeError, match="float"):
        codec_module._check_for(float)


# ------------------------------------------------------------------------- frames


def kinds(data: bytes) -> list[tuple[int, int]]:
    found = []
    while data:
        kind, size = struct.unpack_from(">BI", data)
        found.append((kind, size))
        data = data[5 + size :]
    return found


def test_queued_messages_share_a_frame() -> None:
    writer = FrameWriter(make_codec())
    for i in range(100):
        writer.put(Send(i, 7, (7, i, "order:42")))
    assert writer.queued_bytes > 0
    data = writer.next_write()
    assert [kind for kind, _ in kinds(data)] == [MANY]
    assert len(data) < 100 * 20
    assert writer.queued_bytes == 0
    assert writer.next_write() == b""


def test_writes_are_at_most_64_kib_and_preserve_order() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    sizes = [10, 2000, 30, 900, 1023, 1024, 1025, 60_000, 5, 65_000, 70_000, 1, 200_000, 3, 4]
    messages = [Send(i, 7, "x" * size) for i, size in enumerate(sizes * 20)]
    for message in messages:
        writer.put(message)
    received: list[Message] = []
    while data := writer.next_write():
        assert len(data) <= 65_536
        received += reader.receive(data)
    assert each(received) == messages
    assert writer.queued_bytes == 0


def test_tiny_messages_are_batched() -> None:
    messages = [Send(1, 7, i) for i in range(10_000)]
    received = transfer(*messages)
    assert each(received) == messages
    assert len(received) < 20


@pytest.mark.parametrize("size", [MAX_PAYLOAD - 9, MAX_PAYLOAD - 8, MAX_PAYLOAD - 7, 300_000])
def test_messages_near_the_frame_size_limit_round_trip(size: int) -> None:
    messages = [Send(1, 7, "x" * size), Send(2, 7, "y" * size), Send(3, 7, 1)]
    assert each(transfer(*messages)) == messages


def test_large_message_is_fragmented_and_pings_overtake_it() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    long = Send(1, 7, "x" * 200_000)
    writer.put(long)
    writer.put(Send(2, 7, "after"))
    first = writer.next_write()
    assert kinds(first) == [(PIECE, MAX_PAYLOAD)]
    writer.put(Ping(1))
    writer.put(Pong(2))
    second = writer.next_write()
    assert [kind for kind, _ in kinds(second)] == [MANY, PIECE]
    assert reader.receive(first) == []
    assert reader.receive(second) == [Ping(1), Pong(2)]
    rest: list[Message] = []
    last = []
    while data := writer.next_write():
        last = kinds(data)
        rest += reader.receive(data)
    assert rest == [long, Send(2, 7, "after")]
    assert [kind for kind, _ in last] == [LAST, ONE]


def test_only_other_senders_overtake_a_fragmented_message() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    before, long = Send(9, 7, "before"), Send(9, 7, "x" * 400_000)
    writer.put(before, 1)
    writer.put(long, 1)
    writer.put(Send(9, 7, "own"), 1)
    writer.put(Send(9, 7, "other"), 2)
    writer.put(Exit(PidTriple("a@h", 1, 1), B, WireReason("error", "own"), True))
    writer.put(Exit(PidTriple("a@h", 1, 3), B, WireReason("error", "other"), True))
    received: list[Message] = []
    writes = 0
    while len(received) < 3 and (data := writer.next_write()):
        received += each(reader.receive(data))
        writes += 1
    assert received[0] == before
    assert received[1] == Send(9, 7, "other")
    assert isinstance(received[2], Exit) and received[2].reason.text == "other"
    assert writes < 4
    while data := writer.next_write():
        received += reader.receive(data)
    assert received[3:5] == [long, Send(9, 7, "own")]
    assert isinstance(received[5], Exit) and received[5].reason.text == "own"
    assert writer.queued_bytes == 0


def test_publication_does_not_overtake_one_that_waits_for_a_long_request() -> None:
    """The request would get the later serial number, and follow its sender's publication."""
    codec = make_codec()
    writer = FrameWriter(codec)
    request = Request(0, 1, 0, 0, "Main.Room", "Post", "", ("red", "x" * 400_000))
    first, second = Send(0, 7, ("news", "first", 1)), Send(0, 7, ("news", "second", 2))
    unrelated = Send(9, 7, "unrelated")
    writer.put(request)
    writer.put(first, 1)
    writer.put(second, 2)
    writer.put(unrelated, 3)
    received = each(drain(writer, FrameReader(codec, never)))
    assert [*received] == [unrelated, request, first, second]


def test_stream_of_small_messages_does_not_starve_a_large_one() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    writer.put(Send(9, 7, "x" * 1_000_000), 1)
    received: list[Message] = []
    writes = 0
    while not any(m.message != "short" for m in received if isinstance(m, Send)):
        # Ensure that small messages are always queued.
        for _ in range(200):
            writer.put(Send(9, 7, "short"), 2)
        received += each(reader.receive(writer.next_write()))
        writes += 1
        assert writes <= 40
    assert len(received) > 1000


def lane_of(message: Message) -> object:
    """Return the sender stored in a test message. Each sender's messages must stay in order."""
    return message.message[0] if isinstance(message, Send) else None


@given(
    st.lists(
        st.tuples(
            st.sampled_from([1, 2, 3, None, "names"]),
            st.sampled_from([1, 900, 3_000, 60_000, 70_000, 150_000]),
            st.integers(0, 3),
            st.sampled_from([0, 9]),
        ),
        max_size=25,
    )
)
@settings(max_examples=examples(60))
def test_ordering_guarantees_hold_for_random_traffic(
    steps: list[tuple[Any, int, int, int]],
) -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    sent: list[Message] = []
    received: list[Message] = []
    for number, (sender, size, writes, receiver) in enumerate(steps):
        if sender == "names":
            message: Message = Unregister(number, "x" * min(size, 3_000), 1)
            writer.put(message)
        else:
            message = Send(receiver, 7, (sender, number, "x" * size))
            writer.put(message, sender)
        sent.append(message)
        for _ in range(writes):
            data = writer.next_write()
            assert len(data) <= 65_536
            received += each(reader.receive(data))
    received += each(drain(writer, reader))
    place = {id_of(message): at for at, message in enumerate(received)}
    assert len(received) == len(sent) == len(place)
    for at, message in enumerate(sent):
        for later in sent[at + 1 :]:
            lanes = lane_of(message), lane_of(later)
            are_publications = is_publication(message) and is_publication(later)
            if None in lanes or lanes[0] == lanes[1] or are_publications:
                assert place[id_of(message)] < place[id_of(later)]


def is_publication(message: Message) -> bool:
    return isinstance(message, Send) and message.number == 0


def id_of(message: Message) -> object:
    return message.message[1] if isinstance(message, Send) else message


@pytest.mark.slow
def test_reader_accepts_data_in_chunks_of_any_size() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    messages = [Send(1, 7, "a"), Ping(3), Send(2, 7, "x" * 70_000), Send(3, 7, ("z", 1))]
    for message in messages:
        writer.put(message)
    data = b""
    while chunk := writer.next_write():
        data += chunk
    for step in (1, 2, 3, 7, 1000, 65_537):
        reader = FrameReader(codec, never)
        received: list[Message] = []
        for at in range(0, len(data), step):
            received += reader.receive(data[at : at + step])
        assert received == [Ping(3), Send(1, 7, "a"), *messages[2:]]


def test_first_large_message_is_excluded_from_the_backlog() -> None:
    writer = FrameWriter(make_codec())
    writer.put(Send(1, 7, "x" * 5_000_000), 1)
    assert writer.queued_bytes > 5_000_000 and writer.backlog == 0
    writer.put(Send(1, 7, "y" * 3_000_000), 2)
    assert 3_000_000 < writer.backlog < 3_000_100
    while writer.backlog:
        assert writer.next_write()
    assert 2_900_000 < writer.queued_bytes < 3_000_100


def test_large_control_messages_are_not_overtaken() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    entry = Entry("n" * 1000, A, "a@h", "a@h", 1, 1)
    sent: list[Message] = []
    for number in range(20):
        sent += [RegistrySync((entry,) * 100, False), Send(1, 7, number)]
    for message in sent:
        writer.put(message, 3)
    assert drain(writer, FrameReader(codec, never)) == sent


@pytest.mark.slow
def test_message_size_limit_is_exact() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    overhead = len(codec.encode(Send(1, 7, "x" * 100_000))) - 100_000
    writer.put(Send(1, 7, "x" * (MAX_MESSAGE - overhead)))
    assert writer.queued_bytes == MAX_MESSAGE
    with pytest.raises(TooLarge) as caught:
        writer.put(Send(1, 7, "x" * (MAX_MESSAGE - overhead + 1)))
    assert caught.value.size == MAX_MESSAGE + 1
    with pytest.raises(Unsendable):
        writer.put(Send(1, 7, print))
    assert writer.queued_bytes == MAX_MESSAGE
    reader = FrameReader(codec, never)
    received: list[Message] = []
    while data := writer.next_write():
        received += reader.receive(data)
    assert len(received) == 1


def test_most_deeply_nested_value_can_be_sent_in_a_batch() -> None:
    codec = make_codec()
    nested: Any = 0
    deepest: Any = None
    for _ in range(5000):
        nested = (nested,)
        try:
            codec.encode(Send(1, 7, nested))
        except Unsendable:
            break
        deepest = nested
    _, back, _ = transfer(Send(1, 7, 1), Send(1, 7, deepest), Send(1, 7, 2))
    assert isinstance(back, Send)
    assert depth(back.message) == depth(deepest) > 500


def depth(nested: Any) -> int:
    found = 0
    while nested != 0:
        (nested,) = nested
        found += 1
    return found


def frame(kind: int, payload: bytes) -> bytes:
    return struct.pack(">BI", kind, len(payload)) + payload


@pytest.mark.parametrize(
    "data",
    [
        struct.pack(">BI", ONE, MAX_PAYLOAD + 1),
        struct.pack(">BI", PIECE, 2**32 - 1),
        struct.pack(">BI", 4, 0),
        frame(ONE, b""),
        frame(MANY, b""),
        frame(MANY, b"\x01"),
        frame(MANY, b"\x92\x92\xcc\xf0\x01"),
        frame(ONE, b"\x92\xcc\xf0\x01\x00"),
        frame(PIECE, b""),
        frame(LAST, b""),
        frame(LAST, b"\xc1"),
        frame(ONE, b"\x91\xc4\x00"),
    ],
)
def test_malformed_frames_are_rejected(data: bytes) -> None:
    reader = FrameReader(make_codec(), never)
    with pytest.raises(ProtocolError):
        reader.receive(data)


def test_reassembled_message_size_is_limited() -> None:
    reader = FrameReader(make_codec(), never)
    piece = frame(PIECE, b"x" * MAX_PAYLOAD)
    with pytest.raises(ProtocolError, match="too long"):
        for _ in range(MAX_MESSAGE // MAX_PAYLOAD + 2):
            reader.receive(piece)


def test_unknown_type_drops_only_its_message_from_a_frame() -> None:
    codec = make_codec()

    class Elsewhere:
        pass

    codec.terms.register_encoder(Elsewhere, lambda value: {-1: "Other.Thing"})
    writer = FrameWriter(codec)
    for value in (1, Elsewhere(), 2, (3, Elsewhere()), 4, "x" * 2000):
        writer.put(Send(1, 7, value))
    writer.put(Spawn(1, A, True, "worker", 1, "(Other.Thing)", (Elsewhere(),)))
    dropped: list[tuple[str, Message]] = []
    reader = FrameReader(codec, lambda name, message: dropped.append((name, message)))
    received = reader.receive(writer.next_write())
    assert [m.message for m in received if isinstance(m, Send)] == [1, 2, 4, "x" * 2000]
    assert dropped == [
        ("Other.Thing", Send(1, 7, None)),
        ("Other.Thing", Send(1, 7, (3, None))),
        ("Other.Thing", Spawn(1, A, True, "worker", 1, "(Other.Thing)", (None,))),
    ]


@pytest.mark.parametrize(
    "message",
    [
        Send(1, 2, "text"),
        Call(1, 2, "twice", 3, "(Int)", "Int", (4,)),
        CallReply(1, CallStatus.OK, 2, "text"),
        Request(1, 2, 3, 4, "Main.Till", "take", "(Int) -> Int", (5,)),
    ],
    ids=lambda message: type(message).__name__,
)
def test_fast_paths_agree_with_the_annotations(message: Message) -> None:
    def outcome(decode: Any, fields: tuple[Any, ...]) -> str:
        try:
            return repr(decode(fields))
        except ProtocolError as error:
            return str(error)

    codec = make_codec()
    fields = codec_module._GETTERS[type(message)](message)
    fields = tuple(field.value if isinstance(field, CallStatus) else field for field in fields)
    assert codec.encode(message) == codec.terms.pack(fields)
    changed = [fields, fields[:-1], (*fields, 0)]
    for at in range(1, len(fields)):
        for value in (-1, 0, 2**32 - 1, 2**32, 2**63 - 1, True, 1.0, None, "", b"", (), (1,)):
            changed.append((*fields[:at], value, *fields[at + 1 :]))
    for case in changed:
        assert outcome(message_of, case) == outcome(codec_module._validate_message, case), case


@pytest.mark.parametrize("status", [CallStatus.TIMEOUT.value, -2, True, False, 0.0, "", ()])
def test_reply_with_an_invalid_or_local_status_is_rejected(status: object) -> None:
    with pytest.raises(ProtocolError, match="malformed CallReply: status expected"):
        message_of((CallReply.tag, 1, status, None, ""))


def test_reply_with_the_status_of_a_later_release_may_have_run() -> None:
    reply = message_of((CallReply.tag, 1, 99, None, "new"))
    assert reply == CallReply(1, CallStatus.FAILED, None, "new")


def test_call_with_too_many_arguments_is_rejected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delitem(sys.modules, "meshrt.python", raising=False)
    arguments = (0,) * (MAX_ARRAY + 1)
    for message in (
        Call(1, 2, "f", 3, "", "", arguments),
        Request(1, 2, 3, 4, "S", "f", "", arguments),
    ):
        with pytest.raises(Unsendable, match="a tuple of more than"):
            make_codec().encode(message)
