"""Property tests that compare sorting by native keys with a sort that always calls `order`."""

from __future__ import annotations

from functools import cmp_to_key
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import list as lists
from meshrt.std import list_search as search
from meshrt.values import LESS, NONE, Err, List, Ok, Some, Struct, order


class Person(Struct):
    __slots__ = ("age", "name")
    mesh_type = "Sorting.Person"
    mesh_name = "Person"
    mesh_derives = frozenset({"Debug", "Eq", "Ord"})

    def __init__(self, name: Any, age: Any) -> None:
        self.name = name
        self.age = age


class Reversed(Struct):
    """A struct with a user-defined `impl Ord` that reverses the order."""

    __slots__ = ("value",)
    mesh_type = "Sorting.Reversed"
    mesh_name = "Reversed"
    mesh_derives = frozenset({"Debug", "Eq"})

    def __init__(self, value: Any) -> None:
        self.value = value

    @staticmethod
    def mesh_order(a: Reversed, b: Reversed) -> int:
        return order(b.value, a.value)


numbers = st.integers(-2, 2)
texts = st.sampled_from(["", "a", "b", "ab"])
floats = st.sampled_from([0.0, -0.0, 1.5, float("inf"), float("-inf")])
options = numbers.map(Some) | st.just(NONE)
kinds: list[st.SearchStrategy[Any]] = [
    numbers,
    texts,
    floats,
    floats | st.just(float("nan")),
    options,
    st.tuples(texts, numbers),
    st.tuples(texts, floats),
    st.tuples(texts, floats | st.just(float("nan"))),
    st.tuples(st.booleans(), options, st.none()),
    st.tuples(options.map(Some) | st.just(NONE), st.just(LESS)),
    numbers.map(Ok) | texts.map(Err),
    st.builds(Person, texts, floats),
    st.builds(Person, st.lists(numbers, max_size=3).map(List.from_iterable), options),
    numbers.map(Reversed),
    st.tuples(numbers.map(Reversed), numbers),
    *(
        st.lists(parts, max_size=3).map(List.from_iterable)
        for parts in (numbers, floats, options, st.tuples(numbers, texts), numbers.map(Reversed))
    ),
]
values_of_one_type = st.one_of([st.lists(kind, max_size=15) for kind in kinds])


@given(values_of_one_type)
def test_sorting_agrees_with_order(values: list[Any]) -> None:
    in_order = cmp_to_key(order)
    expected = sorted(range(len(values)), key=lambda index: in_order(values[index]))
    numbered = List.from_iterable(enumerate(values))
    by_key = lists.sort_by(numbered, lambda pair: pair[1])
    assert [index for index, _ in by_key] == expected
    ascending = lists.sort_ascending(List.from_iterable(values))
    assert all(a is values[index] for a, index in zip(ascending, expected, strict=True))


@given(values_of_one_type)
def test_min_and_max_return_the_first_of_equal_elements(values: list[Any]) -> None:
    numbers = [value for value in values if value.__class__ is not float or value == value]
    for sign, chosen in (
        (-1, search.least(List.from_iterable(values))),
        (1, search.greatest(List.from_iterable(values))),
    ):
        best = values[0] if values else None
        for value in numbers:
            if best != best or order(value, best) * sign > 0:
                best = value
        assert (chosen is NONE) if not values else (chosen._0 is best)
