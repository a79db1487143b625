"""The outbox, which batches consecutive small messages into one `SendMany` and preserves order."""

import struct
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from meshrt.cluster.terms.codec import MAX_ARRAY, Unsendable
from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.cluster.wire.codec import message_of
from meshrt.cluster.wire.framing import MANY, ONE, FrameReader, FrameWriter
from meshrt.cluster.wire.messages import Demonitor, Link, Message, Ping, Send, SendMany
from meshrt.cluster.wire.outbox import MAX_MESSAGES, NO_OUTBOX, SMALL_TERM
from tests.support.tiers import examples
from tests.unit.cluster.wire.frames import drain, each, make_codec, never

A = PidTriple("a@h:1", 5, 17)


def add(writer: FrameWriter, number: int, value: object) -> bool:
    """Add a value through the fast path, as `RemotePid` does. Return whether that was possible."""
    outbox = writer.outbox
    if not outbox.room:
        return False
    data = outbox.pack(value)
    if len(data) >= SMALL_TERM:
        return False
    outbox.room -= 1
    if outbox.to != number:
        outbox.turn(number, number)
    outbox.add(data)
    return True


def test_batch_wire_format() -> None:
    writer = FrameWriter(make_codec())
    for number, value in ((9, 1), (9, "x"), (9, (2, 3)), (8, None), (9, 4)):
        writer.put(Send(number, 7, value))
    first = b"\x94\x10\x09\x07\x01"
    rest = b"\x94\x11\x07\x96\x09\x02\x08\x01\x09\x01\xdc\x00\x04\xa1x\x92\x02\x03\xc0\x04"
    payload = b"\xdc\x00\x02" + first + rest
    assert writer.next_write() == struct.pack(">BI", MANY, len(payload)) + payload
    # After a write, the next message is sent unbatched.
    writer.put(Send(9, 7, 1))
    assert writer.next_write() == struct.pack(">BI", ONE, len(first)) + first


def test_second_send_opens_the_outbox_and_a_control_message_closes_it() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    outbox = writer.outbox
    writer.put(Send(9, 7, 1))
    assert not outbox.room
    writer.put(Send(9, 7, 2))
    assert outbox.room == MAX_MESSAGES - 1
    assert add(writer, 9, 3)
    assert add(writer, 8, 4)
    writer.put(Send(8, 7, 5))
    assert outbox.room == MAX_MESSAGES - 4
    # Pings overtake all queued messages, so they do not close the outbox.
    writer.put(Ping(1))
    assert outbox.room
    link = Link(A, A)
    writer.put(link)
    assert not outbox.room
    writer.put(Send(9, 7, 6))
    assert outbox.room
    assert drain(writer, reader) == [
        Ping(1),
        Send(9, 7, 1),
        SendMany(7, (9, 2, 8, 2), (2, 3, 4, 5)),
        link,
        SendMany(7, (9, 1), (6,)),
    ]
    assert not outbox.room
    assert not NO_OUTBOX.room


@pytest.mark.parametrize("size", [2_000, 200_000])
def test_large_message_closes_the_outbox(size: int) -> None:
    writer = FrameWriter(make_codec())
    writer.put(Send(9, 7, 1))
    writer.put(Send(9, 7, 2))
    assert writer.outbox.room
    writer.put(Send(9, 7, "x" * size))
    assert not writer.outbox.room


def test_messages_for_different_incarnations_use_separate_batches() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    for creation in (7, 7, 7, 6, 6):
        writer.put(Send(9, creation, creation))
    assert drain(writer, FrameReader(codec, never)) == [
        Send(9, 7, 7),
        SendMany(7, (9, 2), (7, 7)),
        SendMany(6, (9, 2), (6, 6)),
    ]


def test_write_closes_the_outbox() -> None:
    writer = FrameWriter(make_codec())
    writer.put(Send(9, 7, 1))
    writer.put(Send(9, 7, 2))
    assert writer.next_write()
    assert not writer.outbox.room
    assert writer.next_write() == b""
    writer.put(Send(9, 7, 3))
    assert not writer.outbox.room


