"""Simulated runs of sharded services keep their guarantees."""

import re
from collections import Counter

import pytest

from tests.sharding_model import directed
from tests.sharding_model.directed import SCRIPTS
from tests.sharding_model.history import History
from tests.sharding_model.running import run
from tests.sharding_model.stories import random_script


@pytest.mark.slow
def test_forced_races_violate_no_guarantee() -> None:
    # The scripts share one test, because most of its time is the start of the simulator.
    for seed, outcome in run({seed: script() for seed, script in enumerate(SCRIPTS)}):
        assert outcome.problems == [], SCRIPTS[seed].__name__


@pytest.mark.slow
def test_reset_in_a_move_loses_nothing_and_only_a_restored_state_is_logged() -> None:
    scripts = [
        directed.reset_before_the_keys_arrive(),
        directed.reset_before_the_confirmation_arrives(),
        directed.stop_beside_a_hung_node(),
        directed.pages_in_a_pause(),
        directed.crash_before_the_confirmation_arrives(),
    ]
    *harmless, crash = (each for _, each in run(dict(enumerate(scripts)), has_full_traces=True))
    for outcome in harmless:
        history = History(outcome.trace)
        assert sum(bool(life.turns) for life in history.lives.values()) == 10
        assert all(request.runs for request in history.requests.values())
        before_the_end = outcome.trace.rpartition("counted =")[0]
        assert not re.search("loses? (its|their) state|restores", before_the_end)
    assert "b@b:4370 was lost before it confirmed the move of" in " ".join(crash.trace.split())
    assert crash.coverage["second copies"]


@pytest.mark.slow
def test_random_faults_violate_no_guarantee() -> None:
    outcomes = dict(run({seed: random_script(seed) for seed in range(26)}, limit=30))
    assert {seed: each.problems for seed, each in outcomes.items() if each.problems} == {}
    reached = sum((each.coverage for each in outcomes.values()), Counter[str]())
    assert {*reached} - {"second copies"} == {
        *("requests", "failed calls", "fired monitors", "conflicts"),
        *("moves", "moves between builds", "timers that moved", "moves after a panic"),
        *("messages after a move", "publications after a move", "open calls that moved"),
        *("moves with a child", "unready nodes", "blocked keys"),
        *("faults in a move", "rivals of a watcher"),
    }
