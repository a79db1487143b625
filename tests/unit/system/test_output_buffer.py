"""Bounded output buffers, and the launcher's use of them."""

import errno
import os
import select
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from typing import BinaryIO

import pytest

from meshrt.cluster.launcher.output import Output
from meshrt.system import output_buffer
from meshrt.system.nonblocking_write import Sink
from meshrt.system.output_buffer import CAPACITY, OutputBuffer
from meshrt.system.stdio import STARTUP_BYTES

LINE = b"x" * 9999 + b"\n"
LINES = 3 * CAPACITY // len(LINE)
NOT_READ = "dropping output, because standard output cannot be written: it is not being read"


class Probe:
    """A buffer in front of a pipe, with the drops and the warnings that it has reported."""

    def __init__(self, files: ExitStack) -> None:
        self.reader, writer = open_pipe(files)
        self.dropped: list[int] = []
        self.warnings: list[str] = []
        self.buffer = OutputBuffer(
            writer, self.dropped.append, lambda _, text: self.warnings.append(text)
        )
        files.callback(self.buffer.close)


def open_pipe(files: ExitStack) -> tuple[BinaryIO, int]:
    reader, writer = os.pipe()
    os.set_blocking(reader, False)
    files.callback(os.close, writer)
    return files.enter_context(open(reader, "rb", buffering=0)), writer


def read_all(reader: BinaryIO, source: OutputBuffer | Output) -> bytes:
    data = b""
    while chunk := reader.read():
        data += chunk
        source.flush()
    return data


@pytest.fixture
def probe(monkeypatch: pytest.MonkeyPatch) -> Iterator[Probe]:
    monkeypatch.setattr(output_buffer, "PATIENCE", 0)
    with ExitStack() as files:
        yield Probe(files)


def test_unread_output_is_bounded_counted_and_reported(probe: Probe) -> None:
    for _ in range(LINES):
        probe.buffer.write(LINE)
    assert CAPACITY <= len(probe.buffer.pending) < CAPACITY + len(LINE)
    assert probe.warnings == [NOT_READ]
    data = read_all(probe.reader, probe.buffer)
    assert data == LINE * (LINES - len(probe.dropped))
    assert probe.warnings[1:] == [
        f"standard output has resumed after {LINES * len(LINE) - len(data)} bytes were dropped"
    ]
    probe.buffer.write(b"next\n")
    assert probe.reader.read() == b"next\n"


def test_burst_waits_for_a_healthy_reader(probe: Probe, monkeypatch: pytest.MonkeyPatch) -> None:
    chunks = []
    monkeypatch.setattr(output_buffer, "PATIENCE", 60)
    monkeypatch.setattr(select, "select", lambda *_: chunks.append(probe.reader.read()))
    for _ in range(LINES):
        probe.buffer.write(LINE)
    assert b"".join(chunks) + read_all(probe.reader, probe.buffer) == LINE * LINES


def test_output_resumes_on_a_new_line_when_the_disk_has_room(
    probe: Probe, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(_data: bytes) -> int:
        raise OSError(errno.ENOSPC, "disk full")

    sink: Sink = probe.buffer._sink
    with monkeypatch.context() as patch:
        patch.setattr(sink, "send", fail)
        probe.buffer.write(b"first\n")
        probe.buffer.write(b"second\n")
    probe.buffer.write(b"third\n")
    assert (probe.reader.read(), probe.dropped) == (b"\nthird\n", [6, 7])
    assert probe.warnings == [
        "dropping output, because standard output cannot be written: disk full",
        "standard output has resumed after 13 bytes were dropped",
    ]


@contextmanager
def launcher_output(*targets: int) -> Iterator[tuple[Output, BinaryIO]]:
    """Yield an `Output` whose descriptors `targets` are one pipe, and the pipe's reading end."""
    with ExitStack() as files:
        reader, writer = open_pipe(files)
        for target in targets:
            saved = os.dup(target)
            files.callback(os.close, saved)
            files.callback(os.dup2, saved, target)
            os.dup2(writer, target)
        yield files.enter_context(closing(Output())), reader


@pytest.mark.usefixtures("probe")
def test_launcher_drops_only_the_output_of_servers(capfd: pytest.CaptureFixture[str]) -> None:
    dropped = memoryview(bytearray(8)).cast("q")
    with launcher_output(1) as (output, reader):
        for _ in range(LINES):
            output.add(1, LINE, dropped)
        assert (output.accepts(1), output.accepts(2), dropped[0]) == (False, True, 0)
        output.report_serving()
        output.add(1, LINE, dropped)
        assert (output.accepts(1), dropped[0]) == (True, len(LINE))
        reader.close()
        output.flush()
        assert not output and output.fatal_error is None
    assert NOT_READ in capfd.readouterr().err


def test_closed_output_stops_a_launcher_without_servers(capfd: pytest.CaptureFixture[str]) -> None:
    with launcher_output(1) as (output, reader):
        reader.close()
        output.add(1, LINE)
        assert isinstance(output.fatal_error, BrokenPipeError)
    assert capfd.readouterr().err == ""


def test_launcher_tolerates_a_closed_output_for_the_first_lines_of_a_server() -> None:
    with launcher_output(1) as (output, reader):
        reader.close()
        output.report_can_serve()
        output.add(1, b"starting\n")
        assert output.fatal_error is None and output.has_failed
        output.add(1, bytes(STARTUP_BYTES))
        assert isinstance(output.fatal_error, BrokenPipeError)


def test_streams_that_share_a_pipe_do_not_mix_their_lines() -> None:
    with launcher_output(1, 2) as (output, reader):
        output.add(1, LINE * 20)
        first = reader.read()
        output.add(2, b"error\n")
        assert first + read_all(reader, output) == LINE * 20 + b"error\n"
