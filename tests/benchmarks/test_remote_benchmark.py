"""Smoke tests for `./scripts/bench remote`."""

from contextlib import nullcontext
from pathlib import Path

import pytest

from scripts.benchmarks.remote import __main__ as remote
from scripts.benchmarks.remote.sides import SIDES, Failed, Resources, prepare, running
from tests.support.free_ports import free_ports

# These systems take seconds to start, so only some of their workloads run.
SAMPLES = {"beam": ["service-256", "register"], "ray": ["service-256"]}


@pytest.mark.slow
@pytest.mark.parametrize("name", SIDES)
def test_rates_are_positive(name: str, tmp_path: Path) -> None:
    side = SIDES[name]
    if side.found() is None:
        pytest.skip(f"a peer of the benchmark is not installed: {side.title}")
    resources = Resources(tmp_path, free_ports(5))
    prepare(resources)
    with running(side.command(resources, "server")) if side.has_server else nullcontext():
        for workload in remote.WORKLOADS:
            if workload not in side.unsupported and workload in SAMPLES.get(name, [workload]):
                assert remote.measure(side, resources, workload, 3) > 0


@pytest.mark.slow
def test_join_time_is_positive(tmp_path: Path) -> None:
    assert remote.join_time(Resources(tmp_path, free_ports(3)), 2) > 0


@pytest.mark.slow
def test_pauses_are_measured_on_both_nodes(tmp_path: Path) -> None:
    found = remote.pauses(Resources(tmp_path, free_ports(2)), "Bytes", 2_000_000)
    assert [len(pauses) for pauses in found] == [2] * len(remote.TRANSFERS)


def test_subprocess_failures_are_reported(tmp_path: Path) -> None:
    with pytest.raises(Failed, match="failed to start"), running(["true"]):
        pass
    with pytest.raises(Failed, match="boom"):
        remote.run_for_json(["sh", "-c", "echo boom >&2"])


def test_tables_show_rates_ratios_and_goals() -> None:
    sides = [SIDES["mesh"], SIDES["beam"]]
    results = {
        "service-1": {"mesh": [4000.0, 6000.0, 5000.0], "beam": [4000.0, 3000.0, 5000.0]},
        "register": {"mesh": [800.0]},
    }
    rates, shares = remote.tables(results, sides)
    assert rates[1][1:] == ["5,000", "4,000"]
    assert rates[2][1:] == ["800", "–"]
    assert shares[1] == ["service-1", "1.00 (1.00–2.00)", "≥ 0.9 BEAM"]
    assert shares[2] == ["register", "–", ""]


def test_command_rejects_invalid_options(capsys: pytest.CaptureFixture[str]) -> None:
    for wrong in (["--rounds", "0"], ["--only", "nothing"]):
        with pytest.raises(SystemExit) as ended:
            remote.main(wrong)
        assert ended.value.code == 2
    assert "unknown name: nothing" in capsys.readouterr().err
