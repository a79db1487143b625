"""Programs that use tables, against SQLite and a real PostgreSQL server."""

from __future__ import annotations

import sys
from pathlib import Path

from tests.support import forking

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


def test_tables_in_sqlite(tmp_path: Path) -> None:
    expected = (PROGRAMS / "garden.out").read_text()
    assert printed("garden", f"sqlite:{tmp_path / 'garden.db'}") == expected


def test_tables_in_postgresql(postgres: str) -> None:
    assert printed("garden", postgres) == (PROGRAMS / "garden.out").read_text()


def test_what_only_postgresql_has(postgres: str) -> None:
    assert printed("postgres", postgres) == (PROGRAMS / "postgres.out").read_text()
