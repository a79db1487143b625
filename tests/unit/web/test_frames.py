"""Tests for the WebSocket frame decoder, including split and malformed input."""

import tracemalloc
from codecs import utf_8_decode
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st
from websockets.frames import Frame, Opcode
from websockets.protocol import Protocol, Side
from websockets.speedups import apply_mask

from meshrt.web.websocket.frames import (
    MESSAGE,
    CloseFrame,
    Decoder,
    Inbox,
    ProtocolError,
    frame,
    mask_in_python,
    short_text,
)
from tests.support.websocket_frames import client_frame


def read(pieces: list[bytes]) -> tuple[list[object], bytes]:
    decoder = Decoder()
    found: Inbox = []
    for piece in pieces:
        short = None if decoder.inside else short_text(piece)
        if short is None:
            decoder.read(piece, found)
        else:
            found.append(short)
    return list(found), decoder.pongs


@given(
    texts=st.lists(st.text(max_size=200), max_size=5),
    parts=st.integers(1, 7),
    cuts=st.lists(st.integers(1, 90), min_size=1, max_size=9),
)
def test_decoding_is_independent_of_chunk_boundaries(
    texts: list[str], parts: int, cuts: list[int]
) -> None:
    data = b""
    pings = []
    for number, text in enumerate(texts):
        payload = text.encode()
        step = len(payload) // parts + 1
        pieces = [payload[at : at + step] for at in range(0, len(payload), step)] or [b""]
        for at, piece in enumerate(pieces):
            kind = 1 if at == 0 else 0
            data += client_frame(kind, piece, last=at == len(pieces) - 1)
            pings.append(b"%d %d" % (number, at))
            data += client_frame(9, pings[-1])
    stream, at = [], 0
    while at < len(data):
        stream.append(data[at : at + cuts[len(stream) % len(cuts)]])
        at += len(stream[-1])
    assert read(stream) == (texts, b"".join(frame(10, ping) for ping in pings))


def test_invalid_utf8_is_rejected_before_the_final_fragment() -> None:
    begin = client_frame(1, "grü".encode()[:-1], last=False)
    assert read([begin, client_frame(0, b"\xbcn")]) == (["grün"], b"")
    with pytest.raises(ProtocolError) as refused:
        read([begin, client_frame(0, b"n", last=False)])
    assert refused.value.code == 1007


@given(st.lists(st.binary(max_size=20), max_size=20))
def test_arbitrary_bytes_are_decoded_or_rejected(pieces: list[bytes]) -> None:
    try:
        read(pieces)
    except ProtocolError as broken:
        assert broken.code in (1002, 1007, 1009)


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (b"\x81\x01a", 1002),
        (client_frame(0x41, b"a"), 1002),
        (client_frame(3, b"a"), 1002),
        (client_frame(11, b"a"), 1002),
        (client_frame(9, b"a", last=False), 1002),
        (client_frame(9, b"a" * 126), 1002),
        (client_frame(1, b"a", length=2), 1002),
        (client_frame(1, b"a" * 200, length=8), 1002),
        (b"\x81\xff" + b"\xff" * 8, 1002),
        (b"\x81\xff" + b"\x7f" + b"\xff" * 7, 1009),
        (b"\x81\xff" + (MESSAGE + 1).to_bytes(8, "big"), 1009),
        (client_frame(0, b"a"), 1002),
        (client_frame(1, b"a", last=False) + client_frame(1, b"a"), 1002),
        (client_frame(1, b"\xff"), 1007),
        (client_frame(1, b"\xc0\x80"), 1007),
        (client_frame(1, "ü".encode()[:1]), 1007),
        (client_frame(8, b"a"), 1002),
        (client_frame(8, b"\x03\xed"), 1002),
        (client_frame(8, b"\x00\x01"), 1002),
        (client_frame(8, b"\x03\xe8\xff"), 1007),
    ],
)
def test_invalid_frame_is_rejected_with_its_close_code(data: bytes, code: int) -> None:
    with pytest.raises(ProtocolError) as caught:
        read([data])
    assert caught.value.code == code


def test_size_limit_applies_to_the_whole_fragmented_message() -> None:
    decoder = Decoder()
    decoder.read(client_frame(2, b"a" * 100, last=False), [])
    with pytest.raises(ProtocolError, match="1009"):
        decoder.read(b"\x80\xff" + (MESSAGE - 99).to_bytes(8, "big"), [])


def test_a_character_may_be_split_over_fragments() -> None:
    first, second = "ü".encode()[:1], "ü".encode()[1:]
    data = client_frame(1, first, last=False) + client_frame(0, second)
    assert read([data]) == (["ü"], b"")


