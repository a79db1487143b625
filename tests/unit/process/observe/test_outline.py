"""The abbreviated text of a key's state."""

from meshrt.process.observe.value_preview import outline
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.undo_log import UndoLog


def test_each_collection_and_string_is_abbreviated_so_that_later_parts_appear():
    text = outline((List.adopt(list(range(100_000))), "x" * 100_000, "last"))
    assert text == f'([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, … 99990 more], "{"x" * 199}…", "last")'


def test_text_of_an_exponentially_large_value_is_cut():
    value = List.adopt([])
    for _ in range(100):
        value = List.adopt([value] * 10)
    assert len(outline(value)) == 4000


def test_large_map_is_not_copied_to_restore_its_order(monkeypatch):
    state = Map.from_pairs((number, number) for number in range(20_000))
    assert outline(state).startswith("%{0 => 0, 1 => 1, ")
    changed = state.delete(0)
    monkeypatch.delattr(UndoLog, "ordered_copy")
    assert outline(state) == "%{… 20000 more}"
    assert len(changed) == 19_999


def test_python_object_is_not_asked_for_its_text():
    class Connection:
        def __repr__(self):
            raise AssertionError

    assert outline((Connection(), "postgres://ann:hunter2@db/shop")) == (
        '(<Connection>, "postgres://***@db/shop")'
    )
