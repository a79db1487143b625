"""Smoke tests for `./scripts/bench data`."""

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from scripts.benchmarks.data import __main__ as data


@pytest.mark.slow
def test_sqlite_query_rate_is_positive(tmp_path: Path) -> None:
    with closing(sqlite3.connect(tmp_path / "items")) as connection, connection:
        connection.execute(data._TABLE)
        connection.execute(data._ROWS)
    assert data.measure("Mesh", data.TASKS[2], f"sqlite:{tmp_path}/items", 10) > 0


def test_table_shows_median_rates_and_ratio() -> None:
    task = data.TASKS[1]
    rounds = [{"Mesh": 30.0, "asyncpg": 10.0}, {"Mesh": 2000.0, "asyncpg": 1000.0}]
    lines = data.table({task: rounds})
    assert lines[1] == ["PostgreSQL, 100 actors", "1,015", "asyncpg 505", "2.50"]


def test_command_rejects_zero_rounds() -> None:
    with pytest.raises(SystemExit) as ended:
        data.main(["--rounds", "0"])
    assert ended.value.code == 2
