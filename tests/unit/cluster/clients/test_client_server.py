"""The limits of a node's server for clients, with fake connections."""

import time
from collections.abc import Awaitable, Callable, Generator
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from meshrt.cluster.clients.gateway import server as client_server
from meshrt.cluster.clients.gateway.budget import BUDGET, charge_for
from meshrt.cluster.clients.gateway.operations import OPERATIONS
from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.clients.gateway.window import INITIAL_CREDIT, MAX_CREDIT, TICK, Window
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.messages import (
    ClientAcknowledgement,
    ClientCancel,
    ClientRequest,
    Goodbye,
    Incarnation,
    Message,
    Pong,
    Send,
)
from meshrt.cluster.wire.statuses import (
    FORBIDDEN,
    INCOMPATIBLE,
    NO_REPLY,
    OK,
    OVERLOADED,
    REDIRECTED,
)
from meshrt.cluster.wire.tokens import Claims
from meshrt.durable.entities import gateway, runtime  # noqa: F401 - `gateway` registers its operations
from meshrt.durable.store.shards import shards_of
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.program.startup import run
from tests.unit.cluster.clients.fake_connection import FakeConnection

WEB = Claims("web", (), 0, 2**33)
MEGABYTE = bytes(1 << 20)


def request(number: int, operation: str = "hello", *arguments: object) -> ClientRequest:
    return ClientRequest(number, operation, arguments, None, 1, 0, None, ())


async def connect(server: ClientServer, size: int = 0, claims: Claims | None = None) -> Any:
    connection: Any = FakeConnection()
    connection.peer = replace(connection.peer, claims=claims)
    connection.size = size
    scheduler.nursery.start_soon(server.serve, connection)
    await wait_all_tasks_blocked()
    return connection


async def statuses(connection: FakeConnection, *messages: Message) -> list[int]:
    """Deliver `messages`, and return the statuses of the replies."""
    connection.sent.clear()
    connection.receive(*messages)
    await wait_all_tasks_blocked()
    return [reply.status for reply in connection.sent]


async def start(function: Callable[..., Awaitable[None]], *arguments: object) -> trio.Event:
    """Run a function until it waits. Return an event that is set when it returns."""

    async def run_function() -> None:
        await function(*arguments)
        returned.set()

    returned = trio.Event()
    scheduler.nursery.start_soon(run_function)
    await wait_all_tasks_blocked()
    return returned


async def is_read(connection: Any) -> bool:
    """Return whether the server would handle the next bytes of a connection without a wait."""
    with trio.CancelScope() as scope:
        scope.cancel()
        await connection.pace(connection)
    return not scope.cancelled_caught


