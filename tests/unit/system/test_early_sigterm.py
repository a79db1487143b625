"""Programs that get SIGTERM while they start."""

import signal
from pathlib import Path

import pytest

from meshrt.process.scheduling import preemption
from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

LOADING = '@python("slow.load", :here) fn load() -> String\nlet model = load()\n{}\n'

SLOW_LOAD = {
    "slow.py": """
import os, time
def load():
    try:
        os.write(1, b"waiting\\n")
        time.sleep(600)
    finally:
        time.sleep(0.02)
        os.write(1, b"cleaned up\\n")
"""
}


def test_sigterm_stops_meshc_run_during_a_top_level_let(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": LOADING.format("fn main() = println(model)"), **SLOW_LOAD})
    with killing_programs():
        program = Program(tmp_path)
        program.expect("waiting")
        assert program.end(signal.SIGTERM)[0] in (-signal.SIGTERM, 128 + signal.SIGTERM)


def test_sigterm_aborts_a_here_call_that_blocks_the_scheduler(tmp_path: Path) -> None:
    main = LOADING.format("fn main() = HTTP.serve(HTTP.router(), 0)")
    write_files(tmp_path, {"main.mpl": main, **SLOW_LOAD})
    with killing_programs():
        program = Program(tmp_path, constants={f"{preemption.__name__}._ABORT_SECONDS": 0})
        program.expect("waiting")
        assert program.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
    assert program.output == ["waiting", "cleaned up"]
