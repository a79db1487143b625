"""`List.with_item` writes into a buffer that is not shared, and old versions stay unchanged."""

import gc
from collections.abc import Callable
from random import Random
from typing import Any

import pytest

from meshrt.values import List
from meshrt.values.collections import list as lists
from meshrt.values.collections import list_versions
from meshrt.values.collections.list_overlay import differing_slots

SIZE = 1600


def numbers(size: int = SIZE) -> List:
    return List.from_iterable(range(size))


@pytest.fixture
def patches(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Record the slot of each write to an overlay."""
    slots: list[int] = []
    patch_slot = list_versions.patch_slot

    def counted(buffer: Any, slot: int, item: Any) -> Any:
        slots.append(slot)
        return patch_slot(buffer, slot, item)

    monkeypatch.setattr(lists, "patch_slot", counted)
    monkeypatch.setattr(list_versions, "patch_slot", counted)
    return slots


@pytest.mark.parametrize("size", [200, 2000, 20000])
def test_writes_copy_a_constant_number_of_slots_on_average(size: int, patches: list[int]) -> None:
    items, copies = numbers(size), 0
    for at in range(size):
        address = id(items.items)
        items = items.with_item(at, -at)
        copies += id(items.items) != address
    assert items.to_python() == [-at for at in range(size)]
    assert copies <= 16
    assert not patches


def test_aliased_rows_stop_using_overlays(patches: list[int]) -> None:
    row = numbers()
    rows = [row] * 3
    for at in range(SIZE):
        rows = [each.with_item(at, number) for number, each in enumerate(rows)]
        assert row.items[at] == at
    assert [each.to_python() for each in rows] == [[number] * SIZE for number in range(3)]
    assert len(patches) <= 3 * SIZE // 8


def test_old_version_takes_its_buffer_back_and_keeps_it(patches: list[int]) -> None:
    old = numbers()
    address = id(old.items)
    new = old.with_item(1, "a").with_item(900, "b").with_item(1, "c")
    assert old.items == [*range(SIZE)]
    assert id(old.items) == address
    assert differing_slots(old.items, new.items, 0, SIZE) == [1, 900]
    assert (new[1], new[900]) == ("c", "b")
    del new, patches[:]
    assert old.with_item(5, "d")[5] == "d"
    assert old[5] == 5
    assert patches == [5]


def test_list_that_is_compared_with_its_predecessor_keeps_its_base() -> None:
    old = numbers()
    for at in range(SIZE):
        new = old.with_item(at, "new")
        assert differing_slots(old.items, new.items, 0, SIZE) == [at]
        old = new


READERS: dict[str, Callable[[List], Any]] = {
    "iterator": iter,
    "buffer": lambda items: items.items,
    "view": lambda items: items.append("end"),
}


@pytest.mark.parametrize("reader", READERS)
def test_write_leaves_a_shared_buffer_unchanged(reader: str) -> None:
    old = numbers()
    held = READERS[reader](old)
    assert old.with_item(7, "new")[7] == "new"
    assert list(held)[:SIZE] == [*range(SIZE)]


@pytest.mark.parametrize("reader", READERS)
def test_restoring_leaves_a_shared_buffer_unchanged(reader: str) -> None:
    old = numbers()
    new = old.with_item(7, "new")
    held = READERS[reader](new)
    assert old.to_python() == [*range(SIZE)]
    assert list(held)[7] == new[7] == "new"


def test_old_version_retains_a_bounded_number_of_newer_ones() -> None:
    first = items = numbers()
    for at in range(10 * SIZE):
        items = items.with_item(at % SIZE, "new")
    count, version = 0, first
    while isinstance(version.link, tuple):
        count, version = count + 1, version.link[0]
    assert count == SIZE // 16
    assert first == numbers()


def test_version_at_the_end_of_a_chain_is_copied_only_once(patches: list[int]) -> None:
    items = numbers()
    while items.link:
        items = items.with_item(0, "new")
    for _ in range(10):
        items.with_item(1, "other")
    assert len(patches) == 9


@pytest.mark.parametrize("step", [1, -1])
def test_reading_a_history_takes_linear_time(step: int, patches: list[int]) -> None:
    history = [numbers()]
    for at in range(100):
        history.append(history[-1].with_item(at, "new"))
    for count in range(101)[::step]:
        assert history[count].to_python().count("new") == count
    assert len(patches) <= 2 * 100


def test_versions_form_no_reference_cycle() -> None:
    gc.collect()
    old = numbers()
    new = old.with_item(0, "a").with_item(1, "b")
    assert old[0] == 0
    del old, new
    assert not gc.collect()


def test_unknown_attribute_is_an_attribute_error() -> None:
    assert not hasattr(numbers(), "other")


@pytest.mark.parametrize("seed", range(20))
def test_random_versions_stay_unchanged(seed: int) -> None:
    random = Random(seed)
    items, model = numbers(300), [*range(300)]
    kept: list[tuple[List, list[int]]] = []
    for item in range(1000, 1400):
        match random.choices(["set", "keep", "read", "resume", "move"], [20, 3, 1, 1, 1])[0]:
            case "set":
                at = random.randrange(len(model))
                items, model = items.with_item(at, item), [*model[:at], item, *model[at + 1 :]]
            case "keep":
                kept = [*kept[-5:], (items, model)]
            case "read" if kept:
                old, expected = kept.pop(random.randrange(len(kept)))
                assert old.to_python() == expected
                del old
            case "resume" if kept:
                items, model = kept.pop(random.randrange(len(kept)))
            case "move":
                items, model = items.tail().append(item), [*model[1:], item]
    for old, expected in [*kept, (items, model)]:
        assert old.to_python() == expected
