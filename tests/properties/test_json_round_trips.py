"""Property tests of JSON encoding and parsing, with valid and corrupted documents."""

import json
import math
from fractions import Fraction
from typing import Any
from unittest.mock import patch

from hypothesis import given
from hypothesis import strategies as st

from meshrt.values import INT_MAX, INT_MIN, NONE, List, Map, Some
from meshrt.values.json.canonical import canonical
from meshrt.values.json.encode import json_float, json_value
from meshrt.values.json.numerals import Numeral
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError, Reader

STRINGS = st.text(st.characters(exclude_categories=("Cs",)))
INTS = st.integers(INT_MIN, INT_MAX)
FLOATS = st.floats(allow_nan=False, allow_infinity=False)
TREES = st.recursive(
    st.none() | st.booleans() | INTS | FLOATS | STRINGS,
    lambda inner: st.lists(inner, max_size=5) | st.dictionaries(STRINGS, inner, max_size=5),
    max_leaves=30,
)


def same(a: Any, b: Any) -> bool:
    """Compare strictly, distinguishing True from 1, 1 from 1.0, and 0.0 from -0.0."""
    a, b = (float(each) if isinstance(each, Numeral) else each for each in (a, b))
    if type(a) is not type(b):
        return False
    if isinstance(a, float):
        return a == b and math.copysign(1, a) == math.copysign(1, b)
    if isinstance(a, list):
        return len(a) == len(b) and all(map(same, a, b, strict=False))
    if isinstance(a, dict):
        return a.keys() == b.keys() and all(same(a[key], b[key]) for key in a)
    return bool(a == b)


@given(TREES)
def test_documents_round_trip(tree: Any) -> None:
    text = canonical(tree)
    assert same(parse(text), tree)
    assert same(Reader(text).document(), tree)
    assert same(json.loads(text), tree)
    assert canonical(parse(text)) == text


@given(TREES, st.booleans(), st.sampled_from([None, 2, "\t"]))
def test_parses_output_of_python_json_module(tree: Any, ascii_only: bool, indent: Any) -> None:
    text = json.dumps(tree, ensure_ascii=ascii_only, indent=indent)
    assert same(parse(text), tree)
    assert same(Reader(text).document(), tree)


@given(FLOATS)
def test_floats_round_trip(number: float) -> None:
    text = json_float(number)
    assert same(float(text), number)
    assert "e" in text or "." in text
    size = abs(number)
    assert ("e" not in text) == (number == 0 or 1e-5 <= size < 1e16)


def value_of(tree: Any) -> Any:
    """Return the Mesh value whose JSON encoding is `tree`."""
    if isinstance(tree, list):
        return List.adopt([value_of(item) for item in tree])
    if isinstance(tree, dict):
        return Map.from_pairs((key, value_of(item)) for key, item in tree.items())
    return tree


@given(TREES)
def test_values_encode_to_canonical_json(tree: Any) -> None:
    assert json_value(value_of(tree)) == canonical(tree)
    assert json_value(Some(value_of(tree))) == canonical(tree)
    assert json_value(List.of(NONE, value_of(tree))) == f"[null,{canonical(tree)}]"


@given(TREES, st.data())
def test_both_parsers_agree_on_corrupted_documents(tree: Any, data: st.DataObject) -> None:
    """The fast parser and the strict parser return the same value or the same error."""
    text = canonical(tree)
    at = data.draw(st.integers(0, len(text)))
    cut = data.draw(st.integers(0, 3))
    inserted = data.draw(st.text('[]{}",:\\u0123eE+-. \ntrufalsn\x00é', max_size=4))
    text = text[:at] + inserted + text[at + cut :]
    try:
        expected = Reader(text).document()
    except JsonSyntaxError as error:
        try:
            found = parse(text)
        except JsonSyntaxError as other:
            assert str(other) == str(error)
        else:
            raise AssertionError(f"{text!r} was read as {found!r}")
    else:
        assert same(parse(text), expected)
        # Other parsers must accept every document that ours accepts.
        json.loads(text, strict=True)


@given(st.text('[]{}",:\\ \n0a', max_size=60))
def test_both_parsers_agree_on_random_input(text: str) -> None:
    results = []
    for read in (parse, lambda text: Reader(text).document()):
        try:
            results.append(canonical(read(text)))
        except JsonSyntaxError as error:
            results.append(str(error))
    assert results[0] == results[1]


@given(
    st.from_regex(r"-?(0|[1-9][0-9]{0,21})(\.[0-9]{1,21})?([eE][+-]?[0-9]{1,3})?", fullmatch=True)
)
def test_reencoding_keeps_the_value_of_a_number(text: str) -> None:
    assert Fraction(canonical(parse(text))) == Fraction(text)


@given(st.lists(TREES, max_size=6), st.integers(1, 60), st.data())
def test_parsing_in_windows_agrees_with_the_strict_parser(
    tree: Any, window: int, data: st.DataObject
) -> None:
    def outcome(read: Any, text: str) -> str:
        try:
            return repr(read(text))
        except JsonSyntaxError as error:
            return str(error)

    valid = json.dumps(tree, ensure_ascii=data.draw(st.booleans()))
    at = data.draw(st.integers(0, len(valid)))
    damaged = valid[:at] + data.draw(st.text('[]{}",:\\ 1', max_size=2)) + valid[at + 1 :]
    with patch.multiple("meshrt.values.json.parse", MAX_SINGLE_SCAN=0, WINDOW=window):
        for text in (valid, damaged):
            assert outcome(parse, text) == outcome(lambda text: Reader(text).document(), text)
