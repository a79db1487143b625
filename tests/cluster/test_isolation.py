"""`Node.reason_for_isolation`, with peers on real sockets and a scripted DNS resolver."""

import socket
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import replace
from itertools import pairwise
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.cluster.formation.discovery_task import LOOKUP_TIME, MAX_ISOLATED_PAUSE, DiscoveryTask
from meshrt.cluster.node.driver import Node
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.wire.handshake import Rejection
from tests.cluster import connected_nodes
from tests.cluster.connected_nodes import run, run_with_mock_clock
from tests.support.free_ports import reserved_ports

COOKIES_DIFFER = "rejects it: the cookies differ. Use the same cookie on all nodes"
TRY_AGAIN = socket.gaierror(socket.EAI_AGAIN, "try again")
UNKNOWN = socket.gaierror(socket.EAI_NONAME, "unknown")


class Resolver(trio.abc.HostnameResolver):
    """A resolver that returns or raises `answer`, or hangs if that is None."""

    def __init__(self, answer: list[str] | OSError | None) -> None:
        self.answer = answer
        self.times: list[float] = []
        trio.socket.set_custom_hostname_resolver(self)

    async def getaddrinfo(self, *_arguments: Any, **_options: Any) -> Any:
        self.times.append(trio.current_time())
        if self.answer is None:
            await trio.sleep_forever()
        if isinstance(self.answer, OSError):
            raise self.answer
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (each, 0)) for each in self.answer]

    async def getnameinfo(self, *_arguments: Any) -> Any:
        raise NotImplementedError


@asynccontextmanager
async def node_and_peer(
    cookie: str, join_time: float = 0.0
) -> AsyncIterator[tuple[Node, connected_nodes.Node]]:
    """Provide a node that does not listen, and a listening peer that has `cookie`."""
    own = connected_nodes.Node("a@127.0.0.1:0")
    own.listener.close()
    peer = connected_nodes.Node("b@127.0.0.1:0", cookie)
    async with trio.open_nursery() as nursery:
        # `Node.start` would change the settings of the OS process.
        node = Node(nursery)
        node._wire = own.wire
        node.cluster.settings = replace(node.cluster.settings, join_time=join_time)
        node.cluster.start(own.name.text, 7, node.now)
        nursery.start_soon(peer.serve)
        yield node, peer
        nursery.cancel_scope.cancel()


def discover(node: Node, port: int, interval: float = 1000.0) -> DiscoveryTask:
    assert node._wire is not None
    node.discovery = DiscoveryTask(node, node._wire, "seed", port, interval)
    return node.discovery


async def until(condition: Callable[[], object], clock: trio.testing.MockClock) -> None:
    """Poll `condition` while the clock advances."""
    while not condition():
        await trio.testing.wait_all_tasks_blocked(0.01)
        clock.jump(0.1)


def test_rejection_of_a_connect_counts_until_the_peer_stops() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with node_and_peer("other") as (node, peer):
            assert node.reason_for_isolation() == ""
            node.cluster.sessions.want(peer.name.text, node.now)
            node.flush()
            await until(node.reason_for_isolation, clock)
            assert node.reason_for_isolation() == f"{peer.name} {COOKIES_DIFFER}"
            peer.listener.close()
            await until(lambda: not node.reason_for_isolation(), clock)

    run_with_mock_clock(test)


def test_static_peer_counts_from_before_its_first_dial_until_it_connects() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with node_and_peer("secret") as (node, peer):
            peer.rejection = (Rejection.BAD_VERSION, "too old")
            node.join(peer.name.text)
            assert node.reason_for_isolation() == f"it is still connecting to {peer.name}"
            await until(lambda: "too old. Install the same" in node.reason_for_isolation(), clock)
            peer.rejection = None
            await until(lambda: not node.reason_for_isolation(), clock)
            assert node.cluster.sessions.find(peer.name.text) is not None

    run_with_mock_clock(test)


def test_disconnect_ends_the_obstacle() -> None:
    async def test() -> None:
        async with node_and_peer("other") as (node, peer):
            node.join(peer.name.text)
            while COOKIES_DIFFER not in node.reason_for_isolation():
                await node.wait_for_change()
            node.disconnect(peer.name.text)
            assert node.reason_for_isolation() == ""

    run(test)


