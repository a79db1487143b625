"""Request digests, on arguments as different builds encode them."""

from __future__ import annotations

import msgpack
import pytest

from meshrt.entities.protocol import Request
from meshrt.entities.request_digest import is_same_request, request_digest
from meshrt.node.wire.terms import LIST, STRUCT

TEA = {"name": "tea", "count": 1, "note#a": ""}


def digest(fields: dict[str, object], handler: str = "add") -> bytes:
    arguments = ({LIST: [{STRUCT: "Main.Item#x"} | fields]},)
    return request_digest(Request("Cart", b"", handler, "", msgpack.packb(arguments)))


@pytest.mark.parametrize(
    "fields",
    [TEA, dict(reversed(TEA.items())), TEA | {"gift#b": True}, {"name": "tea", "count": 1}],
)
def test_repetition_from_a_compatible_build_is_the_same_request(fields: dict[str, object]) -> None:
    assert is_same_request(digest(TEA), digest(fields))


@pytest.mark.parametrize("change", [{"count": 2}, {"note#a": "x"}, {"count": 2, "gift#b": True}])
def test_changed_field_is_a_different_request(change: dict[str, object]) -> None:
    assert not is_same_request(digest(TEA), digest(TEA | change))


def test_another_handler_is_a_different_request() -> None:
    assert not is_same_request(digest(TEA), digest(TEA, "remove"))


def test_malformed_arguments_have_distinct_digests() -> None:
    cases = [b"", b"\xc1", b"\x91" * 2000, b"\xa1\xff", msgpack.packb({STRUCT: "S", 1: 2})]
    assert len({request_digest(Request("Cart", b"", "add", "", data)) for data in cases}) == 5
