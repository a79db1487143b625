"""`diff` and `apply`, which let a watch send only the changed parts of its value."""

import random
from collections.abc import Callable
from typing import Any, ClassVar

import pytest

from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.values import NONE, Atom, Err, List, Map, Ok, Queue, Range, Set, Some, Struct, implement
from meshrt.values.changes import InapplicableChange, Kind, apply, diff
from meshrt.values.collections.list_overlay import Overlay
from meshrt.values.decimal import decimal_of
from meshrt.values.sameness import is_same
from meshrt.values.sql_strings import EMPTY, NULL, Blob, Typed
from meshrt.values.structural import CUSTOM_EQUALITY, OWN_EQUALITY
from meshrt.values.unknown_fields import ExtendedConstructor
from tests.support.tiers import sampled_seeds

NAN = float("nan")


class Pair(Struct):
    __slots__ = ("left", "right")
    mesh_type = "Changes.Pair"
    mesh_name = "Pair"
    mesh_derives = frozenset({"Eq", "Hash", "Debug"})
    mesh_optional: ClassVar = {"right": "digest"}

    def __init__(self, left: Any, right: Any) -> None:
        self.left = left
        self.right = right


def transmitted(value: Any) -> Any:
    return decode_term(encode_term(value))


def check(old: Any, new: Any) -> int:
    """Assert that the changes rebuild `new` on another node. Return their size in bytes."""
    changes = diff(old, new)
    # The serialized form is an independent measure of what is observable.
    before, after = encode_term(old), encode_term(new)
    assert bool(changes) == (before != after) == (not is_same(old, new))
    for base in (old, decode_term(before)):
        assert encode_term(apply(base, transmitted(changes))) == after
        assert encode_term(base) == before
    size = len(encode_term(changes))
    assert size <= 4 * len(after) + len(before) // 4 + 200
    return size


# A type is a function that returns a random value, or a variation of the given one.
RandomType = Callable[[Any], Any]
FRESH = sentinel("FRESH")
LEAVES: list[list[Any]] = [
    [True, False],
    list(range(60)),
    [0.0, -0.0, NAN, 1.5],
    ["", "a", NULL, EMPTY, Blob(b"1", "1"), Blob(b"2", "1"), Typed("1", "Int"), Typed("1", "Bool")],
    [f"key{number}" for number in range(60)],
    [decimal_of("1.0"), decimal_of("1.00"), decimal_of("2")],
    [Range(0, 0), Range(1, 1), Atom("ok"), Ok(0.0), Ok(-0.0), Err(NAN)],
    [Set.of_list([1, 2]), Set.of_list([2, 1]), Set.of_list([])],
    [Queue(List.of(1)), Queue(List.of(1, 2))],
    [(NAN, 1), (0.0, 1), (-0.0, 1), (1.0, 2)],
]


def random_type(rng: random.Random, depth: int) -> RandomType:
    leaves = rng.choice(LEAVES)
    if depth == 0:
        return lambda _: rng.choice(leaves)
    first, second = (random_type(rng, rng.randrange(depth)) for _ in range(2))

    def struct(old: Any) -> Any:
        if old is FRESH:
            return Pair(first(FRESH), second(FRESH))
        return Pair(first(old.left), second(old.right) if rng.random() < 0.3 else old.right)

    def option(old: Any) -> Any:
        return NONE if rng.random() < 0.2 else Some(first(getattr(old, "_0", FRESH)))

    def list_(old: Any) -> Any:
        items = [] if old is FRESH else old.to_python()
        for _ in range(rng.choice([0, 3, 12]) if old is FRESH else rng.randrange(4)):
            at = rng.randint(0, len(items))
            if at < len(items) and rng.random() < 0.4:
                items[at] = first(items[at])
            else:
                items[at : at + rng.randrange(2)] = [first(FRESH) for _ in range(rng.randrange(4))]
        return List.adopt(items)

    def map_(old: Any) -> Any:
        entries = Map() if old is FRESH else old
        for _ in range(rng.choice([0, 3, 40]) if old is FRESH else rng.randrange(4)):
            key = rng.choice(leaves)
            if rng.random() < 0.3:
                entries = entries.delete(key)
            if rng.random() < 0.8:
                entries = entries.put(key, first(entries.get(key, FRESH)))
        return entries

    def tuple_(old: Any) -> Any:
        pair = struct(old if old is FRESH else Pair(*old))
        return pair.left, pair.right

    def result(old: Any) -> Any:
        cls, vary = (Ok, first) if rng.random() < 0.8 else (Err, second)
        return cls(vary(old._0 if isinstance(old, cls) else FRESH))

    def queue(old: Any) -> Any:
        return Queue(list_(old if old is FRESH else old.items))

    return rng.choice([struct, option, list_, map_, map_, tuple_, result, queue])


