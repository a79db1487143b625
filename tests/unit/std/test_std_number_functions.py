"""`Int`, `Float` and `Math`: rounding, number bases, bitwise operations and IEEE 754 edge cases."""

import math
from decimal import ROUND_HALF_UP, Context, Decimal

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from meshrt.std import float as floats
from meshrt.std import int as ints
from meshrt.std import math as maths
from meshrt.values import INT_MAX, INT_MIN, NONE, Panic, Some, float_text, wrap

whole = st.integers(INT_MIN, INT_MAX)
EXACT = Context(prec=2000, rounding=ROUND_HALF_UP)


@pytest.mark.parametrize(
    ("number", "places", "expected"),
    [
        (2.675, 2, "2.68"),
        (-2.675, 2, "-2.68"),
        (-0.001, 2, "0.00"),
        (-0.0, 1, "0.0"),
        (0.5, 0, "1"),
        (99.995, 2, "100.00"),
        (3.0, -1, "3"),
        (1e23, 1, "100000000000000000000000.0"),
        (1.5e-7, 8, "0.00000015"),
        (math.nan, 2, "NaN"),
        (math.inf, 2, "inf"),
        (-math.inf, 2, "-inf"),
    ],
)
def test_format(number: float, places: int, expected: str) -> None:
    assert floats.format_number(number, places) == expected


def shown(number: float, places: int) -> Decimal:
    """Round the displayed decimal form of `number` to `places` decimal places."""
    return EXACT.quantize(Decimal(float_text(number)), EXACT.scaleb(Decimal(1), -places))


@given(st.floats(allow_nan=False, allow_infinity=False), st.integers(0, 20))
@example(0.125, 2)
def test_format_rounds_the_displayed_decimal_value(number: float, places: int) -> None:
    expected = f"{shown(number, places):f}"
    if not expected.strip("-0."):
        expected = expected.removeprefix("-")
    assert floats.format_number(number, places) == expected
    grouped = floats.format_in_groups(number, places, ",")
    assert grouped == f"{Decimal(expected):,f}"


@given(st.floats(allow_nan=False, allow_infinity=False), st.integers(-330, 30))
@example(50.0, -2)
def test_round_rounds_the_displayed_decimal_value(number: float, places: int) -> None:
    assert floats.round_number(number, places) == float(shown(number, places))
    assert float_text(floats.round_number(-0.001, 2)) == "0.0"


def test_round_handles_non_finite_values_and_extreme_precision() -> None:
    assert floats.round_number(math.inf, 2) == math.inf
    assert math.isnan(floats.round_number(math.nan, 2))
    assert floats.round_number(2.5, 10**9) == 2.5
    assert floats.round_number(2.5, -(10**9)) == 0.0


@given(whole, st.integers(0, 70))
def test_pow_wraps(base: int, exponent: int) -> None:
    assert ints.power(base, exponent) == wrap(base**exponent)


def test_pow() -> None:
    assert ints.power(3, 40) == -6289078614652622815
    assert ints.power(0, 0) == 1
    assert ints.power(-1, INT_MAX) == -1
    with pytest.raises(Panic, match=r"^Int\.pow: negative exponent -1$"):
        ints.power(2, -1)


def test_int_format_groups_digits() -> None:
    assert ints.format_number(-1234567, " ") == "-1 234 567"
    assert ints.format_number(999, ",") == "999"
    assert ints.format_number(1000, "") == "1000"


def test_modulo_has_the_sign_of_the_divisor() -> None:
    assert [ints.modulo(a, b) for a in (7, -7) for b in (3, -3)] == [1, -2, 2, -1]
    with pytest.raises(ZeroDivisionError):
        ints.modulo(1, 0)


@given(whole, st.integers(2, 36))
def test_to_base_and_from_base_round_trip(number: int, base: int) -> None:
    text = ints.to_base(number, base)
    assert int(text, base) == number
    assert ints.from_base(text, base) == Some(number)
    assert ints.from_base(f" {text.upper()}\n", base) == Some(number)


