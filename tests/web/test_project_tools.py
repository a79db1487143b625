"""Tests that run `meshc check` and `meshc test` on a complete project."""

from __future__ import annotations

from pathlib import Path

import pytest

from meshc.cli import main

pytestmark = pytest.mark.slow

PROGRAMS = Path(__file__).parent / "programs"


def test_lookout_has_no_diagnostics_and_its_tests_pass(capfd: pytest.CaptureFixture[str]) -> None:
    assert main(["check", str(PROGRAMS / "lookout")]) == 0
    assert capfd.readouterr() == ("", "")
    assert main(["test", "--quiet", str(PROGRAMS / "lookout")]) == 0
