"""Smoke tests for `./scripts/bench clients`."""

import pytest

from scripts.benchmarks.clients import __main__ as clients
from scripts.benchmarks.clients.__main__ import CONCURRENT, RESTATE, SYSTEMS, THREADS
from scripts.benchmarks.workflows.systems import Result, running


@pytest.mark.slow
def test_client_places_orders_from_threads() -> None:
    with running(SYSTEMS["sqlite"], clients.command) as measure:
        assert measure(THREADS._replace(callers=2), 0).commits > 0


def test_threads_are_compared_with_as_many_tasks_by_the_ratio_of_medians() -> None:
    results = {
        (THREADS, SYSTEMS["sqlite"]): [Result(1, 1, None), Result(3, 3, None)],
        (CONCURRENT, RESTATE): [Result(9, 10, None), Result(9, 6, None)],
    }
    assert clients.table(results)[1][2:] == ["500", "2,000", "", "0.25 (0.10-0.50)"]
