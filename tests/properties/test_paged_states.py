"""After random edits of random nested values, the stored rows decode to the state.

Commits also get lost, states roll back to earlier versions, plans are interrupted, and the entity
restarts.
"""

from contextlib import suppress
from random import Random

import pytest

from meshrt.cluster.terms.stored import decode_state, encode_state
from meshrt.durable.entities.pages import layout, reading
from meshrt.values import NONE, Some
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set
from meshrt.values.panic import Panic
from tests.support.paged_rows import PagedRows
from tests.unit.durable.entities.two_builds import build as build

TYPES = """
struct Tag do
  name :: String
end deriving(Debug)
impl Eq for Tag do
  fn eq(self, other :: Tag) -> Bool = self.name == other.name
end
impl Hash for Tag do
  fn hash(self) -> Int = String.length(self.name)
end
struct Pair<A, B> do
  first :: A
  second :: Option<B>
end
fn value() -> (Tag, Pair<Int, Int>) do
  (Tag { name: "" }, Pair { first: 1, second: Some(1) })
end
"""

COLLECTIONS = ("list", "list", "map", "map", "set", "queue")
KEYS = ("int", "text", "float", "tag", "couple")


class Values:
    """Random values of random types, and random edits of them."""

    def __init__(self, seed, tag, pair):
        self.random = Random(seed)
        self.tag, self.pair = type(tag), type(pair)

    def new_type(self, depth):
        if depth == 0:
            return (self.random.choice(("int", "text", "text", "float", "tag", "long")),)
        kind = self.random.choice((*COLLECTIONS, "struct", "tuple", "option"))
        inner = [self.new_type(self.random.randrange(depth)), self.new_type(depth - 1)]
        if kind in ("map", "set"):
            inner[0] = (self.random.choice(KEYS),)
        return (kind, *inner)

    def count(self, room):
        return self.random.choice((0, 1, 3, self.random.randrange(room + 1), room))

    def new(self, type_, room=600):
        """Return a value whose collections have about `room` items together."""
        random = self.random
        kind, first, second = (*type_, None, None)[:3]
        count = self.count(room) if kind in COLLECTIONS else 0
        inner = room // (count + 1) * 2
        match kind:
            case "int":
                return random.choice((random.randrange(9), random.randrange(10**9)))
            case "text":
                return f"{random.randrange(10**4)}" * random.randrange(12)
            case "long":
                # The bytes that start a reference must not confuse the reader.
                return b"\x81\xf1\x92" * random.choice((1, 5, 50, 900))
            case "float":
                return random.choice((0.0, -0.0, float("nan"), random.random(), random.random()))
            case "tag":
                return self.tag(f"{random.randrange(10 ** random.randrange(9))}")
            case "couple":
                return (random.randrange(50), f"{random.randrange(50)}")
            case "list":
                return List.adopt([self.new(second, inner) for _ in range(count)])
            case "queue":
                return Queue(List.adopt([self.new(second, inner) for _ in range(count)]))
            case "map":
                pairs = [(self.new(first), self.new(second, inner)) for _ in range(count)]
                return Map.from_pairs(pairs)
            case "set":
                return Set.from_iterable([self.new(first) for _ in range(count)])
            case "struct":
                return self.pair(self.new(first, room), Some(self.new(second, room)))
            case "tuple":
                return (self.new(first, room), self.new(second, room))
        return Some(self.new(second, room)) if random.random() < 0.9 else NONE

    def edit(self, type_, value):
        kind, first, second = (*type_, None, None)[:3]
        chance = self.random.random()
        if chance < 0.02 or first is None or value is NONE:
            return self.new(type_, 300)
        match kind:
            case "list":
                return self.edit_list(second, value)
            case "queue":
                return Queue(self.edit_list(second, value.items))
            case "map" | "set":
                return self.edit_table(first, second if kind == "map" else None, value)
            case "struct" if chance < 0.5:
                return self.pair(self.edit(first, value.first), value.second)
            case "struct":
                return self.pair(value.first, self.edit(("option", first, second), value.second))
            case "tuple" if chance < 0.5:
                return (self.edit(first, value[0]), value[1])
            case "tuple":
                return (value[0], self.edit(second, value[1]))
        return Some(self.edit(second, value._0))

    def edit_list(self, item_type, value):
        random = self.random
        at = random.randrange(len(value) + 1)
        few = random.choice((1, 1, 2, 30, 200))
        items = value.to_python()
        match random.randrange(13):
            case 0 | 1:
                return value.append(self.new(item_type, 200))
            case 2:
                return value.prepend(self.new(item_type, 200))
            case 3:
                return value.drop(few)
            case 4:
                return value.take(len(value) - few)
            case 5 | 6:
                more = List.adopt([self.new(item_type, 4) for _ in range(few)])
                return value.concat(more) if random.random() < 0.5 else more.concat(value)
            case 7:
                share = random.choice((0.002, 0.05, 0.9))
                return List.adopt([item for item in items if random.random() > share])
            case 8:
                # The same object can occur twice.
                return List.adopt(items[:at] + items[-few:] + items[at:])
            case 9:
                return List.adopt(items[at:] + items[:at])
        return value.with_item(at, self.edit(item_type, value[at])) if at < len(value) else value

    def edit_table(self, key_type, item_type, value):
        random = self.random
        keys = value.keys()
        if random.random() < 0.1:
            pairs = [pair for pair in value.pairs() if random.random() > 0.02]
            return type(value).from_pairs(pairs[:: random.choice((1, 1, -1))])
        at = random.randrange(len(keys) + 1)
        action = random.randrange(5)
        count = random.choice((1, 1, 1, 3, 80))
        if action == 0:
            keys, at = [self.new(key_type) for _ in range(count)], 0
        for key in keys[at : at + count]:
            item = value.get(key)
            if action in (1, 2):
                value = value.delete(key)
            if action != 1:
                if item_type is not None:
                    is_new = item is None
                    item = self.new(item_type, 100) if is_new else self.edit(item_type, item)
                value = value.put(key, item)
        return value


