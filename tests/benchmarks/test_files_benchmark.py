"""`./scripts/bench files`: both sides come to the same, and it shows their time and memory."""

from __future__ import annotations

import pytest

from scripts.benchmarks.files import __main__ as files


@pytest.mark.slow
def test_the_command(capsys: pytest.CaptureFixture[str]) -> None:
    assert files.main(["--quick"]) == 0
    shown = capsys.readouterr().out
    assert all(way in shown for way in files.WAYS.values())
    assert "Mesh MB" in shown
