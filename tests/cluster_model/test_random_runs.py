"""A small sample of randomized cluster simulations.

Use `./scripts/check cluster` to run thousands of them, or to replay one seed.
"""

import pytest

from tests.cluster_model.run import Plan, play
from tests.support.tiers import sampled_seeds

pytestmark = pytest.mark.slow

RUNS = 180
IN_ONE_TEST = 5


@pytest.mark.parametrize("first", sampled_seeds(range(0, RUNS, IN_ONE_TEST), 36))
def test_invariants_hold(first: int) -> None:
    for seed in range(first, first + IN_ONE_TEST):
        outcome = play(Plan(seed, max_nodes=12))
        if outcome.failure:
            print("\n".join(outcome.story))
            pytest.fail(
                f"./scripts/check cluster --runs 1 --seed {seed} --nodes 3-12: {outcome.failure}"
            )


def test_invariants_hold_with_25_nodes() -> None:
    outcome = play(Plan(4, 25, 25))
    assert (outcome.failure, outcome.nodes) == ("", 25)


@pytest.mark.parametrize(
    "plan",
    [
        # A connection was established just as a node was dropped because it was missing.
        Plan(5001263, calls=False),
        # Members dropped different nodes, because they had different information.
        Plan(6003525, calls=False),
        # Two members each dropped a third to stay with the other, and neither reconnected.
        Plan(61000118),
        # Members that joined late missed earlier announcements of broken connections.
        Plan(63004855),
        # A process exited while two attempts to register it were waiting for each other.
        Plan(65002028),
        # A dropped node was forgotten after a duplicate with its name joined and left.
        Plan(66003622),
        # Three nodes that could not reach each other took turns in displacing one another.
        Plan(1135, max_nodes=8),
    ],
)
def test_regression_seeds(plan: Plan) -> None:
    assert play(plan).failure == ""
