"""Rolling restarts of real nodes with remote children, a singleton, presence and remote calls."""

import signal
import time
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, describe_all, killing_programs
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "rolling.mpl"


def await_agreement(nodes: dict[str, Program]) -> str:
    """Wait until all nodes report the correct state, and return the node of the singleton."""
    expected = f"3 children, {2 * len(nodes)} users, {len(nodes) - 1} peers, true"
    deadline = time.monotonic() + TIMEOUT
    while True:
        for node in nodes.values():
            node.write("")
        line, *others = {node.first_line() for node in nodes.values()}
        state, _, home = line.rpartition(", ")
        if state == expected and home in nodes and not others:
            return home
        assert time.monotonic() < deadline, describe_all()


@pytest.mark.parametrize("has_store", [False, True])
def test_supervisors_singleton_and_presence_survive(has_store: bool, tmp_path: Path) -> None:
    with reserved_ports(5) as ports, killing_programs():
        names = [f"n{number}@127.0.0.1:{port}" for number, port in enumerate(ports)]
        settings = {"MESH_PEERS": ",".join(names), "MESH_CLUSTER_COOKIE": COOKIE}
        settings["MESH_JOIN_TIMEOUT_MS"] = "600000"
        if has_store:
            settings["MESH_STORE"] = f"sqlite:{tmp_path / 'store.db'}"
        nodes = {name: Program(PROGRAM, MESH_NODE_NAME=name, **settings) for name in names}
        homes = {await_agreement(nodes)}
        for name in names:
            status, _, errors = nodes.pop(name).end(signal.SIGTERM)
            assert (status, "panic" in errors) == (128 + signal.SIGTERM, False), errors
            home = await_agreement(nodes)
            nodes[name] = Program(PROGRAM, MESH_NODE_NAME=name, **settings)
            assert await_agreement(nodes) == home
            homes.add(home)
        assert len(homes) > 1


def test_no_call_that_has_begun_fails() -> None:
    program = PROGRAM.with_name("rolling_calls.mpl")
    with reserved_ports(3) as ports, killing_programs():
        names = [f"n{number}@127.0.0.1:{port}" for number, port in enumerate(ports)]
        settings = {"MESH_PEERS": ",".join(names), "MESH_CLUSTER_COOKIE": COOKIE}
        settings["MESH_JOIN_TIMEOUT_MS"] = "600000"

        def start_worker(name: str) -> Program:
            return Program(program, MESH_NODE_NAME=name, MESH_NODE_ROLES="worker", **settings)

        workers = [start_worker(name) for name in names[1:]]
        driver = Program(program, MESH_NODE_NAME=names[0], **settings)
        for worker in workers:
            worker.match("begun .*")
        for at, name in enumerate(names[1:]):
            assert workers[at].end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
            workers.append(start_worker(name))
            workers[-1].match("begun .*")
        driver.write("")
        driver.expect("callers: 40")
        for worker in workers[-2:]:
            worker.end(signal.SIGTERM)
        begun = [line.replace("begun", "finished") for node in workers for line in node.output]
        assert sorted(driver.output[:-1]) == sorted(begun)
