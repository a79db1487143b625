"""Sharded services for generated code. Their client functions take a key in place of a pid.

Room = ShardedService("Main.Room", Room_on_message)
Room.shard(Room_init, "String", "Main.Board", "Main.Event", idle=60000)
Room_join = Room.call("join", Room_on_join, "(String) -> Bool")    # Room.join("red", player)
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass
from typing import Any

from meshrt.cluster.clients.client.current import current_client, is_client
from meshrt.cluster.clients.client.isolation import require_local_keys
from meshrt.cluster.clients.client.pids import RoutedPid, ask, decode_reply
from meshrt.cluster.node.api import program_node
from meshrt.cluster.remote.service_requests import DELIVERY
from meshrt.cluster.remote.sharding_interface import KEYS_OF, ON_NODE_START, SHARDING
from meshrt.cluster.sharding.driver import Driver
from meshrt.cluster.sharding.key_monitors import KeyMonitor
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.metrics import samples
from meshrt.cluster.sharding.protocol.entries import ClientCast, HandlerName, Invoke
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.router import checked_shard
from meshrt.cluster.sharding.services import SERVICES, Sharded, StateFunction
from meshrt.cluster.sharding.watches import ShardedWatch
from meshrt.cluster.watches.definition import Watch
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import (
    CALL_OBSERVERS,
    CALL_TIMEOUT,
    Handler,
    Request,
    Service,
)
from meshrt.process.behaviours.service_receive import ReceivingService
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import FAST_SEND, Process, current
from meshrt.process.observe.runtime_metrics import collector
from meshrt.values import Panic
from meshrt.values.collections.list import List


def program_driver() -> Driver:
    """Return the driver of the running program, creating it on first use."""
    driver = SHARDING.value
    if driver is None:
        require_local_keys()
        node = program_node()
        driver = SHARDING.value = Driver(node)
        driver.configure()
        for session in node.cluster.sessions.all():
            driver.connection_opened(session)
    return driver  # type: ignore[return-value]


ON_NODE_START.append(lambda: program_driver() if SERVICES else None)
collector(samples)


@dataclass(frozen=True, slots=True)
class KeyTarget(Pid):
    """A key on a gateway, which routes a client's requests like those of a local process."""

    service: str
    key: Key

    def call(
        self, me: Any, handler: HandlerName, arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, str | None]]:
        operation = ClientCast(arguments) if handler == DELIVERY else Invoke(handler, arguments)
        router = program_driver().router
        try:
            reply = yield from router.call(me, self.service, self.key, operation, handler, ms)
        except CallFailed as failure:
            return None, failure.reason
        return reply, None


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
        unreadable: str = "keep",
        upgrades: Mapping[str, StateFunction] | None = None,
        resume: StateFunction | None = None,
    ) -> None:
        """Register the service. `unreadable` is `keep` or `discard`. See `Sharded`."""
        self.key_type = key_type
        SERVICES[self.stored_name] = Sharded(
            self,
            init,
            key_type,
            state_type,
            message_type,
            idle,
            role,
            discards=unreadable == "discard",
            upgrades=upgrades or {},
            resume=resume,
        )
        KEYS_OF[self.stored_name] = self
        if SHARDING.value is not None:
            SHARDING.value.configure()

    def call(self, name: str, *arguments: Any, **options: Any) -> Callable[..., Any]:
        """Register a call handler as `Service.call` does, and return its client function."""
        super().call(name, *arguments, **options)
        return _requester(self.handlers[name])

    def cast(self, name: str, *arguments: Any, **options: Any) -> Callable[..., None]:
        """Register a cast handler as `Service.cast` does, and return its client function."""
        super().cast(name, *arguments, **options)
        handler = self.handlers[name]

        def client(key: Key, *values: Any) -> None:
            if is_client():
                _routed(self, key).cast(handler.full_name, values)
            else:
                invoke = Invoke(handler.full_name, values)
                program_driver().router.cast(self.stored_name, key, checked_shard(key), invoke)

        client.handler = handler  # type: ignore[attr-defined]
        return client

    def watch(
        self,
        name: str,
        function: Callable[..., Any],
        types: str,
        *,
        presence: str = "",
        source_name: str = "",
    ) -> Callable[..., Watch]:
        """Register a watch, and return its client function. See `watches.definition`."""
        title = f"{self.name.removeprefix('Main.')}.{source_name or name}"
        definition = ShardedWatch(self.stored_name, title, name, function, types, presence)
        definition.router = lambda: program_driver().router
        self._add(definition.handler(self), source_name or name)
        return definition.client

    def keys(self, me: Process, timeout: int | None = None) -> Generator[Any, Any, List]:
        """Return the keys that run in the cluster, sorted. Panics if a host does not answer."""
        name, ms = self.stored_name, CALL_TIMEOUT if timeout is None else timeout
        if (client := current_client()) is None:
            return List.adopt(sorted((yield from program_driver().router.keys(me, name, ms))))
        keys: List = decode_reply((yield from ask(me, client, "service.keys", (name,), ms / 1000)))
        return keys

    def target(self, key: Key, handler: HandlerName) -> KeyTarget:
        """Return the target of a client's request. Raises ValueError if this build rejects it."""
        sharded, found = SERVICES[self.stored_name], self.handlers.get(handler[1])
        # This also excludes the stop handler.
        if found is None or found.full_name != handler:
            raise ValueError(f"{sharded.name} has no handler {handler[1]}{handler[2]} on the node")
        if not sharded.is_key(key):
            raise ValueError(f"the keys of {sharded.name} have the type {sharded.key_type}")
        return KeyTarget(self.stored_name, key)

    def monitor(self, key: Key, message: object) -> int:
        """Start `key`, and send the caller `message` once it stops or loses its state.

        Returns the reference for `Process.demonitor`.
        """
        if is_client():
            raise Panic("a client cannot monitor a key. Do that in a service on a node")
        router = program_driver().router
        return current().watch(KeyMonitor(router, self.stored_name, key, None), message)


