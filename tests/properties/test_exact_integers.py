"""Property tests of `Checked`, the wide integers, `Random.next_int` and the encodings of Bytes."""

import math
import struct
from ctypes import c_int64, c_uint64
from fractions import Fraction

import msgpack
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from meshc.tools.values.term_text import term_text
from meshrt.cluster.terms.codec import WIDE, TermCodec
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.process.multicore import serialization
from meshrt.std import bytes_base58, bytes_encodings, bytes_integers, checked, random, wide_integers
from meshrt.std.bytes import from_base64, from_hex
from meshrt.values import INT_MAX, INT_MIN, Atom, Err, Ok, Panic, Variant, display
from meshrt.values.wide_integers import U64, WIDE_INTEGERS, WideInteger
from tests.support.tiers import examples

seeded = settings(max_examples=examples(200), derandomize=True, deadline=None)

ROUNDINGS = {
    "toward_zero": math.trunc,
    "floor": math.floor,
    "ceil": math.ceil,
    "half_away_from_zero": lambda x: math.trunc(x + Fraction(1 if x > 0 else -1, 2)),
    "half_even": round,
}
BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"


def between(lowest: int, highest: int) -> st.SearchStrategy[int]:
    """Return a strategy for a range that favours its bounds and small numbers."""
    bounds = st.sampled_from([lowest, lowest + 1, highest - 1, highest])
    return st.integers(lowest, highest) | st.integers(max(lowest, -20), 20) | bounds


ints = between(INT_MIN, INT_MAX)
modes = st.sampled_from(list(ROUNDINGS))


@st.composite
def wide_pairs(draw: st.DrawFn) -> tuple[WideInteger, WideInteger]:
    cls = draw(st.sampled_from(list(WIDE_INTEGERS.values())))
    numbers = between(cls.lowest, cls.highest)
    return cls(draw(numbers)), cls(draw(numbers))


def as_int(number: int) -> Variant:
    return Ok(number) if c_int64(number).value == number else Err("integer overflow")


def codec() -> TermCodec:
    return TermCodec(lambda value: None, lambda triple: triple)


@seeded
@given(ints, ints, ints, modes)
def test_checked_arithmetic_is_exact(a: int, b: int, divisor: int, mode: str) -> None:
    assert checked.add(a, b) == as_int(a + b)
    assert checked.subtract(a, b) == as_int(a - b)
    assert checked.multiply(a, b) == as_int(a * b)
    assert checked.absolute(a) == as_int(abs(a))
    quotient, rounded = (
        checked.divide(a, divisor),
        checked.multiply_divide(a, b, divisor, Atom(mode)),
    )
    if divisor:
        assert quotient == as_int(math.trunc(Fraction(a, divisor)))
        assert rounded == as_int(ROUNDINGS[mode](Fraction(a * b, divisor)))
    else:
        assert quotient == rounded == Err("division by zero")


@pytest.mark.parametrize("mode", ROUNDINGS)
def test_small_quotients_round_by_their_mode(mode: str) -> None:
    for a in range(-12, 13):
        for divisor in (-4, -3, -2, -1, 1, 2, 3, 4):
            expected = Ok(ROUNDINGS[mode](Fraction(a, divisor)))
            assert checked.multiply_divide(a, 1, divisor, Atom(mode)) == expected


@seeded
@given(ints, st.integers(0, 38), st.integers(0, 38), modes)
def test_rescale_multiplies_by_a_power_of_ten(raw: int, old: int, new: int, mode: str) -> None:
    expected = ROUNDINGS[mode](raw * Fraction(10) ** (new - old))
    assert checked.rescale(raw, old, new, Atom(mode)) == as_int(expected)


