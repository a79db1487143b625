"""Smoke test for `./scripts/bench files`, which also checks that both versions agree."""

import pytest

from scripts.benchmarks.files import __main__ as files

pytestmark = pytest.mark.slow


def test_command_reports_every_method(capsys: pytest.CaptureFixture[str]) -> None:
    assert files.main(["--quick"]) == 0
    shown = capsys.readouterr().out
    assert all(way in shown for way in files.WAYS.values())
    assert "Mesh MB" in shown
