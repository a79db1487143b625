"""Smoke tests for `./scripts/bench pauses`."""

import pytest

from scripts.benchmarks.pauses.__main__ import Result, Workload, measure, table


@pytest.mark.slow
def test_workload_reports_its_memory() -> None:
    assert measure("Mesh", Workload(10, 3, 2, 1)).megabytes > 10


def test_table_shows_ratios_of_medians() -> None:
    mesh = [Result(10, 20, 300), Result(90, 30, 100), Result(20, 10, 200)]
    assert table({"busy": {"Mesh": mesh, "BEAM": [Result(0, 5, 400)]}})[1:] == [
        ["busy", "Mesh", "20", "20", "200"],
        ["busy", "BEAM", "0", "5", "400"],
        ["busy", "ratio", "-", "4.00", "0.50"],
    ]
