"""Frames of WebSocket, however they are cut and whatever they are."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.web.websocket.frames import (
    MESSAGE,
    CloseFrame,
    Decoder,
    ProtocolError,
    frame,
    short_text,
)
from tests.support.websocket_frames import client_frame


def read(pieces: list[bytes]) -> tuple[list[object], bytes]:
    decoder = Decoder()
    found: list[str | CloseFrame] = []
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
def test_where_a_stream_is_cut_makes_no_difference(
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


def test_what_is_no_text_is_refused_with_its_fragment() -> None:
    begin = client_frame(1, "grü".encode()[:-1], last=False)
    assert read([begin, client_frame(0, b"\xbcn")]) == (["grün"], b"")
    with pytest.raises(ProtocolError) as refused:
        read([begin, client_frame(0, b"n", last=False)])
    assert refused.value.code == 1007


@given(st.lists(st.binary(max_size=20), max_size=20))
def test_whatever_comes_is_read_or_refused(pieces: list[bytes]) -> None:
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
def test_what_is_refused(data: bytes, code: int) -> None:
    with pytest.raises(ProtocolError) as caught:
        read([data])
    assert caught.value.code == code


def test_a_message_in_fragments_has_the_limit_of_one_frame() -> None:
    decoder = Decoder()
    decoder.read(client_frame(2, b"a" * 100, last=False), [])
    with pytest.raises(ProtocolError, match="1009"):
        decoder.read(b"\x80\xff" + (MESSAGE - 99).to_bytes(8, "big"), [])


def test_a_character_may_be_split_over_fragments() -> None:
    first, second = "ü".encode()[:1], "ü".encode()[1:]
    data = client_frame(1, first, last=False) + client_frame(0, second)
    assert read([data]) == (["ü"], b"")


def test_binary_messages_become_text() -> None:
    assert read([client_frame(2, b"a\xffb")]) == (["a\ufffdb"], b"")


def test_empty_fragments_cost_no_memory() -> None:
    decoder = Decoder()
    decoder.read(client_frame(1, b"", last=False), [])
    for _ in range(5000):
        decoder.read(client_frame(0, b"", last=False), [])
    assert len(decoder._parts) < 1100


def test_a_close_frame() -> None:
    found, _ = read([client_frame(8, b"\x0f\xa0over") + client_frame(1, b"too late")])
    (closing,) = found
    assert isinstance(closing, CloseFrame)
    assert (closing.code, closing.reason, closing.answer) == (4000, "over", b"\x0f\xa0")
