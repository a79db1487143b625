"""Smoke tests for `./scripts/bench capacity`."""

import pytest

pytest.importorskip("psycopg")

from scripts.benchmarks.capacity import __main__ as capacity
from scripts.benchmarks.capacity.__main__ import Cost, Result


@pytest.mark.slow
@pytest.mark.external
def test_each_workload_writes_and_old_runs_are_copied() -> None:
    with capacity.running(1) as meter:
        for workload in capacity.WORKLOADS:
            cost = meter.at_fixed_rate(workload, 0.1).cost
            assert min(cost.statements, cost.commits, cost.wal) > 0, workload.title
        meter.add_old_runs(20)
        ((runs,),) = meter.store.execute(
            "SELECT count(*) FROM _mesh_store_runs WHERE type = '@workflow Main.checkout'"
        )
        assert runs == 22


def test_table_has_the_median_of_each_cluster_size_with_two_digits() -> None:
    def rounds(*statements: float) -> list[capacity.Results]:
        return [{"Call": Result(100, Cost(n, 0.996, 12_345, 0, 0.0123, -1))} for n in statements]

    assert capacity.table([rounds(1, 9, 2), rounds(13.4)])[1] == [
        "Call",
        "100",
        "2.0 / 13",
        "1.0 / 1.0",
        "12,000 / 12,000",
        "0 / 0",
        "0.012 / 0.012",
        "-1.0 / -1.0",
    ]
