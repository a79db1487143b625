"""Request digests, on arguments as different builds encode them."""

from typing import Any
from unittest.mock import patch

import msgpack
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from meshrt.cluster.terms.codec import LIST, MAX_ARRAY, STRUCT
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.rules.protocol import Request
from meshrt.durable.entities.rules.request_digest import mismatch, request_digest
from meshrt.values import List, Map, Some
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set
from meshrt.values.decimal import decimal_of
from meshrt.values.sql_strings import EMPTY, NULL, Blob
from meshrt.values.structural import equal
from tests.support.tiers import examples

TEA = {"name": "tea", "count": 1, "note#a": ""}
ITEM = {STRUCT: "Main.Item#x"} | TEA


def request(data: bytes, signature: str = "", handler: str = "add") -> Request:
    return Request("Cart", b"", handler, signature, data)


def adding(fields: dict[str, object], handler: str = "add") -> Request:
    return request(msgpack.packb(({LIST: [{STRUCT: "Main.Item#x"} | fields]},)), "", handler)


def is_same_request(first: Request, second: Request) -> bool:
    return not mismatch(request_digest(first), second)


def have_same_digest(first: object, second: object) -> bool:
    return is_same_request(request(encode_term((first,))), request(encode_term((second,))))


@pytest.mark.parametrize(
    "fields",
    [TEA, dict(reversed(TEA.items())), TEA | {"gift#b": True}, {"name": "tea", "count": 1}],
)
def test_repetition_from_a_compatible_build_is_the_same_request(fields: dict[str, object]) -> None:
    assert is_same_request(adding(TEA), adding(fields))


@pytest.mark.parametrize("change", [{"count": 2}, {"note#a": "x"}, {"count": 2, "gift#b": True}])
def test_changed_field_is_a_different_request(change: dict[str, object]) -> None:
    assert not is_same_request(adding(TEA), adding(TEA | change))


def test_struct_inside_an_optional_field_can_gain_a_field() -> None:
    def with_gift(fields: dict[str, object]) -> Request:
        return adding(TEA | {"gift#b": {STRUCT: "Main.Gift#y"} | fields})

    old = with_gift({"to": "ann"})
    assert is_same_request(old, with_gift({"to": "ann", "card#c": True}))
    assert not is_same_request(old, with_gift({"to": "bob"}))
    assert not is_same_request(old, adding(TEA | {"gift#b": None}))


def test_struct_without_optional_fields_is_decoded_once() -> None:
    with patch.object(msgpack, "unpackb", wraps=msgpack.unpackb) as unpack:
        request_digest(adding({"name": "tea #1", "count": 1}))
    assert unpack.call_count == 1


def test_another_handler_is_a_different_request() -> None:
    assert not is_same_request(adding(TEA), adding(TEA, "remove"))


def test_malformed_arguments_have_distinct_digests() -> None:
    cases = [b"", b"\xc1", b"\x91" * 2000, b"\xa1\xff", msgpack.packb({STRUCT: "S", 1: 2})]
    assert len({request_digest(Request("Cart", b"", "add", "", data)) for data in cases}) == 5


# Each list is a class of equal values. The classes in one row have the same type.
LEAVES = [
    [[0], [1]],
    [[0.0, -0.0], [1.0]],
    [["", NULL, EMPTY], ["a", Blob(b"a", "a")]],
    [[from_microseconds(1000), 1], [from_microseconds(1001)]],
    [
        [decimal_of(digits) for digits in equals]
        for equals in (("0", "-0.00"), ("1", "1.0"), ("10", "10.00"), ("0.1", "0.10"))
    ],
]


def twins(depth: int) -> st.SearchStrategy[st.SearchStrategy[tuple[Any, Any]]]:
    """Choose a type, and return a strategy for two equal values that are built independently."""

    def leaves(classes: Any) -> Any:
        members = st.sampled_from(classes).map(st.sampled_from)
        return members.flatmap(lambda member: st.tuples(member, member))

    @st.composite
    def collections(draw: Any, kind: str, parts: Any) -> tuple[Any, Any]:
        pairs = draw(st.lists(parts, max_size=3, unique_by=lambda pair: pair[0]))
        shuffled = draw(st.permutations(pairs)) if kind in ("set", "map") else pairs
        first, second = [pair[0] for pair in pairs], [pair[1] for pair in shuffled]
        if kind == "queue":
            return Queue(List.adopt(first)), Queue(List.adopt([None, *second])).rest()
        make = {
            "list": List.adopt,
            "set": Set.from_iterable,
            "map": lambda items: Map.from_pairs([(item, Some(item)) for item in items]),
        }[kind]
        return make(first), make(second)

    if depth == 0:
        return st.sampled_from(LEAVES).map(leaves)
    return st.builds(
        collections, st.sampled_from(["map", "set", "list", "queue"]), twins(depth - 1)
    )


@settings(max_examples=examples(60))
@given(st.integers(0, 3).flatmap(twins).flatmap(lambda pairs: st.tuples(pairs, pairs)))
def test_digests_are_equal_exactly_if_the_arguments_are(pairs: Any) -> None:
    (value, twin), (other, _) = pairs
    assert equal(value, twin) and have_same_digest(value, twin)
    assert have_same_digest(value, other) == equal(value, other)


@pytest.mark.parametrize("classes", LEAVES)
def test_representation_of_a_scalar_does_not_count(classes: list[list[object]]) -> None:
    values = [value for equals in classes for value in equals]
    for a in values:
        for b in values:
            assert have_same_digest(a, b) == have_same_digest(Some(a), Some(b)) == equal(a, b)


def test_order_does_not_count_in_collections_of_several_pieces() -> None:
    pairs = [(n, -n) for n in range(MAX_ARRAY + 1)]
    for make in (Map.from_pairs, Set.from_iterable):
        assert have_same_digest(make(pairs), make(pairs[::-1]))
        assert not have_same_digest(make(pairs), make([*pairs[:-1], (MAX_ARRAY, 0)]))


def test_values_of_a_map_stay_with_their_keys() -> None:
    assert not have_same_digest(Map.from_pairs([(1, 2), (3, 4)]), Map.from_pairs([(1, 4), (3, 2)]))


def test_repetition_with_nan_is_the_same_request() -> None:
    assert have_same_digest(float("nan"), -float("nan"))


@pytest.mark.parametrize(
    ("first", "second", "is_same"),
    [
        ("() -> Int", "() -> Result<Int, String>", False),
        ("() -> Main.Box<Int>", "() -> Main.Box<String>", False),
        ("(Int)", "(Int) -> Int", False),
        ("(Group<(Int) -> Int>) -> Int", "(Group<(Int) -> Bool>) -> Int", True),
    ],
)
def test_repetition_needs_the_same_reply_type(first: str, second: str, is_same: bool) -> None:
    reason = mismatch(request_digest(request(b"\x90", first)), request(b"\x90", second))
    assert reason == "" if is_same else "has already taken effect" in reason
