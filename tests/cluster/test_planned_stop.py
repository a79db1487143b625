"""A planned stop logs no warning on the node, its peers or its clients, but a kill does."""

import re
import signal
import sys
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "planned_stop.mpl"

# A client with one address has no node during that node's restart, which can take more than the
# default of 5 s on a busy machine. The client's modules are imported later, and copy this value.
OUTLAST_A_RESTART = {"meshrt.process.behaviours.service.CALL_TIMEOUT": round(TIMEOUT * 1000)}


def await_rounds(program: Program, peers: int, count: int) -> None:
    program.unseen().clear()
    for _ in range(count):
        program.expect(f"round with {peers} peers")


@pytest.mark.skipif(sys.platform != "linux", reason="needs several loopback addresses")
@pytest.mark.parametrize("formation", ["static", "discovery"])
def test_rolling_restart_is_quiet_and_a_kill_is_not(formation: str, tmp_path: Path) -> None:
    with reserved_ports(1) as (port,), killing_programs():
        addresses = [f"127.0.0.{number}:{port}" for number in (1, 2, 3)]
        names = [f"n@{address}" for address in addresses]
        common = {"MESH_CLUSTER_COOKIE": COOKIE, "MESH_LOG": "warning"}
        settings = common | {"MESH_STORE": f"sqlite:{tmp_path / 'store.db'}"}
        if formation == "static":
            settings |= {"MESH_PEERS": ",".join(names), "MESH_JOIN_TIMEOUT_MS": "3000"}
        else:
            settings |= {"MESH_DISCOVERY_SEED": "localhost", "MESH_CLUSTER_PORT": str(port)}
            settings["MESH_DISCOVERY_INTERVAL_MS"] = "100"
        nodes = [Program(PROGRAM, MESH_NODE_NAME=name, **settings) for name in names]
        for node in nodes:
            await_rounds(node, 2, 2)
        # The third node calls `exit`, which interrupts the requests of its clients.
        clients = [
            Program(PROGRAM, constants=OUTLAST_A_RESTART, MESH_CONNECT=addresses[0], **common),
            Program(PROGRAM, MESH_CONNECT=",".join(addresses[:2]), **common),
        ]
        for client in clients:
            await_rounds(client, 0, 2)
        starts = {program: len(program.errors) for program in nodes + clients}

        # The node that the seed names is the last, because the others need it to join again.
        for at, command in (2, "exit"), (1, "stop"), (0, ""):
            if command:
                nodes[at].write(command)
            nodes[at].end(None if command else signal.SIGTERM)
            await_rounds(nodes[at - 1], 1, 10)
            nodes[at] = Program(PROGRAM, MESH_NODE_NAME=names[at], **settings)
            starts[nodes[at]] = 0
            await_rounds(nodes[at], 2, 2)
        for client in clients:
            await_rounds(client, 0, 2)
        assert [line for program, at in starts.items() for line in program.errors[at:]] == []

        nodes[0].kill()
        nodes[1].error(f"lost {re.escape(names[0])}")
        clients[0].error(r"\[warning\] client: the connection to .* was lost")
