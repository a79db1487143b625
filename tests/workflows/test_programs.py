"""The behaviour of runs on one node, as Mesh tests with the test clock."""

from __future__ import annotations

from pathlib import Path

from tests.simulator.running import outcomes

_PROGRAMS = Path(__file__).with_name("programs")


def test_runs_behave_as_documented() -> None:
    results = outcomes(str(_PROGRAMS / "runs.test.mpl"), "-j", "1")
    assert {name: result.failure for name, result in results.items() if result.failure} == {}
    assert results
