"""Settings for the tests of the documents."""

import pytest


@pytest.fixture(autouse=True)
def default_crash_reports(monkeypatch: pytest.MonkeyPatch) -> None:
    """Use the default `MESH_CRASH`, because the documents must show what a user sees."""
    monkeypatch.delenv("MESH_CRASH", raising=False)
