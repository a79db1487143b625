"""Timeouts, partitions and failover of the cluster runtime, in virtual time.

The assertions are in `programs/cluster`. This module adds those about log lines, which a simulated
program cannot read. `tests/cluster` covers TLS, real sockets and real signals.
"""

from __future__ import annotations

import pytest

from tests.sim.running import outcomes

MEMBERSHIP = "cluster/membership.test.mpl"
WORK = "cluster/work.test.mpl"


def traces(file: str, *options: str) -> dict[str, str]:
    """Assert that all tests of a file pass, and return their output by test name."""
    # The limit only stops a run that hangs, also on a slow machine.
    found = outcomes(file, "-j", "1", "--sim-limit", "100", *options)
    assert found
    failures = [f"{name}: {each.failure}" for name, each in found.items() if each.failure]
    assert not failures, "\n".join(failures)
    return {name: each.output for name, each in found.items()}


def test_nodes_detect_failures_and_recover() -> None:
    trace = traces(MEMBERSHIP, "--sim-seed", "0")
    assert (
        "lost b@b:4370: heartbeat timeout: no data received for 60 s"
        in trace["an unresponsive node is lost after the tick time and reconnects"]
    )
    assert (
        "lost b@b:4370: unresponsive, and replaced by a restarted node"
        in trace["a duplicate replaces an unresponsive original before the heartbeat timeout"]
    )


@pytest.mark.slow
def test_nodes_recover_under_priority_scheduling() -> None:
    traces(MEMBERSHIP, "--sim-seed", "1")


@pytest.mark.slow
def test_clustered_work_fails_over() -> None:
    traces(WORK, "--sim-seeds", "2")
