"""Fixtures of the tests of the entity runtime."""

from __future__ import annotations

import pytest

from meshrt.entities import runtime
from meshrt.entities.definition import EntityType
from meshrt.process.core.entity_hooks import entity_hooks


@pytest.fixture
def counter(monkeypatch: pytest.MonkeyPatch) -> EntityType:
    """Return an entity type without handlers, whose store is in memory."""
    monkeypatch.setattr(entity_hooks, "is_testing", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    return EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")
