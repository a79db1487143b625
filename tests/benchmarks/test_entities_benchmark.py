"""Smoke tests for `./scripts/bench entities`."""

from dataclasses import replace
from pathlib import Path

import pytest

from scripts.benchmarks.entities import __main__ as entities
from scripts.benchmarks.entities.__main__ import TASKS, Result, Store
from tests.support.tiers import slow

_BY_MODE = {each.mode: each for task in TASKS for each in (task, task.baseline) if each}


@pytest.mark.parametrize("mode", ["store", *slow("transaction", "local")])
def test_rate_is_positive(tmp_path: Path, mode: str) -> None:
    task = replace(_BY_MODE[mode], keys=4, callers=2)
    assert entities.measure(task, Store(f"sqlite:{tmp_path}/store.db"), 0.01).rate > 0


def test_table_shows_medians_beside_the_goals_of_the_store() -> None:
    baseline, task = TASKS[3].baseline, TASKS[3]
    rounds = [
        {baseline: Result(10, 1), task: Result(30, 40)},
        {baseline: Result(1000, 1), task: Result(2000, 60)},
    ]
    *_, row = entities.table("postgres", rounds)
    assert row[:5] == ["64 callers, 1,000 entities", "1,015", "505", "2.50", "1.8"]
    assert (baseline.callers, baseline.keys) == (task.callers, task.keys)
