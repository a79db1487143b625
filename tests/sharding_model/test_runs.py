"""Simulated runs of sharded services keep their guarantees."""

from collections import Counter

import pytest

from tests.sharding_model.directed import SCRIPTS
from tests.sharding_model.running import run
from tests.sharding_model.stories import random_script


@pytest.mark.slow
def test_forced_races_violate_no_guarantee() -> None:
    # The scripts share one test, because most of its time is the start of the simulator.
    for seed, outcome in run({seed: script() for seed, script in enumerate(SCRIPTS)}):
        assert outcome.problems == [], SCRIPTS[seed].__name__


@pytest.mark.slow
def test_random_faults_violate_no_guarantee() -> None:
    outcomes = dict(run({seed: random_script(seed) for seed in range(26)}, limit=30))
    assert {seed: each.problems for seed, each in outcomes.items() if each.problems} == {}
    reached = sum((each.coverage for each in outcomes.values()), Counter[str]())
    assert {*reached} == {
        *("requests", "failed calls", "fired monitors", "conflicts"),
        *("moves", "moves between builds", "timers that moved", "moves after a panic"),
        *("messages after a move", "publications after a move", "open calls that moved"),
        *("moves with a child", "unready nodes", "blocked keys"),
    }
