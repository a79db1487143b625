"""The lifetime of remote functions between simulated nodes."""

from __future__ import annotations

import pytest

from tests.simulator.running import traces

CALLS = "cluster/calls.test.mpl"


def test_function_outlives_a_stop_and_a_timeout_but_not_its_caller() -> None:
    trace = "".join(traces(CALLS, "--sim-seed", "0").values())
    assert "the shutdown gives up" not in trace


@pytest.mark.slow
def test_lifetime_of_a_function_does_not_depend_on_the_schedule() -> None:
    traces(CALLS, "--sim-seeds", "3")
