"""Non-blocking writes to pipes, sockets, terminals and files."""

import ctypes
import os
import pty
import socket
import tty
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from meshrt.system import nonblocking_write
from meshrt.system.nonblocking_write import Sink

LOTS = bytes(range(256)) * 8192


PIPES = ["pipe", "borrowed pipe", "polled", "socket", "polled socket", "shared"]

RWF_NOWAIT = 8


def pwritev(descriptor: int, buffers: tuple[bytes | memoryview], offset: int, flags: int) -> int:
    """Call pwritev2(2) with one buffer, as `os.pwritev` does if it supports flags."""
    data = bytes(*buffers)
    address = ctypes.cast(data, ctypes.c_void_p).value
    vector = (ctypes.c_size_t * 2)(address, len(data))
    libc = ctypes.CDLL(None, use_errno=True)
    sent: int = libc.pwritev2(descriptor, vector, 1, ctypes.c_long(offset), flags)
    if sent < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return sent


@pytest.fixture(autouse=True)
def _nowait(monkeypatch: pytest.MonkeyPatch) -> None:
    """Provide RWF_NOWAIT if Python was built for an old glibc, as conda-forge's build is."""
    if not hasattr(os, "RWF_NOWAIT"):
        monkeypatch.setattr(os, "pwritev", pwritev)
        monkeypatch.setattr(nonblocking_write, "_NOWAIT", RWF_NOWAIT)


@pytest.fixture
def ends(request: pytest.FixtureRequest, monkeypatch: Any) -> Iterator[tuple[int, int]]:
    """Yield the read and write file descriptors of the requested kind of channel."""
    if "socket" in request.param:
        ours, theirs = (end.detach() for end in socket.socketpair())
    elif "terminal" in request.param:
        ours, theirs = pty.openpty()
        tty.setraw(theirs)
    else:
        ours, theirs = os.pipe()
    if "polled" in request.param:
        monkeypatch.setattr(nonblocking_write, "_NOWAIT", 0)
    if request.param in ("borrowed terminal", "borrowed pipe", "polled", "shared"):
        monkeypatch.setattr(nonblocking_write, "_reopen", lambda _descriptor: None)
    if request.param == "shared":
        monkeypatch.setattr(nonblocking_write, "_NOWAIT", 0)
        os.set_blocking(theirs, False)
    yield ours, theirs
    os.close(ours)
    os.close(theirs)


@pytest.mark.parametrize("ends", [*PIPES, "terminal"], indirect=True)
def test_partial_writes_fill_the_buffer_in_order(ends: tuple[int, int]) -> None:
    reading, writing = ends
    target = Sink(writing)
    blocking = os.get_blocking(writing)
    sent = target.send(LOTS)
    assert 0 < sent < len(LOTS)
    while more := target.send(memoryview(LOTS)[sent:]):
        sent += more
    # Linux drains a terminal's buffer asynchronously, so it may have space again.
    late = target.send(b"x")
    assert late <= os.isatty(writing)
    got = bytearray()
    while len(got) < sent + late:
        got += os.read(reading, 1 << 20)
    assert got == LOTS[:sent] + b"x" * late
    assert target.send(b"") == 0
    assert target.send(b"more") == 4
    assert os.read(reading, 100) == b"more"
    assert os.get_blocking(writing) is blocking
    target.close()
    target.close()
    os.fstat(writing)


@pytest.mark.parametrize("ends", PIPES, indirect=True)
def test_small_writes_are_atomic(ends: tuple[int, int]) -> None:
    _, writing = ends
    target = Sink(writing)
    text = b"y" * 4096
    times = 0
    while sent := target.send(text):
        assert sent == 4096
        times += 1
    assert times > 3


@pytest.mark.parametrize("ends", ["borrowed terminal"], indirect=True)
def test_writes_to_a_terminal_that_cannot_be_reopened(ends: tuple[int, int]) -> None:
    reading, writing = ends
    assert Sink(writing).send(b"abc") == 3
    assert os.read(reading, 100) == b"abc"


@pytest.mark.parametrize("reopen", [True, False])
def test_write_to_a_named_pipe_does_not_block(
    reopen: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Linux supports RWF_NOWAIT for anonymous pipes, but not for named pipes."""
    if not reopen:
        monkeypatch.setattr(nonblocking_write, "_reopen", lambda _descriptor: None)
    path = tmp_path / "fifo"
    os.mkfifo(path)
    reading = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    writing = os.open(path, os.O_WRONLY)
    target = Sink(writing)
    assert target.send(b"abc") == 3
    assert 0 < target.send(LOTS) < len(LOTS)
    assert target.send(b"x") == 0
    assert os.read(reading, 3) == b"abc"
    os.close(reading)
    with pytest.raises(BrokenPipeError):
        target.send(b"x")
    os.close(writing)


def test_write_to_a_socket_whose_peer_has_closed_fails() -> None:
    ours, theirs = socket.socketpair()
    ours.close()
    with theirs, pytest.raises(BrokenPipeError):
        Sink(theirs.fileno()).send(b"x")


def test_regular_file_accepts_the_whole_write(tmp_path: Path) -> None:
    with (tmp_path / "file").open("wb") as file:
        target = Sink(file.fileno())
        assert target.send(LOTS) == len(LOTS)
        assert target.send(b"") == 0
        target.close()
    assert (tmp_path / "file").read_bytes() == LOTS