def run(seed, build, monkeypatch):
    """Apply random edits and faults, and return the number of commits that left pages."""
    values = Values(seed, *build(TYPES))
    random = values.random
    monkeypatch.setattr(layout, "_STEP", random.choice((1, 50, 4096)))
    type_ = ("tuple", values.new_type(random.randrange(1, 4)), ("list", ("int",), ("text",)))
    state = values.new(type_)
    rows = PagedRows(state)
    versions = [state]
    paged = 0
    for _ in range(40):
        for _ in range(random.choice((1, 1, 1, 4))):
            state = values.edit(type_, state)
        versions.append(state)
        match random.randrange(20):
            case 0:
                rows.plan(state)
                state = random.choice(versions[-4:])
            case 1:
                rows.layout.advance(values.edit(type_, state))
            case 2:
                with pytest.raises(Panic, match="not valid Unicode"):
                    rows.plan((state[0], state[1].append("\ud800")))
            case 3:
                with suppress(Panic):
                    rows.layout.advance((values.edit(type_, state)[0], List.of("\ud800")))
            case 4:
                rows.layout.clear()
        rows.store(state)
        expected = encode_state(state)
        assert encode_state(rows.decoded()) == expected
        if rows.pages:
            paged += 1
            assert encode_state(decode_state(reading.joined(rows.root, rows.pages))) == expected
        if random.random() < 0.1:
            state = rows.activate()
    return paged


@pytest.mark.parametrize("seed", range(3))
def test_rows_decode_to_the_state(seed, build, monkeypatch):
    assert run(seed, build, monkeypatch)


@pytest.mark.slow
@pytest.mark.parametrize("first", range(100, 400, 50))
def test_rows_decode_to_the_state_for_many_seeds(first, build, monkeypatch):
    assert sum(run(seed, build, monkeypatch) for seed in range(first, first + 50)) > 1000
