"""Cron schedules in Mesh programs."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from tests.simulator.running import outcomes
from tests.support.forking import meshc
from tests.support.project_files import write_files

_PROGRAM = str(Path(__file__).with_name("schedules") / "cron.test.mpl")
_IMPORTS = str(Path(__file__).with_name("imported_schedules") / "imports.test.mpl")


@pytest.mark.slow
def test_schedule_runs_in_a_test_and_in_a_simulated_cluster() -> None:
    assert [outcome.failure for outcome in outcomes(_PROGRAM, "-j", "1").values()] == ["", ""]


def test_only_imported_schedules_run_in_a_test() -> None:
    results = outcomes(_IMPORTS, "-j", "1", "-k", "a test runs")
    assert [outcome.failure for outcome in results.values()] == [""]


@pytest.mark.slow
def test_simulated_machine_runs_every_schedule() -> None:
    results = outcomes(_IMPORTS, "-j", "1", "-k", "a simulat")
    assert [outcome.failure for outcome in results.values()] == ["", ""]


@pytest.mark.slow
def test_program_that_is_no_node_exits_with_one_warning(tmp_path: Path) -> None:
    source = '@workflow(cron: "0 14 * * *") fn report(_due :: DateTime) = ()\nfn main() = ()\n'
    write_files(tmp_path, {"main.mpl": source})
    done = meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_LOG": "info"})
    (line,) = done.stderr.splitlines()
    assert done.returncode == 0
    assert "the schedules of report will not run" in line
