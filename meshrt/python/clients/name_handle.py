"""Typed names for Python code."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from meshrt.python.conversion.convert import to_typed_name
from meshrt.python.conversion.pid_handle import PidHandle
from meshrt.values.structs.typed_names import Name, global_name
lazy from meshrt.cluster.clients.client.pids import RoutedPid


@dataclass(frozen=True, slots=True, repr=False)
class NameHandle:
    """A `Name<T>`. `convert` checks a Python value, and converts it to a `T`.

    `message_type` is the descriptor of `T`.
    """

    name: Name
    convert: Callable[[Any], Any] = field(compare=False)
    message_type: Any = field(compare=False)

    @property
    def pid(self) -> PidHandle:
        """A handle for whichever process has the name when a message is sent."""
        pid = RoutedPid(global_name(self.name.text, self.name.type))
        return PidHandle(pid, self.convert, self.message_type)

    def __repr__(self) -> str:
        return str(self.name)


def to_name(value: Any, message_type: str | None) -> Any:
    """Return the `Name` of a handle. Raises `Mismatch` if its type is not `message_type`."""
    return to_typed_name(value.name if isinstance(value, NameHandle) else value, Name, message_type)
