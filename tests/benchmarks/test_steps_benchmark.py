"""Smoke tests for `./scripts/bench steps`."""

from dataclasses import replace

import pytest

from scripts.benchmarks.steps import __main__ as steps
from scripts.benchmarks.workflows.systems import Result, running


@pytest.mark.slow
def test_mesh_runs_each_workload() -> None:
    with running(replace(steps.MESH, store="sqlite"), steps.command) as measure:
        for task in steps.TASKS:
            assert measure(task._replace(callers=1), 0).commits > task.steps
        _, *rows = steps.probes(measure, 1, 0)
    assert all(float(value) > 0 for _, value, _ in rows)


def test_ratio_divides_the_median_rates() -> None:
    mesh, dbos, _ = steps.SYSTEMS
    results = {mesh: [Result(time, 20, 2) for time in (1, 10, 50)], dbos: [Result(25, 25, 3)]}
    assert steps.comparison(steps.TASKS[0], results)[1:] == [
        ["Mesh", "100.0", "20.0", "2.00", ""],
        ["DBOS", "40.0", "25.0", "1.00", "2.50"],
    ]
