"""Property tests that compare sorting, minimum and maximum with a model of Mesh's order."""

from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from meshrt.std import list as lists
from meshrt.std import list_search as search
from meshrt.values import GREATER, LESS, NONE, Err, List, Ok, Panic, Some, Struct, compare, order
from meshrt.values.collections.sort_keys import keys_for
from meshrt.values.decimal import decimal_of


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


NAN = float("nan")
numbers = st.integers(-2, 2)
texts = st.sampled_from(["", "a", "b", "ab"])
floats = st.sampled_from([0.0, -0.0, 1.5, float("inf"), float("-inf")])
floats_or_nan = floats | st.just(NAN)
decimals = st.sampled_from(["-0.0", "0", "1.5", "1.50", "-2", "10"]).map(decimal_of)
options = numbers.map(Some) | st.just(NONE)
kinds: list[st.SearchStrategy[Any]] = [
    numbers,
    texts,
    floats,
    floats_or_nan,
    options,
    st.tuples(texts, numbers),
    st.tuples(texts, floats),
    st.tuples(texts, floats_or_nan),
    st.tuples(st.booleans(), options, st.none()),
    st.tuples(options.map(Some) | st.just(NONE), st.just(LESS)),
    numbers.map(Ok) | texts.map(Err),
    st.builds(Person, texts, floats),
    st.builds(Person, st.lists(numbers, max_size=3).map(List.from_iterable), options),
    st.tuples(floats_or_nan, floats_or_nan),
    floats_or_nan.map(Some) | st.just(NONE),
    st.builds(Person, floats_or_nan, texts),
    st.lists(floats_or_nan, max_size=3).map(List.from_iterable),
    decimals,
    st.tuples(numbers, decimals),
    decimals.map(Some) | st.just(NONE),
    st.builds(Person, decimals, options),
    st.lists(decimals, max_size=3).map(List.from_iterable),
    numbers.map(Reversed),
    st.tuples(numbers.map(Reversed), numbers),
    *(
        st.lists(parts, max_size=3).map(List.from_iterable)
        for parts in (numbers, floats, options, st.tuples(numbers, texts), numbers.map(Reversed))
    ),
]
values_of_one_type = st.one_of([st.lists(kind, max_size=15) for kind in kinds])


def test_decimals_are_sorted_by_native_keys() -> None:
    one = decimal_of(1)
    assert keys_for([one]) == [one.number]
    assert keys_for([(2, Some(one))]) == [(2, [Some.mesh_tag, one.number])]


def model_key(value: Any, nan_rank: int = 1) -> Any:
    """Return a key that Python orders like `value`, with NaN above or below every number."""
    if isinstance(value, float):
        return (0, value) if value == value else (nan_rank, 0.0)
    if isinstance(value, Reversed):
        return -value.value
    if isinstance(value, tuple | List):
        return [model_key(part, nan_rank) for part in value]
    if hasattr(value, "mesh_parts"):
        parts = tuple(type(value).mesh_parts(value))
        return getattr(value, "mesh_tag", 0), model_key(parts, nan_rank)
    return value


def has_nan(value: Any) -> bool:
    return bool(model_key(value, 1) != model_key(value, -1))


def identities(values: Any) -> list[int]:
    return [id(value) for value in values]


@given(values_of_one_type)
@example([3.0, NAN, 1.0, 2.0])
@example([(NAN, 2.0), (1.0, NAN), (NAN, 1.0), (1.0, 0.0)])
def test_every_sort_is_stable_and_puts_nan_last(values: list[Any]) -> None:
    expected = sorted(range(len(values)), key=lambda index: model_key(values[index]))
    numbered = List.from_iterable(enumerate(values))
    by_key = lists.sort_by(numbered, lambda pair: pair[1])
    assert [index for index, _ in by_key] == expected
    by_comparison = lists.sort(numbered, lambda a, b: compare(a[1], b[1]))
    assert [index for index, _ in by_comparison] == expected
    ascending = lists.sort_ascending(List.from_iterable(values))
    assert identities(ascending) == identities(values[index] for index in expected)


@given(values_of_one_type)
@example([1.0, NAN, 3.0, 2.0])
def test_descending_sort_orders_the_values_without_nan(values: list[Any]) -> None:
    found = list(lists.sort(List.from_iterable(values), lambda a, b: compare(b, a)))
    expected = sorted((v for v in values if not has_nan(v)), key=model_key, reverse=True)
    assert identities(v for v in found if not has_nan(v)) == identities(expected)
    assert sorted(identities(found)) == sorted(identities(values))
    if values and isinstance(values[0], float):
        assert found[: len(expected)] == expected


def test_compare_is_unordered_again_after_a_sort_panics() -> None:
    def fail(_a: float, _b: float) -> int:
        raise Panic("no order")

    with pytest.raises(Panic):
        lists.sort(List.from_iterable([1.0, 2.0]), fail)
    assert compare(1.0, NAN) is GREATER


@given(values_of_one_type)
@example([Some(NAN), Some(1.0), Some(NAN)])
def test_min_and_max_return_the_first_of_equal_elements_and_avoid_nan(values: list[Any]) -> None:
    items = List.from_iterable(values)
    if not values:
        assert search.least(items) is search.greatest(items) is NONE
        return
    assert search.least(items)._0 is min(values, key=model_key)
    assert search.greatest(items)._0 is max(values, key=lambda value: model_key(value, -1))
