"""A small version of `./scripts/check store`, and the memory for large rows."""

from pathlib import Path

import pytest

from tests.store.__main__ import check, peak_memory
from tests.store.stores import Store

pytestmark = pytest.mark.external


def test_store_moves_to_postgresql_and_back_and_its_runs_finish(
    tmp_path: Path, postgres: str
) -> None:
    check(tmp_path, postgres, 0.001)


def test_memory_does_not_grow_with_the_number_of_large_rows(tmp_path: Path, postgres: str) -> None:
    source, target, file = Store(postgres), Store(tmp_path / "store.db"), tmp_path / "export"
    assert source.meshc("run", Path(__file__).with_name("fleet.mpl"), "--", 0).returncode == 0
    source.sql(
        """INSERT INTO ~requests SELECT 'T', '', int8send(n), '', repeat('x', 2000000)::bytea, 0, 0
        FROM generate_series(1, 30) AS n"""
    )
    # The commands need about 75 MB, and the rows have 60 MB.
    assert peak_memory(source, "store", "export", file) < 110
    assert peak_memory(target, "store", "import", file) < 110
    file.unlink()
    target.path.unlink()
