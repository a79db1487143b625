"""Python clients for Mesh services."""

from __future__ import annotations

from meshrt.process.core.pid import Pid
from meshrt.python.pid_handle import PidHandle, to_pid


class Client:
    """The base class of the Python client for a service. `pid` is the service's process."""

    __slots__ = ("pid",)

    def __init__(self, pid: PidHandle | Pid) -> None:
        self.pid = pid if isinstance(pid, PidHandle) else PidHandle(to_pid(pid))

    def __eq__(self, other: object) -> bool:
        return other.__class__ is self.__class__ and other.pid == self.pid

    def __hash__(self) -> int:
        return hash(self.pid)

    def __repr__(self) -> str:
        return f"{self.__class__.__name__}({self.pid!r})"
