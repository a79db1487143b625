"""Incremental line reading from standard input and from files."""

import os
import sys
import threading
from itertools import islice, takewhile
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import file, io
from meshrt.system.decoding import NOT_UTF8
from meshrt.system.line_reader import LineReader, read_lines, readable
from meshrt.values import Err, Panic
from tests.support import forking

PIECES = st.lists(st.sampled_from([b"a", b"\xc3\xa9", b"\xff", b"\r", b"\n", b"\r\n", b"\xc3"]))


def reader_of(chunks: list[bytes]) -> LineReader:
    """Return a reader whose successive reads return these chunks."""
    left = iter([*[chunk for chunk in chunks if chunk], b""])
    return LineReader(lambda _size: next(left))


def lines_of(data: bytes) -> list[str]:
    """Split `data` into lines at LF or CRLF. This is the reference model."""
    *lines, last = data.split(b"\n")
    found = [line.removesuffix(b"\r") for line in lines] + ([last] if last else [])
    return [line.decode("utf-8", "replace") for line in found]


@given(st.lists(PIECES.map(b"".join)))
def test_lines_do_not_depend_on_chunk_boundaries(chunks: list[bytes]) -> None:
    data = b"".join(chunks)
    valid = list(takewhile(lambda line: "\ufffd" not in line, lines_of(data)))
    texts = read_lines(reader_of(chunks), "f")
    assert list(islice(texts, len(valid))) == valid
    if valid == lines_of(data):
        assert list(texts) == []
    else:
        with pytest.raises(Panic, match=f"f: {NOT_UTF8}"):
            next(texts)
    reader = reader_of(chunks)
    one_by_one = []
    while (line := reader.next()) is not None:
        one_by_one.append(readable(line))
    assert one_by_one == lines_of(data)
    assert reader.next() is None


@given(st.lists(PIECES.map(b"".join)), st.integers(0, 5))
def test_rest_returns_the_unread_input_unchanged(chunks: list[bytes], taken: int) -> None:
    data = b"".join(chunks)
    reader = reader_of(chunks)
    for _ in range(taken):
        reader.next()
    rest = b"\n".join(data.split(b"\n")[taken:])
    try:
        expected = rest.decode()
    except UnicodeDecodeError:
        with pytest.raises(ValueError, match=NOT_UTF8):
            reader.rest()
    else:
        assert reader.rest() == expected
    assert reader.next() is None


def test_stopping_iteration_early_loses_no_lines() -> None:
    reader = reader_of([b"a\nb\nc\nd"])
    for line in read_lines(reader, "f"):
        if line == "b":
            break
    assert reader.next() == "c"
    assert list(read_lines(reader, "f")) == ["d"]


def test_fill_is_skipped_if_another_reader_already_filled_the_buffer() -> None:
    reader = reader_of([b"a\n"])
    reader._fill(0)
    # Simulate a second process that saw the same state. If it did read, it would reach EOF.
    reader._fill(0)
    assert reader.next() == "a"
    assert not reader._at_eof


def test_several_threads_get_each_line_once() -> None:
    count = 20_000
    reading, writing = os.pipe()
    reader = LineReader(lambda size: os.read(reading, min(size, 1000)))
    found: list[list[object]] = [[] for _ in range(4)]

    def read(lines: list[object]) -> None:
        while (line := reader.next()) is not None:
            lines.append(line)

    threads = [threading.Thread(target=read, args=(lines,)) for lines in found]
    for thread in threads:
        thread.start()
    with open(writing, "w") as pipe:
        pipe.writelines(f"{number}\n" for number in range(count))
    for thread in threads:
        thread.join(60)
    os.close(reading)
    assert sorted(int(str(line)) for lines in found for line in lines) == list(range(count))


def test_file_is_closed_at_eof(tmp_path: Path) -> None:
    path = tmp_path / "log"
    path.write_bytes(b"one\r\ntwo\n" + b"x" * 1_000_000)
    with open(path, "rb", buffering=0) as opened:
        reader = LineReader(opened.read, opened.close)
        assert list(read_lines(reader, "f")) == ["one", "two", "x" * 1_000_000]
        assert opened.closed
    assert list(file.lines(str(path))._0) == ["one", "two", "x" * 1_000_000]
    assert file.lines(str(tmp_path)) == Err("Is a directory (os error 21)")


def test_invalid_utf8_on_standard_input_is_not_replaced(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(io, "STANDARD_INPUT", reader_of([b"a\xff\nb\xff\r\n"]))
    with pytest.raises(Panic, match=f"IO.next_line: {NOT_UTF8}"):
        io.next_line()
    assert io.read_bytes()._0 == b"b\xff\r\n"


def test_read_error_during_iteration_panics() -> None:
    def read(_size: int) -> bytes:
        raise OSError(5, "")

    with pytest.raises(Panic, match=r"File.lines: Input/output error \(os error 5\)"):
        next(read_lines(LineReader(read), "File.lines"))


PROGRAM = """
fn main() do
  println("${IO.next_line()} ${IO.read_line()} ${IO.read_line()}")
  for line in IO.lines().take(1) do println("<${line}>") end
  println("${IO.next_line()} ${IO.read_all()} ${IO.next_line()} ${IO.read_line()}")
  PROCESSES
end
"""


@pytest.mark.slow
@pytest.mark.parametrize("processes", ["", 'println("${Process.alive(self())}")'])
def test_stdin_functions_share_one_read_position(processes: str, tmp_path: Path) -> None:
    """Each function continues where the previous one stopped, with or without the scheduler."""
    path = tmp_path / "reading.mpl"
    path.write_text(PROGRAM.replace("PROCESSES", processes))
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
        input=b"a\nb\xff\n\r\nc\r\n\nd\r\ne",
        capture_output=True,
        timeout=60,
        check=False,
    )
    assert done.stderr == b""
    assert done.stdout.decode().splitlines(keepends=True)[:3] == [
        "Some(a) Err(stream did not contain valid UTF-8) Ok()\n",
        "<c>\n",
        "Some() Ok(d\r\n",
    ]
    assert done.stdout.decode().split("\n")[3] == "e) None Err(end of input)"


def test_unreadable_stdin_reports_the_os_error(tmp_path: Path) -> None:
    path = tmp_path / "reading.mpl"
    path.write_text('fn main() do\n  println("${IO.read_all()}")\n  IO.next_line()\nend\n')
    with open(os.devnull, "wb") as for_writing:
        done = forking.run(
            [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
            env={**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")},
            stdin=for_writing,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
    assert done.stdout == "Err(Bad file descriptor (os error 9))\n"
    assert done.stderr.endswith("IO.next_line: Bad file descriptor (os error 9)\n")
