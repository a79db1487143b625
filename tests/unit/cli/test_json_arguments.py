"""Conversion of JSON from the command line to typed values."""

import pytest

from meshc.tools.values.json_values import value_of
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.wide_integers import U64


@pytest.mark.parametrize("text", ["[1]", "[1, 2, 3]", "1"])
def test_tuple_needs_an_array_of_its_length(text: str) -> None:
    assert value_of("[1, 2]", "(Int, Int)", {}) == (1, 2)
    with pytest.raises(JsonMismatch, match="an array of length 2"):
        value_of(text, "(Int, Int)", {})


def test_wide_integer_is_a_number_in_its_range() -> None:
    assert value_of(str(2**64 - 1), "U64", {}) == U64(2**64 - 1)
    with pytest.raises(JsonMismatch, match="expected U64"):
        value_of(str(2**64), "U64", {})
