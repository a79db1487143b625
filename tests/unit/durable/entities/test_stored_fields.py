"""Decoding of structs whose fields have stored names."""

from typing import Any

import msgpack
import pytest

from meshrt.cluster.terms.codec import STRUCT
from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.values import NONE, Struct


class Renamed(Struct):
    """The struct with the field `@stored("old") new :: Int?`."""

    __slots__ = ("new",)
    mesh_type = "Tests.Renamed"
    mesh_name = "Renamed"
    mesh_derives = frozenset({"Eq"})
    mesh_optional = {"new": "digest"}  # noqa: RUF012 - declared as a ClassVar by Struct
    mesh_stored_fields = ("old",)

    def __init__(self, new: Any) -> None:
        self.new = new


def decoded(key: str) -> Any:
    return decode_term(msgpack.packb({STRUCT: "Tests.Renamed", key: 1}))


def test_field_is_identified_by_its_stored_name_only() -> None:
    assert decoded("old#digest").new == 1
    assert decoded("new#digest").new is decoded("new#other").new is NONE
    with pytest.raises(UnreadableState, match="different type for field `old`"):
        decoded("old#other")
