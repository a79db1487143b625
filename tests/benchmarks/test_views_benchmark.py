"""Smoke test for `./scripts/bench views`."""

from pathlib import Path

import pytest

from scripts.benchmarks.entities.__main__ import Store
from scripts.benchmarks.views.__main__ import measure_queries

pytestmark = pytest.mark.slow


def test_scan_and_view_find_the_same_orders(tmp_path: Path) -> None:
    table, summary = measure_queries(Store(f"sqlite:{tmp_path}/store.db"), 50, 1, 0)
    assert table[1][:2] == ["newest 50", "Mesh"]
    assert 0 < int(summary.split()[0]) < 50