@pytest.mark.parametrize(
    ("text", "base", "expected"),
    [
        ("1011", 2, Some(11)),
        ("+FF", 16, Some(255)),
        ("0000000000000000000000000000ff", 16, Some(255)),
        ("0", 7, Some(0)),
        ("0b1", 16, Some(177)),
        ("0x10", 36, Some(42804)),
        ("0x10", 16, NONE),
        ("0b1", 2, NONE),
        ("b1", 2, NONE),
        ("0o7", 8, NONE),
        ("1_0", 10, NONE),
        ("", 10, NONE),
        ("-", 10, NONE),
        ("--1", 10, NONE),
        ("- 1", 10, NONE),
        ("2", 2, NONE),
        ("٣", 10, NONE),
        ("8000000000000000", 16, NONE),
        ("-8000000000000000", 16, Some(INT_MIN)),
        ("9" * 5000, 10, NONE),
    ],
)
def test_from_base(text: str, base: int, expected: object) -> None:
    assert ints.from_base(text, base) == expected


@pytest.mark.parametrize("base", [-2, 0, 1, 37])
def test_invalid_base_panics(base: int) -> None:
    with pytest.raises(Panic, match=rf"^Int\.to_base: base {base} is not"):
        ints.to_base(1, base)
    with pytest.raises(Panic, match=rf"^Int\.from_base: base {base} is not"):
        ints.from_base("1", base)


@given(whole, whole, st.integers(0, 63))
def test_bitwise_operations_satisfy_arithmetic_identities(a: int, b: int, count: int) -> None:
    assert ints.bit_or(a, b) - ints.bit_and(a, b) == ints.bit_xor(a, b)
    assert ints.bit_not(a) == -a - 1
    assert ints.shift_left(a, count) == wrap(a * 2**count)
    assert ints.shift_right(a, count) == a // 2**count


def test_oversized_and_negative_shift_counts() -> None:
    assert ints.shift_left(-1, 64) == 0
    assert ints.shift_left(1, INT_MAX) == 0
    assert ints.shift_right(5, INT_MAX) == 0
    assert ints.shift_right(-5, 64) == -1
    with pytest.raises(Panic, match=r"^Int\.shift_left: negative count -1$"):
        ints.shift_left(1, -1)
    with pytest.raises(Panic, match=r"^Int\.shift_right: negative count -1$"):
        ints.shift_right(1, -1)


def test_clamp() -> None:
    assert [maths.clamp(n, 0, 10) for n in (-1, 5, 11)] == [0, 5, 10]
    assert maths.clamp(2.5, 3.0, 3.0) == 3.0
    assert math.isnan(maths.clamp(math.nan, 0.0, 1.0))
    with pytest.raises(Panic, match=r"^Math\.clamp: low \(2\) is greater than high \(1\)$"):
        maths.clamp(5, 2, 1)


EDGES = [
    (maths.log, [(0.0, -math.inf), (-0.0, -math.inf), (-1.0, math.nan), (math.inf, math.inf)]),
    (maths.log2, [(8.0, 3.0), (0.0, -math.inf), (-1.0, math.nan)]),
    (maths.log10, [(0.001, -3.0), (0.0, -math.inf), (-math.inf, math.nan)]),
    (maths.exponential, [(1000.0, math.inf), (-1000.0, 0.0), (-math.inf, 0.0)]),
    (maths.sin, [(math.inf, math.nan), (0.0, 0.0)]),
    (maths.cos, [(-math.inf, math.nan), (0.0, 1.0)]),
    (maths.tan, [(math.inf, math.nan), (0.0, 0.0)]),
    (maths.asin, [(1.1, math.nan), (1.0, math.pi / 2)]),
    (maths.acos, [(-1.1, math.nan), (1.0, 0.0)]),
    (maths.atan, [(math.inf, math.pi / 2)]),
]


@pytest.mark.parametrize(
    ("function", "cases"), EDGES, ids=lambda case: getattr(case, "__name__", "")
)
def test_edge_cases_follow_ieee_754(function, cases) -> None:  # type: ignore[no-untyped-def]
    for number, expected in [*cases, (math.nan, math.nan)]:
        found = function(number)
        assert found == expected or (math.isnan(found) and math.isnan(expected))


def test_atan2() -> None:
    assert maths.atan2(1.0, -1.0) == 3 * math.pi / 4
    assert maths.atan2(0.0, -0.0) == math.pi
