"""Fixtures for the tests of `meshc store`."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.store.stores import Store


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Store:
    """Return a store of each kind that does not exist yet."""
    is_sqlite = request.param == "sqlite"
    return Store(tmp_path / "store.db" if is_sqlite else request.getfixturevalue("postgres"))
