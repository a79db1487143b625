"""Structural sharing and cost of the persistent collections.

Their semantics are tested in `tests/properties`.
"""

import copy
import gc
import math
import pickle
import random
import sys
import tracemalloc
import weakref
from collections.abc import Iterator
from typing import Any

import pytest

from meshrt.values import EMPTY_LIST, List, Map, Queue, Range, Set
from meshrt.values.structural import OWN_EQUALITY


class Thing:
    """An object whose lifetime can be observed through a weak reference."""


def test_appending_to_the_newest_version_shares_its_buffer() -> None:
    one = List.of(1)
    two = one.append(2)
    three = two.append(3)
    assert three.items is two.items is one.items
    branch = two.append(4)
    assert branch.items is not two.items
    assert list(one) == [1]
    assert list(two) == [1, 2]
    assert list(three) == [1, 2, 3]
    assert list(branch) == [1, 2, 4]


def test_appending_many_is_linear() -> None:
    items = EMPTY_LIST
    buffers = set()
    for number in range(100_000):
        items = items.append(number)
        buffers.add(id(items.items))
    assert len(buffers) <= 2
    assert items == List.from_iterable(range(100_000))
    assert not EMPTY_LIST.items


def count_copies(step: Any, times: int) -> int:
    """Apply `step` `times` times, and return the number of items copied into new buffers."""
    items = EMPTY_LIST
    copied = 0
    for number in range(times):
        longer = step(items, number)
        assert len(longer) == len(items) + 1
        if longer.items is not items.items and longer.items.__class__ is list:
            copied += len(items)
        items = longer
    return copied


@pytest.mark.parametrize(
    "step",
    [
        lambda items, number: items.append(number),
        lambda items, number: items.prepend(number),
        lambda items, number: items.concat(List.of(number)),
        lambda items, number: List.of(number).concat(items),
        lambda items, number: items.append(number) if number % 2 else items.prepend(number),
    ],
    ids=["append", "prepend", "concat after", "concat before", "both ends"],
)
def test_growing_a_list_is_amortized_constant_time(step: Any) -> None:
    assert count_copies(step, 20_000) <= 4 * 20_000


def replace_newest(items: List, number: int) -> List:
    return items.tail().prepend(number)


def pop_two_push_two(items: List, number: int) -> List:
    return items.drop(2).prepend(number).prepend(number)


@pytest.mark.parametrize("step", [replace_newest, pop_two_push_two])
def test_long_stacks_are_not_copied(step: Any) -> None:
    stack = List.from_iterable(range(5_000))
    versions = []
    tracemalloc.start()
    try:
        for number in range(1_000):
            stack = step(stack, number)
            versions.append(stack)
        memory, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert memory < 1_000_000
    assert [items[0] for items in versions] == list(range(1_000))


def test_many_lists_share_a_long_tail() -> None:
    tail = List.from_iterable(range(5_000))
    tracemalloc.start()
    try:
        lists = [tail.prepend(number).prepend(-number) for number in range(1_000)]
        memory, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert memory < 1_000_000
    assert [items.take(3).to_python() for items in lists] == [[-n, n, 0] for n in range(1_000)]


def _retained_bytes(step: Any, size: int) -> int:
    """Return the memory that `size` steps on a list of `size` items retain in their results."""
    versions = [List.from_iterable(range(size))] * 2
    tracemalloc.start()
    try:
        for number in range(size):
            versions.append(step(versions, number * 7919 % (size - 1)))
        return tracemalloc.get_traced_memory()[0]
    finally:
        tracemalloc.stop()


def _prepend_to_previous_version(versions: list[List], number: int) -> List:
    longer = versions[-1].append(number)
    versions.append(versions[-1].prepend(number))
    return longer


