"""Grouping, chunking and searching in `List`, compared with reference implementations in Python.

The tests cover both natively compared keys and keys that need Mesh's structural equality.
"""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import list_groups as groups
from meshrt.std import list_search as search
from meshrt.std import map as maps
from meshrt.values import NONE, List, Map, Panic, Some, equal, order

nan = float("nan")

VALUES = st.one_of(
    st.lists(st.integers(-3, 3), max_size=12),
    st.lists(st.sampled_from(["a", "b", "ab", ""]), max_size=12),
    st.lists(st.tuples(st.integers(0, 1), st.sampled_from("ab")), max_size=12),
    st.lists(st.sampled_from([0.0, -0.0, 1.5, nan]), max_size=12),
    st.lists(st.one_of(st.just(NONE), st.integers(0, 2).map(Some)), max_size=12),
    st.lists(st.tuples(st.just(1), st.integers(0, 1).map(Some)), max_size=12),
)


def occurrences(values: list[Any]) -> list[tuple[Any, list[int]]]:
    """Return the distinct values in order of first occurrence, each with its indexes."""
    found: list[tuple[Any, list[int]]] = []
    for index, value in enumerate(values):
        for known, indexes in found:
            if equal(known, value):
                indexes.append(index)
                break
        else:
            found.append((value, [index]))
    return found


def same(a: Any, b: Any) -> bool:
    return a is b or equal(a, b) or repr(a) == repr(b)


@given(VALUES)
def test_frequencies_group_by_and_uniq_match_the_model(values: list[Any]) -> None:
    items = List.from_iterable(values)
    model = occurrences(values)
    counted = groups.frequencies(items).pairs()
    assert [count for _, count in counted] == [len(indexes) for _, indexes in model]
    assert all(same(key, known) for (key, _), (known, _) in zip(counted, model, strict=True))
    numbered = List.from_iterable(enumerate(values))
    grouped = groups.group_by(numbered, lambda pair: pair[1]).values()
    assert [[index for index, _ in group] for group in grouped] == [indexes for _, indexes in model]
    firsts = [indexes[0] for _, indexes in model]
    assert [index for index, _ in groups.uniq_by(numbered, lambda pair: pair[1])] == firsts
    assert all(same(a, values[at]) for a, at in zip(groups.uniq(items), firsts, strict=True))
    assert items.to_python() == values or nan in values


@given(VALUES)
def test_min_and_max_match_the_model(values: list[Any]) -> None:
    items = List.from_iterable(values)
    numbers = [at for at, value in enumerate(values) if value == value] or [0]
    for function, by, sign in (
        (search.least, search.least_by, -1),
        (search.greatest, search.greatest_by, 1),
    ):
        if not values:
            assert function(items) is NONE
            continue
        best = numbers[0]
        for at in numbers[1:]:
            if order(values[at], values[best]) == sign:
                best = at
        found: Any = function(items)
        assert same(found._0, values[best])
        index: Any = by(List.from_iterable(range(len(values))), values.__getitem__)
        assert index._0 == best


@given(VALUES)
def test_index_of_returns_the_first_occurrence(values: list[Any]) -> None:
    items = List.from_iterable(values)
    for value in values:
        expected = next((at for at, other in enumerate(values) if equal(other, value)), None)
        assert search.index_of(items, value) == (NONE if expected is None else Some(expected))


def test_functions_respect_the_bounds_of_a_list_view() -> None:
    tail = List.of(1, 2, 3, 2).tail()
    assert search.index_of(tail, 2) == Some(0)
    assert search.index_of(tail, 1) == NONE
    assert search.at(tail, 2) == Some(2)
    assert search.at(tail, -1) == NONE
    first, second = groups.windows(tail, 2)
    assert (first.append(9), second.append(8)) == (List.of(2, 3, 9), List.of(3, 2, 8))
    assert (first, second) == (List.of(2, 3), List.of(3, 2))
    assert groups.windows(tail, 4) == List.of()


@pytest.mark.parametrize(
    ("function", "arguments", "message"),
    [
        (groups.chunk, (List.of(1), 0), "List.chunk: size 0 is less than 1"),
        (groups.windows, (List.of(1), -1), "List.windows: size -1 is less than 1"),
        (search.set_item, (List.of(1), 1, 5), "List.set: index 1 out of bounds (len 1)"),
    ],
)
def test_invalid_size_or_index_panics(
    function: Any, arguments: tuple[Any, ...], message: str
) -> None:
    with pytest.raises(Panic, match=message.replace("(", r"\(").replace(")", r"\)")):
        function(*arguments)


@given(st.lists(st.tuples(st.integers(0, 4), st.integers(0, 9))))
def test_map_functions_match_the_model(pairs: list[tuple[int, int]]) -> None:
    counts = Map()
    for key, value in pairs:
        before = counts
        old = before.pairs()
        counts = maps.update(counts, key, value, lambda n, more=value: n + more)
        assert before.pairs() == old
    expected: dict[int, int] = {}
    for key, value in pairs:
        expected[key] = expected.get(key, 0) + value
    assert counts.pairs() == [*expected.items()]
    doubled = maps.map_values(counts, lambda n: 2 * n)
    assert doubled.pairs() == [(key, 2 * value) for key, value in expected.items()]
    assert doubled.put(9, 9).delete(9) == doubled
    merged = maps.merge_with(counts, doubled, lambda a, b: b - a)
    assert merged == counts
    odd = maps.filter_entries(counts, lambda key, value: (key + value) % 2 == 1)
    assert odd.pairs() == [(k, v) for k, v in expected.items() if (k + v) % 2 == 1]
    assert maps.take(counts, List.of(3, 1, 7)).keys() == [k for k in expected if k in (1, 3)]
