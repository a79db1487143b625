"""Entity types and their client functions, as generated code and the runtime define them.

    Account = EntityType("Main.Account", init, key_type="String", state_type="Int")
    Account_balance = Account.call("balance", balance, "() -> Int", inline=True)
    Account_credit = Account.cast("credit", credit, "(Int)", inline=True)

    cents = yield from Account_balance(me, "ann")
    yield from Account_credit(me, "ann", 100, id="payment-17")

Handlers have the same form as those of a service, but must not modify the state or the arguments in
place. A failed call raises `CallFailed`.
"""

import time
from collections.abc import Callable, Generator, Mapping
from functools import partial
from typing import Any, Final

from meshrt.cluster.clients.client.current import Client, current_client, exchange
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.terms.stored import UnreadableState, decode_term, serialize, unknown_fields_of
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.wire.statuses import NO_REPLY, with_timeout
from meshrt.durable.entities.errors import entity_failure
from meshrt.durable.entities.gateway import stored_keys
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import CallFields
from meshrt.durable.entities.rules.turn import (
    RUNNING,
    Behaviour,
    Handler,
    current_turn,
    encode_name,
)
from meshrt.durable.entities.runtime import TYPES, current_driver, register
from meshrt.durable.entities.watches import EntityWatch
from meshrt.durable.schema.registry import call_schema_text
from meshrt.durable.schema.source_names import SOURCE_NAMES, handler_title, type_title
from meshrt.durable.store.interface import (
    Key,
    Message,
    StoreUnavailable,
    decode_key,
    encode_key,
    key_prefix,
)
from meshrt.durable.store.shards import shard_of
from meshrt.process.behaviours.running_step import RUNNING_STEPS, send_with_id
from meshrt.process.core.held_effects import HELD, release
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.system import log
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import Some
from meshrt.values.collections.list import List
from meshrt.values.panic import NoStorePanic, Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.durable.entities.rules.view import View

# A node that has a schema repeats its check after an eviction.
__mesh_preload__ = (
    "meshrt.durable.entities.schemas.start_up",
    "meshrt.durable.entities.schemas.refusal",
    "meshrt.durable.entities.schemas.unhosted",
)


if is_tracing():
    from meshrt.durable.entities import spans

    spans.install()

CALL_TIMEOUT: Final = 30_000
"""The time that a request to an entity waits, unless it has a `timeout:`.

Limit (entities, milliseconds): The request fails with `Timeout`, and may still take effect.

It covers a failover of the database. Patroni needs 20 s to give up a silent primary, and a few more
to promote a replica.
"""

RecordedCaller = Callable[[Process, CallFields], Generator[Any, Any, Any]]

RECORDED_CALLERS: Final[dict[Process, RecordedCaller]] = per_run({})
"""The bodies of workflows, each with the function `send(me, fields)` that makes its requests."""


