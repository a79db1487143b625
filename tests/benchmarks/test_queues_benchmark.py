"""Smoke test for `./scripts/bench queues`."""

import pytest

from scripts.benchmarks.queues import __main__ as queues
from scripts.benchmarks.workflows.systems import SYSTEMS, running

pytestmark = pytest.mark.slow


def test_mesh_runs_each_workload_and_its_jobs_share_commits() -> None:
    with running(SYSTEMS["sqlite"], queues._command) as measure:
        for task in queues.TASKS:
            assert 0 < measure(task._replace(callers=100), 0).commits < 3
