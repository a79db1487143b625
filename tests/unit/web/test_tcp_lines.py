"""The splitting of TCP input into lines."""

import random

import pytest

from meshrt.web.tcp.lines import MAX_LINE, LineError, LineSplitter


def split(*chunks: bytes, at_eof: bool = False) -> list[str]:
    splitter = LineSplitter()
    lines: list[str] = []
    for chunk in chunks:
        splitter.feed(chunk)
        lines += iter(lambda: splitter.next_line(at_eof=False), None)
    return [*lines, *iter(lambda: splitter.next_line(at_eof=at_eof), None)]


def test_lines_do_not_depend_on_the_chunks() -> None:
    data = "a\nb\r\n\n\r\nc\rd\né€😀\r\r\nlast\r".encode()
    for seed in range(200):
        cuts = sorted(random.Random(seed).sample(range(len(data)), seed % len(data)))
        chunks = [data[start:end] for start, end in zip([0, *cuts], [*cuts, None], strict=True)]
        assert split(*chunks, at_eof=True) == ["a", "b", "", "", "c\rd", "é€😀\r", "last\r"]


def test_only_eof_completes_a_line_without_an_ending() -> None:
    assert split(b"a\nb") == ["a"]
    assert split(b"a\nb", at_eof=True) == ["a", "b"]
    assert split(b"a\n", at_eof=True) == ["a"]


@pytest.mark.parametrize("ending", [(b"\n",), (b"\r\n",), (b"\r", b"\n"), ()])
def test_limit_excludes_the_line_ending(ending: tuple[bytes, ...]) -> None:
    assert split(b"x" * MAX_LINE, *ending, at_eof=True) == ["x" * MAX_LINE]
    with pytest.raises(LineError, match="line longer than 1 MiB"):
        split(b"".join([b"x" * (MAX_LINE + 1), *ending]))


@pytest.mark.parametrize("data", [b"\xff\n", b"\xed\xa0\x80\n", b"\xe2\x82"])
def test_invalid_utf_8_is_rejected(data: bytes) -> None:
    with pytest.raises(LineError, match="invalid UTF-8"):
        split(data, at_eof=True)


def test_each_byte_of_a_trickling_line_is_searched_once() -> None:
    searched = []

    class Counting(bytearray):
        def find(self, wanted: bytes, start: int) -> int:  # type: ignore[override]
            searched.append(len(self) - start)
            return super().find(wanted, start)

    splitter = LineSplitter()
    splitter._buffer = Counting()
    for _ in range(1000):
        splitter.feed(b"x")
        assert splitter.next_line(at_eof=False) is None
    assert sum(searched) == 1000
