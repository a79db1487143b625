"""Smoke tests for `./scripts/bench cores`."""

from dataclasses import replace
from importlib.util import find_spec

import pytest

from scripts.benchmarks.cores import __main__ as cores

TASK = cores.Task("items", "map", 10, 3, warm=False)


@pytest.mark.slow
@pytest.mark.parametrize("way", ["map", "jobs", "chunks", "none"])
@pytest.mark.parametrize("count", ["1", "2"])
def test_mesh_measurement_is_positive(way: str, count: str) -> None:
    assert cores.measure(cores.MESH, TASK, way, count) > 0


@pytest.mark.slow
@pytest.mark.parametrize("peer", ["none", *cores.PEERS])
def test_peer_measurement_is_positive(peer: str) -> None:
    if peer == "joblib" and find_spec("joblib") is None:
        pytest.skip("a peer of the benchmark is not installed: joblib")
    assert cores.measure(cores.PYTHON, replace(TASK, warm=True), peer) > 0


def test_table_shows_median_speedups_with_ranges() -> None:
    lines = cores.table(
        {TASK: [(2.0, [1.9, 1.5]), (1.0, [1.7, 1.6]), (3.0, [1.8, 1.4])]}, ["joblib"]
    )
    assert lines[0][2:] == ["Mesh", "joblib"]
    assert lines[1] == ["items", "2.00", "1.80 (1.70–1.90)", "1.50 (1.40–1.60)"]


def test_command_rejects_zero_rounds() -> None:
    with pytest.raises(SystemExit) as ended:
        cores.main(["--rounds", "0"])
    assert ended.value.code == 2
