"""The usage of a node's OS processes."""

from typing import Any

import pytest

from meshrt.process.core.run_state import RunLocal
from meshrt.process.observe import workers
from meshrt.system.os_processes import Usage


def test_cpu_usage_covers_the_time_since_the_last_reading(monkeypatch: pytest.MonkeyPatch) -> None:
    def read(now: float, usages: dict[int, Usage]) -> list[dict[str, Any]]:
        monkeypatch.setattr(workers, "monotonic", lambda: now)
        monkeypatch.setattr(workers, "descendants_of", lambda _pid: [*usages])
        monkeypatch.setattr(workers, "usage_of", usages.get)
        return workers.workers()

    monkeypatch.setattr(workers, "_last", RunLocal())
    monkeypatch.setattr(workers, "WORKER_LISTS", [lambda: {7: {"kind": "job"}}])
    assert read(10, {7: Usage(5, 9)}) == [{"pid": 7, "kind": "job", "memory": 5, "cpu": 0}]
    assert read(12, {7: Usage(5, 10), 8: Usage(6, 0.5), 9: Usage()}) == [
        {"pid": 8, "kind": "other", "memory": 6, "cpu": 0.25},
        {"pid": 7, "kind": "job", "memory": 5, "cpu": 0.5},
    ]
