"""Optional fields in messages and in stored states, when two builds define a type differently."""

import subprocess
import sys
from collections.abc import Callable
from typing import Any

import msgpack
import pytest

from meshrt.cluster.terms.codec import TermCodec, UnknownType, Unsendable
from meshrt.cluster.terms.stored import (
    UnreadableState,
    decode_state,
    decode_term,
    encode_state,
    encode_term,
)
from tests.unit.durable.entities.two_builds import (
    INNER_FIELD,
    NEW_VARIANT,
    OLD,
    OUTER_FIELDS,
    REQUIRED_FIELD,
    RETYPED,
    Build,
)
from tests.unit.durable.entities.two_builds import build as build


def receive(data: bytes) -> Any:
    return TermCodec(lambda value: None, lambda triple: triple).decode(data)


@pytest.mark.parametrize("decode", [receive, decode_term])
@pytest.mark.parametrize("new", [OUTER_FIELDS, INNER_FIELD], ids=["outer", "inner"])
def test_message_ignores_unknown_fields_and_fills_in_missing_ones(
    build: Build, new: str, decode: Callable[[bytes], Any]
) -> None:
    from_new = encode_term(build(new))
    old = build(OLD)
    assert decode(from_new) == old
    from_old = encode_term(old)
    assert build(new) == decode(from_old)


def test_unknown_field_may_contain_an_unknown_type_tag(build: Build) -> None:
    value = build(OLD)
    raw = msgpack.unpackb(encode_term(value), strict_map_key=False)
    assert receive(msgpack.packb({**raw, "later#abcdef": {-99: 1}})) == value


def test_unknown_field_does_not_hide_an_unknown_type_elsewhere(build: Build) -> None:
    value = build(OUTER_FIELDS)
    data = encode_term((value.coupons, value))
    build(OLD)
    with pytest.raises(UnknownType, match=r"Skew\.Coupon"):
        receive(data)


def test_option_field_of_a_recursive_struct_defaults_to_none(build: Build) -> None:
    data = encode_term(build("struct Link do end\nfn value() = Link {}"))
    value = build("struct Link do next :: Link? end\nfn value() = Link { next: None }")
    assert receive(data) == value


def test_retyped_field_is_rejected_in_a_message(build: Build) -> None:
    data = encode_term(build(RETYPED))
    build(OLD)
    with pytest.raises(UnknownType, match="different type for field `plan`"):
        receive(data)


def test_changing_a_default_does_not_change_stored_values(build: Build) -> None:
    data = encode_state(build(INNER_FIELD))
    build(INNER_FIELD.replace("= 1", "= 2"))
    assert decode_state(data).items[0].count == 1


@pytest.mark.parametrize(
    ("new", "reason"),
    [
        (NEW_VARIANT, "Skew.Plan.Paid, in field `plan` of Skew.Cart"),
        (RETYPED, "Skew.Cart with a different type for field `plan`"),
        (REQUIRED_FIELD, "Skew.Cart with different fields"),
    ],
    ids=["variant", "retyped", "shape"],
)
def test_unreadable_state_says_what_and_where(build: Build, new: str, reason: str) -> None:
    data = encode_state(build(new))
    build(OLD)
    with pytest.raises(UnreadableState) as raised:
        decode_state(data)
    assert str(raised.value) == f"this build does not know {reason}"


def test_corrupt_state_raises_only_unreadable_state(build: Build) -> None:
    data = encode_state(build(OUTER_FIELDS))
    build(OLD)
    twice = msgpack.packb("n#abcdef") + b"\x01"
    duplicate = bytes([data[0] + 2]) + data[1:] + twice * 2
    for corrupt in (*(data[:end] for end in range(len(data))), data + b"\x00", duplicate):
        with pytest.raises(UnreadableState):
            decode_state(corrupt)
    for at in range(len(data)):
        for byte in (b"\x1b", b"\x81", b"\x91", b"\xc1", b"\xd4", b"\xdd", b"\xff"):
            try:
                decode_state(data[:at] + byte + data[at + 1 :])
            except UnreadableState as error:
                assert str(error).isprintable()


def test_deepest_state_that_can_be_stored_can_be_loaded() -> None:
    state: object = 0
    data = b""
    with pytest.raises(Unsendable, match="nested too deeply"):
        while True:
            data = encode_state(state)
            state = [state]
    decode_state(data)


@pytest.mark.parametrize("value", ["Set.from_list([a, b])", "%{a => 1, b => 2}"])
def test_keys_that_differ_only_in_an_unknown_field_are_not_merged(build: Build, value: str) -> None:
    data = encode_term(
        build(f"""
struct Seat do row :: Int = 0 end
fn value() do
  let (a, b) = (Seat {{ row: 1 }}, Seat {{ row: 2 }})
  {value}
end""")
    )
    build("struct Seat do end\nfn value() = Seat {}")
    with pytest.raises(UnknownType, match="keys are equal in this build"):
        receive(data)
    with pytest.raises(UnreadableState, match="keys are equal in this build"):
        decode_term(data)


def test_library_types_can_be_loaded_before_the_program_creates_one() -> None:
    script = """
import importlib
import meshrt.cluster.terms.stored
from meshrt.library.types import LIBRARY_TYPES
from meshrt.values import TYPES

known = set(TYPES)
for name in (name for type_ in LIBRARY_TYPES.values() for name in type_.classes):
    if name.startswith("meshrt.values."):
        importlib.import_module(name.rpartition(".")[0])
print(sorted(set(TYPES) - known))
"""
    assert subprocess.check_output([sys.executable, "-c", script], text=True) == "[]\n"
