"""The bytes that one step of a connection copies for a long message."""

import sys
import tracemalloc
from collections.abc import Iterator
from importlib import import_module
from typing import Any

import pytest

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.framing import FrameReader, FrameWriter
from meshrt.cluster.wire.messages import CallReply, CallStatus, Message, Send
from meshrt.values import Some
from tests.unit.cluster.wire.frames import drain, each, make_codec, never

SIZE = 4 << 20
# It has the bytes that start a long array and a large integer, as most binary data does.
DATA = bytes(range(256)) * (SIZE // 256)


@pytest.fixture
def traced() -> Iterator[None]:
    import_module("meshrt.python")
    tracemalloc.start()
    yield
    tracemalloc.stop()


def reset_peak() -> int:
    tracemalloc.reset_peak()
    return tracemalloc.get_traced_memory()[0]


@pytest.mark.usefixtures("traced")
@pytest.mark.parametrize("message", [Send(1, 7, Some(DATA)), CallReply(1, CallStatus.OK, DATA, "")])
def test_each_side_allocates_one_buffer_for_a_long_message(message: Message) -> None:
    writer = FrameWriter(make_codec())
    reader = FrameReader(make_codec(), never)
    at_start = reset_peak()
    writer.put(message)
    # The packer reserves twice the size that it needs, and does not touch the rest.
    assert tracemalloc.get_traced_memory()[1] - at_start < 2.5 * SIZE
    received: list[Message] = []
    # If the fragments were freed, the peak would not show a copy of them.
    _fragments = reader.pieces
    while not received:
        data = writer.next_write()
        before = reset_peak()
        received = reader.receive(data)
    assert tracemalloc.get_traced_memory()[1] - before < 1.5 * SIZE
    assert received == [message]


@pytest.mark.usefixtures("traced")
def test_codec_keeps_no_buffer_of_a_long_message() -> None:
    writer = FrameWriter(make_codec())
    before = reset_peak()
    writer.put(Send(1, 7, DATA))
    while writer.next_write():
        pass
    assert tracemalloc.get_traced_memory()[0] - before < SIZE / 2


def test_long_message_behind_another_is_serialized_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delitem(sys.modules, "meshrt.python", raising=False)

    class Counted:
        pass

    encoded: list[Any] = []
    terms = TermCodec(lambda value: None, lambda triple: triple)
    terms.register_encoder(Counted, lambda value: encoded.append(value) or [DATA])
    writer = FrameWriter(MessageCodec(terms))
    writer.put(Send(1, 7, "first"))
    writer.put(Send(1, 7, Counted()))
    assert len(encoded) == 1
    received = each(drain(writer, FrameReader(make_codec(), never)))
    assert received == [Send(1, 7, "first"), Send(1, 7, (DATA,))]
