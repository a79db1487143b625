"""The driver and the open requests of a client, with fake connections and a virtual clock."""

import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from itertools import pairwise
from math import inf
from typing import Any

import pytest
import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from meshrt.cluster.clients.client import driver as driver_module
from meshrt.cluster.clients.client.driver import ClientDriver
from meshrt.cluster.clients.client.requests import Delivery, Outcome, Request
from meshrt.cluster.clients.client.target import ConnectFailed, parse_target
from meshrt.cluster.wire.messages import (
    FINAL_FLOOR,
    ClientAcknowledgement,
    ClientCancel,
    ClientReply,
    ClientRequest,
    Goodbye,
    Ping,
    Pong,
)
from meshrt.cluster.wire.statuses import (
    OK,
    OVERLOADED,
    REDIRECTED,
    UNAUTHENTICATED,
    UNAVAILABLE,
    UNKNOWN,
)
from meshrt.values.failure import Cause
from tests.unit.cluster.clients.fake_connection import FakeConnection


class Cluster:
    """A client's driver, and the nodes that it dials. Each connection leads to a new node."""

    has_untried = False
    cookie_watcher = None

    def __init__(self) -> None:
        self.log: list[tuple[str, ...]] = []
        target = parse_target("host", "cookie")
        self.driver = ClientDriver(target, lambda *line: self.log.append(line))
        self.connections: list[FakeConnection] = []
        self.attempts: list[float] = []
        self.failure: ConnectFailed | None = None

    async def dial(self) -> FakeConnection:
        self.attempts.append(trio.current_time())
        if self.failure is not None:
            raise self.failure
        self.connections.append(FakeConnection(f"n{len(self.connections)}@host"))
        return self.connections[-1]

    @property
    def node(self) -> FakeConnection:
        return self.connections[-1]

    def sent(self, cls: type = ClientRequest) -> list[Any]:
        return [message for message in self.node.sent if isinstance(message, cls)]

    async def submit(
        self, delivery: Delivery = Delivery.EXACTLY_ONCE, address: str = "a", timeout: float = inf
    ) -> Future[Outcome]:
        future = self.driver.submit(Request("test", (), timeout, delivery, address=address))
        await wait_all_tasks_blocked()
        return future

    async def lose_node(self) -> None:
        self.node.abort("reset")
        await trio.sleep(0.5)


def with_cluster(test: Callable[[Cluster], Awaitable[None]]) -> Callable[..., None]:
    def run(monkeypatch: pytest.MonkeyPatch) -> None:
        cluster = Cluster()
        monkeypatch.setattr(driver_module, "Dialler", lambda _target: cluster)

        async def main() -> None:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(cluster.driver.run)
                await wait_all_tasks_blocked()
                await test(cluster)
                cluster.driver.close()

        trio.run(main, clock=MockClock(autojump_threshold=0.001))

    return run


@with_cluster
async def test_only_safe_requests_are_sent_again(cluster: Cluster) -> None:
    futures = [await cluster.submit(delivery) for delivery in Delivery]
    await cluster.lose_node()
    call, read = cluster.sent()
    assert (call.request, [node.name for node in call.lost_nodes]) == (1, ["n0@host"])
    assert call.age_ms is not None and (read.request, read.age_ms) == (3, None)
    cluster.node.receive(ClientReply(1, OVERLOADED, ""), ClientReply(3, OVERLOADED, ""))
    assert [future.result(0).status for future in futures] == [
        UNKNOWN,
        Cause.NO_CONNECTION,
        OVERLOADED,
    ]


@with_cluster
async def test_age_of_a_repetition_includes_a_sleep_of_the_machine(cluster: Cluster) -> None:
    await cluster.submit()
    later = time.time() + 3600
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(time, "time", lambda: later)
        await cluster.lose_node()
    assert cluster.sent()[0].age_ms >= 3_600_000


@with_cluster
async def test_floor_is_the_lowest_open_number_of_the_same_entity(cluster: Cluster) -> None:
    for address in "aba":
        await cluster.submit(address=address)
    cluster.node.receive(ClientReply(1, OK, None))
    await cluster.submit(address="a")
    assert [request.floor for request in cluster.sent()] == [1, 2, 1, 3]
    await trio.sleep(2)
    assert [message.floor for message in cluster.sent(ClientAcknowledgement)] == [2]


@with_cluster
async def test_client_leaves_a_silent_node_but_not_a_slow_one(cluster: Cluster) -> None:
    await cluster.submit()
    for _ in range(20):
        await trio.sleep(1)
        if isinstance(cluster.node.sent[-1], Ping):
            cluster.node.receive(Pong(0))
    assert len(cluster.connections) == 1
    await trio.sleep(8)
    assert cluster.connections[0].reason == "no response within 4 s" and cluster.sent()


