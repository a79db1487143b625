"""Later replies, `Process.ask`, Python data and `Node.map` between real nodes.

`tests/simulator` covers their failures.
"""

import signal
from pathlib import Path

from tests.cluster.mesh_programs import Program, killing_programs

PROJECT = Path(__file__).parent / "programs" / "replies_and_maps"


def test_replies_and_data_cross_and_a_map_survives_a_killed_node() -> None:
    with killing_programs():
        worker, doomed = (Program(PROJECT, NAME=name) for name in ("worker", "doomed"))
        caller = Program(PROJECT, worker.first_line(), doomed.first_line())
        doomed.expect("working")
        doomed.end(signal.SIGKILL)
        status, lines, _ = caller.end()
    assert status == 0
    assert lines[1:] == ["[Ok(bob), Ok(ann)]", "1/3 on worker", "[1, 4, 9, 16, 25, 36]"]