@seeded
@given(wide_pairs())
def test_wide_arithmetic_is_exact_or_fails(pair: tuple[WideInteger, WideInteger]) -> None:
    a, b = pair
    cls, x, y = type(a), a.number, b.number
    name = cls.__name__.lower()

    def expected(number: int, operation: str) -> Variant:
        value = cls.parse(str(number))
        return Err(f"{name} {operation} overflow") if value is None else Ok(value)

    assert wide_integers.add(a, b) == expected(x + y, "addition")
    assert wide_integers.subtract(a, b) == expected(x - y, "subtraction")
    assert wide_integers.multiply(a, b) == expected(x * y, "multiplication")
    assert wide_integers.divide(a, b) == (
        expected(math.trunc(Fraction(x, y)), "division") if y else Err(f"{name} division by zero")
    )
    assert wide_integers.compare(a, b) == (0 if x == y else math.copysign(1, x - y))
    assert (a < b, a <= b, a == b, a >= b, a > b) == (x < y, x <= y, x == y, x >= y, x > y)


@seeded
@given(wide_pairs())
def test_wide_integers_survive_serialization(pair: tuple[WideInteger, WideInteger]) -> None:
    value = pair[0]
    data = codec().pack(value)
    assert codec().unpack(data) == value
    assert serialization.decode(serialization.encode(value, timeout=60)) == value
    assert term_text(data) == display(value) == str(value.number)


@pytest.mark.parametrize(
    "content", [["U64", "-1"], ["U64", str(2**64)], ["U64", "01"], ["U8", "1"], ["U64", 1], "1"]
)
def test_decoder_rejects_malformed_wide_integers(content: object) -> None:
    with pytest.raises(ProtocolError, match="malformed wide integer"):
        codec().unpack(msgpack.packb({WIDE: content}))


@seeded
@given(ints, ints, ints)
def test_next_int_is_xorshift64_star(state: int, a: int, b: int) -> None:
    low, high = sorted((a, b))
    word = c_uint64(state or 0x9E3779B97F4A7C15)
    word.value ^= word.value >> 12
    word.value ^= word.value << 25
    word.value ^= word.value >> 27
    value = low + c_uint64(word.value * 2685821657736338717).value % (high - low + 1)
    assert random.next_int(state, low, high) == (c_int64(word.value).value, value)


@seeded
@given(st.integers(0, 3), st.binary(max_size=20) | st.binary(min_size=40, max_size=300))
def test_encodings_round_trip(zeros: int, rest: bytes) -> None:
    data = bytes(zeros) + rest
    assert from_hex(bytes_encodings.to_hex(data)) == Ok(data)
    assert from_base64(bytes_encodings.to_base64(data)) == Ok(data)
    text = bytes_base58.to_base58(data)
    assert bytes_base58.from_base58(text) == Ok(data)
    places = enumerate(reversed(text))
    assert sum(BASE58.index(digit) * 58**at for at, digit in places) == int.from_bytes(data)


def test_base58_is_limited_to_64_kib() -> None:
    largest = b"\xff" * 65536
    assert bytes_base58.from_base58(bytes_base58.to_base58(largest)) == Ok(largest)
    for text in ("1" * 65537, "z" * 89600, "z" * 10_000_000):
        assert bytes_base58.from_base58(text) == Err("base58 data has more than 65536 bytes")
    with pytest.raises(Panic, match="more than 65536 bytes"):
        bytes_base58.to_base58(largest + b"\0")


@seeded
@given(between(0, 2**64 - 1), st.binary(max_size=3))
def test_fixed_width_integers_match_struct(number: int, before: bytes) -> None:
    big, little, at = struct.pack(">Q", number), struct.pack("<Q", number), len(before)
    assert bytes_integers.write_u64_be(U64(number)) == Ok(big)
    assert bytes_integers.write_uint_le(str(number), 8) == Ok(little)
    assert bytes_integers.read_u64_be(before + big, at) == Ok(U64(number))
    assert bytes_integers.read_u64_le(before + little, at) == Ok(U64(number))
    assert bytes_integers.read_u32_be(big, 4) == Ok(U64(number % 2**32))
    assert bytes_integers.read_u32_le(little, 4) == Ok(U64(number >> 32))
    assert bytes_integers.read_u16_le(little, 0) == Ok(number % 2**16)
