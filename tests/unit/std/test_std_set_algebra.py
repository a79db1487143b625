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
