"""Values of 16 MiB, and many large results at once, between a Python client and a real node."""

import asyncio
from collections.abc import Iterator
from importlib import import_module
from typing import Any

import pytest

import meshc.importer
from meshrt.python import connect, disconnect
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.clients.memory_attacks import EXPOSED
from tests.clients.token_fuzzer import token_for
from tests.support.python_host import python_host

pytestmark = pytest.mark.slow

LARGEST = 16 << 20


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BankNode]:
    started = BankNode(tmp_path_factory.mktemp("exposed"), "exposed", project=EXPOSED)
    yield started
    started.kill()
    assert not [line for line in started.errors if "disconnected" in line]


@pytest.fixture(scope="module")
def app(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(EXPOSED)


@pytest.fixture(params=["cookie", "token"])
def secret(request: pytest.FixtureRequest, app: Any, node: BankNode) -> Iterator[str]:
    secrets = {"cookie": COOKIE, "token": token_for("measure", "produce", "listen")}
    connect(node.address, timeout=60_000, **{request.param: secrets[request.param]})
    yield request.param
    disconnect()


def test_arguments_signals_and_results_can_have_16_mib(app: Any, secret: str) -> None:
    text = "x" * LARGEST
    produced, listener = app.produce.start(secret, LARGEST), app.listen.start(secret, 1)
    assert app.measure.start(secret, text).result(60_000) == LARGEST
    listener.signal(app.note(), text)
    assert listener.result(60_000) == LARGEST
    assert produced.result(60_000) == text


def test_many_large_results_are_awaited_at_once(app: Any, secret: str) -> None:
    run = import_module("exposed.aio").produce.handle(f"many-{secret}")

    async def length() -> int:
        return len(await run.result(120_000))

    async def lengths() -> list[int]:
        return await asyncio.gather(*(length() for _ in range(100)))

    app.produce.start(f"many-{secret}", 1 << 20)
    assert asyncio.run(lengths()) == [1 << 20] * 100
