"""Commands that run with `--watch`."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support import forking


def save(path: Path, text: str) -> None:
    """Replace a file atomically, so that the watcher never sees it empty."""
    temporary = path.with_suffix(".new")
    temporary.write_text(text)
    temporary.replace(path)


@contextmanager
def watching(
    directory: Path, command: str, cache: dict[str, str], *arguments: str
) -> Iterator[subprocess.Popen[str]]:
    """Run a command with `--watch`. Afterwards, interrupt it and check that it exits cleanly."""
    running = forking.Popen(
        [sys.executable, "-m", "meshc", command, "--watch", *arguments],
        cwd=directory,
        env={**os.environ, **cache},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    try:
        yield running
        if running.returncode is not None:
            return
        running.send_signal(signal.SIGINT)
        rest, _ = running.communicate(timeout=60)
        assert (running.returncode, rest) == (130, "")
    finally:
        running.kill()
        running.communicate()


def read_until(running: subprocess.Popen[str], text: str = "Waiting for changes") -> str:
    """Return the output up to the next line that contains `text`."""
    assert running.stdout is not None
    read: Callable[[], str] = running.stdout.readline
    out = ""
    while line := read():
        out += line
        if text in line:
            return out
        assert not line.startswith("Waiting for changes"), out
    raise AssertionError(out)
