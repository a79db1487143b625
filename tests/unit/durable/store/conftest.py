"""Fixtures for the tests of `meshc entities`."""

from collections.abc import Callable
from pathlib import Path

import pytest

from meshc.cli import main


@pytest.fixture
def entities(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Callable[..., tuple[int, str]]:
    """Return a function that runs the command, and returns its exit status and its output."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MESH_STORE", raising=False)

    def run(*arguments: str) -> tuple[int, str]:
        status = main(["entities", *arguments])
        output = capsys.readouterr()
        return status, output.out + output.err

    return run
