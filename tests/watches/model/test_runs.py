"""Simulated runs of watches keep their guarantees, and the model notices a missing safeguard."""

from collections import Counter

import pytest

from tests.watches.model.running import ATTRIBUTES, run

_REACHED = {
    *("subscriptions", "values", "writes", "deletions", "failed gets", "moves of a subscriber"),
    *("changes of the key's build", "builds with other watches"),
    *(f"faults ({kind})" for kind in ("crash", "stop", "pause", "partition", "reset")),
}
_REACHED_WITH_A_STORE = {"uncommitted writes", "faults (outage)"}


def reached(attribute: str, seeds: range) -> set[str]:
    """Check the seeds, and return the situations that they have reached."""
    outcomes = dict(run(attribute, seeds))
    assert {seed: each.problems for seed, each in outcomes.items() if each.problems} == {}
    return {*sum((each.coverage for each in outcomes.values()), Counter[str]())}


@pytest.mark.slow
@pytest.mark.parametrize("attribute", ATTRIBUTES)
def test_first_seeds_violate_no_guarantee(attribute: str) -> None:
    assert "values" in reached(attribute, range(3))


@pytest.mark.slow
@pytest.mark.parametrize("attribute", ATTRIBUTES)
def test_random_faults_violate_no_guarantee(attribute: str) -> None:
    expected = _REACHED | _REACHED_WITH_A_STORE if attribute == "entity" else _REACHED
    assert expected - reached(attribute, range(3, 43)) == set()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("attribute", "removed", "guarantee"),
    [
        ("entity", "read gate", "uncommitted"),
        ("entity", "wake-up", "last value"),
        ("entity", "fresh poll", "older value"),
        ("sharded", "wake-up", "last value"),
        ("sharded", "wait for rosters", "flicker"),
        ("sharded", "roster monitor", "final presence"),
        ("sharded", "digest of a moving subscriber", "repetition"),
    ],
)
def test_model_fails_without_a_safeguard(attribute: str, removed: str, guarantee: str) -> None:
    # A change of the runtime changes what each seed does, so the later batches are a reserve.
    batches = range(4), range(4, 16), range(16, 60)
    outcomes = (each for seeds in batches for _, each in run(attribute, seeds, removed=removed))
    assert any(problem.startswith(guarantee) for each in outcomes for problem in each.problems)