def test_outbox_stays_closed_while_a_large_message_is_queued() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    writer.put(Send(9, 7, 1), 1)
    writer.put(Send(9, 7, 2), 1)
    writer.put(Send(9, 7, "x" * 200_000), 1)
    for number in range(4):
        writer.put(Send(9, 7, number), 1)
        assert not writer.outbox.room
    received = each(drain(writer, reader))
    assert received == [Send(9, 7, part) for part in (1, 2, "x" * 200_000, 0, 1, 2, 3)]
    # The outbox opens again once the large message has been sent.
    writer.put(Send(9, 7, 1), 1)
    writer.put(Send(9, 7, 2), 1)
    assert writer.outbox.room


def test_outbox_bytes_count_as_queued_once_it_closes() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    writer.put(Send(9, 7, 1))
    alone = writer.queued_bytes
    writer.put(Send(9, 7, "x" * 500))
    assert add(writer, 9, "y" * 400)
    assert writer.outbox.size == 503 + 403
    assert writer.queued_bytes == alone
    writer.close_outbox()
    assert writer.outbox.size == 0
    assert writer.queued_bytes == alone + 503 + 403
    drain(writer, FrameReader(codec, never))


def test_full_outbox_fits_in_one_frame() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    sent: list[Message] = []
    # Worst case: the largest process numbers and creation, and a new receiver for every message.
    for at in range(3 * MAX_MESSAGES + 1):
        message = Send(2**63 - 1 - at % 2, 2**32 - 1, "x" * (SMALL_TERM - 4))
        sent.append(message)
        if not add(writer, message.number, message.message):
            writer.put(message)
    received = drain(writer, FrameReader(codec, never))
    assert each(received) == sent
    assert len(received) == 4


@pytest.mark.parametrize("receivers", [1, 2])
def test_batches_are_merged_up_to_the_array_limit(receivers: int) -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    sent: list[Message] = [Send(9 + n % receivers, 7, n) for n in range(3 * MAX_ARRAY)]
    for message in sent:
        writer.put(message)
    received = drain(writer, FrameReader(codec, never))
    assert each(received) == sent
    many = [m for m in received if isinstance(m, SendMany)]
    assert max(len(m.messages) for m in many) <= MAX_ARRAY
    assert max(len(m.receivers) for m in many) == (2 if receivers == 1 else 2016)
    assert len(received) == (1 + 4 if receivers == 1 else 1 + 7)


def test_unsendable_value_leaves_the_outbox_unchanged() -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    for value in (1, 2, 3):
        writer.put(Send(9, 7, value))
    before = writer.queued_bytes, writer.outbox.size, writer.outbox.room
    for value in (print, "\ud800", 2**64, (1, [2, print])):
        with pytest.raises(Unsendable):
            writer.put(Send(9, 7, value))
    assert (writer.queued_bytes, writer.outbox.size, writer.outbox.room) == before
    writer.put(Send(9, 7, 4))
    received = drain(writer, FrameReader(codec, never))
    assert received == [Send(9, 7, 1), SendMany(7, (9, 3), (2, 3, 4))]


@pytest.mark.parametrize("among_others", [False, True])
def test_unknown_type_drops_only_its_message_from_a_batch(among_others: bool) -> None:
    codec = make_codec()

    class Elsewhere:
        pass

    codec.terms.register_encoder(Elsewhere, lambda value: {-1: "Other.Thing"})
    writer = FrameWriter(codec)
    dropped: list[tuple[str, Message]] = []
    reader = FrameReader(codec, lambda name, message: dropped.append((name, message)))
    if not among_others:
        writer.put(Link(A, A))
        writer.next_write()
    writer.put(Send(9, 7, 0))
    if not among_others:
        writer.next_write()
    for number, value in ((9, 1), (9, Elsewhere()), (8, (3, Elsewhere())), (8, 4), (9, 5)):
        writer.put(Send(number, 7, value))
    received = drain(writer, reader)
    first = [Send(9, 7, 0)] if among_others else []
    assert received == [*first, Send(9, 7, 1), Send(8, 7, 4), Send(9, 7, 5)]
    assert dropped == [
        ("Other.Thing", Send(9, 7, None)),
        ("Other.Thing", Send(8, 7, (3, None))),
    ]


