"""Later replies on real nodes, for other nodes, for clients and for a Python host."""

import asyncio
import json
from collections.abc import Iterator
from datetime import UTC, datetime
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshc.cli import main
from meshrt.python import MeshCallError, MeshPanic, connect, disconnect, stop
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.clients.token_fuzzer import token_for
from tests.support.python_host import python_host

pytestmark = pytest.mark.slow

ORACLE = Path(__file__).with_name("oracle")
PROPHECY = datetime(1970, 1, 2, tzinfo=UTC), [1]


def start(folder: Path, name: str, **environment: str) -> Iterator[BankNode]:
    started = BankNode(folder, name, project=ORACLE, **environment)
    yield started
    started.kill()


@pytest.fixture(scope="module")
def holder(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BankNode]:
    yield from start(tmp_path_factory.mktemp("holder"), "holder")


@pytest.fixture(scope="module")
def replier(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BankNode]:
    yield from start(tmp_path_factory.mktemp("replier"), "replier")


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(ORACLE)


@pytest.fixture
def oracle(package: Any) -> Iterator[Any]:
    yield package.Oracle.named("oracle")
    disconnect()
    stop()


def test_caller_holder_and_replier_are_on_three_nodes(
    holder: BankNode, replier: BankNode, tmp_path: Path
) -> None:
    caller = BankNode(tmp_path, "caller", project=ORACLE, HOLDER=holder.name, REPLIER=replier.name)
    try:
        caller.expect("called [1], asked [1]")
        holder.expect("holding")
    finally:
        caller.kill()
    holder.expect("released")


@pytest.mark.parametrize("gateway", ["holder", "replier"])
@pytest.mark.parametrize("has_token", [False, True])
def test_client_gets_the_reply_and_releases_the_address_when_it_gives_up(
    oracle: Any, holder: BankNode, replier: BankNode, gateway: str, has_token: bool
) -> None:
    secret: Any = {"token": token_for("Oracle")} if has_token else {"cookie": COOKIE}
    connect(holder.address, timeout=60_000, **secret)
    assert oracle.prophesy(replier.name, timeout=60_000) == PROPHECY
    connect((holder if gateway == "holder" else replier).address, timeout=60_000, **secret)

    async def cancel() -> None:
        named = import_module("oracle.aio").Oracle.named("oracle")
        waiting = asyncio.ensure_future(named.wait(timeout=600_000))
        await asyncio.to_thread(holder.expect, "holding")
        waiting.cancel()

    asyncio.run(cancel())
    holder.expect("released")
    with pytest.raises(MeshCallError, match=r"Oracle\.wait timed out"):
        oracle.wait(timeout=500)
    holder.expect("holding")
    holder.expect("released")


def test_client_cannot_ask(package: Any, oracle: Any, holder: BankNode) -> None:
    connect(holder.address, cookie=COOKIE, timeout=60_000)
    with pytest.raises(MeshPanic, match="Call a service instead"):
        package.ask_by_name()


def test_python_host_gets_the_reply(package: Any, oracle: Any) -> None:
    package.open()
    assert oracle.prophesy("") == package.Oracle.start().prophesy("") == PROPHECY


def test_call_command_prints_the_reply(
    package: Any,
    holder: BankNode,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setenv("MESH_CONNECT", holder.address)
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    monkeypatch.chdir(ORACLE)
    assert main(["call", "Oracle.prophesy", "--name", "oracle", '""']) == 0
    assert json.loads(capsys.readouterr().out) == ["1970-01-02T00:00:00.000Z", [1]]
