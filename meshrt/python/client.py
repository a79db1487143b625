"""Python clients for Mesh services and entities."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from meshrt.process.core.pid import Pid
from meshrt.process.core.suspending import Suspending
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


def entity_request(client: Callable[..., Any], **options: object) -> Suspending:
    """Return the client function of an entity as a function value, with its options applied.

    `id` is a string, and `timeout` and `after` are milliseconds. None selects the default.

    Raises:
        TypeError: An option has the wrong type.
        OverflowError: A number does not fit in 64 bits.
    """
    for name, value in options.items():
        expected = str if name == "id" else int
        if value is not None and value.__class__ is not expected:
            actual_type = value.__class__.__name__
            raise TypeError(f"the option `{name}` must be {expected.__name__}, not {actual_type}")
        if isinstance(value, int) and value.bit_length() > 63:
            raise OverflowError(f"the option `{name}` does not fit in 64 bits")
    return Suspending(partial(client, **options))