def with_server(test: Callable[[ClientServer, pytest.MonkeyPatch], Awaitable[None]]) -> Any:
    def run_test(monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setitem(OPERATIONS, "wait", lambda me, *_: me.receive())
        monkeypatch.setitem(OPERATIONS, "crash", lambda *_: [][0])
        monkeypatch.setattr(client_server, "FOR_TOKENS", {"hello", "hold"})
        monkeypatch.setitem(OPERATIONS, "hold", OPERATIONS["wait"])
        monkeypatch.setattr(TEST_MODE, "is_active", True)

        def main(me: Process) -> Generator[Any, Any]:
            server = ClientServer(lambda _text: None)
            try:
                yield from me.trio(test, server, monkeypatch)
            finally:
                server.disconnect_all("the test is over")

        assert run(main) == 0

    return run_test


@with_server
async def test_bad_request_fails_alone(server: ClientServer, _: pytest.MonkeyPatch) -> None:
    client, hostile = await connect(server), await connect(server)
    requests = [request(1, "crash"), request(2, "other"), request(3, "entity.call", 1), request(4)]
    await statuses(client, *requests)
    by_number = {reply.request: reply.status for reply in client.sent}
    assert by_number == {1: NO_REPLY, 2: INCOMPATIBLE, 3: INCOMPATIBLE, 4: OK}
    await statuses(hostile, Send(1, 1, "message"))
    assert hostile.closed and not client.closed


@with_server
async def test_open_requests_are_limited(server: ClientServer, patch: pytest.MonkeyPatch) -> None:
    patch.setattr(client_server, "MAX_REQUESTS", 2)
    many, _other = await connect(server), await connect(server)
    assert await statuses(many, request(1, "wait"), request(2, "wait"), request(3)) == [OVERLOADED]
    assert await statuses(many, ClientCancel(1), request(3)) == [OK]
    many.abort("reset")
    await wait_all_tasks_blocked()
    assert len(PROCESSES) == 1 and len(server.statuses()) == 1


def test_charge_covers_texts_and_the_expansion_of_values() -> None:
    text, base = "x" * 10_000, charge_for(request(1))
    for large in (
        request(1, text),
        request(1, "hello", (text,)),
        request(1, "hello", ((),) * 1000),
        request(1, "hello", b"\x90" * 200),
        request(1, "service.call", b"\xdc\x00\xc8" + b"\x90" * 200),
        replace(request(1), trace=text),
        replace(request(1), lost_nodes=(Incarnation(text, 1),)),
    ):
        assert charge_for(large) > base + 9000
    assert charge_for(request(1, "service.call", encode_term((text,)))) < base + 60_000


@with_server
async def test_connections_of_a_token_wait_for_one_budget(
    server: ClientServer, _: pytest.MonkeyPatch
) -> None:
    first, second = await connect(server, claims=WEB), await connect(server, claims=WEB)
    others = await connect(server), await connect(server, claims=WEB._replace(name="jobs"))
    assert not await statuses(first, *(request(number, "hold", MEGABYTE) for number in range(4)))
    resumed = await start(second.pace, second)
    assert not resumed.is_set() and all([await is_read(other) for other in others])
    server.check(trio.current_time())
    assert second.sent == [Pong(0)] and not others[1].sent
    first.receive(ClientCancel(0))
    await resumed.wait()
    # Small requests pass a large one, which needs half of the budget.
    first.partial_bytes = 1 << 20
    assert await is_read(second) and not await is_read(first)
    second.partial_bytes = 1 << 20
    first.abort("reset")
    await wait_all_tasks_blocked()
    assert await is_read(second)


@with_server
async def test_token_is_charged_for_queued_and_cancelled_requests(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    client = await connect(server, claims=WEB)
    budget = server._budgets[WEB.name]
    with patch.context() as busy:
        busy.setattr(scheduler, "parked", None)
        client.receive(*map(request, range(300)))
        assert budget.exceeds(BUDGET, budget.held)
    scheduler.wake()
    await wait_all_tasks_blocked()
    assert budget.held == 0
    await statuses(client, request(1, "hold", MEGABYTE), ClientCancel(1))
    assert 0 < budget.held < len(MEGABYTE)


@with_server
async def test_few_large_messages_arrive_at_once(
    server: ClientServer, _: pytest.MonkeyPatch
) -> None:
    clients = [await connect(server, claims=WEB) for _ in range(5)]
    for client in clients:
        client.partial_bytes = 1 << 20
    assert [await is_read(client) for client in clients] == [True] * 4 + [False]
    clients[0].partial_bytes = 0
    assert await is_read(clients[4])


@with_server
async def test_large_replies_are_produced_as_they_are_read(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    produced = trio.Semaphore(0)

    def read(me: Process, connection: Any, _request: object) -> Generator[Any, Any]:
        yield from server.reserve(me, connection, 17 << 20)
        produced.release()

    patch.setitem(OPERATIONS, "read", read)
    client = await connect(server, 17 << 20)
    client.receive(*(request(number, "read") for number in range(4)))
    for _ in range(2):
        await produced.acquire()
        await produced.acquire()
        await wait_all_tasks_blocked()
        assert produced.value == 0 and not client.closed
        client.queued_bytes = 0


@with_server
async def test_flood_of_acknowledgements_is_not_passed_on(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    floors: dict[int, int] = {}
    patch.setattr(ENTITIES.runtime, "client_acknowledged", floors.__setitem__)
    client = await connect(server)
    await statuses(client, *(ClientAcknowledgement(id_, 1) for id_ in range(1, 100)))
    server.check(trio.current_time())
    await statuses(client, ClientAcknowledgement(1, 2))
    assert len(floors) < 10 and floors[1] == 2


@with_server
async def test_unknown_entity_type_leaves_nothing_in_memory(
    server: ClientServer, _: pytest.MonkeyPatch
) -> None:
    client, cached = await connect(server), shards_of.cache_info().currsize
    call = request(1, "entity.call", "Main.Gone", b"", "get", "", b"\x90", None, None)
    client.receive(replace(call, timeout_ms=10_000))
    while not client.sent:
        await trio.lowlevel.checkpoint()
    assert (client.sent[0].status, shards_of.cache_info().currsize) == (INCOMPATIBLE, cached)


@with_server
async def test_schemas_are_numbered_and_charged(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    def echo(_me: Process, _connection: object, request: ClientRequest) -> Generator[Any, Any, str]:
        yield from ()
        return request.schema

    def with_schema(number: int, schema_number: int, text: str = "") -> ClientRequest:
        return replace(request(number, "echo"), schema_number=schema_number, schema=text)

    patch.setitem(OPERATIONS, "echo", echo)
    client, other = await connect(server), await connect(server)
    await statuses(client, with_schema(1, 1, "first"), with_schema(2, 0), with_schema(3, 1))
    assert {reply.request: reply.value for reply in client.sent} == {1: "first", 2: "", 3: "first"}
    await statuses(other, with_schema(1, 1))
    assert other.closed
    web, sibling = await connect(server, claims=WEB), await connect(server, claims=WEB)
    text = "x" * (BUDGET // 64)
    await statuses(web, *(with_schema(number, number, text) for number in range(1, 65)))
    assert not await is_read(sibling)
    web.abort("reset")
    await wait_all_tasks_blocked()
    assert await is_read(sibling)


@with_server
async def test_unread_replies_are_limited(server: ClientServer, _: pytest.MonkeyPatch) -> None:
    reader, stuck = await connect(server), await connect(server, BUDGET // 8)
    assert len(await statuses(stuck, *map(request, range(1, 10)))) == 4 and stuck.closed
    for claims, limit in (WEB, BUDGET // 4), (None, BUDGET):
        crowd = [await connect(server, BUDGET // 8, claims) for _ in range(12)]
        for client in crowd:
            await statuses(client, request(1))
        assert 0 < sum(client.retained_bytes for client in crowd) <= limit + BUDGET // 8
    assert await statuses(reader, request(1)) == [OK]


@with_server
async def test_silent_and_stalled_clients_are_dropped(
    server: ClientServer, _: pytest.MonkeyPatch
) -> None:
    clients = silent, stalled, slow = [await connect(server) for _ in range(3)]
    now = trio.current_time() + 100
    stalled.queued_bytes = slow.queued_bytes = 2 << 20
    stalled.last_received = slow.last_received = slow.last_sent = now
    server.check(now)
    assert [client.closed for client in clients] == [True, True, False]
    assert "sent nothing" in silent.reason and server.dropped_count == 2


@with_server
async def test_node_that_is_cut_off_sends_its_clients_away(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    client = await connect(server)
    patch.setattr(ENTITIES.runtime, "is_cut_off", lambda: True)
    server.check(trio.current_time())
    assert isinstance(client.sent[-1], Goodbye) and "cannot reach the store" in server.refusal
    assert await statuses(client, request(1)) == [REDIRECTED]


@with_server
async def test_eviction_discards_the_requests_of_clients(
    server: ClientServer, _: pytest.MonkeyPatch
) -> None:
    client, driver = await connect(server), runtime.current_driver()
    await statuses(client, request(1, "wait"))
    CURRENT_NODE.value = SimpleNamespace(clients=server)
    driver.writer.discard("evicted")
    CURRENT_NODE.value = None
    assert client.closed and not client.sent


@with_server
async def test_calls_start_only_while_the_client_reads(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    started: list[int] = []
    all_started = trio.Event()

    def call(me: Process, _connection: object, request: ClientRequest) -> Any:
        started.append(request.request)
        if len(started) == 59:
            all_started.set()
        budget.unread = client.queued_bytes = BUDGET // 4 * (len(started) == INITIAL_CREDIT)
        return me.receive()

    patch.setitem(OPERATIONS, "entity.call", call)
    client = await connect(server)
    budget = server._clients[client].budget
    calls = [request(number, "entity.call") for number in range(1, 61)]
    await statuses(client, *calls)
    assert await statuses(client, ClientCancel(40), request(61)) == [OK]
    await trio.sleep(2 * TICK)
    assert len(started) == INITIAL_CREDIT
    client.queued_bytes = 0
    await all_started.wait()
    assert sorted([*started, 40]) == [*range(1, 61)]


def test_credit_grows_with_small_replies_and_shrinks_with_a_large_one() -> None:
    def burst(*sizes: int) -> int:
        window = Window()
        for size in sizes:
            window.on_reply(size, now=0)
        return sum(window.take(is_full=False) for _ in range(1000))

    assert (burst(), burst(*[10] * 500)) == (INITIAL_CREDIT, MAX_CREDIT)
    assert burst(*[10] * 500, 1 << 20) == INITIAL_CREDIT


def test_time_adds_no_credit_soon_after_a_large_reply() -> None:
    window = Window()
    window.on_reply(1 << 20, now=0)
    while window.take(is_full=False):
        pass
    window.tick(now=1)
    assert not window.take(is_full=False)
    window.tick(now=10)
    assert window.take(is_full=False)


@with_server
async def test_client_whose_token_expires_is_dismissed_and_then_disconnected(
    server: ClientServer, patch: pytest.MonkeyPatch
) -> None:
    patch.setattr(client_server, "connection_limit", lambda: 2)
    claims = Claims("web", (), 0, 2**33)
    client = await connect(server, claims=claims)
    assert server.token_overload(claims) and not server.token_overload(claims._replace(name="jobs"))
    # An operation needs the cookie unless it is declared for tokens.
    assert sorted(await statuses(client, request(1), request(2, "wait"))) == [OK, FORBIDDEN]
    patch.setattr(time, "time", lambda: 2**33)
    server.check(trio.current_time())
    assert isinstance(client.sent[-1], Goodbye)
    assert await statuses(client, request(3)) == [REDIRECTED]
    server.check(trio.current_time())
    await wait_all_tasks_blocked()
    assert client.closed and not server.token_overload(claims)
