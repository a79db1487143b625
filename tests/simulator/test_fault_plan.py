"""The plans of `Sim.chaos`."""

from random import Random

import pytest

from meshrt.sim.faults.fault_plan import (
    KINDS,
    PlannedFault,
    draw_focused_plan,
    draw_plan,
    short_timeouts,
)
from meshrt.sim.results import with_machine


def plans(
    names: str, kinds: list[str], ms: int = 60_000, external: str = ""
) -> list[list[PlannedFault]]:
    return [draw_plan(Random(seed), names, external, kinds, ms) for seed in range(100)]


@pytest.mark.parametrize("ms", [0, 1, 99, 60_000])
def test_every_fault_is_repaired_in_time(ms: int) -> None:
    for plan in plans("abc", [*KINDS], ms):
        assert plan
        assert sum(fault.kind not in ("delay", "stall", "repeat") for fault in plan) <= 10
        for fault in plan:
            assert 0 <= fault.earliest <= fault.latest <= fault.latest + fault.duration <= ms


@pytest.mark.parametrize("ms", [0, 1, 99, 60_000])
@pytest.mark.parametrize("kind", ["pause", "delay"])
def test_every_focused_fault_is_repaired_in_time(kind: str, ms: int) -> None:
    for seed in range(100):
        for fault in draw_focused_plan(Random(seed), "abc", kind, ms):
            assert 0 <= fault.earliest <= fault.latest <= fault.latest + fault.duration <= ms


def test_focused_pause_is_alone_and_long() -> None:
    for seed in range(100):
        (pause,) = draw_focused_plan(Random(seed), "abc", "pause", 30_000)
        assert pause.duration > 15_000


def test_focused_fault_accepts_any_event_until_the_run_has_one_in_its_focus() -> None:
    (pause,) = draw_focused_plan(Random(0), "abc", "pause", 30_000)
    read, write = "before sql SELECT t", "before sql UPDATE t"
    assert not pause.ignores(read, [read])
    assert pause.ignores(read, [read, write])
    assert not pause.ignores(write, [read, write])


def test_seeds_use_different_subsets_of_the_kinds() -> None:
    used = [{fault.kind for fault in plan} for plan in plans("abc", [*KINDS]) if len(plan) > 5]
    assert set().union(*used) == {*KINDS}
    assert any(len(kinds) == 1 for kinds in used)


def test_a_partition_separates_at_most_half_of_the_machines() -> None:
    sizes = {len(fault.arguments[0]) for plan in plans("abcde", ["partition"]) for fault in plan}
    assert sizes == {1, 2}


def test_an_external_machine_is_only_the_far_end_of_a_fault() -> None:
    faults = [fault for plan in plans("a", [*KINDS], external="x") for fault in plan]
    named = {fault.kind for fault in faults if "x" in with_machine(fault.arguments, fault.victim)}
    assert named == {"cut", "reset"}


def test_many_pauses_outlast_the_short_timeouts() -> None:
    timeouts = [int(value) for _, value in short_timeouts(10_000)]
    assert len(timeouts) == 2
    durations = [fault.duration for plan in plans("abc", ["pause"], 10_000) for fault in plan]
    # A takeover of a lease takes two lease times.
    assert sum(duration > 2 * max(timeouts) for duration in durations) > len(durations) / 3


def test_many_partitions_outlast_a_call_but_not_the_heartbeat_timeout() -> None:
    durations = [fault.duration for plan in plans("abc", ["partition"], 30_000) for fault in plan]
    assert sum(5000 < duration < 15_000 for duration in durations) > len(durations) / 4


def test_long_chaos_keeps_the_default_timeouts() -> None:
    assert short_timeouts(3_600_000) == ()


def test_hazard_favours_rare_events_and_rises_towards_the_deadline() -> None:
    fault = PlannedFault("crash", "a", (), 0, 1000, 100, 20.0)
    assert fault.hazard(0, 100, 0.5) < fault.hazard(0, 1, 1) < fault.hazard(0, 1, 5)
    assert fault.hazard(0, 100, 0.5) < fault.hazard(999, 100, 0.5) == 0.5
