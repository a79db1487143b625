"""Fixtures for the tests that define workflows in Python."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from meshrt.entities import runtime
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.workflows.registry import WORKFLOWS


@pytest.fixture
def empty_program(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Run without any entity types or workflows, on a store in memory."""
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    WORKFLOWS.clear()
    yield
    WORKFLOWS.clear()
