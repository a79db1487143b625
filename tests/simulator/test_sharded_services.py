"""The resources that move with a key, and the ways in which a key loses its state.

The assertions are in `programs/sharded_services`. This module adds those about log lines.
"""

from __future__ import annotations

import pytest

from tests.simulator.running import outcomes, traces

KEYS = "sharded_services/keys.test.mpl"


def trace_of(name: str) -> str:
    """Run the test whose name contains `name`, and return its trace on one line."""
    (trace,) = traces(KEYS, "--sim-seed", "0", "-k", name).values()
    return " ".join(trace.split())


def test_resources_move_with_a_key() -> None:
    assert "loses its state" not in trace_of("timers, monitors and groups move")


@pytest.mark.slow
def test_each_lost_state_is_logged_with_its_reason() -> None:
    trace = trace_of("too large to send")
    assert 'Blob("large") loses its state, because it cannot be sent' in trace


@pytest.mark.slow
def test_keys_move_stop_and_restart() -> None:
    traces(KEYS, "--sim-seeds", "2")


@pytest.mark.slow
def test_simulation_cannot_run_a_private_copy_of_a_key() -> None:
    (outcome,) = outcomes("sharded_services/outside.test.mpl").values()
    assert "Cell outside the machines. Use it through `Sim.on`" in outcome.failure
