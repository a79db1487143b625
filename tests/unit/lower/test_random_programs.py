"""Random programs print the same output as their model, whether or not they suspend.

The generator combines features that interact in lowering: blocks inside operands, shadowed names,
closures in loops, early returns, `?`, guarded patterns, tail calls, and statically and dynamically
dispatched methods. `./scripts/check fuzz programs` runs more of these programs.
"""

from random import Random

import pytest

from tests.fuzz.generators.random_programs import random_program
from tests.fuzz.programs import mixed_program
from tests.support.tiers import sampled_seeds

pytestmark = pytest.mark.slow

SEEDS = range(100)


@pytest.mark.parametrize("first", sampled_seeds(SEEDS[::5], 20))
def test_random_programs_match_the_model(first: int) -> None:
    for seed in SEEDS[first : first + 5]:
        mixed_program(Random(seed))


def test_each_seed_generates_a_different_program() -> None:
    texts = {random_program(seed, waits=False)[0] for seed in SEEDS}
    assert len(texts) == len(SEEDS)
