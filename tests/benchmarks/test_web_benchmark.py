"""Smoke tests for `./scripts/bench web`."""

import pytest

from scripts.benchmarks.web.__main__ import TASKS, compare, table


@pytest.mark.slow
@pytest.mark.parametrize("title", ["route", "new", "WebSocket,", "WebSocket as"])
def test_rate_and_latencies_are_positive(title: str) -> None:
    task = next(task for task in TASKS if task.title.startswith(title))
    ((rate, p50, p99),) = next(compare(task, ["mesh"], 1, 0.05)).values()
    assert rate > 0
    assert 0 < p50 <= p99


def test_table_shows_medians_and_peer_ratios() -> None:
    task = TASKS[0]
    rounds = [
        {"mesh": (30.0, 5.0, 9.0), "uvicorn": (10.0, 9.0, 99.0)},
        {"mesh": (20.0, 6.0, 8.0), "uvicorn": (10.0, 9.0, 99.0)},
        {"mesh": (40.0, 4.0, 7.0), "uvicorn": (20.0, 9.0, 99.0)},
    ]
    assert table({task: rounds})[1] == [
        *("JSON, 64 connections", "30", "5", "8"),
        "uvicorn 2.00",
    ]
