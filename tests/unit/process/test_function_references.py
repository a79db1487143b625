"""The lookup of the functions that other nodes name, and their terms."""

from collections.abc import Callable
from typing import Any

import msgpack
import pytest

from meshrt.cluster.terms.codec import FUNCTION, PlainCodec, TermCodec, UnknownType, Unsendable
from meshrt.cluster.terms.functions import with_functions
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.terms.stored import decode_term, encode_state
from meshrt.process.core.function_references import (
    FACTORIES,
    find_entry,
    find_value,
    identified,
    reference_of,
)
from meshrt.process.core.spawning import FUNCTIONS
from meshrt.values.dropped_results import without_result

ADDER = ("closure at Main:1", 1, "#adder.0", "")


def adder(step: int) -> Callable[[int], int]:
    return identified(lambda n: n + step, ADDER, (step,))


def worker(_me: object, *_arguments: object) -> None:
    """Serve as the entry point of each named function."""


def client_codec() -> TermCodec:
    return TermCodec(lambda _value: None, lambda triple: triple)


@pytest.fixture(autouse=True)
def program(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(FACTORIES, ADDER[2], adder)
    monkeypatch.setitem(FUNCTIONS, ("specimen", 1), (worker, "(Int)", "String"))
    monkeypatch.setitem(FUNCTIONS, ("specimen", 2), (worker, "(Int, Int)", ""))


def test_callback_without_its_result_is_recreated_from_its_reference() -> None:
    calls: list[int] = []
    reference = reference_of(without_result(lambda n: calls.append(n) or n, 1))
    assert reference is not None
    callback = find_value(*reference)
    assert callable(callback)
    assert (callback(7), calls) == (None, [7])


def test_signature_mismatch_error_shows_both_signatures() -> None:
    assert find_entry("specimen", 1, "(Int)", None, (1,)) == (worker, (1,))
    assert find_entry("specimen", 1, "(String)", None, ("",)) == (
        "specimen(String) does not match the remote signature specimen(Int)"
    )
    assert find_entry("specimen", 0, "()", None, ()) == (
        "specimen() does not match the remote signature specimen(Int), specimen(Int, Int)"
    )
    assert find_entry("absent", 0, "()", None, ()) == "undefined function absent()"


def test_return_type_is_checked_when_the_request_specifies_one() -> None:
    assert find_entry("specimen", 1, "(Int)", "String", (1,)) == (worker, (1,))
    assert find_entry("specimen", 1, "(Int)", "Int", (1,)) == (
        "specimen(Int) -> Int does not match the remote signature specimen(Int) -> String"
    )
    assert find_entry("specimen", 2, "(Int, Int)", "()", (1, 2)) == (
        "specimen(Int, Int) -> () does not match the remote signature specimen(Int, Int)"
    )
    assert find_entry("absent", 0, "()", "()", ()) == "undefined function absent() -> ()"


def test_received_closure_can_be_called_and_sent_on() -> None:
    codec = with_functions(client_codec())
    data = codec.pack(adder(2))
    assert codec.decode(data)(1) == 3
    assert codec.pack(codec.decode(data)) == data


def test_function_from_python_is_unsendable() -> None:
    with pytest.raises(Unsendable, match="a function that is not written in Mesh"):
        with_functions(client_codec()).pack(lambda: 1)


@pytest.mark.parametrize(
    ("fields", "reason"),
    [
        (["edited", 1, "#edited.0", "", [2]], "has none with the same code and types"),
        ([*ADDER, []], "wrong number of arguments"),
        ([*ADDER, [1, 2, 3]], "wrong number of arguments"),
        ([*ADDER, [1, [1]]], "wrong number of arguments"),
        (["specimen", 1, "(Float)", "String", []], "does not match the remote signature"),
        (["specimen", 1, "(Int)", "String", [1]], "wrong number of arguments"),
        (["os.system", 1, "(String)", "Int", []], "undefined function"),
    ],
)
def test_function_that_the_build_lacks_is_unknown(fields: list[Any], reason: str) -> None:
    with pytest.raises(UnknownType, match=reason):
        with_functions(client_codec()).decode(msgpack.packb({FUNCTION: fields}))


@pytest.mark.parametrize(
    "term",
    [
        {FUNCTION: None},
        {FUNCTION: "#adder.0"},
        {FUNCTION: [*ADDER]},
        {FUNCTION: [*ADDER, 2]},
        {FUNCTION: [b"name", 1, ADDER[2], "", [2]]},
        {FUNCTION: [*ADDER, [2]], 0: 0},
    ],
)
def test_malformed_function_is_a_protocol_error(term: dict[int, Any]) -> None:
    with pytest.raises(ProtocolError, match="malformed function"):
        with_functions(client_codec()).decode(msgpack.packb(term))


def test_codecs_of_clients_tokens_and_the_store_have_no_functions() -> None:
    data = with_functions(client_codec()).pack(adder(2))
    for decode in (client_codec().decode, PlainCodec().decode, decode_term):
        with pytest.raises(Exception, match=r"unknown type tag|not plain"):
            decode(data)
    for encode in (client_codec().pack, encode_state):
        with pytest.raises(Exception, match="a function"):
            encode(adder(2))
