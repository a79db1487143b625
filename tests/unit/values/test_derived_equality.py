"""The generated equality and dict hash of structs and variants."""

import sys
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.process.scheduling.preemption import is_safepoint
from meshrt.values import NONE, List, Map, Ok, Set, Some, Struct, equal, implement
from meshrt.values.adt import Descriptor
from meshrt.values.structural import (
    CUSTOM_EQUALITY,
    MAX_RECURSION,
    OWN_EQUALITY,
    structural_hash,
)
from meshrt.values.unknown_fields import ExtendedConstructor

NAN = float("nan")


def holder_of(type_: Descriptor, **members: object) -> Any:
    """Return a new struct class with one field."""

    def init(self: Any, item: object) -> None:
        self.item = item

    names = {"mesh_type": "EqualityTest.Holder", "mesh_name": "Holder", "mesh_types": (type_,)}
    members |= {"__slots__": ("item",), "__init__": init, "mesh_derives": frozenset({"Eq"})}
    return type("Holder", (Struct,), names | members)


FLOATS = st.sampled_from([0.0, -0.0, 1.0, NAN])
OPTIONS = st.just(NONE) | st.builds(Some, st.just(NONE) | st.builds(Some, FLOATS))
OPTION = ("Option", ("Option", "Float"))
FIELDS = [
    ("Float", FLOATS),
    (OPTION, OPTIONS),
    (("Tuple", "Float", OPTION), st.tuples(FLOATS, OPTIONS)),
    (("Tuple",), st.none()),
    (("List", OPTION), st.lists(OPTIONS, max_size=2).map(List.adopt)),
    (("List", "Float"), st.lists(FLOATS, max_size=2).map(List.adopt)),
    (
        ("List", "Int"),
        st.lists(st.integers(0, 1)).map(lambda xs: List.of(9, *xs).tail()),
    ),
    (("Type", "Any"), OPTIONS),
    (("Type", "Any"), st.sampled_from([1j, 2j])),
    (("Result", "Float", "Int"), st.builds(Ok, FLOATS)),
    (0, FLOATS | st.tuples(FLOATS) | st.sampled_from([1, True])),
]


@pytest.mark.parametrize(("type_", "items"), FIELDS, ids=[str(type_) for type_, _ in FIELDS])
@given(data=st.data())
def test_generated_methods_agree_with_the_explicit_stack(
    type_: Descriptor, items: st.SearchStrategy[Any], data: st.DataObject
) -> None:
    holder = holder_of(type_)
    a, b = holder(data.draw(items)), holder(data.draw(items))
    for other in (a, b):
        is_equal = equal(a, other, 0)
        assert (a == other) is equal(a, other) is is_equal
        assert not is_equal or hash(a) == hash(other)


@pytest.mark.parametrize("depth", [MAX_RECURSION - 1, MAX_RECURSION, MAX_RECURSION + 1, 20_000])
def test_values_differ_in_their_innermost_part(depth: int) -> None:
    holder = holder_of(("Option", 0))

    def nested(value: Any) -> Any:
        for level in range(depth):
            value = holder(Some(value if level % 3 else (List.of(value),)))
        return value

    a, same, other = nested(1), nested(1), nested(2)
    assert a == same != other
    assert hash(a) == hash(same) != hash(other)


def test_deep_chain_of_declared_types_does_not_overflow_the_stack() -> None:
    holder = holder_of(("Type", "EqualityTest.Holder"))
    a = b = holder(NONE)
    for _ in range(20_000):
        a, b = holder(a), holder(b)
    assert a == b != holder(b)
    assert hash(a) == hash(b)


@given(st.lists(st.lists(FLOATS | st.just(2.0), max_size=2).map(List.adopt), max_size=2))
def test_lists_compare_their_items_by_mesh_equality(rows: list[List]) -> None:
    copies = [List.adopt([item + 0.0 for item in row]) for row in rows]
    has_nan = any(item != item for row in rows for item in row)
    a, b = List.adopt(rows), List.adopt(copies)
    assert (a == a) is (a == b) is (not has_nan)
    assert has_nan or (hash(a), *map(hash, rows)) == (hash(b), *map(hash, copies))


def test_deeply_nested_list_is_hashed_without_recursion() -> None:
    a, b = List.of(1), List.of(1)
    for _ in range(20_000):
        a, b = List.of(a), List.of(b)
    assert hash(a) == hash(b)


def test_tuple_with_nan_differs_from_itself() -> None:
    pair = (1, (NAN,))
    assert not equal(pair, pair)


def test_hash_impl_applies_to_a_field_and_to_the_elements_of_a_set() -> None:
    outer, inner = holder_of(("Type", "EqualityTest.Holder")), holder_of("Int")
    implement("EqualityTest.Holder", "Hash", {"hash": lambda _a: 7})
    try:
        assert hash(outer(inner(1))) == hash(outer(inner(2)))
        assert hash(Set.of_list([inner(1)])) == hash(Set.of_list([inner(2)]))
    finally:
        OWN_EQUALITY.discard(inner)


@pytest.mark.parametrize("type_", [0, ("Type", "EqualityTest.Holder")], ids=str)
def test_impl_replaces_methods_that_were_already_generated(type_: Descriptor) -> None:
    outer, inner = holder_of(type_), holder_of("Int")
    assert len({outer(inner(1)), outer(inner(2)), inner(1), inner(2)}) == 4
    implement("EqualityTest.Holder", "Eq", {"eq": lambda _a, _b: True})
    try:
        assert len({outer(inner(1)), outer(inner(2)), inner(1), inner(2)}) == 2
    finally:
        OWN_EQUALITY.discard(inner)
        CUSTOM_EQUALITY.discard(inner)


def test_first_use_keeps_the_methods_that_a_class_defines() -> None:
    holder = holder_of("Int", __eq__=lambda _a, _b: True, __hash__=lambda _a: 7)
    equal(holder(1), holder(1))
    structural_hash(holder(1))
    assert (holder(1) == holder(2), hash(holder(1))) == (True, 7)


def test_unknown_fields_are_ignored_at_the_first_use() -> None:
    holder = holder_of("Int")
    extended = ExtendedConstructor(holder, b"\x80")(1)
    assert Map.from_pairs([(extended, "found")])[holder(1)] == "found"
    assert extended in Set.of_list([holder(1)])


@pytest.mark.parametrize("is_plain", [True, False])
def test_only_the_methods_of_a_plain_class_prevent_preemption(is_plain: bool) -> None:
    holder = holder_of("Int", mesh_plain=is_plain)
    hash(holder(1))
    verdicts = []

    class Probe:
        def __hash__(self) -> int:
            verdicts.append(is_safepoint(sys._getframe(1), sys._getframe(2).f_code))
            return 0

    hash(holder(Probe()))
    assert verdicts == [not is_plain]
