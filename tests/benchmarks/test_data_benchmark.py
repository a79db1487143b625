"""`./scripts/bench data` measures something, and shows it."""

from __future__ import annotations

import sqlite3
from pathlib import Path

import pytest

from scripts.benchmarks.data import __main__ as data


def test_a_measurement(tmp_path: Path) -> None:
    with sqlite3.connect(tmp_path / "items") as connection:
        connection.execute(data._TABLE)
        connection.execute(data._ROWS)
    assert data.measure("Mesh", data.TASKS[2], f"sqlite:{tmp_path}/items", 10) > 0


def test_the_table() -> None:
    task = data.TASKS[1]
    rounds = [{"Mesh": 30.0, "asyncpg": 10.0}, {"Mesh": 2000.0, "asyncpg": 1000.0}]
    lines = data.table({task: rounds})
    assert lines[1] == ["PostgreSQL, 100 actors", "1,015", "asyncpg 505", "2.50", "1.5"]


def test_the_command() -> None:
    with pytest.raises(SystemExit) as ended:
        data.main(["--rounds", "0"])
    assert ended.value.code == 2
