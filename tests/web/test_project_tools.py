"""Tests that run `meshc check` and `meshc test` on a complete project."""

import os
from pathlib import Path

import pytest

from meshc.cli import main
from tests.support import forking

pytestmark = pytest.mark.slow

PROGRAMS = Path(__file__).parent / "programs"


def test_lookout_has_no_diagnostics_and_its_tests_pass(capfd: pytest.CaptureFixture[str]) -> None:
    assert main(["check", str(PROGRAMS / "lookout")]) == 0
    assert capfd.readouterr() == ("", "")
    # `meshc test` forks, so it must not run in a test worker, which has threads.
    done = forking.meshc(["test", "--quiet", str(PROGRAMS / "lookout")], Path.cwd(), os.environ)
    assert done.returncode == 0, done.stdout + done.stderr
