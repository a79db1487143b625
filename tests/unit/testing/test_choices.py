"""Shrinking: the search for a minimal counterexample to a property."""

from collections.abc import Callable
from random import Random

import pytest

from meshrt.testing.shrinking import Choices, simplest


def numbers(choices: Choices) -> list[int]:
    """Generate a list. A choice before each element decides whether the list continues."""
    found = []
    while choices.below(8):
        found.append(choices.below(1000))
    return found


@pytest.mark.parametrize(
    ("holds", "expected"),
    [
        (lambda values: sum(values) < 500, [500]),
        (lambda values: sum(values) < 1100, [101, 999]),
        (lambda values: len(values) < 3, [0, 0, 0]),
        (lambda values: values == sorted(values), [1, 0]),
        (lambda values: all(value < 77 for value in values), [77]),
    ],
)
@pytest.mark.parametrize("seed", range(5))
def test_shrinking_finds_the_minimal_counterexample(
    holds: Callable[[list[int]], bool], expected: list[int], seed: int
) -> None:
    random = Random(seed)
    choices = Choices(random=random)
    while holds(numbers(choices)):
        choices = Choices(random=random)
    found = simplest(choices.drawn, lambda tried: not holds(numbers(tried)))
    assert numbers(Choices(found)) == expected


@pytest.mark.slow
def test_shrinking_stops_after_2000_attempts() -> None:
    tries = 0

    def fails(choices: Choices) -> bool:
        nonlocal tries
        tries += 1
        return sum(choices.below(10**18) for _ in range(300)) % 2 == 1

    simplest([10**17 + 1] * 300, fails)
    assert tries <= 2000
