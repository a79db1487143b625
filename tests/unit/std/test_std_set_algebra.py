"""Union, intersection, difference and inclusion of sets."""

import math
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import set as sets
from meshrt.values import NONE, Set, Some

ELEMENTS = st.lists(st.just(NONE) | st.builds(Some, st.integers(0, 30)), max_size=30)


@given(ELEMENTS, ELEMENTS)
def test_set_operations_keep_the_order_of_an_old_version(first: Any, second: Any) -> None:
    a = b = Set.from_iterable(first)
    for element in second:
        b = b.remove(element) if element in b else b.add(element)
    left, right = list(dict.fromkeys(first)), b.keys()
    assert a.intersection(b).keys() == [element for element in left if element in right]
    assert a.difference(b).keys() == [element for element in left if element not in right]
    assert a.union(b).keys() == list(dict.fromkeys(left + right))
    assert sets.is_subset(a, b) == all(element in right for element in left)


def test_nan_in_a_set_does_not_match_itself() -> None:
    nan = Set.from_iterable([math.nan])
    assert (len(nan.intersection(nan)), len(nan.difference(nan)), len(nan.union(nan))) == (0, 1, 2)
    assert not sets.is_subset(nan, nan)


def test_difference_with_a_small_set_is_a_version_of_the_first() -> None:
    large = Set.of_list([*range(1000)])
    rest = large.difference(Set.of_list([7, -1, 3]))
    assert rest.updates_since(large) == ({7: None, 3: None}, [])
    assert rest.keys() == [number for number in range(1000) if number not in (3, 7)]
    assert large.keys() == [*range(1000)]


@given(st.lists(st.integers(0, 40)), st.lists(st.integers(0, 40)))
def test_difference_in_place_changes_only_the_first_set(first: Any, second: Any) -> None:
    a, b = Set.of_list(first), Set.of_list(second)
    expected = [number for number in a if number not in second], b.keys()
    assert a.difference_in_place(b) is a
    assert (a.keys(), b.keys()) == expected
