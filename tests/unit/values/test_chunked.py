"""Chunked (preemptible) operations return the same results as the built-in ones."""

import random
from itertools import pairwise

import pytest

from meshrt.values.collections.chunked import (
    CHUNK_SIZE,
    build_dict,
    join_values,
    list_in_chunks,
    sorted_in_chunks,
)
from tests.support.tiers import slow

LENGTHS = (0, 1, 2 * CHUNK_SIZE, 2 * CHUNK_SIZE + 1, 7 * CHUNK_SIZE + 123)


@pytest.mark.slow
@pytest.mark.parametrize("length", LENGTHS)
@pytest.mark.parametrize("different", [3, 10**9, *slow(1, 1000)])
def test_chunked_sort_is_correct_and_stable(length: int, different: int) -> None:
    rng = random.Random(length + different)
    values = [rng.randrange(different) for _ in range(length)]
    assert sorted_in_chunks(values) == sorted(values)
    # The sort is stable: equal keys stay in their original order.
    indexes = sorted_in_chunks(range(length), values.__getitem__)
    assert all((values[a], a) < (values[b], b) for a, b in pairwise(indexes))
    assert len(indexes) == length


def test_chunked_sort_handles_sorted_and_reversed_input() -> None:
    ascending = list(range(5 * CHUNK_SIZE))
    assert sorted_in_chunks(ascending) == ascending
    assert sorted_in_chunks(ascending[::-1]) == ascending


@pytest.mark.parametrize("length", LENGTHS)
def test_chunked_list_dict_and_join_match_the_builtins(length: int) -> None:
    values = range(length)
    assert list_in_chunks(iter(values), length) == list(values)
    assert list(build_dict(enumerate(values), length).items()) == list(enumerate(values))
    assert join_values(str, values) == ", ".join(map(str, values))