SHARED_UPDATES = {
    "set on the newest": lambda v, n: v[-1].with_item(n, -n),
    "set on the original": lambda v, n: v[0].with_item(n, -n),
    "set on a new tail": lambda v, n: v[0].tail().with_item(n, -n),
    "set on two versions in turn": lambda v, n: v[-2].with_item(n, -n),
    "set between growth": lambda v, n: v[-1].append(n).with_item(n, v[-1][n]).prepend(n),
    "append to the original": lambda v, n: v[0].append(n),
    "append after set": lambda v, n: v[0].with_item(n, -n).append(n),
    "append to a new suffix": lambda v, n: v[0].drop(len(v[0]) * 4 // 5).append(n),
    "prepend to the original": lambda v, n: v[0].prepend(n),
    "prepend to a new suffix": lambda v, n: v[0].drop(len(v[0]) * 4 // 5).prepend(-n),
    "prepend to the previous version": _prepend_to_previous_version,
    "concat after the original": lambda v, n: v[0].concat(List.of(n, n)),
    "concat before the original": lambda v, n: List.of(n, n).concat(v[0]),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", SHARED_UPDATES)
def test_updates_of_a_shared_list_do_not_copy_it(name: str) -> None:
    # If each step copied the list, the ratio would be 16.
    step = SHARED_UPDATES[name]
    assert _retained_bytes(step, 2_000) < 8 * _retained_bytes(step, 500)


def test_a_long_queue_on_an_overlay_releases_its_old_items() -> None:
    items = List.from_iterable(range(500)).with_item(0, 0)
    for number in range(10_000):
        items = items.append(number).tail()
    assert items.start < 2_000
    assert items.to_python() == list(range(9_500, 10_000))


def test_comparing_lists_of_different_lengths_copies_nothing() -> None:
    long = List.from_iterable(range(100_000))
    tracemalloc.start()
    try:
        assert long != EMPTY_LIST
        assert long != long.tail()
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak < 10_000


def test_two_prepends_to_one_version_are_independent() -> None:
    base = List.of(2).prepend(1)
    one = base.prepend(0)
    other = base.prepend(9)
    assert (list(base), list(one), list(other)) == ([1, 2], [0, 1, 2], [9, 1, 2])
    assert list(List.of(7, 8).concat(base)) == [7, 8, 1, 2]


def test_tails_share_the_buffer() -> None:
    items = List.from_iterable(range(100_000))
    rest = items
    while rest:
        assert rest.items is items.items
        rest = rest.tail()
    assert len(items) == 100_000


def test_list_used_as_a_queue_releases_removed_items() -> None:
    items = List.of(*range(10))
    for number in range(10_000):
        items = items.append(number).tail()
        assert len(items.items) < 200
    assert len(items) == 10


def test_queue_releases_removed_items() -> None:
    queue = Queue()
    past = []
    for _ in range(500):
        thing = Thing()
        past.append(weakref.ref(thing))
        queue = queue.push(thing)
        if len(queue) > 3:
            queue = queue.rest()
    del thing
    gc.collect()
    assert sum(reference() is not None for reference in past) < 200


def test_iteration_does_not_see_items_added_during_the_loop() -> None:
    items = List.of(1, 2)
    longer = items
    for item in items:
        longer = longer.append(item)
    assert list(longer) == [1, 2, 1, 2]
    mapping = Map.from_pairs([(1, 1), (2, 2)])
    bigger = mapping
    for key, value in mapping.pairs():
        bigger = bigger.put(key + 10, value).put(key, 0)
    assert bigger.pairs() == [(1, 0), (2, 0), (11, 1), (12, 2)]
    assert mapping.pairs() == [(1, 1), (2, 2)]


def test_list_indexing_take_drop_and_membership() -> None:
    items = List.of("a", "b", "c")
    assert (items[0], items[2], items[1]) == ("a", "c", "b")
    assert list(items.take(2)) == ["a", "b"]
    assert list(items.take(-1)) == []
    # A small `take` returns a copy, because the caller may update it in place.
    assert items.take(9) == items
    assert items.take(9).items is not items.items
    assert items.take(99) is items
    assert list(items.drop(2)) == ["c"]
    assert list(items.drop(9)) == []
    assert items.drop(-1) is items
    assert "b" in items
    assert "b" not in items.drop(2)
    with pytest.raises(IndexError):
        items[3]
    with pytest.raises(IndexError):
        items.take(1)[1]


def test_collections_support_python_protocols() -> None:
    items = List.of("a", "b", "c").drop(1)
    assert (items[-1], items[-2], items[1:], items[::-1]) == ("c", "b", ["c"], ["c", "b"])
    with pytest.raises(IndexError):
        # This element is in the shared buffer, but outside this list.
        items[-3]
    assert items == ["b", "c"]
    assert items == ["b", "c"]
    assert items != ["b"]
    nested = Map().put("a", List.of(1))
    assert nested == {"a": [1]}
    assert nested != {"a": [2]}
    assert (nested.get("b"), list(nested)) == (None, ["a"])
    with pytest.raises(KeyError):
        nested["b"]
    assert Set.from_iterable([1, 2]) == {2, 1}
    for value in (items, nested, Set.from_iterable([1, 2])):
        assert (
            copy.copy(value) == copy.deepcopy(value) == pickle.loads(pickle.dumps(value)) == value
        )


def test_map_preserves_insertion_order() -> None:
    entries = Map().put("b", 1).put("a", 2)
    assert entries.put("b", 3).pairs() == [("b", 3), ("a", 2)]
    assert entries.delete("b").put("b", 4).pairs() == [("a", 2), ("b", 4)]
    assert entries.pairs() == [("b", 1), ("a", 2)]
    assert entries.delete("none") is entries
    assert entries.delete("b").delete("a").put("c", 1).pairs() == [("c", 1)]


def test_map_versions_can_be_read_alternately() -> None:
    versions = [Map()]
    for number in range(200):
        versions.append(versions[-1].put(number % 50, number))
    for step in (1, 7, 60, 199):
        for index in range(0, 201, step):
            assert versions[index].get(49, None) == next(
                (n for n in range(index - 1, -1, -1) if n % 50 == 49), None
            )
            assert len(versions[index]) == min(index, 50)
            assert len(versions[200]) == 50


def _has_entries(version: Map) -> bool:
    return version.entries is not None


def test_alternately_read_map_versions_get_separate_stores() -> None:
    old = Map.from_pairs((number, 0) for number in range(1000))
    new = old
    for number in range(500):
        new = new.put(number, 1)
    for _ in range(10):
        assert old.get(0) == 0
        assert new.get(0) == 1
    assert _has_entries(old) and _has_entries(new)


def test_old_map_retains_memory_proportional_to_its_size() -> None:
    first = Map.from_pairs([(1, 0), (2, 0)])
    newest = first
    past = []
    for number in range(10_000):
        thing = Thing()
        past.append(weakref.ref(thing))
        newest = newest.put(number % 2 + 1, thing)
    del thing
    gc.collect()
    assert sum(reference() is not None for reference in past) < 300
    assert first.pairs() == [(1, 0), (2, 0)]


def test_empty_map_does_not_retain_later_entries() -> None:
    empty = Map()
    thing = Thing()
    alive = weakref.ref(thing)
    entries = empty.put(1, thing)
    del thing, entries
    gc.collect()
    assert alive() is None
    assert len(empty) == 0


def test_long_chain_of_map_versions_can_be_freed() -> None:
    first = Map().put(-1, 0)
    newest = first
    for number in range(200_000):
        newest = newest.put(number, number)
    assert len(first) == 1
    assert len(newest) == 200_001
    del first, newest


def test_deleting_many_keys_is_not_quadratic() -> None:
    entries = Map.from_pairs((number, number) for number in range(50_000))
    for number in range(49_999):
        entries = entries.delete(number)
    assert entries.pairs() == [(49_999, 49_999)]
    assert sys.getsizeof(entries.own_entries()) < 5_000


def test_iteration_compacts_a_dict_emptied_in_place() -> None:
    entries = Map(dict.fromkeys(range(50_000), 0))
    for number in range(49_998):
        entries = entries.delete_in_place(number)
    assert entries.keys() == [49_998, 49_999]
    assert sys.getsizeof(entries.own_entries()) < 5_000


def test_nan_keys_are_never_equal() -> None:
    entries = Map().put(math.nan, 1).put(math.nan, 2)
    assert len(entries) == 2
    assert math.nan not in entries
    assert entries.get(math.nan, "absent") == "absent"
    assert entries.keys()[0] not in entries
    assert entries.delete(math.nan) is entries
    assert len(Map.from_pairs([(math.nan, 1), (math.nan, 2)])) == 2
    assert len(Set.from_iterable([math.nan, math.nan, 0.0, -0.0])) == 3


def test_iterator_copies_entries_lazily() -> None:
    entries = Map.from_pairs((n, n) for n in range(10_000))
    cursor = entries.items()
    assert [next(cursor) for _ in range(100)] == [(n, n) for n in range(100)]
    del entries.own_entries()[5_000]  # after the part copied so far
    assert len(list(cursor)) == 9_899
    elements = Set.from_iterable(range(10_000))
    first = elements.iterate_keys()
    assert next(first) == 0
    grown = elements.add(-1)
    assert list(first) == list(range(1, 10_000))
    assert list(grown.iterate_keys()) == [*range(10_000), -1]


def test_merge_does_not_combine_nan_keys() -> None:
    floats = Map.from_pairs([(math.nan, 1), (0.0, 2)])
    merged = floats.merge(Map.from_pairs([(-0.0, 3), (1.0, 4)]))
    assert repr(merged.pairs()) == "[(nan, 1), (0.0, 3), (1.0, 4)]"
    assert floats.merge(floats).values() == [1, 2, 1]


def test_merge_with_a_large_map_builds_a_new_store() -> None:
    large = Map.from_pairs((n, n) for n in range(1000))
    merged = Map.from_pairs([(5, 0), (-1, 0)]).merge(large)
    assert merged.keys() == [5, -1, *(n for n in range(1000) if n != 5)]
    assert merged.get(5) == 5
    # The input is unchanged.
    assert large.keys() == list(range(1000))
    assert merged._undo_log is None


def test_set_operations_preserve_order() -> None:
    one = Set.from_iterable([5, 6, 7])
    assert one.union(Set.from_iterable([8, 6, 4])).to_python() == [5, 6, 7, 8, 4]
    assert one.intersection(Set.from_iterable([7, 5])).to_python() == [5, 7]
    assert one.difference(Set.from_iterable([6])).to_python() == [5, 7]
    assert one.add(6) is one
    assert one.remove(9) is one
    assert one.remove(5).add(5).to_python() == [6, 7, 5]


def test_range_is_lazy() -> None:
    numbers = Range(0, 1 << 62)
    assert numbers.size() == 1 << 62
    assert 5 in numbers
    assert next(iter(numbers)) == 0
    assert Range(5, 2).size() == 0
    assert not Range(5, 2)
    assert Range(2, 5).to_list() == List.of(2, 3, 4)


class _CustomEq:
    """A stand-in for a type with a user-defined `impl Eq`."""

    mesh_pairs = None

    def __init__(self, number: int) -> None:
        self.number = number

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _CustomEq) and self.number == other.number

    def __hash__(self) -> int:
        return self.number % 4


@pytest.fixture
def own_equality() -> Iterator[None]:
    before = set(OWN_EQUALITY)
    OWN_EQUALITY.add(_CustomEq)
    yield
    OWN_EQUALITY.clear()
    OWN_EQUALITY.update(before)


def _numbers(entries: Map) -> list[tuple[int, object]]:
    return [(key.number, value) for key, value in entries.pairs()]


def test_map_created_before_the_first_eq_impl_still_works(own_equality: None) -> None:
    OWN_EQUALITY.clear()
    old = Map.from_pairs([(_CustomEq(1), "a"), (_CustomEq(5), "b")])
    newer = old.put(_CustomEq(2), "c")
    OWN_EQUALITY.add(_CustomEq)
    assert (old.get(_CustomEq(5)), newer.get(_CustomEq(2)), _CustomEq(2) in old) == (
        "b",
        "c",
        False,
    )
    assert _numbers(old.put(_CustomEq(9), "d")) == [(1, "a"), (5, "b"), (9, "d")]
    assert _numbers(old.put(_CustomEq(1), "d")) == [(1, "d"), (5, "b")]
    assert _numbers(newer.delete(_CustomEq(5))) == [(1, "a"), (2, "c")]
    assert _numbers(old.merge(newer)) == [(1, "a"), (5, "b"), (2, "c")]
    assert _numbers(old) == [(1, "a"), (5, "b")]


def test_map_supports_keys_of_mixed_types(own_equality: None) -> None:
    # The type checker rejects such a map, but an untyped message can contain one.
    keys = [1, _CustomEq(1), "x", (1, _CustomEq(1)), (1, 2), _CustomEq(5), 5]
    entries = Map.from_pairs((key, index) for index, key in enumerate(keys))
    grown = Map()
    for index, key in enumerate(keys):
        grown = grown.put(key, index)
    for table in (entries, grown):
        again = [1, _CustomEq(1), "x", (1, _CustomEq(1)), (1, 2), _CustomEq(5), 5]
        assert [table.get(key) for key in again] == list(range(7))
        assert len(table.delete(5).delete(_CustomEq(1)).put(5, 0)) == 6
        assert table.get(9, None) is None and _CustomEq(9) not in table
    assert entries == grown


@pytest.mark.slow
def test_random_updates_with_user_defined_equality_match_the_model(own_equality: None) -> None:
    choose = random.Random(1)
    versions: list[tuple[Map, dict[int, int]]] = [(Map(), {})]
    for value in range(6000):
        entries, model = choose.choice(versions[-4:] if choose.random() < 0.9 else versions)
        number = choose.randrange(40)
        if choose.random() < 0.4:
            versions.append(
                (entries.delete(_CustomEq(number)), {k: v for k, v in model.items() if k != number})
            )
        else:
            versions.append((entries.put(_CustomEq(number), value), {**model, number: value}))
        if len(versions) > 200:
            del versions[choose.randrange(190)]
        entries, model = choose.choice(versions)
        assert _numbers(entries) == list(model.items())
        assert entries.get(_CustomEq(number), None) == model.get(number)


def test_prefixes_of_different_lengths_do_not_overwrite_each_other() -> None:
    tail = EMPTY_LIST
    for number in range(100):
        tail = tail.prepend(number)
    short = tail.prepend("a")
    long = EMPTY_LIST.append("b").append("c").concat(tail)
    assert list(short) == ["a", *tail]
    assert list(long) == ["b", "c", *tail]
