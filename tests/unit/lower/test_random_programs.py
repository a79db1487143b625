"""Random programs print what the rules of the language say, whether they wait or not.

The generator mixes what lowering has to keep apart: operands with blocks inside, shadowed
names, closures in loops, early returns, `?`, patterns with guards, tail calls, methods of types
that are known and that are not. `./scripts/fuzz programs` makes any number of them.
"""

from __future__ import annotations

from random import Random

import pytest

from tests.fuzz.programs import mixed_program
from tests.support.tiers import sampled
from tests.unit.lower.random_programs import random_program

SEEDS = range(150)


@pytest.mark.parametrize("first", sampled(SEEDS[::5], 30))
def test_random_programs(first: int) -> None:
    for seed in SEEDS[first : first + 5]:
        mixed_program(Random(seed))


def test_programs_differ() -> None:
    texts = {random_program(seed, waits=False)[0] for seed in SEEDS}
    assert len(texts) == len(SEEDS)
