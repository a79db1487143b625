"""Linux namespaces, for tests that run a program as a container would."""

import os
import subprocess
from functools import cache
from pathlib import Path

import pytest


@cache
def _command() -> list[str] | None:
    user = [] if os.geteuid() == 0 else ["--map-root-user"]
    command = ["unshare", *user, "--pid", "--mount-proc", "--kill-child"]
    try:
        subprocess.run([*command, "true"], capture_output=True, check=True)
    except OSError, subprocess.CalledProcessError:
        return None
    return command


def unshare() -> list[str]:
    """Return the prefix that runs a command as process 1 of new PID and mount namespaces.

    Skips the test if that is not permitted. Killing `unshare` kills all processes inside.
    """
    return _command() or pytest.skip("`unshare` cannot create a PID namespace")


def children(pid: int) -> list[int]:
    """Return the children of an OS process, including zombies."""
    command = ["ps", "-o", "pid=", "--ppid", str(pid)]
    return [*map(int, subprocess.run(command, capture_output=True, check=False).stdout.split())]


def user_of(pid: int) -> int:
    """Return the ID of the user who runs an OS process."""
    return Path(f"/proc/{pid}").stat().st_uid
