"""Pids for Python code: `address.send(message)`, from any thread."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import trio

from meshrt.process.core.pid import Pid
from meshrt.process.core.scheduler import scheduler
from meshrt.python.convert import wrong
from meshrt.python.dynamic_convert import owned


class PidHandle:
    """A process, for Python code that has something to tell it. `convert` makes a message of what
    it is given, and raises `Mismatch` if the process does not take that."""

    __slots__ = ("_convert", "_token", "pid")

    mesh_address = True

    def __init__(self, pid: Pid, convert: Callable[[Any], Any] = owned) -> None:
        self.pid = pid
        self._convert = convert
        self._token = scheduler.token

    def send(self, message: Any) -> None:
        """Put a message into the mailbox. From any thread, at any time; nothing happens if the
        process has ended."""
        own = self._convert(message)
        if threading.get_ident() == scheduler.thread:
            scheduler.hooks.in_turn(self.pid.send, own)
            return
        if self._token is None:
            return
        with suppress(trio.RunFinishedError):
            self._token.run_sync_soon(scheduler.post, lambda: self.pid.send(own))

    def __eq__(self, other: object) -> bool:
        return other.__class__ is PidHandle and other.pid == self.pid

    def __hash__(self) -> int:
        return hash(self.pid)

    def __repr__(self) -> str:
        return str(self.pid)


def to_pid(value: Any) -> Pid:
    """The process that Python code names."""
    if isinstance(value, Pid):
        return value
    return value.pid if value.__class__ is PidHandle else wrong(value, "Pid")
