"""Handlers that a simulation cannot run: an endless loop, and a blocking call of Python."""

import signal
from pathlib import Path

import pytest

from tests.cluster.hostile_member import address
from tests.cluster.mesh_programs import Program, killing_programs

PROGRAM = Path(__file__).parent / "programs" / "stuck_handlers.mpl"


def start(name: str, peer: str = "") -> Program:
    program = Program(
        PROGRAM,
        ticktime=60.0,
        NAME=f"{name}@127.0.0.1:0",
        PEER=peer,
        MESH_NODE_ROLES="host",
        MESH_SHUTDOWN_TIMEOUT_MS="15000",
    )
    program.match(f"{name}@.*")
    return program


@pytest.mark.slow
def test_stopping_node_interrupts_a_loop_and_a_python_call_and_their_keys_keep_the_state() -> None:
    with killing_programs():
        old = start("old")
        old.write("add")
        assert old.first_line() == "[1, 1]"
        old.write("hang")
        assert [old.first_line(), old.first_line()] == ["hanging"] * 2
        new = start("new", address(old))
        old.process.send_signal(signal.SIGTERM)
        new.write("add")
        assert new.first_line() == "[2, 2]"
