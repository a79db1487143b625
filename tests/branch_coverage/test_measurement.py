"""The measurement of coverage sees every process, however it exits."""

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.branch_coverage import measurement, recorder, report

pytestmark = pytest.mark.slow

PROGRAM = """\
import os, signal, subprocess, sys

def sign(number: int) -> int:
    with open(os.devnull):
        if number < 0:
            print("never")
            return -1
    return 1 if number else 0

if sys.argv[1:]:
    sign(1)
elif not os.fork():
    sign(0)
    os._exit(0)
else:
    os.wait()
    subprocess.run([sys.executable, __file__, "child"])
    os.kill(os.getpid(), signal.SIGKILL)
"""


def test_forks_children_and_killed_processes_are_measured(tmp_path: Path) -> None:
    program = tmp_path / "package" / "program.py"
    program.parent.mkdir()
    program.write_text(PROGRAM)
    shutil.copy(recorder.__file__, tmp_path / "sitecustomize.py")
    measurement.prepare(tmp_path, [program])
    environment = os.environ | {recorder.VARIABLE: str(tmp_path), "PYTHONPATH": str(tmp_path)}
    done = subprocess.run([sys.executable, program], env=environment, check=False, timeout=60)
    assert done.returncode == -signal.SIGKILL

    files = list(measurement.read(tmp_path))
    assert [file.missed_branches for file in files] == [[5]]
    _, row = report.packages(files, tmp_path)
    assert row.split() == ["15", "86.7", "%", "8", "87.5", "%", "package"]
    _, row = report.largest_blocks(files, tmp_path, 20)
    assert row.split() == ["2", "package/program.py:6-7"]
