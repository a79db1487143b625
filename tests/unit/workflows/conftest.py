"""Fixtures for the tests that define workflows in Python."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from meshrt.entities import runtime
from meshrt.process.core.entity_hooks import entity_hooks
from meshrt.workflows.registry import WORKFLOWS


@pytest.fixture
def empty_program(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Run without any entity types or workflows, on a store in memory."""
    monkeypatch.setattr(entity_hooks, "is_testing", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    WORKFLOWS.clear()
    yield
    WORKFLOWS.clear()
