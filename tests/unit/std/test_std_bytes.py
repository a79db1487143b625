"""`Bytes`, compared with Python's `bytes`, and the functions that accept bytes or strings."""

import gzip
import hashlib

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.cluster.terms.codec import TermCodec
from meshrt.std import base64, crypto, string
from meshrt.std import bytes as octets
from meshrt.std import hex as hexadecimal
from meshrt.values import NONE, Err, List, Map, Ok, Panic, Some, display, inspect
from meshrt.values.hashing import hash_value
from meshrt.values.structural import equal, order

DATA = st.binary(max_size=12)


@given(DATA, DATA, st.integers(-2, 14), st.integers(-2, 14))
def test_basic_operations_match_a_list_of_ints(
    data: bytes, other: bytes, start: int, stop: int
) -> None:
    model = list(data)
    assert octets.to_list(data) == List.adopt(model)
    assert octets.from_list(List.adopt(model)) == data
    assert octets.length(data) == len(model)
    assert octets.at(data, start) == (Some(model[start]) if 0 <= start < len(model) else NONE)
    assert list(octets.slice_bytes(data, start, stop)) == model[max(start, 0) : max(stop, 0)]
    assert list(octets.concat(data, other)) == model + list(other)
    assert order(data, other) == order(List.adopt(model), List.adopt(list(other)))
    assert equal(data, other) is (model == list(other))
    assert display(data) == inspect(data) == f"Bytes({len(model)})"


@given(st.text())
def test_string_and_its_utf8_bytes_hash_and_encode_the_same(text: str) -> None:
    data = string.to_bytes(text)
    assert octets.to_string(data) == Ok(text)
    assert hash_value(data) == hash_value(text)
    for function in (
        crypto.sha256,
        crypto.sha512,
        hexadecimal.encode,
        base64.encode,
        base64.encode_url,
    ):
        assert function(data) == function(text)
    assert crypto.hmac_sha256(data, text) == crypto.hmac_sha256(text, data)
    assert crypto.secure_compare(data, text)


@given(DATA)
def test_sha256_and_hex_accept_arbitrary_bytes(data: bytes) -> None:
    assert crypto.sha256(data) == hashlib.sha256(data).hexdigest()
    assert hexadecimal.encode(data) == data.hex()


@given(st.binary(max_size=5000) | st.integers(0, 200_000).map(lambda n: b"ab" * n))
def test_gzip_round_trips(data: bytes) -> None:
    packed = octets.gzip(data)
    assert gzip.decompress(packed) == data
    assert octets.gunzip(packed) == Ok(data)
    assert octets.gunzip(gzip.compress(data) + packed + b"\0" * 9) == Ok(data + data)
    assert octets.gunzip(packed[:-1]) == Err("invalid gzip data")


@pytest.mark.parametrize("data", [b"", b"mesh", b"\x1f\x8b", gzip.compress(b"a", mtime=0) + b"x"])
def test_gunzip_rejects_invalid_data(data: bytes) -> None:
    assert octets.gunzip(data) == Err("invalid gzip data")


def test_from_list_panics_on_out_of_range_values() -> None:
    for number in (-1, 256, 1 << 62):
        with pytest.raises(Panic, match=rf"^Bytes.from_list: {number} is not a byte \(0 to 255\)$"):
            octets.from_list(List.of(1, number))


@given(DATA)
def test_bytes_round_trip_through_the_wire_format(data: bytes) -> None:
    codec = TermCodec(lambda _value: None, lambda triple: triple)
    value = (data, List.of(data, data), Map.from_pairs([(data, Some(data))]))
    assert codec.decode(codec.pack(value)) == value
    assert codec.decode(codec.pack(data)) == data


@given(DATA)
def test_base64_and_hex_round_trip(data: bytes) -> None:
    padded = base64.encode(data)
    for text in (padded, padded.rstrip("="), base64.encode_url(data)):
        assert octets.from_base64(text) == Ok(data)
    digits = hexadecimal.encode(data)
    for text in (digits, digits.upper()):
        assert octets.from_hex(text) == Ok(data)


@pytest.mark.parametrize("text", ["a", "aGk=a", "a===", "aG k", "aGk==", "+_AA", "é", "aGl"])
def test_from_base64_rejects_invalid_input(text: str) -> None:
    assert octets.from_base64(text) == Err("invalid base64")


@pytest.mark.parametrize("text", ["a", "0x", "a b ", "éé", "+f"])
def test_from_hex_rejects_invalid_input(text: str) -> None:
    assert octets.from_hex(text) == Err("invalid hex")
