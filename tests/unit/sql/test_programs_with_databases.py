"""End-to-end tests of Mesh programs against SQLite and a real PostgreSQL server."""

from pathlib import Path
from typing import Any

import pytest

from tests.support.postgres.databases import run
from tests.unit.sql.database_programs import PROGRAMS, printed


@pytest.mark.slow
def test_garden_program_runs_on_sqlite(tmp_path: Path) -> None:
    expected = (PROGRAMS / "garden.out").read_text()
    assert printed("garden", f"sqlite:{tmp_path / 'garden.db'}") == expected


def test_garden_program_runs_on_postgresql(postgres: str) -> None:
    assert printed("garden", postgres) == (PROGRAMS / "garden.out").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["db_values", "related/main"])
def test_db_values_and_configured_tables_on_sqlite(name: str) -> None:
    assert printed(name, "sqlite::memory:") == (PROGRAMS / f"{name}.out").read_text()


@pytest.mark.parametrize("name", ["db_values", "related/main"])
def test_db_values_and_configured_tables_on_postgresql(name: str, postgres: str) -> None:
    assert printed(name, postgres) == (PROGRAMS / f"{name}.out").read_text()


@pytest.mark.slow
def test_values_round_trip_in_sqlite() -> None:
    assert printed("round_trips", "sqlite::memory:") == (PROGRAMS / "round_trips.out").read_text()


def test_values_round_trip_in_postgresql_with_unusual_settings(postgres: str, control: Any) -> None:
    for setting in (
        "DateStyle = 'SQL, DMY'",
        "TimeZone = 'America/St_Johns'",
        "extra_float_digits = -3",
        "bytea_output = escape",
    ):
        run(control, f"ALTER DATABASE {control.db.decode()} SET {setting}")
    assert printed("round_trips", postgres) == (PROGRAMS / "round_trips.out").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["nulls", "limits"])
def test_null_and_negative_limit_are_errors_in_sqlite(name: str) -> None:
    assert printed(name, "sqlite::memory:") == (PROGRAMS / f"{name}.out").read_text()


@pytest.mark.parametrize("name", ["nulls", "limits"])
def test_null_and_negative_limit_are_errors_in_postgresql(name: str, postgres: str) -> None:
    assert printed(name, postgres) == (PROGRAMS / f"{name}.out").read_text()


@pytest.mark.slow
def test_null_stays_distinct_from_empty_text_in_a_replayed_step(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path / 'store.db'}")
    assert printed("recorded_nulls", "wait") == "loading\n"
    assert printed("recorded_nulls", "finish") == "Ok(Ok([false, true] [None, Some()]))\n"


def test_postgresql_specific_features(postgres: str) -> None:
    assert printed("postgres", postgres) == (PROGRAMS / "postgres.out").read_text()
