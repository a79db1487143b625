"""Smoke tests for `./scripts/bench streams`."""

from dataclasses import replace

import pytest

from scripts.benchmarks.streams import __main__ as streams
from scripts.benchmarks.workflows.systems import Result, running


@pytest.mark.slow
def test_mesh_runs_each_workload() -> None:
    with running(replace(streams.MESH, store="sqlite"), streams.command) as measure:
        for task in streams.TASKS:
            assert measure(task._replace(steps=5, callers=2), 0).commits > 0


def test_results_are_divided_by_the_values_of_a_run() -> None:
    mesh, dbos = streams.SYSTEMS
    results = {mesh: [Result(1000, 20, 25)], dbos: [Result(2000, 250, 104)]}
    assert streams.comparison(streams.TASKS[1], results)[1:] == [
        ["Mesh", "100", "0.200", "0.250", ""],
        ["DBOS", "50", "2.500", "1.040", "0.08"],
    ]
