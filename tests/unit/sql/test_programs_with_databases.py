"""End-to-end tests of Mesh programs against SQLite and a real PostgreSQL server."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

from tests.support import forking
from tests.support.postgres.databases import run

PROGRAMS = Path(__file__).parent / "programs"


def printed(name: str, url: str) -> str:
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", str(PROGRAMS / f"{name}.mpl"), "--", url],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_garden_program_runs_on_sqlite(tmp_path: Path) -> None:
    expected = (PROGRAMS / "garden.out").read_text()
    assert printed("garden", f"sqlite:{tmp_path / 'garden.db'}") == expected


def test_garden_program_runs_on_postgresql(postgres: str) -> None:
    assert printed("garden", postgres) == (PROGRAMS / "garden.out").read_text()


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


def test_postgresql_specific_features(postgres: str) -> None:
    assert printed("postgres", postgres) == (PROGRAMS / "postgres.out").read_text()
