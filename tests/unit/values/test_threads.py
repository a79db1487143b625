"""Values under deterministic interleavings, with a switch between any two bytecodes."""

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import count, islice
from random import Random
from threading import Semaphore
from typing import Any

import pytest

from meshrt.values import Atom, List, Map
from meshrt.values.collections import dict_versions
from meshrt.values.collections.undo_log import ABSENT, UndoLog
from tests.support.shared_collections import HISTORIES, ComputedKey, NativeKey, computed_keys
from tests.support.tiers import examples, slow

Action = Callable[[], Any]


@pytest.fixture(autouse=True)
def _without_waits(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(dict_versions, "sleep", lambda _seconds: None)
    monkeypatch.setattr(dict_versions, "_MAX_WAITS", 1)
    with computed_keys():
        yield


def traced(action: Action, hook: Action) -> Any:
    """Return `action()`, and call `hook` before each of its bytecodes."""

    def trace(frame: Any, event: str, _argument: object) -> Any:
        frame.f_trace_opcodes = True
        if event == "opcode":
            hook()
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        return action()
    finally:
        sys.settrace(before)


def interrupted(action: Action, other: Action, point: int) -> tuple[Any, Any] | None:
    """Run `other` before bytecode number `point` of `action`, as a signal handler might.

    Return both results, or None if the action finished before that point.
    """
    points, results = count(), []
    result = traced(action, lambda: next(points) == point and results.append(other()))
    return (result, results[0]) if results else None


def each_interruption(prepare: Callable[[], tuple[Action, Action]]) -> Iterator[tuple[Any, Any]]:
    """Yield the results of two new actions for each point at which the second can interrupt."""
    for point in count():
        results = interrupted(*prepare(), point)
        if results is None:
            assert point > 10
            return
        yield results


def interleave(actions: list[Action], random: Random) -> None:
    """Run each action in a thread. Only one runs at a time, and `random` decides the switches."""
    turns = [Semaphore(0) for _ in actions]
    running = turns.copy()
    switch_rate = random.choice([0.003, 0.02, 0.1])

    def run(action: Action, turn: Semaphore) -> None:
        def maybe_switch() -> None:
            if random.random() < switch_rate:
                random.choice(running).release()
                turn.acquire()

        turn.acquire()
        try:
            traced(action, maybe_switch)
        finally:
            running.remove(turn)
            if running:
                running[0].release()

    turns[0].release()
    with ThreadPoolExecutor(len(actions)) as pool:
        list(pool.map(run, actions, turns))


@pytest.mark.slow
@pytest.mark.parametrize("name", HISTORIES)
def test_versions_are_immutable_in_random_interleavings(name: str) -> None:
    def work(history: Any, random: Random) -> None:
        for _ in range(8):
            history.step(random)

    for seed in range(examples(40)):
        history = HISTORIES[name]()
        interleave([partial(work, history, Random(3 * seed + n)) for n in range(3)], Random(seed))
        history.check_all()


# Each operation has the same effect on a `List` and on a Python list.
GROWTH: dict[str, tuple[Callable[[List, str], List], Callable[[list[Any], str], list[Any]]]] = {
    "append": (List.append, lambda items, x: [*items, x]),
    "prepend": (List.prepend, lambda items, x: [x, *items]),
    "suffix": (lambda items, x: items.concat(List.of(x, x)), lambda items, x: [*items, x, x]),
    # `concat` takes this path only for a list that is over four times as long as its prefix.
    "prefix": (lambda items, x: items._with_prefix([x, x]), lambda items, x: [x, x, *items]),
}


@pytest.mark.parametrize("second", GROWTH)
@pytest.mark.parametrize("first", GROWTH)
def test_only_one_list_gets_a_free_slot(first: str, second: str) -> None:
    def prepare() -> tuple[Action, Action]:
        shared = List.of(2, 3).prepend(1)
        return partial(GROWTH[first][0], shared, "a"), partial(GROWTH[second][0], shared, "b")

    expected = GROWTH[first][1]([1, 2, 3], "a"), GROWTH[second][1]([1, 2, 3], "b")
    for one, other in each_interruption(prepare):
        assert (one.to_python(), other.to_python()) == expected


PAIRS = [(n, n) for n in range(14)]
# Each action returns a map or pairs. `new` is `old` without its first key.
USES: dict[str, tuple[Callable[[Map, Map], Any], list[tuple[int, int]]]] = {
    "put": (lambda _, new: new.put(20, 0), [*PAIRS[1:], (20, 0)]),
    "delete": (lambda _, new: new.delete(1), PAIRS[2:]),
    "read": (lambda _, new: new.pairs(), PAIRS[1:]),
    "put_in_old": (lambda old, _: old.put(21, 0), [*PAIRS, (21, 0)]),
    "read_old": (lambda old, _: old.pairs(), PAIRS),
}


@pytest.mark.parametrize("second", ["put", "read_old", *slow("delete", "read", "put_in_old")])
@pytest.mark.parametrize("first", USES)
def test_map_can_be_used_in_the_middle_of_another_use(first: str, second: str) -> None:
    versions: list[Map] = []

    def prepare() -> tuple[Action, Action]:
        old = Map(dict(PAIRS))
        versions[:] = old, old.delete(0)
        return partial(USES[first][0], *versions), partial(USES[second][0], *versions)

    for results in each_interruption(prepare):
        found = [each if isinstance(each, list) else each.pairs() for each in (*results, *versions)]
        assert found == [USES[first][1], USES[second][1], PAIRS, PAIRS[1:]]


def test_old_version_is_read_while_it_separates_from_the_owner() -> None:
    versions: list[Map] = []

    def prepare() -> tuple[Action, Action]:
        old = Map(dict(PAIRS))
        middle = new = old.put(0, -1)
        # The path is so long that `middle` gets a copy instead of the shared dict.
        for number in range(60):
            new = new.put(1, number)
        versions[:] = old, middle, new
        return partial(old.get, 0), partial(middle.get, 0)

    # The first points are in the search for the owner.
    for results in islice(each_interruption(prepare), 100):
        assert results == (0, -1)
        assert [version.values()[:2] for version in versions] == [[0, 1], [-1, 1], [-1, 59]]


@pytest.mark.parametrize("is_copied", [False, True], ids=["in_order", "copy"])
def test_unsorted_version_is_read_while_it_is_sorted(is_copied: bool) -> None:
    def read(table: Map) -> list[Any]:
        if is_copied:
            entries, undo_log = table._copy()
            return [*undo_log.ordered_copy(entries).items()]
        return table.pairs()

    def prepare() -> tuple[Action, Action]:
        table = Map(dict(PAIRS))
        table.delete(0)
        table.get(0)  # Puts the key back at the end of the dict.
        return partial(read, table), table.pairs

    assert all(results == (PAIRS, PAIRS) for results in each_interruption(prepare))


def test_reader_keeps_its_dict_and_the_writer_copies_only_once() -> None:
    constant = Map(dict(PAIRS))
    being_read = constant.entries
    copy = id(constant.put(20, 0).entries)
    assert being_read == dict(PAIRS)
    assert {id(constant.put(20, n).entries) for n in range(5)} == {copy}


def test_updates_without_a_reader_keep_one_dict() -> None:
    old = Map({n: n for n in range(1000)})
    shared = id(old.entries)
    cursor = old.items()
    next(cursor)
    assert id(old.put(-1, 0).put(-2, 0).delete(3).entries) == shared
    assert id(old.own_entries()) == shared


def test_copy_survives_a_write_during_a_comparison_of_keys() -> None:
    class Key(NativeKey):
        __hash__ = NativeKey.__hash__

        def __eq__(self, other: object) -> bool:
            if writes:
                entries[writes.pop()] = 0
            return self is other

    writes: list[int] = []
    # Python compares colliding keys when it copies a dict with many deleted entries.
    entries = dict.fromkeys([Key(0), Key(1), *range(10, 20)], 0)
    for number in range(10, 20):
        del entries[number]
    writes.append(99)
    assert len(UndoLog().copy(entries)[0]) == 3


def test_copy_survives_the_numbering_of_keys_after_a_write() -> None:
    def prepare() -> tuple[Action, Action]:
        entries, undo_log = dict(PAIRS), UndoLog()

        def write_and_number() -> None:
            undo_log.apply(entries, 13, ABSENT)
            undo_log.record_order(entries)

        return partial(undo_log.copy, entries), write_and_number

    for (entries, undo_log), _ in each_interruption(prepare):
        assert undo_log.places is None or undo_log.listed == list(entries)


def test_computed_key_can_be_added_while_another_thread_lists_the_tokens() -> None:
    def prepare() -> tuple[Action, Action]:
        table = Map.from_pairs([(ComputedKey(0), 0)])
        return partial(table.with_values, [1]), partial(table.put, ComputedKey(9), 9)

    for one, other in each_interruption(prepare):
        assert (one.values(), other.get(ComputedKey(9))) == ([1], 9)


def test_two_threads_create_the_same_atom() -> None:
    names = (f"raced_{number}" for number in count())

    def prepare() -> tuple[Action, Action]:
        create = partial(Atom, next(names))
        return create, create

    assert all(one is other for one, other in each_interruption(prepare))


LIST_USES: dict[str, Callable[[list[List]], Any]] = {
    "write": lambda versions: versions[2].with_item(2, "c"),
    "write_old": lambda versions: versions[0].with_item(2, "c"),
    "read_oldest": lambda versions: versions[0].take(3),
    "read_middle": lambda versions: versions[1].take(3),
    "hold_newest": lambda versions: iter(versions[2]),
    # The writer's list is on the path from a version that is dropped at once.
    "read_and_drop": lambda versions: versions.pop(0).take(3),
}
LIST_RESULTS = {
    "write": ["a", "b", "c"],
    "write_old": [0, 1, "c"],
    "read_oldest": [0, 1, 2],
    "read_middle": ["a", 1, 2],
    "hold_newest": ["a", "b", 2],
    "read_and_drop": [0, 1, 2],
}


@pytest.mark.parametrize("second", LIST_USES)
@pytest.mark.parametrize("first", ["write", "read_oldest", "read_middle"])
def test_list_versions_that_move_one_buffer_stay_unchanged(first: str, second: str) -> None:
    later: list[List] = []

    def prepare() -> tuple[Action, Action]:
        oldest = List.from_iterable(range(200))
        later[:] = [middle := oldest.with_item(0, "a"), middle.with_item(1, "b")]
        own = [oldest if first == "read_oldest" else later[0], *later]
        return partial(LIST_USES[first], own), partial(LIST_USES[second], [oldest, *later])

    for results in each_interruption(prepare):
        found = [[*islice(items, 3)] for items in (*results, *reversed(later))]
        assert found == [LIST_RESULTS[first], LIST_RESULTS[second], ["a", "b", 2], ["a", 1, 2]]
