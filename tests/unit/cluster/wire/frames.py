"""Helpers that pass messages from a `FrameWriter` to a `FrameReader`."""

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.framing import FrameReader, FrameWriter
from meshrt.cluster.wire.messages import Message, SendMany


def make_codec() -> MessageCodec:
    """Return a codec that does not recognize any value as a pid."""
    return MessageCodec(TermCodec(lambda value: None, lambda triple: triple))


def never(name: str, message: Message) -> None:
    """Fail the test. Use this as the unknown-type callback when all types should be known."""
    raise AssertionError(name)


def drain(writer: FrameWriter, reader: FrameReader) -> list[Message]:
    """Feed all of the writer's output to the reader, and return the decoded messages."""
    received: list[Message] = []
    while data := writer.next_write():
        assert len(data) <= 65_536
        received += reader.receive(data)
    assert writer.queued_bytes == 0
    return received


def each(messages: list[Message]) -> list[Message]:
    """Return `messages` with each `SendMany` expanded into individual `Send` messages."""
    apart: list[Message] = []
    for message in messages:
        if isinstance(message, SendMany):
            apart += message.iter_sends()
        else:
            apart.append(message)
    return apart
