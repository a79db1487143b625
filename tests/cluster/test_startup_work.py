"""Startup work: `@cluster` functions run once per cluster, after `main` returns."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any

import pytest

from tests.cluster.mesh_programs import COOKIE, Program

PROGRAM = """
@cluster pub fn index() do
  println("indexing")
end

OTHER

fn main() do
  println("${Node.start_from_env()?.mode}")
  case Env.args() do
    peer :: _ -> println("connected: ${Node.ping(peer)}")
    [] -> ()
  end
  println("main returns")
  Ok(())
end
"""

# `report` starts only after `index` has started or is known to be complete.
SECOND = """
@cluster pub fn report() do
  println("reporting")
end
"""


@pytest.mark.skipif(sys.platform != "linux", reason="needs several loopback addresses")
def test_second_node_does_not_repeat_completed_startup_work(
    program: Callable[..., Program], port: int
) -> None:
    settings: dict[str, Any] = {
        "MESH_CLUSTER_COOKIE": COOKIE,
        "MESH_DISCOVERY_SEED": "localhost",
        "MESH_DISCOVERY_INTERVAL_MS": "50",
        "MESH_CLUSTER_PORT": str(port),
    }
    first = program(
        "first", PROGRAM.replace("OTHER", ""), **settings, MESH_NODE_NAME=f"a@127.0.0.1:{port}"
    )
    assert [first.line() for _ in range(3)] == ["cluster", "main returns", "indexing"]
    second = program(
        "second",
        PROGRAM.replace("OTHER", SECOND),
        f"a@127.0.0.1:{port}",
        **settings,
        MESH_NODE_NAME=f"b@127.0.0.2:{port}",
    )
    wanted = ["cluster", "connected: true", "main returns", "reporting"]
    assert [second.line() for _ in wanted] == wanted
    assert first.unseen() == []


SERVER = """
@cluster pub fn warm() do
  println("warming")
end

fn main() do
  println("${Node.start_from_env()}")
  HTTP.serve(HTTP.router(), 0)
end
"""


def test_startup_work_also_runs_when_main_blocks_in_http_serve(
    program: Callable[..., Program], port: int
) -> None:
    node = program(
        "server",
        SERVER,
        MESH_CLUSTER_COOKIE=COOKIE,
        MESH_DISCOVERY_SEED="localhost",
        MESH_DISCOVERY_INTERVAL_MS="50",
        MESH_CLUSTER_PORT=str(port),
        MESH_NODE_NAME=f"a@127.0.0.1:{port}",
    )
    node.expect("warming")