def test_discovered_rejection_counts_until_the_address_leaves_dns() -> None:
    async def test() -> None:
        async with node_and_peer("other") as (node, peer):
            resolver = Resolver(["127.0.0.1"])
            discovery = discover(node, peer.name.port)
            assert node.reason_for_isolation() == "the DNS lookup of seed has not finished"
            reasons: list[str] = []
            discovery.on_change = lambda: reasons.append(node.reason_for_isolation())
            await discovery.resolve_and_dial()
            resolver.answer = UNKNOWN
            await discovery.resolve_and_dial()
            endpoint = f"127.0.0.1:{peer.name.port}"
            connecting = f"it is still connecting to {endpoint}"
            assert reasons == [connecting, f"{endpoint} {COOKIES_DIFFER}", ""]

    run(test)


@pytest.mark.parametrize("cluster", ["", "other"])
def test_member_and_node_of_another_cluster_are_no_obstacles(cluster: str) -> None:
    async def test() -> None:
        async with node_and_peer("secret") as (node, peer):
            peer.wire = replace(peer.wire, identity=replace(peer.wire.identity, cluster=cluster))
            Resolver(["127.0.0.1"])
            await discover(node, peer.name.port).resolve_and_dial()
            assert node.reason_for_isolation() == ""
            assert bool(node.cluster.sessions.all()) == (not cluster)

    run(test)


def test_address_of_a_node_that_is_already_connected_is_no_obstacle() -> None:
    async def test() -> None:
        async with node_and_peer("secret", join_time=1000) as (node, sibling):
            node.join(sibling.name.text)
            while not node.cluster.sessions.all():
                await node.wait_for_change()
            Resolver(["127.0.0.1"])
            await discover(node, sibling.name.port).resolve_and_dial()
            assert node.reason_for_isolation() == ""

    run(test)


def test_temporary_lookup_failure_of_a_static_peer_counts() -> None:
    async def test(clock: trio.testing.MockClock) -> None:
        async with node_and_peer("secret") as (node, _):
            resolver = Resolver(TRY_AGAIN)
            node.join("b@host:1")
            await until(lambda: "b@host:1 fails: try again" in node.reason_for_isolation(), clock)
            resolver.answer = UNKNOWN
            await until(lambda: not node.reason_for_isolation(), clock)

    run_with_mock_clock(test)


def test_failing_lookup_is_repeated_with_a_short_backoff() -> None:
    async def test() -> None:
        async with node_and_peer("secret") as (node, _):
            resolver = Resolver(TRY_AGAIN)
            node.nursery.start_soon(discover(node, 1).run)
            await trio.sleep(100)
            reason = "the DNS lookup of seed fails: try again. Check the DNS server"
            assert node.reason_for_isolation() == reason
            resolver.answer = UNKNOWN
            await trio.sleep(100)
            assert node.reason_for_isolation() == ""
            pauses = [later - earlier for earlier, later in pairwise(resolver.times)]
            assert max(pauses) == pytest.approx(MAX_ISOLATED_PAUSE)
            assert sum(time > 100 for time in resolver.times) == 1

    trio.run(test, clock=trio.testing.MockClock(autojump_threshold=0))


def test_unknown_seed_counts_until_a_cached_answer_has_expired() -> None:
    async def test() -> None:
        async with node_and_peer("secret", Settings().join_time) as (node, _):
            Resolver(UNKNOWN)
            node.nursery.start_soon(discover(node, 1).run)
            await trio.sleep(44)
            assert node.reason_for_isolation().startswith("DNS does not list it under seed")
            await trio.sleep(1 + MAX_ISOLATED_PAUSE)
            assert node.reason_for_isolation() == ""

    trio.run(test, clock=trio.testing.MockClock(autojump_threshold=0))


def test_answer_without_a_live_node_counts_until_it_lists_this_node() -> None:
    async def test() -> None:
        async with node_and_peer("secret", join_time=1000) as (node, peer):
            Resolver(["127.0.0.1"])
            with reserved_ports(1) as (closed_port,):
                await discover(node, closed_port).resolve_and_dial()
            assert node.reason_for_isolation().startswith("DNS does not list it under seed")
            peer.rejection = (Rejection.OWN_NAME, "a node cannot connect to itself")
            await discover(node, peer.name.port).resolve_and_dial()
            assert node.reason_for_isolation() == ""

    run(test)


def test_lookup_without_an_answer_times_out() -> None:
    async def test() -> None:
        async with node_and_peer("secret") as (node, _):
            Resolver(None)
            with trio.fail_after(2 * LOOKUP_TIME):
                await discover(node, 1).resolve_and_dial()
            assert "fails: no response within 30 s" in node.reason_for_isolation()

    trio.run(test, clock=trio.testing.MockClock(autojump_threshold=0))
