"""Smoke test for `./scripts/bench sim`."""

from __future__ import annotations

import re

import pytest

from scripts.benchmarks import sim


def test_every_workload_has_a_test() -> None:
    assert re.findall(r'^test\("(.*)"\)', sim.PROGRAM.read_text(), re.MULTILINE) == [*sim.WORKLOADS]


@pytest.mark.slow
def test_a_workload_passes_and_is_timed() -> None:
    assert sim.seconds("three nodes, 180 virtual s of faults", 1) > 0
