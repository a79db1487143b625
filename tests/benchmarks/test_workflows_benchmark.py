"""Smoke tests for `./scripts/bench workflows`."""

from dataclasses import replace
from xml.etree import ElementTree

import pytest

from scripts.benchmarks.workflows import __main__ as workflows
from scripts.benchmarks.workflows.__main__ import CONCURRENT, INSIDE, LONG, QUEUE, SEPARATE, SINGLE
from scripts.benchmarks.workflows.systems import SYSTEMS, Result, running


@pytest.mark.slow
def test_step_without_limits_costs_one_commit() -> None:
    with running(SYSTEMS["sqlite"]) as measure:
        assert measure(QUEUE._replace(callers=2), 0).time > 0
        # The heartbeats of the member are commits too.
        assert 1 < measure(LONG, 0).commits / LONG.steps < 1.5


@pytest.mark.slow
def test_client_runs_workflows_on_a_separate_node() -> None:
    client = replace(SYSTEMS["client"], store="sqlite")
    with running(client) as measure:
        assert measure(SINGLE, 0).commits > SINGLE.steps


ROUNDS = {
    SYSTEMS["postgres"]: [Result(1, 1, 6), Result(3, 3, 6)],
    SYSTEMS["dbos"]: [Result(2, 4, 7), Result(6, 12, 7)],
    SYSTEMS["client"]: [Result(1, 1, 6), Result(9, 3, 6)],
    SYSTEMS["temporal"]: [Result(10, 2, None), Result(30, 6, None)],
    SYSTEMS["temporal-local"]: [Result(4, 1, None), Result(4, 1, None)],
}


def test_ratios_pair_systems_whose_callers_are_in_the_same_place() -> None:
    def rows(placement: workflows.Placement) -> list[list[str]]:
        _, *lines = workflows.table(placement, SINGLE, {SINGLE: ROUNDS})
        return [[*line[:2], *line[4:]] for line in lines]

    assert rows(INSIDE) == [
        ["Mesh, PostgreSQL", "2.00", "", ""],
        ["DBOS", "4.00", "0.50 (0.50-0.50)", "0.25 (0.25-0.25)"],
    ]
    assert rows(SEPARATE) == [
        ["Mesh client, PostgreSQL", "5.00", "", ""],
        ["Temporal", "20.00", "0.20 (0.10-0.30)", "0.50 (0.50-0.50)"],
        ["Temporal, local activities", "4.00", "", ""],
    ]


def test_commits_per_step_are_the_difference_between_long_and_short_runs() -> None:
    long = {INSIDE.mesh: [Result(1, 1, 46)] * 2}
    assert workflows.commits_per_step({SINGLE: ROUNDS, LONG: long}) == {INSIDE.mesh: 2}


def test_chart_shows_the_time_for_one_caller_and_the_cpu_time_for_many() -> None:
    many = {SYSTEMS["restate"]: [Result(5, 70, None)]}
    root = ElementTree.fromstring(workflows.chart({SINGLE: ROUNDS, CONCURRENT: many}))
    texts = [element.text for element in root.iterfind("{*}text")]
    assert texts[2:8] == [INSIDE.title, "Mesh, PostgreSQL", "2.00", "DBOS", "4.00", SEPARATE.title]
    assert texts[-3:] == [SEPARATE.title, "Restate", "70.0"]


def test_missing_system_is_reported(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_BENCH_WORKFLOWS_PYTHON", "no-such-python")
    assert workflows.main(["--system", "dbos"]) == 1
    assert "skipping DBOS: no-such-python needs the packages: dbos" in capsys.readouterr().err
