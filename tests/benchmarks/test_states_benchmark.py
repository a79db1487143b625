"""Smoke test for `./scripts/bench states`."""

import pytest

from scripts.benchmarks.entities.__main__ import Store
from scripts.benchmarks.states import __main__ as states


@pytest.mark.slow
def test_tables_have_a_row_for_each_workload(tmp_path):
    store = Store(f"sqlite:{tmp_path}/store.db")
    with states.running(store) as program:
        header, *rows = states.edit_table(program, "SQLite", (10, 300), edits=2, rounds=1)
    assert header == ["SQLite", "CPU µs at 10", "÷ at 300"]
    assert [row[0] for row in rows] == [*states.KINDS.values()]
    _, *rows = states.activation_table(store, [300])
    assert [row[0] for row in rows] == ["map of 300", "list of 300"]