def _requester(handler: Handler) -> Callable[..., Generator[Any, Any, Any]]:
    """Create the client function of a call.

    A key that waits for a message on this node is called like a plain service. It takes the request
    at once, so the request never has to move.
    """
    service, function, is_inline = handler.service, handler.function, handler.inline
    stored_name, is_immediate = service.stored_name, not (handler.defers or handler.keys)
    for observer in CALL_OBSERVERS:
        function = observer.wrap_inline(handler, function)

    def client(me: Process, key: Key, *arguments: Any) -> Generator[Any, Any, Any]:
        driver: Any = SHARDING.value
        server = None
        if driver is not None and is_immediate and FAST_SEND and driver.router.has_shortcuts:
            server = driver.router.regions[stored_name].receptive(key)
        if server.__class__ is not KeyServer or not server.process.waiting:
            return (yield from call_within(me, CALL_TIMEOUT, client, key, *arguments))
        if server.service is not service:
            # The REPL has redefined the service.
            return (yield from call_within(me, CALL_TIMEOUT, client, key, *arguments))
        server.is_used = True
        if is_inline:
            try:
                server.state, reply = function(server.process, server.state, *arguments)
            except Exception:
                # The handler has no effects, so it can run again and panic in the key's process.
                pass
            else:
                if me.budget:
                    me.budget -= 1
                else:
                    yield me.yield_turn()
                return reply
        request = me.awaiting = Request(handler, arguments, me)
        server.expect(request)
        server.process.send(request)
        reply = yield
        if request.failure is not None:
            raise CallFailed(request.failure)
        return reply

    client.handler = handler  # type: ignore[attr-defined]
    return client


def call_within(
    me: Process, ms: int | None, client: Any, key: Key, *arguments: Any
) -> Generator[Any, Any, Any]:
    """Perform the call of the client function `client` with a timeout of `ms` milliseconds."""
    handler = client.handler
    if is_client():
        return _routed(handler.service, key).request(me, handler.full_name, arguments, ms)
    name = handler.full_name
    return program_driver().router.call(me, name[0], key, Invoke(name, arguments), name, ms)


def request_key(
    me: Process, client: Any, key: Key, *arguments: Any, timeout: int | None = None
) -> Generator[Any, Any, Any]:
    """Perform a call or a cast for Python code, which also learns of a cast that fails."""
    handler, ms = client.handler, CALL_TIMEOUT if timeout is None else timeout
    if handler.replies:
        return (yield from call_within(me, ms, client, key, *arguments))
    if is_client():
        pid = _routed(handler.service, key)
        return (yield from pid.deliver(me, handler.full_name, arguments, ms))
    return client(key, *arguments)


def _routed(service: Service, key: Key) -> RoutedPid:
    checked_shard(key)
    return RoutedPid(f"{service.name.removeprefix('Main.')}({key})", key)
