"""Parsing and lookup of standard library signatures."""

import pytest

from meshc.library_table import LIBRARY
from meshc.types.constraints.stdlib_signatures import (
    SignatureError,
    flat_alias,
    library_function,
    library_module,
    parse_signature,
    trait_method,
)
from meshc.types.constraints.traits import BUILT_IN, KEY, TEXT, TraitBound
from meshc.types.terms.print import show_scheme
from meshc.types.terms.term import CONCRETE, ERROR_TEXT, Scheme, TCon, children
from meshrt.library.types import LIBRARY_TYPES


@pytest.mark.parametrize(
    ("text", "printed"),
    [
        ("(String, String) -> List<String>", "(String, String) -> List<String>"),
        ("(List<T>, (T) -> U) -> List<U>", "(List<A>, (A) -> B) -> List<B>"),
        ("(T, T) -> Ordering where T: Ord", "(A, A) -> Ordering where A: Ord"),
        ("() -> ()", "() -> ()"),
        ("Float", "Float"),
        ("(String) -> Int?", "(String) -> Option<Int>"),
        ("(String) -> Int!String", "(String) -> Result<Int, String>"),
        ("(Fun(A) -> B, A) -> B", "((A) -> B, A) -> B"),
        ("(Queue<T>) -> (T, Queue<T>)", "(Queue<A>) -> (A, Queue<A>)"),
        ("((Int)) -> Int", "(Int) -> Int"),
    ],
)
def test_signature_is_parsed(text: str, printed: str) -> None:
    assert show_scheme(parse_signature(text)) == printed


@pytest.mark.parametrize("text", ["", "(Int", "Int)", "List<", "Int Int", "(T) where", "{x}"])
def test_invalid_signature_is_rejected(text: str) -> None:
    with pytest.raises(SignatureError):
        parse_signature(text)


def test_stdlib_signatures_use_only_known_types_and_traits() -> None:
    for name in LIBRARY:
        plain, _, arity = name.partition("/")
        info = library_function(plain, int(arity) if arity else None)
        assert info is not None
        type_ = info.type.type if isinstance(info.type, Scheme) else info.type
        stack = [type_]
        while stack:
            part = stack.pop()
            if isinstance(part, TCon):
                assert part.name in LIBRARY_TYPES, f"{name}: {part.name}"
            stack.extend(children(part))
        if isinstance(info.type, Scheme):
            bounds = [bound for _, bound in info.type.bounds]
            traits = {bound.trait for bound in bounds if isinstance(bound, TraitBound)}
            assert traits <= BUILT_IN | {CONCRETE, ERROR_TEXT, KEY, TEXT}, name


def test_lookup_by_alias_module_trait_and_arity() -> None:
    alias = flat_alias("string_length")
    assert alias is not None and alias.function.name == "String.length"
    assert flat_alias("string") is None and flat_alias("no_such") is None
    assert "split" in library_module("String") and library_module("Nowhere") == []
    found = trait_method("to_string")
    assert found is not None and found[0] == "Display"
    one, two = library_function("List.sort", 1), library_function("List.sort", 2)
    assert one is not None and two is not None and one is not two
