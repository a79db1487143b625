"""The type check of serialized terms."""

from collections.abc import Iterator
from typing import Any, ClassVar

import msgpack
import pytest

from meshrt.cluster.terms.codec import (
    ATOM,
    DECIMAL,
    INSTANT,
    LIST,
    MAP,
    PID,
    RANGE,
    SET,
    SQL,
    STRUCT,
    VARIANT,
    WIDE,
)
from meshrt.cluster.terms.type_check import IllTyped, UnknownDefinition, UnknownField, check_term
from meshrt.values import TYPES, Atom, Struct, Variant


@pytest.fixture(autouse=True)
def types() -> Iterator[None]:
    saved = dict(TYPES)

    class Box(Struct):
        __slots__ = ("item", "note")
        mesh_type, mesh_name, mesh_shape = "Check.Box", "Box", "shape"
        mesh_derives = frozenset()
        mesh_optional: ClassVar = {"note": "text"}
        mesh_types = (0, "String")

    class Deeper(Variant):
        __slots__ = ("_0",)
        mesh_type, mesh_name, mesh_tag, mesh_arity = "Check.Nest", "Deeper", 0, 1
        mesh_derives = frozenset()
        mesh_types = (("Option", ("Type", "Check.Nest", ("Tuple", 0, 0))),)

    yield
    TYPES.clear()
    TYPES.update(saved)


def box(item: object, **fields: object) -> dict[Any, Any]:
    return {STRUCT: "Check.Box#shape", "item": item, **fields}


def variant(type_: str, name: str, *payload: object) -> dict[int, Any]:
    return {VARIANT: type_, **dict(enumerate((name, *payload)))}


def check(term: object, printed: str, *, is_signature: bool = False, **fields: str) -> int:
    """Return the number of pauses."""
    others = {("Check.Box", key): type_ for key, type_ in fields.items()}
    data = msgpack.packb(term)
    return len([*check_term(data, printed, is_signature=is_signature, other_fields=others)])


VALUES = {
    "Int": 1,
    "Float": 1.0,
    "Bool": True,
    "String": "text",
    "Bytes": b"text",
    "()": None,
    "Atom": {ATOM: Atom("known").name},
    "Decimal": {DECIMAL: "1.5"},
    "U64": {WIDE: ["U64", "1"]},
    "U128": {WIDE: ["U128", "1"]},
    "Range": {RANGE: [1, 2]},
    "(Int, String)": [1, ""],
    "(Int, Int)": [1, 1],
    "(Int, Int, Int)": [1, 1, 1],
    "List<Int>": {LIST: [1], 1: [2]},
    "List<String>": {LIST: [""], 1: [{SQL: None}]},
    "Map<String, Int>": {MAP: ["a"], 1: [1]},
    "Map<Int, String>": {MAP: [1, "a"]},
    "Option<Int>": variant("Option", "Some", 1),
    "Option<Float>": variant("Option", "Some", 1.0),
    "Result<Int, String>": variant("Result", "Err", ""),
    "Result<String, Int>": variant("Result", "Err", 1),
    "Check.Box<Int>": box(1, **{"note#text": ""}),
    "Check.Box<List<Bool>>": box({LIST: [True]}),
}


def test_each_value_has_only_its_own_type() -> None:
    for printed in VALUES:
        for own, term in VALUES.items():
            if own == printed:
                check(term, printed)
            else:
                with pytest.raises(IllTyped):
                    check(term, printed)


