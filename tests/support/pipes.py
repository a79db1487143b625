"""Pipes from subprocesses."""

from threading import Thread
from typing import IO


def drain(pipe: IO[str]) -> None:
    """Discard the rest of `pipe` in a thread, so that its writer cannot block. Then close it."""

    def read() -> None:
        with pipe:
            pipe.read()

    Thread(target=read, daemon=True).start()
