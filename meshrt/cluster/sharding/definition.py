"""Sharded services for generated code. Their client functions take a key in place of a pid.

Room = ShardedService("Main.Room", Room_on_message)
Room.shard(Room_init, "String", "Main.Board", "Main.Event", idle=60000)
Room_join = Room.call("join", Room_on_join, "(String) -> Bool")    # Room.join("red", player)
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any

from meshrt.cluster.node.api import program_node
from meshrt.cluster.remote.sharding_interface import ON_NODE_START, SHARDING
from meshrt.cluster.sharding.driver import Driver
from meshrt.cluster.sharding.key_monitors import KeyMonitor
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.services import SERVICES, Sharded
from meshrt.process.behaviours.service import CALL_TIMEOUT
from meshrt.process.behaviours.service_receive import ReceivingService
from meshrt.process.core.process import Process, current
from meshrt.values.collections.list import List


def program_driver() -> Driver:
    """Return the driver of the running program, creating it on first use."""
    driver = SHARDING.value
    if driver is None:
        node = program_node()
        driver = SHARDING.value = Driver(node)
        driver.configure()
        for session in node.cluster.sessions.all():
            driver.connection_opened(session)
    return driver  # type: ignore[return-value]


ON_NODE_START.append(program_driver)


class ShardedService(ReceivingService):
    """A service with one process for each key.

    A simulation recognizes its functions in another build by `key_type` and a captured `handler`.
    """

    __slots__ = ("key_type",)

    def shard(
        self,
        init: Callable[..., Any],
        key_type: str,
        state_type: str,
        message_type: str,
        *,
        idle: int = 0,
        role: str = "",
    ) -> None:
        """Register the service. The arguments are as in `Sharded`."""
        self.key_type = key_type
        types = f"{state_type};{message_type}"
        SERVICES[self.stored_name] = Sharded(self, init, key_type, types, idle, role)
        if SHARDING.value is not None:
            SHARDING.value.configure()

    def call(self, name: str, *arguments: Any, **options: Any) -> Callable[..., Any]:
        """Register a call handler as `Service.call` does, and return its client function."""
        super().call(name, *arguments, **options)
        handler = self.handlers[name]

        def client(me: Process, key: Key, *values: Any) -> Generator[Any, Any, Any]:
            return program_driver().router.call(me, key, handler.full_name, values, CALL_TIMEOUT)

        client.handler = handler  # type: ignore[attr-defined]
        return client

    def cast(self, name: str, *arguments: Any, **options: Any) -> Callable[..., None]:
        """Register a cast handler as `Service.cast` does, and return its client function."""
        super().cast(name, *arguments, **options)
        handler = self.handlers[name]

        def client(key: Key, *values: Any) -> None:
            program_driver().router.cast(key, handler.full_name, values)

        return client

    def keys(self, me: Process) -> Generator[Any, Any, List]:
        """Return the keys that run in the cluster, sorted. Panics if a host does not answer."""
        return List.adopt(sorted((yield from program_driver().router.keys(me, self.stored_name))))

    def monitor(self, key: Key, message: object) -> int:
        """Start `key`, and send the caller `message` once it stops or loses its state.

        Returns the reference for `Process.demonitor`.
        """
        router = program_driver().router
        return current().watch(KeyMonitor(router, self.stored_name, key, 0, starts=True), message)


def call_within(
    me: Process, ms: int | None, client: Any, key: Key, *arguments: Any
) -> Generator[Any, Any, Any]:
    """Perform the call of the client function `client` with a timeout of `ms` milliseconds."""
    return program_driver().router.call(me, key, client.handler.full_name, arguments, ms)
