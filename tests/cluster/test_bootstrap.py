"""Node startup and discovery, configured by environment variables.

All nodes listen on the same port at different loopback addresses. The discovery seed is
`localhost`, which resolves to one of them.
"""

import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "bootstrap.mpl"

Start = Callable[..., Program]


@pytest.fixture
def start(run: object, port: int) -> Start:
    """Provide a function that starts the program: `start("a", "127.0.0.1", "peer")`."""

    def begin(part: str, address: str, *arguments: str, **environment: str) -> Program:
        settings = {
            "MESH_CLUSTER_COOKIE": "a cookie for tests",
            "MESH_DISCOVERY_SEED": "localhost",
            "MESH_DISCOVERY_INTERVAL_MS": "50",
            "MESH_CLUSTER_PORT": str(port),
            "MESH_NODE_NAME": f"{part}@{address}:{port}",
        }
        return Program(PROGRAM, *arguments, **(settings | environment))

    return begin


@pytest.mark.skipif(sys.platform != "linux", reason="needs several loopback addresses")
def test_nodes_form_a_cluster_through_the_discovery_seed(start: Start, port: int) -> None:
    first, second, third = (
        f"{part}:{port}" for part in ("a@127.0.0.1", "b@127.0.0.2", "c@127.0.0.3")
    )
    b = start("b", "127.0.0.2", third, MESH_JOIN_TIMEOUT_MS="0")
    b.expect(f"cluster {second} localhost {port}")
    # No node listens at the seed's address yet.
    b.error("discovery: localhost has .* address.*cannot connect")
    b.expect(f"down {third}")
    c = start("c", "127.0.0.3", second, MESH_JOIN_TIMEOUT_MS="0")
    c.expect(f"down {second}")
    a = start("a", "127.0.0.1")
    a.expect(f"cluster {first} localhost {port}")
    # `b` and `c` both discover `a`, which introduces them to each other.
    b.expect(f"up {third}")
    c.expect(f"up {second}")
    # A restarted node rejoins the cluster.
    c.process.kill()
    b.expect(f"down {third}")
    start("c", "127.0.0.3")
    b.expect(f"up {third}")
    for program in (a, b):
        assert not [line for line in program.errors if "handshake" in line]


def test_program_runs_standalone_without_cluster_variables(start: Start) -> None:
    empty = dict.fromkeys(
        ("MESH_CLUSTER_COOKIE", "MESH_DISCOVERY_SEED", "MESH_CLUSTER_PORT", "MESH_NODE_NAME"), ""
    )
    program = start("a", "127.0.0.1", **empty)
    # No node was started, so the program exits when `main` returns.
    assert program.end() == (0, ["standalone   4370"], "")


def test_port_mismatch_and_port_in_use_are_reported(start: Start, port: int) -> None:
    program = start("a", "127.0.0.1", MESH_NODE_NAME="a@127.0.0.1:1")
    text = f"error: the port of a@127.0.0.1:1 is 1, but the cluster port is {port} "
    assert program.end() == (0, [text + "(MESH_CLUSTER_PORT)"], "")
    name = f"a@127.0.0.1:{port}"
    running = start("a", "127.0.0.1")
    running.expect(f"cluster {name} localhost {port}")
    status, output, errors = start("a", "127.0.0.1").end()
    assert (status, output) == (0, [f"error: cannot listen on {name}: Address already in use"])
    assert "cannot listen" in errors
