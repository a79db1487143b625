"""The rows that an edit of a large state writes, its limits, and the pages of unknown fields."""

import msgpack
import pytest

from meshrt.cluster.terms.codec import MAX_ITEMS
from meshrt.cluster.terms.stored import UnreadableState, decode_state, encode_state
from meshrt.durable.entities.pages import edits, layout, limits, plan, reading
from meshrt.durable.entities.pages.codec import PAGE_BYTES, encode_small
from meshrt.durable.entities.pages.terms import PAGE, page_row
from meshrt.values import NONE, Some
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set
from meshrt.values.panic import Panic
from tests.support.paged_rows import PagedRows
from tests.unit.durable.entities.two_builds import build as build

COUNT = 5000


def text(number):
    return f"{number:0100}"


def texts(count=COUNT):
    return List.adopt([*map(text, range(count))])


def table():
    return Map({number: text(number) for number in range(COUNT)})


def without(items, *positions):
    return List.adopt([item for at, item in enumerate(items) if at not in positions])


VERSIONS = {
    "append": (texts, lambda items: items.append("new")),
    "prepend": (texts, lambda items: items.prepend("new").prepend("newer")),
    "window": (texts, lambda items: items.append("new").drop(1)),
    "set": (texts, lambda items: items.with_item(len(items) // 2, text(len(items)))),
    "concat": (texts, lambda items: items.concat(List.of("a", "b"))),
    "queue": (lambda: Queue(texts()), lambda queue: queue.push("new").rest()),
    "put": (table, lambda cards: cards.put(7, text(1)).put(f"{len(cards)}", "new")),
    "move": (table, lambda cards: cards.delete(key := cards.keys()[99]).put(key, "moved")),
    "add": (lambda: Set.from_iterable(texts()), lambda names: names.add(f"{len(names)}")),
    "nested": (
        lambda: Map({"a": ("title", Some(texts())), "b": ("title", Some(texts()))}),
        lambda rooms: rooms.put("a", ("title", Some(rooms["a"][1]._0.append("new")))),
    ),
    "list of lists": (
        lambda: List.adopt([texts(100) for _ in range(200)]),
        lambda rows: rows.with_item(70, rows[70].with_item(3, text(len(rows)))),
    ),
}

SCANS = {
    "filter": lambda items: without(items, 100, 3000),
    "take": lambda items: items.prepend("new").take(len(items)),
    "map": lambda items: List.adopt([text(0) if at == 77 else x for at, x in enumerate(items)]),
    "insert": lambda items: List.adopt([*items[:900], "a", *items[900:3000], "b", *items[3000:]]),
}


@pytest.mark.parametrize("name", VERSIONS)
@pytest.mark.parametrize("is_restarted", [False, True])
def test_update_writes_a_few_pages_without_a_scan(name, is_restarted, monkeypatch):
    create, update = VERSIONS[name]
    rows = PagedRows(state := create())
    state = rows.activate() if is_restarted else state
    # The first prepend moves a list to a buffer with a gap.
    rows.store(state := update(state))

    def scan_short(stored, new):
        assert len(new) <= 100
        return edits.by_scan(stored, new)

    monkeypatch.setattr(plan, "by_scan", scan_short)
    for _ in range(40):
        state = update(state)
        assert rows.store(state) <= 5
        assert max(map(len, rows.written.values()), default=0) < 2 * PAGE_BYTES
    assert encode_state(rows.decoded()) == encode_state(state)


@pytest.mark.parametrize("name", SCANS)
def test_copy_keeps_the_pages_of_its_unchanged_items(name):
    rows = PagedRows(state := texts())
    for _ in range(10):
        state = SCANS[name](state)
        assert rows.store(state) <= 6
    assert rows.decoded() == state


def test_nested_list_keeps_its_pages_when_its_item_moves():
    rows = PagedRows(state := List.adopt([texts(200) for _ in range(9)]))
    assert rows.store(List.adopt(state[::-1])) == 1


def test_pages_of_a_removed_item_are_deleted():
    rows = PagedRows(state := Map({key: texts(200) for key in "abc"}))
    rows.store(state.delete("b"))
    assert len(rows.dropped) > 10
    assert rows.decoded() == state.delete("b")


def test_pages_of_a_shrinking_collection_are_merged():
    rows = PagedRows(state := Map({number: text(number) for number in range(500)}))
    for key in range(500):
        if key % 12:
            rows.store(state := state.delete(key))
    assert sum(map(len, rows.pages.values())) / len(rows.pages) > PAGE_BYTES / 4


def test_edit_of_a_short_item_does_not_write_its_large_neighbours():
    rows = PagedRows(state := List.adopt(["short", "x" * 50_000] * 100))
    assert rows.store(state.with_item(50, "other")) == 1


def test_large_change_pauses_and_a_small_one_does_not():
    rows = PagedRows(state := texts(20_000))
    assert rows.steps > 4
    rows.store(state.append("new"))
    assert rows.steps == 1


def test_failure_of_an_abandoned_plan_is_ignored():
    rows = PagedRows(state := texts(100))
    rows.layout.advance(texts(20_000).append("\ud800"))
    assert rows.layout.is_planning
    assert rows.store(state) == 0


def test_cleared_layout_uses_new_ids():
    rows = PagedRows(state := texts(100))
    before = [*rows.pages]
    rows.layout.clear()
    rows.store(state)
    assert sorted(rows.dropped) == before
    assert min(rows.pages) > max(before)


def test_confirmation_leaves_the_changes_of_a_later_plan():
    rows = PagedRows(state := texts(100))
    rows.plan(state := state.with_item(0, "first"))
    in_flight = rows.layout.unconfirmed.copy()
    rows.plan(state := state.with_item(0, "second"))
    rows.layout.confirm(in_flight)
    rows.store(state)
    assert rows.decoded() == state


def test_small_state_has_the_plain_encoding():
    for state in (7, texts(70), List.adopt([1] * 2048), Map({1: texts(3)})):
        assert encode_small(state) == encode_state(state)
    assert encode_small(texts(90)) is encode_small(List.adopt([1] * 2049)) is None


@pytest.mark.slow
def test_collection_can_have_more_items_than_a_message():
    state = List.adopt([*range(MAX_ITEMS + 1)])
    assert PagedRows(state).decoded() == state


# Limits.


@pytest.fixture
def low_limit(monkeypatch):
    for module in (layout, limits, plan):
        monkeypatch.setattr(module, "MAX_STATE", 1 << 20)


def test_edit_above_the_limit_gets_the_size_and_changes_nothing(low_limit):
    rows = PagedRows(state := texts(9900))
    with pytest.raises(Panic, match=r"would have 106\d{4} bytes.*1 MiB.*several entities"):
        rows.plan(state.concat(texts(500)))
    assert rows.store(state.append("new")) <= 2
    assert rows.decoded() == state.append("new")


@pytest.mark.parametrize("inner", [10, 500, 100_000])
def test_plan_stops_at_the_limit_and_estimates_the_size(inner, low_limit):
    rows = PagedRows(0)
    with pytest.raises(Panic, match=r"would have about 10\d{7} bytes"):
        rows.plan(List.adopt([texts(inner)] * (1_000_000 // inner)))
    assert rows.steps < 10


@pytest.mark.parametrize("depth", [30, 60])
def test_shared_parts_cannot_keep_a_plan_running(depth, low_limit):
    state = List.of(*["x" * 10] * 100)
    for _ in range(depth):
        state = (state, state)
    with pytest.raises(Panic, match=r"the state (would have|cannot be stored)"):
        PagedRows(state)


@pytest.mark.parametrize(
    "wrap",
    [
        lambda part: (part, texts(100)),
        lambda part: texts(100).append(part),
        lambda part: List.of(part),
        lambda part: Map({part: 1}),
        lambda part: Map({1: (part, texts(100))}),
        lambda part: Set.from_iterable([part]),
    ],
)
def test_part_that_cannot_be_divided_has_a_limit(wrap):
    state = wrap("x" * (limits.MAX_PART - 20))
    assert PagedRows(state).decoded() == state
    with pytest.raises(Panic, match="bytes in one piece, but the limit is 1048576"):
        PagedRows(wrap("x" * limits.MAX_PART))


def test_key_is_never_divided():
    rows = PagedRows(state := Map({(1, texts(100)): Set.from_iterable([texts(100)])}))
    assert len(rows.pages) == 2
    assert rows.decoded() == state


def test_deep_value_is_stored_if_it_can_be_read():
    def nested(depth):
        value = texts(20)
        for _ in range(depth):
            value = (1, value)
        return texts(100), value

    assert PagedRows(nested(200)).decoded() == nested(200)
    with pytest.raises(Panic, match="nested too deeply"):
        PagedRows(nested(1100))


# Damage.


@pytest.mark.parametrize("read", [reading.read, reading.joined])
@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda pages: pages.pop(3), "page 3 is missing or damaged"),
        (lambda pages: pages.update({99: pages[3]}), "page 99 belongs to no collection"),
        (lambda pages: pages.update({3: pages[1]}), "page 2 is missing or damaged"),
        (lambda pages: pages.update({3: page_row("", 4, b"\x90")}), "page 3 is malformed"),
        (lambda pages: pages.update({3: b"\1"}), "page 3 is malformed"),
    ],
)
def test_damaged_pages_are_reported(read, damage, message):
    rows = PagedRows(texts(100))
    damage(rows.pages)
    with pytest.raises(reading.DamagedPages, match=message):
        read(rows.root, rows.pages)


# Two builds.

OLD = """
struct Room do name :: String end
fn value() = Room { name: "a" }
"""
NEW = """
struct Note do
  text :: String
  likes :: List<Int> = []
end
struct Room do
  name :: String
  notes :: Map<Int, Note> = %{}
end
fn note(n :: Int) = Note { text: "note ${n}", likes: (0..(n % 50 * 9)).to_list() }
fn value() = Room { name: "a", notes: Map.from_list(for n in 0..500 do (n, note(n)) end) }
"""


def guards(rows):
    pages = [msgpack.unpackb(page, strict_map_key=False) for page in rows.pages.values()]
    return {tuple(name.partition("#")[0] for name in page[PAGE].split("\0")) for page in pages}


def test_unknown_field_keeps_its_pages_and_can_leave_the_entity(build):
    rows = PagedRows(room := build(NEW))
    expected = encode_state(type(room)("b", room.notes))
    build(OLD)
    room = rows.activate()
    room = room.mesh_constructor("b")
    assert rows.store(room) == 0
    assert encode_small(room) is None
    sent = encode_state(room)
    build(NEW)
    assert encode_state(rows.decoded()) == encode_state(decode_state(sent)) == expected


@pytest.mark.parametrize("is_cleared", [False, True])
def test_unknown_field_gets_new_pages_when_its_struct_moves(build, is_cleared, monkeypatch):
    monkeypatch.setattr(limits, "MAX_PART", 4 * PAGE_BYTES)
    rows = PagedRows((room := build(NEW), NONE))
    expected = encode_state(room)
    names = guards(rows)
    assert names == {("Skew.Room", "notes", ""), ("Skew.Room", "notes", "Skew.Note", "likes", "")}
    build(OLD)
    room, _ = rows.activate()
    if is_cleared:
        rows.layout.clear()
    rows.store(state := (room, 1) if is_cleared else (NONE, List.of(room)))
    assert guards(rows) - {("",)} == names
    assert rows.store((state[0], state[1])) == 0
    build(NEW)
    first, second = rows.decoded()
    assert encode_state(first if is_cleared else second[0]) == expected


def test_pages_of_a_discarded_unknown_field_are_deleted(build):
    rows = PagedRows(build(NEW))
    room = build(OLD)
    rows.activate()
    rows.store(room)
    assert rows.pages == {}


def test_unknown_type_in_a_page_is_reported(build):
    rows = PagedRows(List.adopt([*build(NEW).notes.values()]))
    build(OLD)
    with pytest.raises(UnreadableState, match=r"this build does not know Skew\.Note"):
        rows.activate()
