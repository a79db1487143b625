"""Sharded services for generated code. Their client functions take a key in place of a pid.

Room = ShardedService("Main.Room", Room_on_message)
Room.shard(Room_init, "String", "Main.Board", "Main.Event", idle=60000)
Room_join = Room.call("join", Room_on_join, "(String) -> Bool")    # Room.join("red", player)

The client function of a cast takes its options by keyword. A call with options goes through
`call_within` or `request_key`.
"""

from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass
from functools import partial
from math import inf
from time import monotonic
from typing import Any

from meshrt.cluster.clients.client.current import current_client, is_client
from meshrt.cluster.clients.client.isolation import require_local_keys
from meshrt.cluster.clients.client.pids import RoutedPid, ask, decode_reply
from meshrt.cluster.node.api import program_node
from meshrt.cluster.remote.service_requests import DELIVERY
from meshrt.cluster.remote.sharding_interface import BEFORE_KEYS, KEYS_OF, ON_NODE_START, SHARDING
from meshrt.cluster.sharding.driver import Driver
from meshrt.cluster.sharding.images import DelayedCast
from meshrt.cluster.sharding.key_monitors import KeyMonitor
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.metrics import samples
from meshrt.cluster.sharding.operation_codec import are_valid_options
from meshrt.cluster.sharding.protocol.entries import (
    MAX_ID_BYTES,
    ClientCast,
    HandlerName,
    Invoke,
    InvokeWithOptions,
    Operation,
)
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.router import checked_shard
from meshrt.cluster.sharding.services import NO_KEY, SERVICES, Sharded, StateFunction
from meshrt.cluster.sharding.watches import ShardedWatch
from meshrt.cluster.watches.definition import Watch
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.running_step import RUNNING_STEPS, send_with_id
from meshrt.process.behaviours.service import (
    CALL_OBSERVERS,
    CALL_TIMEOUT,
    Handler,
    Request,
    Service,
)
from meshrt.process.behaviours.service_receive import ReceivingService
from meshrt.process.core.held_effects import HELD, held_messages, perform, release
from meshrt.process.core.key_role import key_role
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import FAST_SEND, Process, current
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import collector
from meshrt.values import Panic
from meshrt.values.collections.list import List
from meshrt.values.failure import Cause, Failure
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.cluster.sharding.observation import ShardedKeys

__mesh_preload__ = ("meshrt.cluster.sharding.observation",)


def program_driver() -> Driver:
    """Return the driver of the running program, creating it on first use."""
    driver = SHARDING.value
    if driver is None:
        require_local_keys()
        for check in BEFORE_KEYS:
            check()
        node = program_node()
        driver = SHARDING.value = Driver(node)
        driver.configure()
        for session in node.cluster.sessions.all():
            driver.connection_opened(session)
    return driver  # type: ignore[return-value]


def _observed_keys() -> ShardedKeys | None:
    driver = SHARDING.value
    return ShardedKeys(list(driver.hosts.values())) if isinstance(driver, Driver) else None


PROVIDERS.key_sources.append(_observed_keys)
ON_NODE_START.append(lambda: program_driver() if SERVICES else None)
collector(samples)


