"""Fixtures for the tests of `meshc store`."""

from pathlib import Path

import pytest

from meshc.cli import main
from tests.store.exports import Command, fill
from tests.store.stores import Store, using


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Store:
    """Return a store of each kind that does not exist yet."""
    is_sqlite = request.param == "sqlite"
    return Store(tmp_path / "store.db" if is_sqlite else request.getfixturevalue("postgres"))


@pytest.fixture
def command(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Command:
    """Return a function that runs an action on a store, and returns its status and its messages."""
    monkeypatch.chdir(tmp_path)

    def run(store: Store, *arguments: str) -> tuple[int, str]:
        monkeypatch.setenv("MESH_STORE", store.setting)
        return main(["store", *arguments]), capsys.readouterr().err

    return run


@pytest.fixture
def source(tmp_path: Path, command: Command) -> Store:
    """Return a filled SQLite store, whose export is the file `export`."""
    source = Store(tmp_path / "source.db")
    using(source, fill)
    status, text = command(source, "export", "export")
    assert status == 0 and "warning" not in text
    return source
