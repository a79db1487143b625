"""A driver for interactive programs on a pseudo-terminal."""

import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios
import time
from collections.abc import Sequence
from pathlib import Path

_ESCAPES = re.compile(r"\x1b(\[[0-9;?]*[a-zA-Z]|\][^\x07]*\x07|[=>78])")


class Terminal:
    """A pseudo-terminal that runs `command`.

    `raw` is its output, and `text` is the same without escape sequences.
    """

    def __init__(self, command: Sequence[str], directory: Path, **environment: str) -> None:
        self._ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 100, 0, 0))
        self.text = ""
        self.raw = b""
        self._seen = 0
        self.process = subprocess.Popen(
            command,
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
            cwd=directory,
            env={**os.environ, "TERM": "xterm", "HOME": str(directory), **environment},
            start_new_session=True,
            preexec_fn=_own_terminal,
        )
        os.close(theirs)

    def type(self, text: str) -> None:
        """Send `text` as keyboard input."""
        os.write(self._ours, text.encode())

    def wait_for(self, text: str, seconds: float = 60) -> str:
        """Wait for the next occurrence of `text`, and return the output since the previous match.

        Raises:
            AssertionError: The program exits or `seconds` pass before `text` appears.
        """
        end = time.monotonic() + seconds
        while (at := self.text.find(text, self._seen)) < 0:
            if not self._read(end - time.monotonic()):
                raise AssertionError(f"no {text!r} in {self.text[self._seen :]!r}")
        since = self.text[self._seen : at + len(text)]
        self._seen = at + len(text)
        return since

    def ask(self, text: str, answer: str) -> str:
        """Type a line and wait for `answer` in the output."""
        self.type(text + "\r")
        return self.wait_for(answer)

    def end(self) -> int:
        """Read until the program exits, and return its exit status."""
        while self._read(30):
            pass
        return self.process.wait(30)

    def close(self) -> None:
        """Kill the program if it is still running, and close the terminal."""
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()
        os.close(self._ours)

    def _read(self, seconds: float) -> bool:
        if not select.select([self._ours], [], [], max(seconds, 0))[0]:
            return False
        try:
            part = os.read(self._ours, 65536)
        except OSError:  # Linux raises EIO when the other side is closed.
            return False
        if b"\x1b[6n" in part:
            # Reply to a cursor position query.
            os.write(self._ours, b"\x1b[1;1R")
        self.raw += part
        self.text += _ESCAPES.sub("", part.decode("utf-8", "replace")).replace("\r", "")
        return bool(part)


def _own_terminal() -> None:

    fcntl.ioctl(0, termios.TIOCSCTTY, 0)
