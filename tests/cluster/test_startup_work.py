"""Startup functions: `@cluster` functions that run once in each life of the cluster."""

import signal
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Program

pytestmark = pytest.mark.slow

PROGRAM = """
@cluster pub fn index() do
  println("indexing")
end

# Each build has its own name for this function, so each new build runs it.
@cluster pub fn report_BUILD() do
  while Continuity.status("startup::index").map(fn it -> it.phase end) != Ok("completed") do
    Timer.sleep(10)
  end
  println("reporting")
end

fn main() do
  println("${Node.start_from_env()?.mode}")
  Ok(())
end
"""


def settings(port: int, host: int = 1, seed: str = "localhost") -> dict[str, str]:
    return {
        "MESH_CLUSTER_COOKIE": COOKIE,
        "MESH_DISCOVERY_SEED": seed,
        "MESH_CLUSTER_PORT": str(port),
        "MESH_NODE_NAME": f"node{host}@127.0.0.{host}:{port}",
        # A slow machine must not cause an eviction.
        "MESH_LEASE_MS": "60000",
        # The seed's node is not running in every test.
        "MESH_JOIN_TIMEOUT_MS": "0",
    }


@pytest.fixture(autouse=True)
def default_store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run the nodes in one directory, without `MESH_STORE`."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MESH_STORE", raising=False)


@pytest.mark.skipif(sys.platform != "linux", reason="needs several loopback addresses")
def test_startup_function_runs_once_until_the_whole_cluster_restarts(
    program: Callable[..., Program], port: int
) -> None:
    def start(host: int) -> Program:
        node = program(f"node{host}", PROGRAM.replace("BUILD", str(host)), **settings(port, host))
        node.expect("reporting")
        return node

    first, second = start(1), start(2)
    for node in (first, second):
        node.end(signal.SIGTERM)
    assert (first.output.count("indexing"), second.output.count("indexing")) == (1, 0)
    start(3).expect("indexing")


SERVER = """
@cluster pub fn warm() do
  println("warming")
end

fn main() do
  println("${Node.start_from_env()}")
  HTTP.serve(HTTP.router(), 0)
end
"""


def test_startup_function_also_runs_when_main_blocks_in_http_serve(
    program: Callable[..., Program], port: int
) -> None:
    program("server", SERVER, **settings(port)).expect("warming")


def test_nodes_on_several_machines_need_a_store(program: Callable[..., Program], port: int) -> None:
    node = program("server", SERVER, **settings(port, seed="192.0.2.1"))
    node.error("Set MESH_STORE to the same postgres:// URL on all machines")
    assert "warming" not in node.end(signal.SIGTERM)[1]
