"""Interval arithmetic for overflow check elimination, compared with concrete arithmetic."""

from itertools import combinations_with_replacement, product
from operator import add, eq, ge, gt, le, lt, mul, ne, sub

from hypothesis import given
from hypothesis import strategies as st

from meshc.ranges.intervals import (
    FULL,
    INT_MAX,
    INT_MIN,
    after_wrap,
    combine,
    fits,
    restrict_interval,
)
from meshrt.values import divide, remainder

BOUND = st.integers(-12, 12)


@st.composite
def interval_and_member(draw: st.DrawFn) -> tuple[tuple[int, int], int]:
    low, high = sorted((draw(BOUND), draw(BOUND)))
    return (low, high), draw(st.integers(low, high))


@given(interval_and_member(), interval_and_member(), st.sampled_from("+-*/%"))
def test_result_interval_contains_the_concrete_result(
    a: tuple[tuple[int, int], int], b: tuple[tuple[int, int], int], op: str
) -> None:
    (first, x), (second, y) = a, b
    if op in "/%" and y == 0:
        return
    results = {
        "+": x + y,
        "-": x - y,
        "*": x * y,
        "/": divide(x, y) if y else 0,
        "%": remainder(x, y) if y else 0,
    }
    low, high = combine(op, first, second)
    assert low <= results[op] <= high


def test_overflowing_interval_widens_to_the_full_range() -> None:
    assert not fits(combine("+", (0, INT_MAX), (1, 1)))
    assert after_wrap((INT_MIN, INT_MAX + 1)) == FULL
    assert after_wrap((0, 5)) == (0, 5)


SMALL = [((low, high), n) for low, n, high in combinations_with_replacement(range(-3, 4), 3)]
"""Every small interval with each of its members."""


def test_arithmetic_is_sound_for_all_small_intervals() -> None:
    operations = {"+": add, "-": sub, "*": mul, "/": divide, "%": remainder}
    for (first, x), (second, y), op in product(SMALL, SMALL, operations):
        if y or op not in "/%":
            low, high = combine(op, first, second)
            assert low <= operations[op](x, y) <= high, (first, op, second)


def test_restriction_keeps_every_number_that_satisfies_the_comparison() -> None:
    comparisons = {"<": lt, "<=": le, ">": gt, ">=": ge, "==": eq, "!=": ne}
    for (first, x), (second, y), op in product(SMALL, SMALL, comparisons):
        if comparisons[op](x, y):
            kept = restrict_interval(op, first, second)
            assert kept and kept[0] <= x <= kept[1], (first, op, second)
