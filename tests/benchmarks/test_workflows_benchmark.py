"""Smoke tests for `./scripts/bench workflows`."""

from __future__ import annotations

import pytest

from scripts.benchmarks.workflows import __main__ as workflows
from scripts.benchmarks.workflows.__main__ import LONG, QUEUE, REFERENCE, SINGLE
from scripts.benchmarks.workflows.systems import SYSTEMS, Result, running


@pytest.mark.slow
def test_step_without_limits_costs_one_commit() -> None:
    with running(SYSTEMS["sqlite"]) as measure:
        assert measure(QUEUE._replace(callers=2), 0).time > 0
        # The heartbeats of the member are commits too.
        assert 1 < measure(LONG, 0).commits / LONG.steps < 1.5


def test_report_shows_medians_and_the_ratios_within_rounds() -> None:
    single = {
        REFERENCE: [Result(1, 1, 6), Result(9, 3, 6)],
        SYSTEMS["temporal"]: [Result(10, 2, None), Result(30, 6, None)],
    }
    *_, row = workflows.table(SINGLE, single)
    assert [row[1], *row[3:]] == ["20.00", "", "0.20 (0.10-0.30)", "0.50 (0.50-0.50)"]
    long = {REFERENCE: [Result(1, 1, 46)] * 2}
    assert workflows.commits_per_step({SINGLE: single, LONG: long}) == {REFERENCE: 2}


def test_missing_system_is_reported(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_BENCH_WORKFLOWS_PYTHON", "no-such-python")
    assert workflows.main(["--system", "dbos"]) == 1
    assert "skipping DBOS: no-such-python needs the packages: dbos" in capsys.readouterr().err
