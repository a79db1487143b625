"""`Decimal`: exact arithmetic (checked with `Fraction`), rounding, formatting and JSON."""

from fractions import Fraction

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from meshrt.std import decimal as decimals
from meshrt.std import float as floats
from meshrt.values import (
    INT_MAX,
    INT_MIN,
    NONE,
    Err,
    List,
    Map,
    Ok,
    Some,
    display,
    equal,
    hash_value,
    order,
)
from meshrt.values.decimal import Decimal, parsed_decimal
from meshrt.values.json.decimals import json_to_decimal
from meshrt.values.json.decode import (
    decode_json,
)
from meshrt.values.to_string import positional_text

digits = st.text("0123456789", min_size=1, max_size=40)
texts = st.builds(lambda sign, a, b: f"{sign}{a}.{b}", st.sampled_from(["", "-"]), digits, digits)


def dec(text: str) -> Decimal:
    found = decimals.from_text(text)
    assert found != NONE, text
    return found._0  # type: ignore[no-any-return]


def value(number: Decimal) -> Fraction:
    return Fraction(number.text())


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("0.10", "0.10"),
        (" +5 \n", "5"),
        ("-.5", "-0.5"),
        ("5.", "5"),
        ("-0.00", "0.00"),
        ("007", "7"),
        ("0.000000000000001", "0.000000000000001"),
        ("9" * 5000, "9" * 5000),
    ],
)
def test_parse_and_display_preserve_the_scale(text: str, shown: str) -> None:
    assert display(dec(text)) == shown
    assert display((dec(text), 1)) == f"({shown}, 1)"


@pytest.mark.parametrize(
    "text", ["", ".", "-", "+.", "1e5", "1_0", "NaN", "inf", "٣", "1.2.3", "1 2", "--1"]
)
def test_invalid_strings_are_rejected(text: str) -> None:
    assert decimals.from_text(text) == NONE


@given(texts, texts)
def test_arithmetic_is_exact(left: str, right: str) -> None:
    a, b = dec(left), dec(right)
    x, y = value(a), value(b)
    assert (value(a + b), value(a - b), value(a * b), value(-a)) == (x + y, x - y, x * y, -x)
    assert (a == b, a < b, a <= b, a > b, a >= b) == (x == y, x < y, x <= y, x > y, x >= y)
    assert equal(a, b) == (x == y)
    assert order(a, b) == (x > y) - (x < y)
    if x == y:
        assert hash_value(a) == hash_value(b)


def rounded(number: Fraction, places: int) -> Fraction:
    """Round `number` to `places` decimal places, with ties away from zero."""
    scaled = abs(number) * Fraction(10) ** places
    whole = int(scaled + Fraction(1, 2))
    return (whole if number >= 0 else -whole) / Fraction(10) ** places


@given(texts, texts, st.integers(-45, 45))
@example("1.0", "-2.0", 0)
@example("0.0", "3.0", 2)
@example("5.0", "1.0", -1)
@example("4.0", "1.0", -1)
def test_round_and_divide_round_half_away_from_zero(left: str, right: str, places: int) -> None:
    a, b = dec(left), dec(right)
    assert value(decimals.round_number(a, places)) == rounded(value(a), places)
    if value(b):
        quotient = decimals.divide(a, b, places)
        assert value(quotient) == rounded(value(a) / value(b), places)
        assert len(quotient.text().partition(".")[2]) == max(places, 0)


def test_division_by_zero_raises() -> None:
    with pytest.raises(ZeroDivisionError):
        decimals.divide(dec("1"), dec("0.0"), 2)


@pytest.mark.parametrize("places", [-(10**18), INT_MIN])
def test_rounding_to_extreme_precision(places: int) -> None:
    assert decimals.round_number(dec("123.45"), places).text() == "0"
    assert decimals.divide(dec("123.45"), dec("0.001"), places).text() == "0"
    with pytest.raises(MemoryError):
        decimals.round_number(dec("123.45"), -places - 1)


def test_format() -> None:
    assert decimals.format_in_groups(dec("1234567.005"), 2, ",") == "1,234,567.01"
    assert decimals.format_in_groups(dec("-1234"), -3, "'") == "-1'234"
    assert decimals.format_number(dec("-0.004"), 2) == "0.00"
    assert decimals.format_number(dec("2.5"), 0) == "3"


@given(st.floats(-1e15, 1e15), st.integers(0, 10))
def test_format_agrees_with_float_format(number: float, places: int) -> None:
    exact = dec(positional_text(number))
    assert decimals.format_number(exact, places) == floats.format_number(number, places)
    assert decimals.to_float(exact) == number


def test_int_and_float_conversions() -> None:
    assert decimals.to_int(dec("-7.9")) == Some(-7)
    assert decimals.to_int(dec(f"{INT_MAX}.9")) == Some(INT_MAX)
    assert decimals.to_int(dec(str(INT_MIN))) == Some(INT_MIN)
    assert decimals.to_int(dec(str(INT_MAX + 1))) == NONE
    assert decimals.to_int(dec("9" * 100_000)) == NONE
    assert str(decimals.to_float(dec("-0.0"))) == "0.0"
    assert decimals.to_float(dec("9" * 400)) == float("inf")
    assert decimals.from_int(INT_MIN).text() == str(INT_MIN)


def test_equality_and_map_lookup_ignore_trailing_zeros() -> None:
    prices = Map.from_pairs([(dec("1.50"), "a")])
    assert prices.get(dec("1.5")) == "a"
    assert List.of(dec("1.0")) == List.of(dec("1"))


# ---------------------------------------------------------------- JSON


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("1.50", "1.50"),
        ("12345678901234567890.123456789", "12345678901234567890.123456789"),
        ("9" * 500, "9" * 500),
        ("-0", "0"),
        ("1.5e3", "1500"),
        ("1e-7", "0.0000001"),
        ("1.2345678901234567890123e2", "123.45678901234567890123"),
        ("1e400", "1" + "0" * 400),
    ],
)
def test_json_decoding_preserves_all_digits(text: str, expected: str) -> None:
    found = decode_json(text, json_to_decimal)
    assert found.__class__ is Ok
    assert found._0.text() == expected
    # A surrogate escape forces the document through the strict parser.
    both = decode_json(f'["\\ud83d\\ude00", {text}]', lambda tree: json_to_decimal(tree[1]))
    assert both._0.text() == expected


def test_a_number_with_too_many_digits_is_rejected() -> None:
    for text in ("1e999999999", "1e-1001", "0e" + "9" * 30, "9" * 150_001):
        assert decode_json(text, json_to_decimal) == Err("number out of range")
    assert parsed_decimal("9" * 150_000) is not None
    assert parsed_decimal("9" * 150_001) is None
    assert decode_json('"1"', json_to_decimal) == Err("expected Decimal")
