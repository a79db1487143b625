"""The functions of every module are registered for remote calls, even if they are unused."""

import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

MAIN = """import Jobs

fn main() do
  Node.start("worker@127.0.0.1:0", "a secret")
  Node.stop()
end
"""
JOBS = """pub fn twice(n :: Int) -> Int = n * 2

actor quiet() do
  println("quiet")
end
"""
SCRIPT = """from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.loading.loader import install
from meshrt.program.startup import start
install(compile_program(discover("."))[0].codes)
start("mesh.main", uses_processes=True)
from meshrt.process.api import FUNCTIONS
print(*sorted(f"{name}/{arity}" for name, arity in FUNCTIONS))
"""


def test_functions_of_an_imported_but_unused_module_are_registered(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(MAIN)
    (tmp_path / "jobs.mpl").write_text(JOBS)
    done = subprocess.run(
        [sys.executable, "-c", SCRIPT], cwd=tmp_path, capture_output=True, text=True, check=False
    )
    assert done.stdout.split() == ["Jobs.quiet/0", "Jobs.twice/1"], done.stdout + done.stderr
