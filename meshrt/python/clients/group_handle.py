"""Typed groups for Python code."""

from collections.abc import Callable, Generator
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.clients.client.isolation import IS_LOCAL, reject_if_isolated
from meshrt.process import groups
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.python.conversion.convert import to_typed_name
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.values.structs.typed_names import Group
lazy from meshrt.cluster.clients.client.groups import publish


@dataclass(frozen=True, slots=True, repr=False)
class GroupHandle[T]:
    """A `Group<T>`. `to_mesh` checks and converts a Python value, and `to_python` reverses it."""

    group: Group
    to_mesh: Callable[[T], Any] = field(compare=False)
    to_python: Callable[[Any], T] = field(compare=False)

    def publish(self, message: T, *, timeout: int | timedelta = 5000) -> None:
        """Send a message to the members of the group on all nodes, and to all subscribers.

        A client waits up to `timeout` milliseconds until a node has published it.

        Raises:
            Mismatch: The message does not have the type of the group.
            MeshCallError: A client cannot reach a node, or has lost its connection.
            NotConnected: The program has not connected, and has no processes or subscribers.
        """
        in_cluster(*self._publication(message, timeout))

    async def apublish(self, message: T, *, timeout: int | timedelta = 5000) -> None:
        """Like `publish`, but wait in asyncio or Trio."""
        await in_cluster_async(*self._publication(message, timeout))

    def _publication(self, message: T, timeout: int | timedelta) -> tuple[Any, ...]:
        arguments = self.group, self.to_mesh(message), to_timeout(timeout) / 1000
        return lambda _result: None, Suspending(_publish), *arguments

    def __repr__(self) -> str:
        return str(self.group)


def _publish(me: Process, group: Group, message: object, timeout: float) -> Generator[Any, Any]:
    if (client := current_client()) is not None:
        yield from publish(me, client, group, message, timeout)
        return
    key = group.text, group.type
    if groups.MEMBERS.get(key):
        IS_LOCAL.value = True
    reject_if_isolated(f"nothing can receive a message to {group}", me)
    if (node := CURRENT_NODE.value) is not None:
        node.groups.publish(key, message)
    else:
        groups.deliver(key, message)


def to_group(value: Any, message_type: str | None) -> Any:
    """Return the `Group` of a handle. Raises `Mismatch` if its type is not `message_type`."""
    group = value.group if isinstance(value, GroupHandle) else value
    return to_typed_name(group, Group, message_type)
