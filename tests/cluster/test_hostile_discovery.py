"""Discovery with a malicious DNS server, and with malicious hosts at the addresses it returns."""

import socket
from collections.abc import Awaitable, Callable
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshrt.cluster.formation import discovery_task
from meshrt.cluster.formation.discovery import MAX_ADDRESSES
from meshrt.cluster.formation.discovery_task import MAX_DIALS, DiscoveryTask
from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.dialling import DialFailed, TransportConfig
from meshrt.cluster.wire.handshake import Acceptor, Hello, Identity
from meshrt.cluster.wire.names import NodeName
from meshrt.cluster.wire.peer_log import BURST, Reporter
from meshrt.cluster.wire.self_signed import make_credentials
from meshrt.cluster.wire.tls import TlsStream

CREDENTIALS = make_credentials()
OWN, CLAIMED = "a@127.0.0.1:1", "z@127.0.0.1:2"


class Host:
    """A stub node that runs discovery. `failed` records the peers whose handshake failed."""

    def __init__(self) -> None:
        self.cluster = Cluster(Settings(), lambda number: True)
        self.cluster.start(OWN, 1, trio.current_time())
        self.lines: list[str] = []
        self.failed: list[tuple[str, str]] = []
        self.report = self.lines.append
        codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
        identity = Identity(OWN, 1, "secret")
        self.wire = TransportConfig(identity, CREDENTIALS, codec, Reporter(self.lines.append))

    def adopt_connection(self, connection: Any) -> None:
        raise AssertionError("no peer should authenticate")

    def dial_failed(self, name: str, attempt: int, failure: DialFailed) -> None:
        self.failed.append((name, str(failure)))


def run(test: Callable[[], Awaitable[None]]) -> None:
    async def bounded() -> None:
        with trio.fail_after(60):
            await test()

    trio.run(bounded)


def resolving_to(addresses: list[str]) -> Callable[[str], Awaitable[list[str]]]:
    async def resolve(_seed: str) -> list[str]:
        return addresses

    return resolve


async def claim_name_and_stall(listener: socket.socket) -> None:
    sock, _ = await trio.to_thread.run_sync(listener.accept)
    with closing(TlsStream(sock, CREDENTIALS.server_context, server_side=True)) as stream:
        await stream.handshake()
        machine = Acceptor(Identity(CLAIMED, 5, "another"), CREDENTIALS.certificate_hash)
        while not any(isinstance(item, Hello) for item in machine.receive(await stream.receive())):
            pass
        machine.accept()
        await stream.send(machine.data_to_send())
        await trio.sleep_forever()


def test_host_that_claims_a_name_but_never_authenticates_times_out(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(discovery_task, "_resolve", resolving_to(["127.0.0.1"]))
    monkeypatch.setattr(discovery_task, "PROOF_TIME", 0.05)

    async def test() -> None:
        host = Host()
        with socket.create_server(("127.0.0.1", 0)) as listener:
            port = listener.getsockname()[1]
            async with trio.open_nursery() as nursery:
                nursery.start_soon(claim_name_and_stall, listener)
                await DiscoveryTask(host, host.wire, "seed", port, 1000.0).resolve_and_dial()
                nursery.cancel_scope.cancel()
        assert host.failed == [
            (CLAIMED, f"discovery@127.0.0.1:{port} did not authenticate in time")
        ]

    run(test)


@pytest.mark.slow
def test_addresses_and_concurrent_dials_are_limited(monkeypatch: pytest.MonkeyPatch) -> None:
    addresses = [f"10.0.{i // 256}.{i % 256}" for i in range(2 * MAX_ADDRESSES)]
    monkeypatch.setattr(discovery_task, "_resolve", resolving_to(addresses))
    count = SimpleNamespace(now=0, peak=0, all=0)

    async def dial(_wire: TransportConfig, _name: NodeName, **_options: Any) -> None:
        count.now += 1
        count.all += 1
        count.peak = max(count.peak, count.now)
        for _ in range(2 * MAX_DIALS):
            await trio.lowlevel.checkpoint()
        count.now -= 1
        raise DialFailed("nobody there", tcp=True)

    monkeypatch.setattr(discovery_task, "dial", dial)

    async def test() -> None:
        host = Host()
        await DiscoveryTask(host, host.wire, "seed", 4370, 1000.0).resolve_and_dial()
        assert (count.all, count.peak) == (MAX_ADDRESSES, MAX_DIALS)
        assert host.lines == [f"discovery: seed has {2 * MAX_ADDRESSES} addresses; nobody there"]

    run(test)


def test_rejection_message_is_truncated_and_escaped_in_the_log(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Any host can send a rejection with arbitrary text, without authenticating."""
    monkeypatch.setattr(discovery_task, "_resolve", resolving_to(["127.0.0.1"]))

    async def dial(_wire: TransportConfig, name: NodeName, **_options: Any) -> None:
        raise DialFailed(f"{name} refused: \x1b[2J" + "x" * 100_000)

    monkeypatch.setattr(discovery_task, "dial", dial)

    async def test() -> None:
        host = Host()
        written: list[str] = []
        host.report = Reporter(written.append)  # type: ignore[assignment]
        await DiscoveryTask(host, host.wire, "seed", 4370, 1000.0).resolve_and_dial()
        (line,) = written
        assert len(line) < 400
        assert line.count("\n") == 1
        assert "\x1b" not in line

    run(test)


def test_changing_dns_results_do_not_suppress_other_log_lines(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """These lines count only against the log rate limit for unauthenticated peers."""
    answers = ["10.0.0.1"]
    monkeypatch.setattr(discovery_task, "_resolve", resolving_to(answers))

    async def dial(_wire: TransportConfig, _name: NodeName, **_options: Any) -> None:
        raise DialFailed("nobody there", tcp=True)

    monkeypatch.setattr(discovery_task, "dial", dial)

    async def test() -> None:
        host = Host()
        untrusted_lines: list[str] = []
        reporter = Reporter(untrusted_lines.append, clock=lambda: 0.0)
        wire = replace(host.wire, report_unauthenticated=reporter)
        finder = DiscoveryTask(host, wire, "seed", 4370, 1000.0)
        for i in range(3 * BURST):
            answers.append(f"10.0.1.{i}")
            await finder.resolve_and_dial()
        assert len(untrusted_lines) == BURST
        assert host.lines == []

    run(test)


def test_lookup_without_failures_is_not_a_warning(monkeypatch: pytest.MonkeyPatch) -> None:
    levels: list[str] = []
    monkeypatch.setattr(discovery_task, "_resolve", resolving_to([]))
    monkeypatch.setattr("meshrt.system.log.report", lambda level, *_, **__: levels.append(level))

    async def test() -> None:
        host = Host()
        await DiscoveryTask(host, host.wire, "seed", 4370, 1000.0).resolve_and_dial()
        assert (host.lines, levels) == ([], ["info"])

    run(test)
