"""Rounding ties, malformed numbers and rare whitespace."""

import math
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import float as floats
from meshrt.std import string
from meshrt.values.decimal import decimal_of, parsed_decimal
from meshrt.values.to_string import WHITE_SPACE


@given(st.integers(-(10**13), 10**13), st.integers(1, 4), st.sampled_from([-math.inf, 0, math.inf]))
def test_float_near_a_tie_is_rounded_by_its_displayed_digits(
    digits: int, places: int, direction: float
) -> None:
    tie = float(f"{digits}5e-{places + 1}")
    for number in (math.nextafter(tie, direction or tie), -0.0, -1e-7):
        expected = floats.format_in_groups(number, places, "")
        assert floats.format_number(number, places) == expected
        assert repr(floats.round_number(number, places)) == repr(float(expected))


def test_is_space_accepts_exactly_the_white_space_of_unicode() -> None:
    spaces = filter(string.is_space, map(chr, range(sys.maxunicode + 1)))
    assert sorted(spaces) == sorted(WHITE_SPACE)


@pytest.mark.parametrize(
    "text", ["", ".", "-", "-.", ".-5", "1.2.3", "--1", "1-", "1_0", "1e3", "٣"]
)
def test_malformed_decimal_is_rejected(text: str) -> None:
    assert parsed_decimal(text) is None


@pytest.mark.parametrize("places", range(22))
def test_decimal_is_rounded_away_from_zero_at_every_place(places: int) -> None:
    half = decimal_of(f"-0.{'0' * places}5")
    assert half.round_to(places).text() == (f"-0.{'1'.zfill(places)}" if places else "-1")
