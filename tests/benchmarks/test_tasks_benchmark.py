"""Smoke tests for `./scripts/bench tasks`."""

import pytest

from scripts.benchmarks.tasks import __main__ as tasks


@pytest.mark.slow
@pytest.mark.parametrize("system", [tasks.MESH, *tasks.PEERS])
def test_rates_are_positive(system: str) -> None:
    pytest.importorskip("numpy")
    if system != tasks.MESH and tasks.installed_version(system) is None:
        pytest.skip(f"a peer of the benchmark is not installed: {system}")
    rates = tasks.measure(system, dict.fromkeys(tasks.WORKLOADS, 2))
    assert len(rates) == len(tasks.WORKLOADS)
    assert min(rates) > 0


@pytest.mark.slow
def test_wrong_results_are_rejected() -> None:
    pytest.importorskip("numpy")
    from scripts.benchmarks.tasks.work import Batch

    assert Batch("empty", 3).rate([0, 2, 4]) > 0
    with pytest.raises(ValueError, match="wrong result"):
        Batch("empty", 3).rate([0, 4, 2])
    with pytest.raises(ValueError, match="shorter"):
        Batch("empty", 3).rate([0, 2])


def test_table_shows_ratios_of_medians() -> None:
    mesh = [[rate, 1.0, 1.0, 1.0] for rate in (9000.0, 30000.0, 20000.0)]
    ray = [[rate, 1.0, 1.0, 1.0] for rate in (1000.0, 2000.0, 500.0)]
    header, empty, *_ = tasks.table({"Mesh": mesh, "Ray": ray})
    assert header[1:] == ["Mesh", "Ray", "Mesh ÷ Ray", "goal"]
    assert empty == ["empty tasks", "20,000", "1,000", "20.0", "≥ 10 Ray"]