def test_binary_messages_are_unchanged() -> None:
    fragments = client_frame(2, b"\xc3", last=False) + client_frame(0, b"\xff")
    assert read([client_frame(2, b"a\xffb"), fragments]) == ([b"a\xffb", b"\xc3\xff"], b"")


def test_a_ping_does_not_count_towards_the_message_size() -> None:
    data = client_frame(1, b"tea", last=False) + client_frame(9, b"?") + client_frame(0, b"")
    decoder = Decoder(3)
    messages: Inbox = []
    decoder.read(data, messages)
    assert (messages, decoder.pongs) == (["tea"], frame(10, b"?"))


@pytest.mark.slow
def test_small_chunks_neither_copy_the_message_nor_add_overhead() -> None:
    decoder = Decoder()
    # The mask is zero. The second fragment makes the buffer reserve room to grow.
    large = b"\x01\xff" + (1 << 20).to_bytes(8, "big") + bytes(4 + (1 << 20))
    decoder.read(large + client_frame(0, b"a", last=False), [])
    fragments = client_frame(0, b"a", last=False) * 3000
    incomplete = b"\x00\xfe\xff\xff" + bytes(20_000)
    tracemalloc.start()
    try:
        decoder.read(fragments, [])
        for at in range(0, len(incomplete), 2):
            decoder.read(incomplete[at : at + 2], [])
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak < 100_000


def read_with_websockets(data: bytes) -> tuple[list[object], bytes, int | None]:
    """Return the messages, the pongs and the close code that `websockets` finds in `data`."""
    protocol = Protocol(Side.SERVER)
    protocol.receive_data(data)
    messages: list[object] = []
    pongs = b""
    for event in protocol.events_received():
        assert isinstance(event, Frame)
        if event.opcode is Opcode.PING:
            pongs += Frame(Opcode.PONG, event.data).serialize(mask=False)
        elif event.opcode < Opcode.CLOSE:
            if event.opcode is not Opcode.CONT:
                is_text, payload = event.opcode is Opcode.TEXT, b""
            payload += event.data
            try:
                text = utf_8_decode(payload, "strict", event.fin)[0] if is_text else None
            except UnicodeDecodeError:
                return messages, pongs, 1007
            if event.fin:
                messages.append(payload if text is None else text)
    close = protocol.close_sent
    return messages, pongs, close and (1000 if close.code == 1005 else close.code)


@pytest.mark.slow
def test_the_decoder_agrees_with_websockets() -> None:
    random = Random(6455)
    payloads = [b"", b"a", b"\xc3", b"\xbc", b"\xff", "grün".encode(), b"a" * 125, b"a" * 126]
    codes = [999, 1000, 1003, 1004, 1005, 1006, 1007, 1014, 1015, 2999, 3000, 4999, 5000]
    outcomes = set()
    for _ in range(2000):
        data = b""
        is_fragmented = False
        for _ in range(random.randint(1, 5)):
            kind = random.choice([0, 1, 2, 9] * 4 + [8, 8, 10, 3, 11, 0x41, 0x12])
            if kind == 8 and is_fragmented:
                # `websockets` rejects this, although RFC 6455 allows it (section 5.4).
                continue
            payload = random.choice(payloads)
            if kind == 8 and random.random() < 0.8:
                # With an invalid code and an invalid reason, either error would be right.
                status = random.choice(codes)
                payload = status.to_bytes(2, "big") + (payload if status == 1000 else b"")
            is_last = random.random() < 0.8
            data += client_frame(kind, payload, last=is_last)
            if kind < 8:
                is_fragmented = not is_last
        decoder = Decoder()
        inbox: Inbox = []
        code = None
        step = random.choice([1, 7, len(data)])
        try:
            for at in range(0, len(data), step):
                decoder.read(data[at : at + step], inbox)
                if inbox and isinstance(closing := inbox[-1], CloseFrame):
                    code = closing.code
                    del inbox[-1]
                    break
        except ProtocolError as error:
            code = error.code
        assert (inbox, decoder.pongs, code) == read_with_websockets(data), data
        outcomes.add(code)
    assert {None, 1000, 1002, 1007, 4999} <= outcomes


def test_close_frame_is_decoded_and_later_frames_are_ignored() -> None:
    found, _ = read([client_frame(8, b"\x0f\xa0over") + client_frame(1, b"too late")])
    (closing,) = found
    assert isinstance(closing, CloseFrame)
    assert (closing.code, closing.reason, closing.reply_payload) == (4000, "over", b"\x0f\xa0")


@pytest.mark.parametrize("mask", [bytes(4), b"\x01\x80\x00\xff"])
def test_masking_in_python_agrees_with_websockets(mask: bytes) -> None:
    for size in range(10):
        for data in (bytes(size), (mask * 3)[:size], Random(size).randbytes(size)):
            assert mask_in_python(data, mask) == apply_mask(data, mask)
