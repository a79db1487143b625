"""Smoke test for `./scripts/bench sim`."""

import re

import pytest

from scripts.benchmarks import sim


def test_every_workload_has_a_test() -> None:
    source = "".join(path.read_text() for path in sim.PROGRAMS)
    assert sorted(re.findall(r'^test\("(.*)"\)', source, re.MULTILINE)) == sorted(sim.WORKLOADS)


@pytest.mark.slow
def test_a_workload_passes_and_is_timed() -> None:
    assert sim.seconds("three nodes, 180 virtual s of faults", 1) > 0
