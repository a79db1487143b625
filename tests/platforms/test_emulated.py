"""Tests on Linux without the modules and names that Windows or macOS lacks."""

import os
import secrets
import subprocess
import sys
from pathlib import Path

import pytest

from tests.platforms.smoke import PROGRAMS, PYTEST, running_bank

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]


def run_as(platform: str, *arguments: str | Path, status: int = 0, **variables: str) -> str:
    path = os.pathsep.join([str(Path(__file__).parent / "emulation"), str(ROOT)])
    environment = os.environ | variables | {"EMULATED_PLATFORM": platform, "PYTHONPATH": path}
    done = subprocess.run(
        [sys.executable, *arguments], cwd=ROOT, env=environment, capture_output=True, text=True
    )
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout


def test_program_with_processes_runs_without_posix(tmp_path: Path) -> None:
    run = "-m", "meshc", "run", PROGRAMS / "interrupted.mpl"
    assert run_as("win32", *run, status=130, XDG_CACHE_HOME=str(tmp_path)) == "stopped\n"


def test_smoke_tests_pass_without_posix(tmp_path: Path) -> None:
    cookie = secrets.token_hex()
    with running_bank(cookie, tmp_path / "store.db") as address:
        run_as("win32", *PYTEST, SMOKE_NODE=address, MESH_CLUSTER_COOKIE=cookie)


def test_smoke_tests_pass_without_the_calls_of_linux(tmp_path: Path) -> None:
    # On macOS, the path of the temporary directory passes through a symbolic link.
    (tmp_path / "private").mkdir()
    (tmp_path / "link").symlink_to("private")
    # The other tests use no fallback.
    selection = "-k", "local_program or clients or simulations or workers or endless"
    run_as("darwin", *PYTEST, *selection, TMPDIR=str(tmp_path / "link"))