class EntityType(Behaviour):
    """An entity type, which the program hosts from its creation.

    Args:
        name: The stored name, such as `Main.Account`.
        init: `init(me, key)`, or `init(me)` without a key, returns the first state.
        key_type: `String`, `Int`, or None for a type with a single instance.
        state_type: The Mesh type of the state, which is stored with it.
        upgrades: For each former state type, the function `upgrade(me, old)` that converts it.
        view: The view whose row is stored with each state, or None.
        unrepeatable: As in `Behaviour`.
        source_name: The name in messages for the user, if it differs from the stored name.
    """

    def __init__(
        self,
        name: str,
        init: Callable[..., Any],
        *,
        key_type: str | None,
        state_type: str,
        upgrades: Mapping[str, Callable[..., Any]] | None = None,
        view: View | None = None,
        unrepeatable: tuple[str, ...] = (),
        source_name: str = "",
    ) -> None:
        reporting = {
            old_type: _report_discarded_fields(source_name or name, upgrade)
            for old_type, upgrade in (upgrades or {}).items()
        }
        super().__init__(name, init, key_type, state_type, reporting, view)
        self.unrepeatable = unrepeatable
        SOURCE_NAMES[name, ""] = source_name or name
        register(self)

    def __reduce__(self) -> tuple[Callable[[str], Behaviour], tuple[str]]:
        """Serialize the type by name, so that `Sim` can copy a client function to a machine."""
        return _lookup_type, (self.name,)

    def call(
        self,
        name: str,
        function: Callable[..., Any],
        types: str = "",
        *,
        inline: bool = False,
        suspends: bool = False,
        source_name: str = "",
        guard: Callable[..., bool] | None = None,
    ) -> Callable[..., Generator[Any, Any, Any]]:
        """Register a call handler, and return `client(me, key, *arguments, id, timeout)`.

        Other builds identify the handler by `name` and `types`. Messages for the user contain
        `source_name`, which defaults to `name`. `timeout` is in milliseconds.

        With a `guard`, each call is a long poll, and the handler must not change anything.
        `guard(state, *arguments)` must be cheap and pure, and `state` is None if the entity does
        not exist. While it is false, the request is parked and delays no other request. It is
        checked again after each change of the state. At its timeout, it fails with `NoProcess`.
        """
        is_inline = inline and not suspends
        SOURCE_NAMES[self.name, name] = source_name or name
        self.handlers[name] = Handler(function, types, True, is_inline, suspends, guard)

        def client(
            me: Process,
            key: Key,
            *arguments: Any,
            id: str | None = None,
            timeout: float | None = None,
        ) -> Generator[Any, Any, Any]:
            if id is None or me not in RUNNING_STEPS:
                return self._request(me, key, name, types, arguments, id, None, timeout)
            send = partial(
                self._request, me, key, name, types, arguments, delay=None, timeout=timeout
            )
            return send_with_id(me, send, id)

        return client

    def cast(
        self,
        name: str,
        function: Callable[..., Any],
        types: str = "",
        *,
        inline: bool = False,
        suspends: bool = False,
        source_name: str = "",
    ) -> Any:
        """Register a cast handler, and return its client function.

        That is like a call's, and also takes `after` in milliseconds and `timer`. In a turn it
        stores a message and does not wait. Its attribute `in_turn` does only that, takes no
        process, and is not a generator.
        """
        SOURCE_NAMES[self.name, name] = source_name or name
        self.handlers[name] = Handler(function, types, False, inline and not suspends, suspends)
        title = handler_title(self.name, name)

        def in_turn(
            key: Key, *arguments: Any, after: int | None = None, timer: str | None = None
        ) -> None:
            turn = current_turn(title)
            encoded = _encode_key(key)
            timer_name = None if timer is None else encode_name(timer, "timer name")
            data = serialize(arguments, "the arguments", protocol.MAX_ARGUMENTS)
            shard = shard_of(self.name, encoded)
            turn.cast(Message(self.name, encoded, shard, 0, timer_name, name, types, data), after)

        def client(
            me: Process,
            key: Key,
            *arguments: Any,
            id: str | None = None,
            timeout: float | None = None,
            after: int | None = None,
            timer: str | None = None,
        ) -> Generator[Any, Any]:
            # In `RUNNING`, None is an inline turn. Here it is a thread of a client.
            if me is None or me not in RUNNING:
                if timer is not None:
                    raise Panic("`timer:` can be used only by an entity, in a cast to itself")
                yield from self._request(me, key, name, types, arguments, id, after, timeout)
            elif id is not None:
                raise Panic("a cast from an entity takes effect exactly once, so remove its `id:`")
            else:
                in_turn(key, *arguments, after=after, timer=timer)

        client.in_turn = in_turn  # type: ignore[attr-defined]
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
        title = f"{type_title(self.name)}.{source_name or name}"
        definition = EntityWatch(self.name, title, name, function, types, presence)
        _, handler, signature = definition.full_name
        SOURCE_NAMES[self.name, handler] = source_name or name
        self.handlers[handler] = definition.handler()

        def call(
            me: Process, key: Key, poll: object, timeout: float | None
        ) -> Generator[Any, Any, Any]:
            return self._request(me, key, handler, signature, (poll,), None, None, timeout)

        definition.call = call
        definition.timeout = CALL_TIMEOUT
        return definition.client

    def _request(
        self,
        me: Process,
        key: Key,
        handler: str,
        types: str,
        arguments: tuple[object, ...],
        id_: str | None,
        delay: int | None,
        timeout: float | None,
    ) -> Generator[Any, Any, Any]:
        if HELD:
            release()
        try:
            encoded = _encode_key(key)
            # A list has the encoding of a tuple, and needs no call from msgpack into Python.
            data = serialize([*arguments], "the arguments", protocol.MAX_ARGUMENTS)
            encoded_id = None if id_ is None else encode_name(id_, "id")
            # A replay must not join the store.
            is_recorded = RECORDED_CALLERS and me in RECORDED_CALLERS
            cluster = None if is_recorded else current_client()
            driver = None if is_recorded or cluster is not None else current_driver()
        except NoStorePanic:
            raise
        except Panic as failure:
            raise self._call_error(handler, protocol.REFUSED, failure.message) from None
        seconds = (CALL_TIMEOUT if timeout is None else timeout) / 1000
        fields = CallFields(self.name, encoded, handler, types, data, encoded_id, delay)
        if cluster is not None:
            schema = call_schema_text("handler", self.name, handler)
            request = Request(
                "entity.call",
                tuple(fields),
                seconds,
                Delivery.EXACTLY_ONCE,
                address=(self.name, encoded),
                schema=schema,
            )
            return (yield from self._forward(me, cluster, handler, request))
        if driver is None:
            return (yield from RECORDED_CALLERS[me](me, fields))
        call = Call(fields, arguments, time.monotonic() + seconds, me)
        if timeout is None:
            call.default_timeout = CALL_TIMEOUT / 1000
        call.is_repeatable = id_ is not None or self.is_idempotent
        if handler in self.handlers and self.handlers[handler].guard is not None:
            call.is_long_poll = True
            call.is_watch = self.handlers[handler].is_watch
        yield from driver.call(me, call)
        assert call.status is not None
        if call.status != protocol.OK:
            is_overdue = time.monotonic() >= call.deadline
            text = with_timeout(call.status, call.value, seconds) if is_overdue else call.value
            raise self._call_error(handler, call.status, text, call.crash_site)
        return call.value if call.data is None else self._decode_reply(handler, call.data)

    def _forward(
        self, me: Process, cluster: Client, handler: str, request: Request
    ) -> Generator[Any, Any, Any]:
        """Send a client's request, and return the reply."""
        status, reply = yield from exchange(me, cluster, request)
        if status != protocol.OK:
            raise self._call_error(handler, status, reply)
        return self._decode_reply(handler, reply)

    def _decode_reply(self, handler: str, data: bytes) -> Any:
        try:
            return decode_term(data)
        except UnreadableState as error:
            text = f"this build cannot read the reply: {error}"
            raise self._call_error(handler, NO_REPLY, text) from None

    def _call_error(self, handler: str, status: int, text: str, site: str = "") -> Panic:
        return entity_failure(handler_title(self.name, handler), status, text, site)

    def keys(
        self, me: Process, after: Any, limit: int, *, timeout: int = CALL_TIMEOUT
    ) -> Generator[Any, Any, List]:
        """Return at most `limit` stored keys in order, after the key in the Option `after`."""
        release()
        if limit < 0:
            raise Panic(f"the limit of `keys` must not be negative, but is {limit}")
        # Keys of the other type, which an earlier build may have stored, sort before or after.
        prefix = key_prefix(str if self.key_type == "String" else int)
        start = encode_key(after._0) if isinstance(after, Some) else bytes([prefix[0] - 1])
        arguments = (self.name, start, limit)
        seconds = timeout / 1000
        try:
            if (cluster := current_client()) is None:
                keys = yield from stored_keys(me, current_driver(), *arguments, seconds)
            else:
                schema = call_schema_text("keys", self.name)
                request = Request(
                    "entity.keys", arguments, seconds, Delivery.REPEATABLE, schema=schema
                )
                keys = yield from self._forward(me, cluster, "keys", request)
        except StoreUnavailable as error:
            raise self._call_error("keys", protocol.UNAVAILABLE, str(error)) from None
        try:
            return List.adopt([decode_key(key) for key in keys if key.startswith(prefix)])
        except ValueError:
            raise self._call_error(
                "keys", protocol.REFUSED, "the store has a corrupt key"
            ) from None


def _report_discarded_fields(entity_type: str, upgrade: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `upgrade`, so that it logs a warning the first time that it discards an unknown field.

    An earlier build has removed such a field, or the check at start-up would have refused this one.
    A refusal here would keep the entity from ever being upgraded.
    """
    reported: set[tuple[str, str]] = set()

    @preemptible_in_callback
    def run(me: Process, old: Any) -> Any:
        new = upgrade(me, old)
        if discarded := unknown_fields_of(old) - reported:
            discarded -= unknown_fields_of(new)
            reported.update(discarded)
            for struct, key in sorted(discarded):
                text = (
                    f"entities: `upgrade` of {entity_type} discards the stored field "
                    f"{key.partition('#')[0]!r} of {struct}, which this build does not declare. "
                    "To keep its values, declare the field and use it in `upgrade`"
                )
                log.write("warning", text, logger="mesh.entities")
        return new

    return run


def _lookup_type(name: str) -> Behaviour:
    return TYPES[name]


def _encode_key(key: Key) -> bytes:
    encoded = encode_key(key)
    if len(encoded) > protocol.MAX_NAME:
        assert isinstance(key, str)
        encode_name(key, "key")
    return encoded