@with_cluster
async def test_suspended_client_reads_its_replies_before_it_times_out(cluster: Cluster) -> None:
    future = await cluster.submit(timeout=15)
    await trio.sleep(2.5)
    clock: Any = trio.lowlevel.current_clock()
    clock.jump(30)
    await wait_all_tasks_blocked()
    cluster.node.receive(ClientReply(1, OK, "reply"))
    await trio.sleep(1)
    assert future.result(0) == (OK, "reply") and not cluster.connections[0].closed


@with_cluster
async def test_client_does_not_trust_its_connection_after_a_long_freeze(cluster: Cluster) -> None:
    await trio.sleep(1.5)
    later = time.time() + 3600
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(time, "time", lambda: later)
        await cluster.submit(Delivery.AT_MOST_ONCE)
        await trio.sleep(0.1)
        assert not cluster.connections[0].sent and len(cluster.sent()) == 1
        cluster.node.receive(ClientReply(1, OK, None))
        clock: Any = trio.lowlevel.current_clock()
        clock.jump(60)
        await trio.sleep(1)
    assert len(cluster.connections) == 3


@with_cluster
async def test_interrupted_request_does_not_block_later_ones(cluster: Cluster) -> None:
    def interrupt(*_arguments: object, **_options: object) -> None:
        raise TimeoutError

    with pytest.MonkeyPatch.context() as patch, pytest.raises(TimeoutError):
        patch.setattr(trio.lowlevel.TrioToken, "run_sync_soon", interrupt)
        await cluster.submit()
    await cluster.submit()
    assert len(cluster.sent()) == 2


@with_cluster
async def test_client_moves_without_leaving_a_request_in_doubt(cluster: Cluster) -> None:
    running, crossing = [await cluster.submit(Delivery.AT_MOST_ONCE) for _ in range(2)]
    cluster.node.receive(Goodbye("stopping", True), ClientReply(2, REDIRECTED, ""))
    await cluster.submit()
    await trio.sleep(1)
    assert len(cluster.sent()) == 2 and not cluster.node.closed
    cluster.node.receive(ClientReply(1, OK, None))
    await trio.sleep(0.5)
    assert [(request.request, request.age_ms) for request in cluster.sent()] == [
        (2, None),
        (3, None),
    ]
    assert running.result(0).status == OK and not crossing.done()


@with_cluster
async def test_attempts_back_off_and_a_timeout_names_their_failure(cluster: Cluster) -> None:
    cluster.failure = ConnectFailed(UNAVAILABLE, "nothing listens")
    await cluster.lose_node()
    future = await cluster.submit(timeout=5)
    await trio.sleep(6)
    assert future.result(0) == (UNAVAILABLE, "nothing listens")
    assert all(0.5 <= later - earlier <= 1 for earlier, later in pairwise(cluster.attempts[-3:]))


@with_cluster
async def test_client_resumes_within_a_second_of_each_restart(cluster: Cluster) -> None:
    # The long outages come first, because their backoff must not delay a later reconnection.
    for outage, max_delay in [(60, 1), (3.5, 1), (0.1, 0.2)]:
        cluster.node.receive(Goodbye("stopping", True))
        cluster.failure = ConnectFailed(UNAVAILABLE, "nothing listens")
        future = await cluster.submit(Delivery.AT_MOST_ONCE)
        cluster.attempts[:] = [trio.current_time()]
        await trio.sleep(outage)
        assert cluster.node.closed and not future.done()
        cluster.failure = None
        await trio.sleep(max_delay)
        assert not cluster.node.closed
        assert all(later - earlier <= max_delay for earlier, later in pairwise(cluster.attempts))
        (request,) = cluster.sent()
        cluster.node.receive(ClientReply(request.request, OK, None))
        assert future.result(0).status == OK
        await trio.sleep(2)
    assert {level for level, _ in cluster.log} == {"info"}


@with_cluster
async def test_revoked_cookie_is_logged_once_for_each_outage(cluster: Cluster) -> None:
    for _ in range(2):
        cluster.failure = ConnectFailed(UNAUTHENTICATED, "wrong cookie")
        await cluster.lose_node()
        await trio.sleep(5)
        assert cluster.log[-1] == ("error", "wrong cookie")
        cluster.failure = None
        await trio.sleep(2)
    assert [level for level, _ in cluster.log] == ["warning", "error", "info"] * 2


@with_cluster
async def test_clean_close_lets_the_entities_forget_the_client(cluster: Cluster) -> None:
    future = await cluster.submit()
    cluster.driver.close()
    await trio.sleep(1)
    cluster.node.receive(ClientReply(1, OK, None))
    assert future.result(0).status == OK and cluster.node.closed
    assert cluster.node.sent[-1].floor == FINAL_FLOOR
    assert (await cluster.submit()).result(0).status == UNAVAILABLE


@with_cluster
async def test_cancelled_request_is_withdrawn_but_may_still_arrive(cluster: Cluster) -> None:
    (await cluster.submit()).cancel()
    cluster.driver.close()
    await wait_all_tasks_blocked()
    assert cluster.sent(ClientCancel) == [ClientCancel(1)] and cluster.node.sent[-1].floor == 2