@pytest.mark.parametrize(
    ("term", "printed"),
    [
        (2**63, "Int"),
        (2**62, "DateTime"),
        ("[1", "Json"),
        ([], "()"),
        ({LIST: [1], 1: ["late"]}, "List<Int>"),
        ({LIST: 1}, "List<Int>"),
        ({LIST: [1]}, "List"),
        ({DECIMAL: {ATOM: "smuggled"}}, "Decimal"),
        ({RANGE: [1, 2], 1: {ATOM: "smuggled"}}, "Range"),
        ({ATOM: "an atom that nothing has created"}, "Atom"),
        ({SQL: [b"for the database", "for the program"]}, "String"),
        ({SQL: ["Int", "text"]}, "String"),
        ({DECIMAL: "7" * 150_001}, "Decimal"),
        ({STRUCT: "Check.Box", "item": 1}, "Check.Box<Int>"),
        (box(1, **{"note#text": 1}), "Check.Box<Int>"),
        (box(1) | {1: 1}, "Check.Box<Int>"),
        (box(1), "Check.Box"),
        (variant("Option", "Some", 1, 2), "Option<Int>"),
        ({VARIANT: "Option"}, "Option<Int>"),
        ({PID: ["a@b:1", 1, 1]}, "Pid<Int>"),
        ({STRUCT: "Group", "text": "audit", "type": "Int"}, "Group<Int>"),
        ({STRUCT: "Run", "workflow": "w", "id": "1", "type": "Int"}, "Run<Int>"),
        (1, "A"),
        ([1], "(Int) -> Int"),
        (1, "Int Int"),
        (1, ""),
        (1, "(" * 5000),
    ],
    ids=lambda value: str(value)[:40],
)
def test_hostile_term_is_rejected(term: object, printed: str) -> None:
    with pytest.raises(IllTyped):
        check(term, printed)
    assert Atom.find("an atom that nothing has created") is None


def test_arguments_are_checked_against_the_parameters() -> None:
    check([], "() -> Int", is_signature=True)
    check([{INSTANT: 1500}, "[1]", None], "(DateTime, Json, ())", is_signature=True)
    for arguments in ([], [1, 2], ["1"]):
        with pytest.raises(IllTyped):
            check(arguments, "(Int) -> String", is_signature=True)
    with pytest.raises(IllTyped):
        check(None, "()", is_signature=True)


def test_value_cannot_hide_in_the_key_of_an_entry() -> None:
    class Key(dict[int, Any]):
        __hash__ = object.__hash__  # type: ignore[assignment]

    key = Key({SET: [box("unchecked")]})
    for term, printed in (
        ({LIST: [], key: []}, "List<Int>"),
        ({VARIANT: "Option", key: "None"}, "Option<Int>"),
    ):
        with pytest.raises(IllTyped):
            check(term, printed)


def test_field_of_another_build_is_checked_against_its_recorded_type() -> None:
    with pytest.raises(UnknownField, match="no field `next`"):
        check(box(1, next=2), "Check.Box<Int>")
    check(box(1, next={LIST: [2]}), "Check.Box<Int>", next="List<A>")
    with pytest.raises(IllTyped, match="type Int"):
        check(box(1, next={LIST: [""]}), "Check.Box<Int>", next="List<A>")


def test_definition_of_another_build_is_told_from_a_wrong_type() -> None:
    for term, printed in (
        ({STRUCT: "Check.Box#other"}, "Check.Box<Int>"),
        (variant("Check.Nest", "Other"), "Check.Nest<Int>"),
    ):
        with pytest.raises(UnknownDefinition):
            check(term, printed)


def test_type_that_doubles_at_each_level_takes_linear_time() -> None:
    term = variant("Option", "None")
    for _ in range(200):
        term = variant("Option", "Some", variant("Check.Nest", "Deeper", term))
    check(term, "Option<Check.Nest<Int>>")


def test_value_must_leave_room_for_the_levels_of_a_journal() -> None:
    term = variant("Option", "None")
    for _ in range(251):
        term = variant("Option", "Some", variant("Check.Nest", "Deeper", term))
    with pytest.raises(IllTyped, match="more than 500 levels"):
        check(term, "Option<Check.Nest<Int>>")


def test_check_of_a_large_value_pauses() -> None:
    assert check({LIST: [0] * 2048, 1: [0] * 2048}, "List<Int>") > 0
