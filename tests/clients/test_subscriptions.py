"""Groups, from a client and from a Python program that hosts them."""

import asyncio
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Final

import pytest
import trio

from meshrt.cluster.clients.client import event_buffer
from meshrt.cluster.clients.client.event_buffer import EventBuffer, Gap
from meshrt.cluster.clients.client.groups import unpack
from meshrt.process.behaviours import group_relay
from meshrt.process.core.scheduler import scheduler
from meshrt.python import (
    CallUnavailable,
    ClientError,
    Inbox,
    MeshPanic,
    MessagesMissed,
    Mismatch,
    NotConnected,
    asubscribe,
    connect,
    disconnect,
    running,
    stop,
    subscribe,
)
from meshrt.python.hosting.inbound_calls import in_process
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.support.proxy import Proxy

PATIENCE: Final = 60_000


@pytest.fixture
def vault(bank: Any) -> Iterator[Any]:
    """The module `Vault`, in a client."""
    yield bank.vault
    stop()


def await_members(vault: Any, group: Any, count: int) -> None:
    assert any(vault.count_members(group) == count for _ in range(10_000))


@pytest.mark.slow
def test_subscriber_gets_typed_messages_in_threads_asyncio_and_trio(vault: Any) -> None:
    group, deposit = vault.deposits(), vault.Deposit("ann", [1, 2])

    async def echo() -> Any:
        async with await asubscribe(group) as messages:
            await group.apublish(deposit)
            return await anext(messages)

    with subscribe(group) as subscription, ThreadPoolExecutor(1) as pool:
        with pytest.raises(TimeoutError):
            subscription.get(1)
        assert asyncio.run(echo()) == trio.run(echo) == deposit
        assert subscription.get(PATIENCE) == next(subscription) == deposit
        rest = pool.submit(list, subscription)
        subscription.close()
        assert rest.result() == []
    with pytest.raises(ValueError, match="is closed"):
        subscription.get()
    with pytest.raises(Mismatch):
        group.publish("ann")
    assert scheduler.token is None


@pytest.mark.slow
def test_closed_or_collected_subscription_leaves_the_group(vault: Any) -> None:
    group = vault.notes("leaving")
    first, second = subscribe(group), subscribe(group)
    assert vault.count_members(group) == 2
    first.close()
    del second
    await_members(vault, group, 0)


@pytest.mark.slow
def test_reconnect_is_one_gap_and_disconnect_is_the_end(vault: Any, proxy: Proxy) -> None:
    group = vault.notes("reconnect")
    subscription = subscribe(group)
    group.publish("before")
    assert subscription.get(PATIENCE) == "before"
    proxy.disconnect()
    with pytest.raises(MessagesMissed, match="reconnected"):
        subscription.get(PATIENCE)
    assert subscription.is_connected
    group.publish("after")
    assert subscription.get(PATIENCE) == "after"
    disconnect()
    with pytest.raises(NotConnected, match="the client was closed"):
        subscription.get(PATIENCE)
    proxy.cut()
    connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, wait=False)
    with pytest.raises(CallUnavailable):
        subscribe(group, timeout=1)


@pytest.mark.slow
def test_subscription_is_not_connected_during_an_outage(vault: Any, proxy: Proxy) -> None:
    with subscribe(vault.notes("outage")) as subscription:
        proxy.cut()
        proxy.disconnect()
        for _ in range(PATIENCE):
            if not subscription.is_connected:
                break
            with pytest.raises(TimeoutError):
                subscription.get(1)
        assert not subscription.is_connected


@pytest.mark.slow
def test_forked_child_subscribes_again(run_host: Callable[..., None]) -> None:
    run_host("read_subscription_in_child")


@pytest.mark.slow
def test_gateway_drops_messages_for_a_client_that_does_not_read(
    vault: Any, node: BankNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(event_buffer, "MAX_BYTES", 1 << 30)
    group = vault.notes("flood")
    with subscribe(group) as subscription:
        # The publisher does not yield, so the node cannot write to the socket during the flood.
        vault.Vault.named("vault").flood("flood", 40, 1 << 20, timeout=PATIENCE)
        with pytest.raises(MessagesMissed, match="too slow"):
            for _ in range(40):
                subscription.get(PATIENCE)
        group.publish("after")
        assert subscription.get(PATIENCE) == "after"


@pytest.mark.slow
def test_mesh_code_in_a_client_joins_publishes_and_leaves(
    vault: Any, proxy: Proxy, caplog: pytest.LogCaptureFixture
) -> None:
    group, inbox = vault.notes("mesh"), Inbox()
    leaving, exiting = vault.listen(group, inbox.pid), vault.listen(group, inbox.pid)
    assert vault.count_members(group) == 2
    vault.kill(exiting)
    await_members(vault, group, 1)
    vault.announce(group, "first")
    assert inbox.get(60_000) == "first"
    proxy.disconnect()
    await_members(vault, group, 1)
    vault.announce(group, "second")
    assert inbox.get(60_000) == "second"
    assert "has missed messages of" in caplog.text
    vault.stop_listening(group, leaving)
    await_members(vault, group, 0)


@pytest.mark.slow
def test_subscription_works_in_a_program_that_is_not_a_client(
    package: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(group_relay, "MAX_PENDING", 2)
    vault = package.vault
    group = vault.notes("local")
    try:
        subscription = subscribe(group)
        vault.announce(group, "from Mesh")
        group.publish("from Python")
        assert [subscription.get(PATIENCE) for _ in range(2)] == ["from Mesh", "from Python"]
        vault.Vault.start().flood("local", 10, 1)
        with pytest.raises(MessagesMissed, match="too slow"):
            subscription.get(PATIENCE)
        with pytest.raises(ClientError, match="before the first `subscribe`"):
            connect("127.0.0.1:1", cookie=COOKIE, wait=False)
        in_process(lambda _: None, group_relay.report_gap, "a node has connected")
        with pytest.raises(MessagesMissed, match="a node has connected"):
            subscription.get(PATIENCE)
        subscribe(group).close()
        await_members(vault, group, 1)
    finally:
        stop()
    with pytest.raises(MeshPanic, match="has stopped"):
        subscription.get(PATIENCE)


def test_program_that_has_forgotten_to_connect_gets_an_error(package: Any) -> None:
    group = package.vault.notes("void")
    try:
        with pytest.raises(NotConnected, match=r"nothing can receive.*connect\("):
            group.publish("lost")
        subscription = subscribe(group)
        for read in (lambda: subscription.get(PATIENCE), lambda: trio.run(subscription.aget)):
            with pytest.raises(NotConnected, match="nothing can publish"):
                read()
        group.publish("local")
        assert subscription.get(PATIENCE) == "local"
        with pytest.raises(TimeoutError):
            subscription.get(0)
    finally:
        stop()
    with running():
        group.publish("to no member")


@pytest.mark.parametrize(("capacity", "size"), [(4, 0), (100, event_buffer.MAX_BYTES // 4)])
def test_full_buffer_has_one_gap_until_it_is_half_empty(capacity: int, size: int) -> None:
    buffer = EventBuffer(capacity)
    for number in range(6):
        buffer.put(number, size)
    items = [buffer.take()]
    buffer.put(6, size)
    items += [buffer.take(), buffer.take()]
    buffer.put(7, size)
    items += [buffer.take() for _ in range(3)]
    assert items == [0, 1, 2, 3, Gap(group_relay.TOO_SLOW), 7]


@pytest.mark.slow
def test_unreadable_message_is_a_gap() -> None:
    gap = unpack(b"\x81\xff\xa9Main.Gone")
    assert "this build lacks (Main.Gone). Build the client from" in gap.reason
