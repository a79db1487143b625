"""Writes to unbuffered standard streams that a signal interrupts."""

import io
import os
import signal
import sys
from collections.abc import Generator
from threading import Thread, main_thread
from typing import Any

import pytest

from meshrt.program.startup import run

SIZE = 1 << 20


def test_unbuffered_print_continues_after_the_signal_of_preemption(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    reader, writer = os.pipe()
    received = []

    def read() -> None:
        # After the first byte, the writer is in a system call that cannot finish yet.
        received.append(len(os.read(reader, 1)))
        signal.pthread_kill(main_thread().ident or 0, signal.SIGALRM)
        while data := os.read(reader, 4096):
            received.append(len(data))

    def main(_me: Any) -> Generator[Any, Any]:
        sys.stdout.write("x" * SIZE)
        yield from ()

    thread = Thread(target=read)
    thread.start()
    with io.TextIOWrapper(io.FileIO(writer, "w"), write_through=True) as stream:
        with monkeypatch.context() as patch:
            patch.setattr(sys, "stdout", stream)
            assert run(main) == 0
        assert "write" not in vars(stream.buffer)
    thread.join()
    os.close(reader)
    assert sum(received) == SIZE
