"""Model-based tests of `List`, `Map` and `Set` against Python's list and dict.

Old versions are rechecked after later updates.
"""

import pickle
from collections.abc import Iterator

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule, run_state_machine_as_test

from meshrt.std.list_search import index_in
from meshrt.values import EMPTY_LIST, List, Map, Set, equal, hash_value, order
from tests.properties.nested_values import to_mesh
from tests.support.tiers import examples


@pytest.fixture(scope="module", autouse=True)
def small_collections() -> Iterator[None]:
    """Lower the size thresholds so that small collections take the code paths of large ones."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("meshrt.values.collections.list._SHORT", 2)
        patch.setattr("meshrt.values.collections.list_overlay._BITS", 1)
        patch.setattr("meshrt.values.collections.list_overlay._WIDTH", 2)
        patch.setattr("meshrt.values.collections.list_overlay._MASK", 1)
        patch.setattr("meshrt.values.collections.persistent_dict._FIRST_CHUNK", 1)
        patch.setattr("meshrt.values.collections.persistent_dict._LARGE_CHUNK", 4)
        patch.setattr("meshrt.values.collections.persistent_dict._SMALL", 2)
        yield


keys = st.integers(0, 12)
at = st.integers(0, 1 << 20)


class ListVersions(RuleBasedStateMachine):
    """Every list version created so far, each paired with a Python list as its model.

    Reading a version may change its representation, so the full check runs only at the end.
    """

    def __init__(self) -> None:
        super().__init__()
        self.versions: list[tuple[List, list[int]]] = [(EMPTY_LIST, [])]

    def pick(self, position: int) -> tuple[List, list[int]]:
        # Prefer recent versions, as real programs do.
        recent = self.versions[-3:] if position % 3 else self.versions
        return recent[position % len(recent)]

    @rule(position=at, item=keys)
    def append(self, position: int, item: int) -> None:
        items, model = self.pick(position)
        self.versions.append((items.append(item), [*model, item]))

    @rule(position=at, item=keys)
    def prepend(self, position: int, item: int) -> None:
        items, model = self.pick(position)
        self.versions.append((items.prepend(item), [item, *model]))

    @rule(position=at, other=at)
    def concat(self, position: int, other: int) -> None:
        items, model = self.pick(position)
        more, more_model = self.pick(other)
        if len(model) + len(more_model) < 300:
            self.versions.append((items.concat(more), model + more_model))

    @rule(position=at, more=st.lists(keys, max_size=9))
    def built(self, position: int, more: list[int]) -> None:
        items, model = self.pick(position)
        self.versions.append((items.concat(List.of(*more)), model + more))
        self.versions.append((List.of(*more).concat(items), more + model))

    @rule(position=at)
    def tail(self, position: int) -> None:
        items, model = self.pick(position)
        if model:
            assert items[0] == model[0]
            self.versions.append((items.tail(), model[1:]))

    @rule(position=at, popped=st.integers(1, 4), pushed=st.lists(keys, min_size=1, max_size=4))
    def stack(self, position: int, popped: int, pushed: list[int]) -> None:
        """Pop some elements and push others, recording every intermediate version."""
        items, model = self.pick(position)
        for _ in range(min(popped, len(model))):
            items, model = items.tail(), model[1:]
            self.versions.append((items, model))
        for item in pushed:
            items, model = List.of(item).concat(items), [item, *model]
            self.versions.append((items, model))

    @rule(position=at, item=keys)
    def newest_replaced(self, position: int, item: int) -> None:
        items, model = self.pick(position)
        if model:
            items = items.drop(1).prepend(item)
            self.versions.append((items, [item, *model[1:]]))
            self.versions.append((items.append(item), [item, *model[1:], item]))

    @rule(position=at, count=st.integers(1, 30))
    def read_as_emitted(self, position: int, count: int) -> None:
        """Read a prefix of the list by buffer index, as generated code does."""
        items, model = self.pick(position)
        found = [items.items[at] for at in range(items.start, items.stop)[:count]]
        assert found == model[:count]
        assert [item for item, _ in zip(items, range(count), strict=False)] == model[:count]

    @rule(position=at, index=keys, item=keys)
    def replaced(self, position: int, index: int, item: int) -> None:
        items, model = self.pick(position)
        if index < len(model):
            mine = items.with_item(index, item)
            self.versions.append((mine, [*model[:index], item, *model[index + 1 :]]))

    @rule(position=at, count=st.integers(-1, 20))
    def take_and_drop(self, position: int, count: int) -> None:
        items, model = self.pick(position)
        self.versions.append((items.take(count), model[: max(count, 0)]))
        self.versions.append((items.drop(count), model[max(count, 0) :]))

    @rule(position=at)
    def read(self, position: int) -> None:
        items, model = self.pick(position)
        assert items.to_python() == model
        assert list(items) == model

    @invariant()
    def lengths(self) -> None:
        for items, model in self.versions:
            assert len(items) == len(model)

    def teardown(self) -> None:
        for items, model in self.versions:
            assert items.to_python() == model
            assert list(items) == model
            again = List.from_iterable(model)
            assert items == again
            assert hash(items) == hash(again)
            assert hash_value(items) == hash_value(again)


class MapVersions(RuleBasedStateMachine):
    """Every map version created so far, each paired with a dict as its model.

    Reading a version reroots the shared store, so the full check runs only at the end, and not in
    creation order.
    """

    def __init__(self) -> None:
        super().__init__()
        self.versions: list[tuple[Map, dict[int, int]]] = [(Map(), {})]
        self.cursors: list[tuple[Iterator[tuple[int, int]], list[tuple[int, int]]]] = []

    def pick(self, position: int) -> tuple[Map, dict[int, int]]:
        recent = self.versions[-3:] if position % 4 else self.versions
        return recent[position % len(recent)]

    @rule(position=at, key=keys, value=keys)
    def put(self, position: int, key: int, value: int) -> None:
        entries, model = self.pick(position)
        self.versions.append((entries.put(key, value), {**model, key: value}))

    @rule(position=at, key=keys)
    def delete(self, position: int, key: int) -> None:
        entries, model = self.pick(position)
        rest = {other: value for other, value in model.items() if other != key}
        self.versions.append((entries.delete(key), rest))

    @rule(position=at, other=at)
    def merge(self, position: int, other: int) -> None:
        entries, model = self.pick(position)
        more, more_model = self.pick(other)
        self.versions.append((entries.merge(more), {**model, **more_model}))

    @rule(position=at, key=keys)
    def read(self, position: int, key: int) -> None:
        entries, model = self.pick(position)
        assert entries.get(key, None) == model.get(key)
        assert (key in entries) == (key in model)
        assert len(entries) == len(model)
        assert entries.keys() == list(model)

    @rule(position=at)
    def start_iteration(self, position: int) -> None:
        entries, model = self.pick(position)
        self.cursors.append((entries.items(), list(model.items())))

    @rule(position=at, count=st.integers(1, 5))
    def advance_iteration(self, position: int, count: int) -> None:
        """Advance an iterator, which must be unaffected by updates since it was created."""
        if self.cursors:
            cursor, left = self.cursors[position % len(self.cursors)]
            for _ in range(count):
                assert next(cursor, None) == (left.pop(0) if left else None)

    def teardown(self) -> None:
        for cursor, left in self.cursors[::2]:
            assert list(cursor) == left
        shuffled = self.versions[::3] + self.versions[1::3][::-1] + self.versions[2::3]
        for entries, model in shuffled:
            assert list(entries.iterate_keys()) == list(model)
            assert entries.pairs() == list(model.items())
            assert entries.values() == list(model.values())
            assert entries == Map.from_pairs(model.items())


@pytest.mark.slow
def test_lists_are_persistent() -> None:
    run_state_machine_as_test(
        ListVersions, settings=settings(max_examples=examples(60), stateful_step_count=40)
    )


stack_steps = st.lists(
    st.tuples(st.integers(0, 5), st.integers(0, 3), st.lists(keys, max_size=3), st.integers(0, 9)),
    min_size=20,
    max_size=80,
)


@pytest.mark.slow
@given(stack_steps)
def test_stacks_with_shared_tails_stay_unchanged(
    steps: list[tuple[int, int, list[int], int]],
) -> None:
    versions = [(List.from_iterable(range(20)), list(range(20)))]
    for ago, popped, pushed, read_count in steps:
        items, model = versions[-1 - ago % len(versions)]
        items, model = items.drop(popped), model[popped:]
        for item in pushed:
            items, model = items.prepend(item), [item, *model]
        if read_count == 9:
            items, model = items.append(ago), [*model, ago]
        # Read by buffer index, as generated code does.
        found = [items.items[at] for at in range(items.start, items.stop)[:read_count]]
        assert found == model[:read_count]
        assert items.take(read_count).to_python() == model[:read_count]
        versions.append((items, model))
    for items, model in versions:
        assert list(items) == model
        assert items.to_python() == model


@pytest.mark.slow
@settings(max_examples=examples(60))
@given(st.lists(st.tuples(st.integers(0, 7), at, at), min_size=30, max_size=150))
def test_updates_of_long_lists_leave_all_versions_unchanged(
    steps: list[tuple[int, int, int]],
) -> None:
    versions = [(List.from_iterable(range(60)), list(range(60)))]
    for item, (operation, position, index) in enumerate(steps, 100):
        items, model = versions[-1 if position % 3 else position % len(versions)]
        more = [item + 1000 * n for n in range(index % 7)]
        if operation == 0:
            items, model = items.append(item), [*model, item]
        elif operation == 1:
            items, model = items.prepend(item), [item, *model]
        elif operation == 2:
            items, model = items.concat(List.of(*more)), model + more
        elif operation == 3:
            items, model = List.of(*more).concat(items), more + model
        elif operation == 4:
            items, model = items.drop(len(more)), model[len(more) :]
        elif model:
            index %= len(model)
            items, model = items.with_item(index, item), [*model[:index], item, *model[index + 1 :]]
            assert index_in(items, item) == index
            assert items.between(index, index + 5).to_python() == model[index : index + 5]
        versions.append((items, model))
    for items, model in versions:
        assert [items.items[slot] for slot in range(items.start, items.stop)] == model
        assert list(items) == items.to_python() == model
        assert index_in(items, -1) == -1
    items, model = versions[-1]
    assert pickle.loads(pickle.dumps(items)).items == model


@given(st.lists(st.tuples(st.integers(0, 6), st.integers(0, 200)), max_size=60))
def test_in_place_operations_keep_a_python_list_as_the_buffer(steps: list[tuple[int, int]]) -> None:
    items, model = List.from_iterable(range(300)), list(range(300))
    for item, (operation, count) in enumerate(steps, 1000):
        more = list(range(count))
        if operation == 0:
            items, model = items.append_in_place(item), [*model, item]
        elif operation == 1:
            items, model = items.prepend_in_place(item), [item, *model]
        elif operation == 2:
            items, model = items.concat_in_place(List.of(*more)), model + more
        elif operation == 3:
            other = List.from_iterable([-1, *more]).with_item(0, item)
            items, model = items.concat_in_place(other), [*model, item, *more]
        elif operation == 4:
            items, model = items.drop_in_place(count), model[count:]
        elif operation == 5 and model:
            items, model = items.tail_in_place(), model[1:]
        elif count < len(model):
            items, model[count] = items.with_item_in_place(count, item), item
        assert items.items.__class__ is list
        assert items.items[items.start :] == items.to_python() == model
    assert (EMPTY_LIST.items, EMPTY_LIST.start, EMPTY_LIST.stop) == ([], 0, 0)


@pytest.mark.slow
def test_maps_are_persistent() -> None:
    run_state_machine_as_test(
        MapVersions, settings=settings(max_examples=examples(60), stateful_step_count=150)
    )


@pytest.mark.slow
@settings(max_examples=examples(30))
@given(st.lists(st.tuples(st.booleans(), keys), min_size=100, max_size=600), st.randoms())
def test_map_versions_over_many_epochs(changes: list[tuple[bool, int]], random: object) -> None:
    entries = Map()
    model: dict[int, int] = {}
    versions: list[tuple[Map, dict[int, int]]] = []
    for number, (deleted, key) in enumerate(changes):
        if deleted:
            entries = entries.delete(key)
            model = {other: value for other, value in model.items() if other != key}
        else:
            entries = entries.put(key, number)
            model = {**model, key: number}
        versions.append((entries, model))
    random.shuffle(versions)  # type: ignore[attr-defined]
    for version, expected in versions:
        assert version.pairs() == list(expected.items())


@given(st.lists(keys), st.lists(keys), keys)
def test_set_operations_match_python(one: list[int], two: list[int], item: int) -> None:
    a, b = Set.from_iterable(one), Set.from_iterable(two)
    model_a, model_b = dict.fromkeys(one), dict.fromkeys(two)
    assert a.to_python() == list(model_a)
    assert a.add(item).to_python() == list({**model_a, item: None})
    assert a.remove(item).to_python() == [x for x in model_a if x != item]
    assert a.union(b).to_python() == list({**model_a, **model_b})
    assert a.intersection(b).to_python() == [x for x in model_a if x in model_b]
    assert a.difference(b).to_python() == [x for x in model_a if x not in model_b]
    assert (a == b) == (set(one) == set(two))
    assert a.to_python() == list(model_a)


nested = st.recursive(
    st.integers(0, 3) | st.sampled_from(["", "a", "b"]),
    lambda inner: st.lists(inner, max_size=3) | st.tuples(inner, inner),
    max_leaves=8,
)


@given(nested, nested)
def test_equality_agrees_with_python(a: object, b: object) -> None:
    mesh_a, mesh_b = to_mesh(a), to_mesh(b)
    assert equal(mesh_a, mesh_b) == (a == b)
    assert equal(mesh_a, to_mesh(a))
    if a == b:
        assert hash(mesh_a) == hash(mesh_b)


lists_of_pairs = st.lists(st.tuples(keys, st.lists(keys, max_size=3)), max_size=4)


@given(lists_of_pairs, lists_of_pairs)
def test_order_agrees_with_python(
    a: list[tuple[int, list[int]]], b: list[tuple[int, list[int]]]
) -> None:
    expected = (a > b) - (a < b)
    assert order(to_mesh(a), to_mesh(b)) == expected