@dataclass(frozen=True, slots=True)
class KeyTarget(Pid):
    """A key on a gateway, which routes a client's requests like those of a local process."""

    service: str
    key: Key
    id: str | None
    delay: int | None

    def call(
        self, me: Any, handler: HandlerName, arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        operation: Operation
        if handler != DELIVERY:
            operation = _invocation(handler, arguments, self.id, self.delay)
        elif len(arguments) == 2 and (self.id, self.delay) != (None, None):
            operation = _invocation(arguments[0], arguments[1], self.id, self.delay)
        else:
            operation = ClientCast(arguments)
        router = program_driver().router
        try:
            reply = yield from router.call(me, self.service, self.key, operation, handler, ms)
        except CallFailed as failure:
            return None, failure.failure
        return reply, None


class ShardedService(ReceivingService):
    """A service with one process for each key.

    A simulation recognizes its functions in another build by `key_type` and a captured `handler`.
    """

    __slots__ = ("key_type",)

    def shard(
        self,
        init: Callable[..., Any] | None,
        key_type: str,
        state_type: str,
        message_type: str,
        *,
        idle: int = 0,
        role: str = "",
        unreadable: str = "keep",
        upgrades: Mapping[str, StateFunction] | None = None,
        resume: StateFunction | None = None,
        init_digest: str = "",
    ) -> None:
        """Register the service. `unreadable` is `keep` or `discard`. See `Sharded`.

        The `init` of a single instance takes no key. If it is None, the first state is 0.
        """
        if init is None or key_type == NO_KEY:
            init = partial(_init_single, init)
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
            init_digest=init_digest,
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

        def client(
            key: Key,
            *values: Any,
            id: str | None = None,
            after: int | None = None,
            timer: str | None = None,
        ) -> None:
            if (
                after is not None
                and id is None
                and self._delay_own(key, handler, values, after, timer)
            ):
                return
            if is_client():
                _routed(self, key, id, after).cast(handler.full_name, values)
            else:
                invoke = (
                    Invoke(handler.full_name, values)
                    if id is None and after is None
                    else _invocation(handler.full_name, values, id, after)
                )
                router, name, shard = program_driver().router, self.stored_name, checked_shard(key)
                if (held := held_messages(is_cast_to_key=True)) is None:
                    router.cast(name, key, shard, invoke)
                else:
                    router.admit(name, shard, values)
                    held.add(router.cast, name, key, shard, invoke)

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

    def _delay_own(
        self, key: Key, handler: Handler, values: tuple[Any, ...], ms: int, timer: str | None
    ) -> bool:
        """Add a delayed cast to the running key, or return False if it is for another key."""
        server = key_role(scheduler.running)
        if not (isinstance(server, KeyServer) and server.service is self and server.key == key):
            if timer is not None:
                raise Panic("a key can use `timer:` only in a cast to itself")
            return False
        # The next `init` repeats its casts, so a key with one of those could never be deleted.
        outlives_deletion = timer is None and server.has_state
        due = monotonic() + max(ms, 0) / 1000
        cast = DelayedCast(due, handler.full_name, values, timer, outlives_deletion)
        perform(server.casts.add, cast, ms)
        return True

    def keys(self, me: Process, timeout: int | None = None) -> Generator[Any, Any, List]:
        """Return the keys that run in the cluster, sorted. Panics if a host does not answer."""
        name, ms = self.stored_name, CALL_TIMEOUT if timeout is None else timeout
        if (client := current_client()) is None:
            return List.adopt(sorted((yield from program_driver().router.keys(me, name, ms))))
        keys: List = decode_reply((yield from ask(me, client, "service.keys", (name,), ms / 1000)))
        return keys

    def target(self, key: Key, handler: HandlerName, id_: Any, delay: Any) -> KeyTarget:
        """Return the target of a client's request. Raises ValueError if this build rejects it."""
        sharded, found = SERVICES[self.stored_name], self.handlers.get(handler[1])
        # This also excludes the stop handler.
        if found is None or found.full_name != handler:
            raise ValueError(f"{sharded.name} has no handler {handler[1]}{handler[2]} on the node")
        if not sharded.is_key(key):
            raise ValueError(f"the keys of {sharded.name} have the type {sharded.key_type}")
        if not are_valid_options(id_, delay) or (found.replies and delay is not None):
            raise ValueError(f"the request for {sharded.name} has an invalid id or delay")
        return KeyTarget(self.stored_name, key, id_, delay)

    def monitor(self, key: Key, message: object) -> int:
        """Start `key`, and send the caller `message` once it stops or loses its state.

        Returns the reference for `Process.demonitor`.
        """
        if is_client():
            raise Panic("a client cannot monitor a key. Do that in a service on a node")
        router = program_driver().router
        return current().watch(KeyMonitor(router, self.stored_name, key, None), message)


@preemptible_in_callback
def _init_single(
    init: Callable[..., Any] | None, me: Process, _key: Key
) -> Generator[Any, Any, Any]:
    return 0 if init is None else (yield from init(me))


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
        if HELD:
            release()
        driver: Any = SHARDING.value
        server = None
        if driver is not None and is_immediate and FAST_SEND and driver.router.has_shortcuts:
            server = driver.router.regions[stored_name].receptive(key)
        if not isinstance(server, KeyServer) or not server.process.waiting:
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
    me: Process,
    client: Any,
    key: Key,
    *arguments: Any,
    id: str | None = None,
    timeout: Any = None,
    after: int | None = None,
) -> Generator[Any, Any, Any]:
    """Perform a request with options. In a client, the caller also learns of a cast that fails.

    `timeout` is in milliseconds, or `inf`, or None for the default. Raises `CallFailed`.
    """
    handler, ms = client.handler, CALL_TIMEOUT if timeout is None else timeout
    name, limit = handler.full_name, None if ms == inf else ms
    if is_client():
        pid = _routed(handler.service, key, id, after)
        if handler.replies:
            return (yield from pid.request(me, name, arguments, limit))
        return (yield from pid.deliver(me, name, arguments, ms))
    if not handler.replies:
        return client(key, *arguments, id=id, after=after)

    def send(id_: str | None) -> Generator[Any, Any, Any]:
        invoke = _invocation(name, arguments, id_, None)
        return program_driver().router.call(me, name[0], key, invoke, name, limit)

    if id is None or me not in RUNNING_STEPS:
        return (yield from send(id))
    return (yield from send_with_id(me, send, id))


def _invocation(
    handler: HandlerName, arguments: tuple[Any, ...], id_: str | None, after: int | None
) -> Invoke:
    if id_ is None and after is None:
        return Invoke(handler, arguments)
    return InvokeWithOptions(handler, arguments, *_checked_options(id_, after))


def _checked_options(id_: str | None, after: int | None) -> tuple[str | None, int | None]:
    """Return the id and the delay of a request. Raises `CallFailed` if the id is too long."""
    if id_ is not None and (size := len(id_.encode(errors="surrogatepass"))) > MAX_ID_BYTES:
        text = f"the id has {size} bytes, but the limit is {MAX_ID_BYTES}"
        raise CallFailed(Failure(Cause.REFUSED, text))
    return id_, None if after is None else max(after, 0)


def _routed(
    service: Service, key: Key, id_: str | None = None, after: int | None = None
) -> RoutedPid:
    checked_shard(key)
    options = () if id_ is None and after is None else _checked_options(id_, after)
    return RoutedPid(f"{service.name.removeprefix('Main.')}({key})", key, options)
