"""Smoke tests for `./scripts/bench sharding`."""

import pytest

from scripts.benchmarks.remote.sides import SIDES, Failed
from scripts.benchmarks.sharding import __main__ as sharding
from scripts.benchmarks.sharding import measurements
from scripts.benchmarks.sharding.cluster import RAY_ACTORS, Cluster, Usage, child, ray_driver
from scripts.benchmarks.sharding.measurements import LARGE, PLAIN, SHARDED, Cost, Move, Workload

REMOTE = Workload(is_remote=True, callers=2, count=10)
LOCAL = Workload(is_remote=False, callers=1, count=10)


@pytest.mark.slow
def test_calls_are_measured_in_each_round() -> None:
    costs = measurements.call_costs([REMOTE, LOCAL], 2, has_ray=False)
    for workload in (REMOTE, LOCAL):
        for kind in (SHARDED, PLAIN):
            assert [cost.rate > 0 and cost.cpu > 0 for cost in costs[workload][kind]] == [True] * 2


@pytest.mark.slow
def test_ray_reports_calls_and_memory() -> None:
    if SIDES["ray"].found() is None:
        pytest.skip("a peer of the benchmark is not installed: Ray")
    with ray_driver() as ray:
        assert min(ray.ask("calls", 1, 4) + ray.ask("calls", 2, 4)) > 0
        assert [size > 0 for size in ray.ask("memory")] == [True] * RAY_ACTORS


@pytest.mark.slow
def test_population_counts_keys_on_three_hosts() -> None:
    found = measurements.population(600, {1: 5, 4: 20})
    assert len(found.spread) == 3
    assert min(found.spread) > 0
    totals, calls = sharding.population_report(600, found).tables
    assert totals[0][0] == "600 keys on three nodes"
    assert [line[0] for line in calls[1:]] == ["1 caller", "4 callers"]
    assert [len(samples) for samples in found.samples.values()] == [5, 20]


@pytest.mark.slow
def test_half_of_the_keys_move_there_and_back() -> None:
    [join], [stop] = measurements.moves(1_000, 1).values()
    assert 800 <= join.keys <= 1_200
    assert 800 <= stop.keys <= 1_200


@pytest.mark.slow
def test_large_states_move_there_and_back() -> None:
    [join], [stop] = measurements.moves(50, 1, LARGE).values()
    assert 20 <= join.keys == stop.keys <= 80


@pytest.mark.slow
def test_local_operations_are_measured_in_each_round() -> None:
    names = [name for part in sharding.LOCAL_PARTS.values() for name in part.titles]
    costs = measurements.local_costs(names, 1_000, 2)
    assert [[cost > 0 for cost in costs[name]] for name in names] == [[True, True]] * 6


@pytest.mark.slow
def test_audit_detects_keys_without_their_state() -> None:
    with Cluster() as cluster:
        host = cluster.start("host")
        before = host.usage()
        assert host.child.ask("fill-plain", 100) == [100]
        assert host.child.ask("fill-sharded", 7) == [7]
        assert host.usage().processes >= before.processes + 107
        assert (before.keys, host.usage().keys) == (0, 7)
        measurements.audit(host, 7)
        with pytest.raises(Failed, match="3 of 10 keys lost their state"):
            measurements.audit(host, 10)
        with pytest.raises(Failed, match="unknown command: nothing"):
            host.child.ask("nothing")


def test_exit_of_a_child_is_reported_with_its_log() -> None:
    with (
        child("shell", ["sh", "-c", "read line; echo boom >&2"], {}) as shell,
        pytest.raises(Failed, match="shell exited or timed out:\nboom"),
    ):
        shell.ask("usage")


def test_move_lasts_until_the_last_key_arrives_despite_a_stall() -> None:
    counts = enumerate([10, 50, 50, 50, 90, 105, 105])
    polls = (Usage(2.0 * at, 0, 0, 0, keys) for at, keys in counts)
    assert measurements.last_change(polls.__next__, next(polls), 80) == Usage(10.0, 0, 0, 0, 105)


def test_calls_are_judged_by_the_ratio_of_median_cpu_times() -> None:
    found = {
        SHARDED: [Cost(900, 130e-6), Cost(800, 500e-6), Cost(100, 110e-6)],
        PLAIN: [Cost(1000, 100e-6)] * 3,
    }
    report = sharding.calls_report({REMOTE: found, LOCAL: found})
    rates, times = report.tables
    assert rates[1] == ["remote, 2 callers", "800", "1,000", "–", "0.80", "–"]
    assert times[2] == ["local, 1 caller", "130", "100", "–", "1.30", "–"]
    assert report.targets == [
        "CPU time of a call ÷ plain, remote, 2 callers: 1.30 (target ≤ 1.25): missed"
    ]


def test_moves_are_judged_by_scaled_duration_and_by_the_worst_round() -> None:
    usual = Move(keys=104_000, seconds=5.1, calls=2000, p99=0.05, slowest=0.1, failed=0)
    worst = Move(keys=104_000, seconds=9.0, calls=4000, p99=0.09, slowest=0.2, failed=0)
    assert sharding.moves_report({"join": [usual, worst, usual]}).targets[:3] == [
        "seconds for 100,000 keys, join: 4.90 (target ≤ 5): met",
        "slowest call in ms, join: 200 (target ≤ 150): missed",
        "failed calls, join: 0 (target ≤ 0): met",
    ]


def test_large_moves_are_judged_only_by_their_calls() -> None:
    move = Move(keys=500, seconds=4.0, calls=2000, p99=0.05, slowest=0.1, failed=0)
    assert sharding.moves_report({"join": [move]}, LARGE).targets[:-1] == [
        "slowest call in ms, join: 100 (target ≤ 150): met",
        "failed calls, join: 0 (target ≤ 0): met",
    ]


def test_local_operations_are_judged_by_the_ratio_of_medians() -> None:
    costs = {"ask": [6e-6, 40e-6, 5e-6], "queued": [1e-6, 1e-6, 3e-6]}
    report = sharding.local_report(sharding.LOCAL_PARTS["ask"], costs)
    assert report.tables[0][1:] == [["Process.ask", "6.00"], ["queued call", "1.00"]]
    assert report.targets == ["Process.ask ÷ queued call: 6.00 (target ≤ 5): missed"]


def test_command_rejects_unknown_parts(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as ended:
        sharding.main(["--only", "calls,nothing"])
    assert ended.value.code == 2
    assert "unknown name: nothing" in capsys.readouterr().err
