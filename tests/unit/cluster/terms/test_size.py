"""The size limits of a serialized value."""

import tracemalloc

import pytest

from meshrt.cluster.terms.size import MAX_ELEMENTS, MAX_VALUE_BYTES, count_elements, excess
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.terms.type_check import IllTyped, check_term
from meshrt.values.collections.list import List

TOO_MANY = "has more than 1,048,576 elements"


def rows(count: int, row: bytes) -> bytes:
    """Return an array of `count` arrays, each of which has `row` 2048 times."""
    return b"\xdc" + count.to_bytes(2) + (b"\xdc\x08\x00" + row * 2048) * count


def test_16_mib_of_text_or_bytes_fit_with_other_arguments() -> None:
    for payload in ("x" * (16 << 20), b"\x90" * (16 << 20)):
        assert excess(encode_term((payload, "name" * 1000, 7))) == ""


def test_larger_value_is_refused_with_its_size() -> None:
    data = encode_term(bytes(MAX_VALUE_BYTES))
    assert excess(data) == "has 16,842,757 bytes, but the limit is 16 MiB"


def test_longest_list_of_numbers_fits() -> None:
    assert excess(encode_term(List.adopt([0.5] * 1_000_000))) == ""


def test_keys_and_nested_items_count() -> None:
    assert count_elements(encode_term(("text", List.adopt([1, 2, 3])))) == 2 + 2 + 3
    assert excess(rows(511, b"\x01")) == ""
    assert excess(rows(512, b"\x01")) == TOO_MANY
    assert excess(rows(171, b"\x81\x01\x01")) == TOO_MANY


def test_counting_does_not_build_the_value() -> None:
    data = rows(20, b"\x91\x90")
    tracemalloc.start()
    try:
        assert count_elements(data) == 20 + 2 * 20 * 2048
        assert tracemalloc.get_traced_memory()[1] < 200_000
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize(
    "head", [b"\xc1", b"\xdd\xff\xff\xff\xff", b"\xc9\x00\x10\x00\x00\x01", b"\x91" * 2000, b"\x01"]
)
def test_long_malformed_data_is_refused(head: bytes) -> None:
    assert excess(head + bytes(MAX_ELEMENTS)) == TOO_MANY


def test_value_of_a_token_is_measured_before_it_is_unpacked() -> None:
    document = encode_term(f"[{'0,' * MAX_ELEMENTS}0]")
    for data, type_ in (rows(512, b"\x01"), "Int"), (document, "Json"):
        with pytest.raises(IllTyped, match=TOO_MANY):
            list(check_term(data, type_, is_signature=False, other_fields={}))
