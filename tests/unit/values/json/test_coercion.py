"""The run-time check of a value that is used at another type."""

import pytest

from meshrt.values import Panic, Struct
from meshrt.values.json.coercion import coerce
from meshrt.values.unknown_fields import ExtendedConstructor


class Parcel(Struct):
    __slots__ = ("address", "content")
    mesh_type = "CoercionTest.Parcel"
    mesh_name = "Parcel"

    def __init__(self, address: str, content: str) -> None:
        self.address = address
        self.content = content


def test_field_is_checked_in_a_struct_with_unknown_fields() -> None:
    create = ExtendedConstructor(Parcel, b"\x80")
    plan = ("fields", ("Parcel", 1, ("json",)))
    parcel = create("not JSON", "[1]")
    assert coerce(parcel, plan) is parcel
    with pytest.raises(Panic):
        coerce(create("[1]", "not JSON"), plan)
