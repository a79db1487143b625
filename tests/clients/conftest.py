"""Fixtures for clients inside the OS process of the tests."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

import meshc.importer
from meshrt.python import connect, disconnect
from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.support.proxy import Proxy
from tests.support.python_host import python_host


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BankNode]:
    """A node that the tests of a module share. Each test must use keys of its own."""
    started = BankNode(tmp_path_factory.mktemp("store"), "bank")
    yield started
    started.kill()


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    """The package of the project, in a Python program that is not connected."""
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(BANK)


@pytest.fixture
def proxy(node: BankNode) -> Iterator[Proxy]:
    """A proxy in front of `node`."""
    with closing(Proxy(node.port)) as started:
        yield started


@pytest.fixture
def bank(package: Any, proxy: Proxy) -> Iterator[Any]:
    """The package, in a client that is connected to `node` through `proxy`."""
    connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, timeout=60_000)
    yield package
    proxy.heal()
    disconnect()
