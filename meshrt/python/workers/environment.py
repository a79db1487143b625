"""The node's current directory and environment variables, which its workers follow."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress

Variables = dict[bytes, bytes | None]
"""Changed variables. None means that the variable was removed."""


class Environment:
    """The state that a worker has received. It gets only changes, so that it keeps its own."""

    def __init__(self) -> None:
        self.directory = _directory()
        self._variables = dict(_variables())

    def take_changes(self) -> tuple[str, Variables] | None:
        """Return the arguments for `apply_changes`, or None if nothing has changed."""
        directory = _directory()
        new = _variables()
        old = self._variables
        if directory == self.directory and new == old:
            return None
        # Another thread may change them concurrently.
        new = dict(new)
        variables = {name: new.get(name) for name in old | new if old.get(name) != new.get(name)}
        changes = "" if directory == self.directory else directory, variables
        self.directory = directory
        self._variables = new
        return changes


def apply_changes(directory: str, variables: Variables) -> None:
    """Change the variables of this OS process, and its directory unless that does not exist."""
    with suppress(FileNotFoundError):
        os.chdir(directory)
    for name, value in variables.items():
        if value is None:
            os.environb.pop(name, None)
        else:
            os.environb[name] = value


class HomeDirectory:
    """The directory in which a worker's attempts start, even if an earlier attempt has left it."""

    def __init__(self) -> None:
        self.path = _directory()

    @contextmanager
    def following(self) -> Iterator[None]:
        """Keep the directory to which the block changes."""
        before = _directory()
        yield
        if (after := _directory()) not in (before, ""):
            self.path = after

    def restore(self, is_idle: bool) -> None:
        """Change to this directory, unless an attempt may still need the current one."""
        if is_idle or not _directory():
            with suppress(OSError):
                os.chdir(self.path)


def _directory() -> str:
    try:
        return os.getcwd()
    except OSError:
        return ""


def _variables() -> dict[bytes, bytes]:
    # A comparison through the public mapping would cost each call a microsecond for each variable.
    variables: dict[bytes, bytes] = vars(os.environ)["_data"]
    return variables