def test_most_deeply_nested_small_term_can_be_batched() -> None:
    codec = make_codec()
    deepest: Any = 0
    for _ in range(SMALL_TERM - 2):
        deepest = (deepest,)
    writer = FrameWriter(codec)
    for value in (1, 2, deepest, 3):
        writer.put(Send(9, 7, value))
    writer.put(Link(A, A))
    _, rest, link = drain(writer, FrameReader(codec, never))
    assert isinstance(rest, SendMany) and isinstance(link, Link)
    assert len(rest.messages) == 3
    found, depth = rest.messages[1], 0
    while found:
        (found,), depth = found, depth + 1
    assert depth == SMALL_TERM - 2


@pytest.mark.parametrize(
    "fields",
    [
        (1, (2, 1), 3),
        (1, (2, 1), [3]),
        (1, [2, 1], (3,)),
        (1, 2, (3,)),
        (2**32, (2, 1), (3,)),
        (-1, (2, 1), (3,)),
        (True, (2, 1), (3,)),
        (1, (-2, 1), (3,)),
        (1, (2, True), (3,)),
        (1, (2.0, 1), (3,)),
        (1, ("2", 1), (3,)),
        (1, ((2, 1), 1), (3,)),
        (1, (2, 1, 3), (3,)),
        (1, (2,), ()),
        (1, (2, 2), (3,)),
        (1, (2, 1), (3, 4)),
        (1, (2, 2, 2, -1), (3,)),
        (1, (), (3,)),
        (1, (2, 1)),
    ],
)
def test_malformed_batch_is_rejected(fields: tuple[Any, ...]) -> None:
    with pytest.raises(ProtocolError, match="malformed SendMany"):
        message_of((SendMany.tag, *fields))


@pytest.mark.parametrize("receivers", [(), (2, 0), (2, 0, 3, 0)])
def test_empty_batch_is_accepted(receivers: tuple[int, ...]) -> None:
    message = message_of((SendMany.tag, 1, receivers, ()))
    assert isinstance(message, SendMany)
    assert list(message.iter_sends()) == []


def test_each_expands_a_batch_into_sends() -> None:
    message = SendMany(7, (9, 2, 8, 0, 8, 1, 9, 1), ("a", "b", "c", "d"))
    sent = [(send.number, send.creation, send.message) for send in message.iter_sends()]
    assert sent == [(9, 7, "a"), (9, 7, "b"), (8, 7, "c"), (9, 7, "d")]


def test_batch_over_the_array_limit_is_rejected() -> None:
    payload = b"\x94\x11\x01\x92\x02\xcd\x08\x01\xdc\x08\x01" + b"\x01" * (MAX_ARRAY + 1)
    reader = FrameReader(make_codec(), never)
    with pytest.raises(ProtocolError, match="max_array_len"):
        reader.receive(struct.pack(">BI", ONE, len(payload)) + payload)


steps = st.one_of(
    # A send as (receiver, size in bytes). It usually takes the fast path if possible.
    st.tuples(st.sampled_from([9, 9, 8]), st.sampled_from([1, 1, 1, 300, 995, 996, 1010, 30_000])),
    st.sampled_from(["link", "write", "row", "mixed row"]),
)


@settings(max_examples=examples(100))
@given(st.lists(steps, max_size=60))
@example(["row", "mixed row", "row", "write", (9, 1), (8, 1), "row", "link", (9, 996), (9, 996)])
def test_order_is_preserved_for_random_traffic(plan: list[Any]) -> None:
    codec = make_codec()
    writer = FrameWriter(codec)
    reader = FrameReader(codec, never)
    sent: list[Message] = []
    received: list[Message] = []

    def send(number: int, size: int) -> None:
        message = Send(number, 7, f"{len(sent)}{'x' * size}")
        sent.append(message)
        before = writer.queued_bytes + writer.outbox.size
        if len(sent) % 5 == 0 or not add(writer, number, message.message):
            writer.put(message)
        assert writer.queued_bytes + writer.outbox.size > before + size

    for step in plan:
        if step == "write":
            received += reader.receive(writer.next_write())
        elif step == "link":
            sent.append(Demonitor(A, A, len(sent)))
            writer.put(sent[-1])
        elif step in ("row", "mixed row"):
            for at in range(MAX_MESSAGES + 7):
                send(8 + at % 3 if step == "mixed row" else 9, 5)
        else:
            send(*step)
    received += drain(writer, reader)
    assert each(received) == sent
