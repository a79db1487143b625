"""Fixtures for the upgrades from earlier releases."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import killing_programs
from tests.store.stores import Store


@pytest.fixture(autouse=True)
def programs() -> Iterator[None]:
    with killing_programs():
        yield


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Store:
    """Return a store that does not exist yet."""
    if request.param == "sqlite":
        return Store(tmp_path / "store.db")
    return Store(request.getfixturevalue("postgres"))
