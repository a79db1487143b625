"""Fixtures for clients inside the OS process of the tests."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from typing import Any

import pytest

import meshc.importer
from meshrt.python import connect, disconnect
from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.support import forking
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


@pytest.fixture
def run_host(package: Any, node: BankNode) -> Callable[..., None]:
    """A function that runs a scenario of `forking_hosts` as a client of `node`, and checks it.

    The host inherits the working directory of `package`, and its cache with the compiled project.
    """
    script = (
        f"import sys; sys.path[0] = {str(forking.ROOT)!r}\n"
        "from tests.clients.forking_hosts import main; main(*sys.argv[1:])"
    )

    def run(scenario: str, *arguments: str) -> None:
        command = [sys.executable, "-c", script, BANK, node.address, COOKIE, scenario, *arguments]
        with forking.Popen(
            command, stderr=subprocess.PIPE, text=True, start_new_session=True
        ) as host:
            try:
                _, errors = host.communicate(timeout=120)
            except BaseException:
                # A child that hangs would outlive the host.
                with suppress(ProcessLookupError):
                    os.killpg(host.pid, signal.SIGKILL)
                raise
        assert host.returncode == 0, errors

    return run
