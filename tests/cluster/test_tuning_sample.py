"""The sample `python/tuning` on real nodes, while its workers crash, restart and join."""

import fcntl
import runpy
import shutil
import signal
from contextlib import ExitStack
from pathlib import Path
from typing import IO

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.docs.samples import SAMPLES, documented_output
from tests.support.free_ports import reserved_ports

SAMPLE = SAMPLES / "python/tuning"
GAMMAS = [0.00001, 0.00003, 0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03]

# Each item waits until the test has unlocked the file of its node.
GATE = """
import fcntl, os

def count_correct(x, y, gamma, count=count_correct):
    print("begun", gamma, flush=True)
    with open(os.environ["GATE"]) as gate:
        fcntl.flock(gate, fcntl.LOCK_SH)
    return count(x, y, gamma)
"""


@pytest.mark.external
def test_result_equals_that_of_a_plain_loop(tmp_path: Path) -> None:
    digits = pytest.importorskip("sklearn.datasets").load_digits(return_X_y=True)
    count_correct = runpy.run_path(str(SAMPLE / "model.py"))["count_correct"]
    expected = f"correct digits: {[count_correct(*digits, gamma) for gamma in GAMMAS]}"
    assert documented_output("python/tuning/main.mpl") == [f"{expected}\n"]
    shutil.copy(SAMPLE / "main.mpl", tmp_path)
    (tmp_path / "model.py").write_text((SAMPLE / "model.py").read_text() + GATE)
    with reserved_ports(4) as ports, killing_programs(), ExitStack() as stack:
        names = [f"n{number}@127.0.0.1:{port}" for number, port in enumerate(ports)]
        settings = {"MESH_PEERS": names[0], "MESH_CLUSTER_COOKIE": COOKIE}
        gates: dict[Program, IO[str]] = {}

        def start_worker(name: str) -> Program:
            gate = stack.enter_context((tmp_path / f"gate{len(gates)}").open("w"))
            fcntl.flock(gate, fcntl.LOCK_EX)
            own = {"MESH_NODE_NAME": name, "MESH_NODE_ROLES": "worker", "GATE": gate.name}
            gates[worker := Program(tmp_path, **own, **settings)] = gate
            return worker

        def await_item(worker: Program) -> str:
            return worker.match("begun .*", 3 * TIMEOUT).string

        driver = Program(tmp_path, "driver", MESH_NODE_NAME=names[0], **settings)
        killed, stopped = start_worker(names[1]), start_worker(names[2])
        lost_item = await_item(killed)
        await_item(stopped)
        killed.kill()
        stopped.process.terminate()
        fcntl.flock(gates[stopped], fcntl.LOCK_UN)
        assert stopped.end()[0] == 128 + signal.SIGTERM
        restarted, joined = start_worker(names[2]), start_worker(names[3])
        for worker in (restarted, joined):
            await_item(worker)
        for worker in (restarted, joined):
            fcntl.flock(gates[worker], fcntl.LOCK_UN)
        assert driver.end()[:2] == (0, [expected])
        for worker in (restarted, joined):
            worker.end(signal.SIGTERM)
    begun = [line for worker in gates for line in worker.output]
    assert sorted(begun) == sorted([lost_item, *(f"begun {gamma}" for gamma in GAMMAS)])
