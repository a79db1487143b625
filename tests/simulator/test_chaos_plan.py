"""The plans of `Sim.chaos`."""

from __future__ import annotations

from random import Random

import pytest

from meshrt.sim.chaos import KINDS, PlannedFault, draw_plan

OUTAGES = ["crash", "stop", "pause"]


def plans(names: str, kinds: list[str], ms: int = 60_000) -> list[list[PlannedFault]]:
    return [draw_plan(Random(seed), names, kinds, ms) for seed in range(100)]


@pytest.mark.parametrize("ms", [0, 1, 99, 60_000])
def test_every_fault_is_repaired_in_time(ms: int) -> None:
    for plan in plans("abc", [*KINDS], ms):
        assert 1 <= len(plan) <= 10
        for fault in plan:
            assert 0 <= fault.earliest <= fault.latest <= fault.latest + fault.duration <= ms


@pytest.mark.parametrize("names", ["a", "ab", "abc"])
def test_outages_leave_a_machine_up_and_do_not_overlap_on_one(names: str) -> None:
    most = 0
    for plan in plans(names, OUTAGES):
        for time in [fault.earliest for fault in plan]:
            down = [f.victim for f in plan if f.earliest <= time <= f.latest + f.duration]
            assert len(set(down)) == len(down)
            most = max(most, len(down))
    assert most == max(len(names) - 1, 1)


def test_seeds_use_different_subsets_of_the_kinds() -> None:
    used = [{fault.kind for fault in plan} for plan in plans("abc", [*KINDS]) if len(plan) > 5]
    assert set().union(*used) == {*KINDS}
    assert any(len(kinds) == 1 for kinds in used)


def test_a_partition_separates_at_most_half_of_the_machines() -> None:
    sizes = {len(fault.arguments[0]) for plan in plans("abcde", ["partition"]) for fault in plan}
    assert sizes == {1, 2}
