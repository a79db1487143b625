"""A launcher in an OS process, and requests to its nodes."""

import os
import re
import select
import subprocess
import weakref
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

from tests.support import forking

TIMEOUT = 30


class Launcher:
    """A running launcher, whose two output streams are merged."""

    def __init__(self, command: list[str], directory: Path, variables: dict[str, str]) -> None:
        self.process = forking.Popen(
            command,
            cwd=directory,
            env=os.environ | variables,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        assert self.process.stdout is not None
        # Tests also read the output after they have killed the launcher, or never read it all.
        weakref.finalize(self, self.process.stdout.close)
        self.text = ""

    def read(self) -> bool:
        """Wait for more output. Return False at its end."""
        assert self.process.stdout is not None
        assert select.select([self.process.stdout], [], [], TIMEOUT)[0], self.text
        data = os.read(self.process.stdout.fileno(), 65536)
        self.text += data.decode()
        return bool(data)

    def expect(self, pattern: str, count: int) -> list[str]:
        """Wait until `count` complete lines end with `pattern`, and return the matches."""
        while len(found := re.findall(pattern + "\n", self.text)) < count:
            assert self.read(), self.text
        return found

    def pids(self, count: int = 2) -> list[int]:
        return [int(pid) for pid in self.expect(r"OS process (\d+)\)", count)]

    def finish(self) -> int:
        while self.read():
            pass
        return self.process.wait(TIMEOUT)


def get(port: int, *paths: str) -> list[str]:
    """Request the paths over one connection, and return the bodies."""
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)) as connection:
        bodies = []
        for path in paths:
            connection.request("GET", path)
            bodies.append(connection.getresponse().read().decode())
        return bodies