@pytest.mark.parametrize("seed", sampled_seeds(range(40), 10))
def test_changes_rebuild_random_values_of_random_types(seed: int) -> None:
    rng = random.Random(seed)
    for _ in range(40):
        vary = random_type(rng, rng.randint(1, 3))
        versions = [vary(FRESH)]
        for _ in range(4):
            old = rng.choice(versions)
            versions.append(vary(old))
            check(old, versions[-1])
            check(rng.choice(versions), rng.choice(versions))
            assert diff(old, transmitted(old)) == []


def edited_list(rng: random.Random, items: List, item: Callable[[], Any]) -> List:
    at = rng.randrange(len(items))
    return rng.choice(
        [
            lambda: items.append(item()),
            lambda: items.prepend(item()),
            lambda: items.tail().append(item()),
            lambda: items.tail().prepend(item()),
            lambda: items.with_item(at, item()),
            lambda: items.with_item(at, item()),
            lambda: items.take(at // 8).concat(items.drop(at // 8 + 1)),
        ]
    )()


@pytest.mark.parametrize("seed", sampled_seeds(range(30), 6))
def test_changes_rebuild_random_versions_of_large_collections(seed: int) -> None:
    rng = random.Random(seed)
    # With few distinct items, many edits change nothing.
    distinct, wrap = [1, 2, 50][seed % 3], rng.choice([int, Some])
    keys = rng.choice([range(300), [(number, 0.5) for number in range(300)]])

    def item() -> Any:
        return wrap(rng.randrange(distinct))

    def edited(value: Any) -> Any:
        if isinstance(value, List):
            return edited_list(rng, value, item)
        if isinstance(value, Queue):
            return Queue(edited_list(rng, value.items, item))
        key = rng.choice(keys[-rng.choice([1, 3, 300]) :])
        value = value.delete(key) if rng.random() < 0.6 else value
        return value.put(key, item()) if rng.random() < 0.8 else value

    items = List.adopt([item() for _ in keys])
    for first in (items, Queue(items), Map({key: item() for key in keys}), Set.of_list([*keys])):
        versions = [first]
        for _ in range(25):
            old = new = rng.choice(versions[-2:])
            for _ in range(rng.choice([1, 1, 2, 8])):
                new = edited(new)
            versions.append(new)
            check(old, new)
            check(*rng.sample(versions, 2))


def card(number: int) -> Pair:
    return Pair(f"card {number}", number % 3)


MAP_EDITS: dict[str, Callable[[Map], Map]] = {
    "update": lambda cards: cards.put(5, card(-1)),
    "insert": lambda cards: cards.put(-1, card(-1)),
    "delete": lambda cards: cards.delete(5),
    "move to the end": lambda cards: cards.delete(5).put(5, card(5)),
    "slide": lambda cards: cards.delete(0).put(-1, card(-1)),
}
LIST_EDITS: dict[str, Callable[[List], List]] = {
    "update": lambda items: items.with_item(5, items[6]),
    "append": lambda items: items.append(items[0]),
    "prepend": lambda items: items.prepend(items[1]),
    "remove": lambda items: items.take(5).concat(items.drop(6)),
    "slide": lambda items: items.drop(1).append(items[1]),
    "slide back": lambda items: items.take(len(items) - 1).prepend(items[1]),
}


@pytest.mark.parametrize("copy", [lambda value: value, transmitted], ids=["shared", "copied"])
@pytest.mark.parametrize("edit", MAP_EDITS)
def test_edit_of_large_map_is_small(edit: str, copy: Callable[[Any], Any]) -> None:
    cards = Map({number: card(number) for number in range(300)})
    assert check(cards, copy(MAP_EDITS[edit](cards))) < 70


@pytest.mark.parametrize("item", [card, lambda number: number**2 % 7 < 2], ids=["cards", "bools"])
@pytest.mark.parametrize("edit", LIST_EDITS)
def test_edit_of_large_list_is_small(edit: str, item: Callable[[int], Any]) -> None:
    items = List.from_iterable(map(item, range(300)))
    assert check(items, LIST_EDITS[edit](items)) < 90


def test_distant_edits_of_a_list_are_separate_changes() -> None:
    old = List.from_iterable(range(1000))
    new = old.drop(100).with_item(400, -1).concat(List.of(-2, -3))
    assert check(old, new) < 40


def test_update_of_a_map_does_not_read_its_other_entries() -> None:
    old = Map({number: card(number) for number in range(100)})
    new = old.put(5, card(-1)).delete(6).put(200, card(200))
    assert len(diff(old, new)) == 3
    assert old.entries is None
    assert new.entries is not None


def test_earlier_version_of_a_map_gets_its_entry_back_in_place() -> None:
    earlier = Map(dict.fromkeys(range(100), 0))
    later = earlier.delete(5)
    assert 5 in earlier
    check(later, earlier)


def test_apply_shares_unchanged_parts() -> None:
    old = Pair(List.of(card(1), card(2)), Map({"a": card(3), "b": card(4)}))
    new = Pair(List.of(card(1), card(5)), Map({"a": card(3), "b": card(6)}))
    result = apply(old, diff(old, new))
    assert result.left[0] is old.left[0]
    assert result.right["a"] is old.right["a"]


def test_thousands_of_puts_do_not_replace_a_large_map() -> None:
    old = new = Map(dict.fromkeys(range(100_000), "a text"))
    for key in range(3000):
        new = new.put(30 * key, "another")
    assert check(Some(old), Some(new)) < 3000 * 20


def test_replaced_item_is_applied_without_copying_the_list() -> None:
    old = List.from_iterable(range(1000))
    new = apply(old, diff(old, old.with_item(500, -1)))
    assert new[500] == -1
    assert isinstance(new.items, Overlay)


def test_short_rest_does_not_keep_a_long_buffer() -> None:
    items = List.from_iterable(range(100_000))
    assert items.drop(99_950).items == items.between(99_950, 100_000).items == items[-50:]


def test_many_changes_fit_into_a_term() -> None:
    old = Map(dict.fromkeys(range(2100), 0))
    check(old, old.with_values([1] * 2100))


def test_mostly_removed_map_is_replaced() -> None:
    old = Map(dict.fromkeys(range(100), 0))
    assert diff(old, Map({0: 0})) == [(Kind.REPLACE, Map({0: 0}))]


def test_deep_values_need_no_deep_stack() -> None:
    def chain(end: int) -> Any:
        value: Any = end
        for _ in range(3000):
            value = Some(value)
        return value

    old, new = chain(1), chain(2)
    assert diff(old, chain(1)) == []
    assert is_same(apply(old, diff(old, new)), new)


def test_nan_key_is_not_used_as_a_step() -> None:
    check(Map.from_pairs([(1.0, 1), (NAN, 1)]), Map.from_pairs([(1.0, 1), (NAN, 2)]))


def test_user_equality_is_ignored() -> None:
    class Vague(Struct):
        __slots__ = ("number",)
        mesh_type = mesh_name = "Changes.Vague"
        mesh_derives = frozenset[str]()

        def __init__(self, number: int) -> None:
            self.number = number

    implement(Vague.mesh_type, "Eq", {"eq": lambda a, b: a.number + b.number == 3})
    try:
        check(Ok(Vague(1)), Ok(Vague(2)))
        check(Map.from_pairs([(Vague(1), 1)]), Map.from_pairs([(Vague(1), 2)]))
    finally:
        OWN_EQUALITY.discard(Vague)
        CUSTOM_EQUALITY.discard(Vague)


def test_fields_are_named_as_on_the_wire() -> None:
    assert diff(Pair(1, 2), Pair(1, 3)) == [(Kind.EDIT, "right#digest", ((Kind.REPLACE, 3),))]


def test_unknown_fields_are_compared_and_kept() -> None:
    one, other = (ExtendedConstructor(Pair, b"\x81\xa3x#y" + data) for data in (b"\x01", b"\x02"))
    check(one(1, 2), other(1, 2))
    check(Pair(1, 2), other(1, 2))
    check(one(1, 2), one(1, 3))


REPLACEMENT = ((Kind.REPLACE, 1),)


@pytest.mark.parametrize(
    ("value", "change"),
    [
        ((1, 2), (Kind.EDIT, 2, REPLACEMENT)),
        (Set.of_list([1]), (Kind.INSERT, 1, None)),
        (Queue(List.of(1)), (Kind.SPLICE, 1, 1, List.of())),
        (Pair(1, 2), (Kind.EDIT, "right#other", REPLACEMENT)),
        (Pair(1, 2), (Kind.EDIT, "left", 7)),
        (NONE, (Kind.EDIT, None, REPLACEMENT)),
        (1, (Kind.DELETE, 1)),
        (Map({1: 1}), (Kind.EDIT, 2, REPLACEMENT)),
        (Map({1: 1}), (Kind.INSERT, 1, 1)),
        (Map({1: 1}), (Kind.DELETE, 2)),
        (List.of(1), (Kind.EDIT, 1, REPLACEMENT)),
        (List.of(1), (Kind.EDIT, -1, REPLACEMENT)),
        (List.of(1), (Kind.SPLICE, 1, 1, List.of())),
        (List.of(1), (Kind.SPLICE, 1, -1, List.of())),
        (List.of(1), (Kind.SPLICE, 0, 0, (1,))),
        (List.of(1), (9,)),
    ],
)
def test_change_that_does_not_fit_is_rejected(value: Any, change: Any) -> None:
    with pytest.raises(InapplicableChange):
        apply(value, [change])
