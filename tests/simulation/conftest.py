"""Fixtures of the simulations."""

from __future__ import annotations

from collections.abc import Iterator

import pytest


@pytest.fixture
def few_shards(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Give each entity type 8 shards, which makes a simulated cluster several times faster."""
    from meshrt.entities import placement

    def clear_caches() -> None:
        placement.shards_of.cache_clear()
        placement._homes.cache_clear()

    monkeypatch.setattr(placement, "SHARDS", 8)
    clear_caches()
    yield
    clear_caches()
