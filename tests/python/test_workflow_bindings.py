"""Use of workflows from Python. `saga/caller.py` has the assertions."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

PROJECT = Path(__file__).parent / "saga"


def run_python(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    shutil.copy(PROJECT / "caller.py", directory)
    return subprocess.run(
        [sys.executable, *arguments],
        cwd=directory,
        env={**os.environ, "XDG_CACHE_HOME": str(directory), "MESH_STORE": "sqlite:store.db"},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )


def test_python_starts_signals_awaits_and_cancels_runs(tmp_path: Path) -> None:
    shutil.copytree(PROJECT, tmp_path / "project/saga")
    source = "import meshc.importer; meshc.importer.install('project/saga'); import caller"
    done = run_python(tmp_path, "-c", source)
    assert (done.returncode, done.stdout) == (0, "asyncio Cancelled\ntrio Cancelled\n"), done.stderr


@pytest.mark.external
def test_mypy_checks_the_caller_against_the_stubs(tmp_path: Path) -> None:
    pytest.importorskip("mypy")
    done = forking.meshc(["stubs", str(PROJECT), "-o", "."], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stderr
    # `--strict` also reports each `type: ignore` whose line has no error.
    shutil.copy(PROJECT / "typed_client.py", tmp_path)
    done = run_python(tmp_path, "-m", "mypy", "--strict", "caller.py", "typed_client.py", "saga")
    assert done.returncode == 0, done.stdout
