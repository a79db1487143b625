"""The fields of another build stay with the struct value that was decoded."""

import copy
import dataclasses
import pickle
from collections.abc import Callable
from typing import Any

import msgpack
import pytest

from meshrt.cluster.terms import codec as terms
from meshrt.cluster.terms.codec import (
    ATOM,
    KEY_PID,
    MAX_ARRAY,
    PID,
    TermCodec,
    UnknownType,
    Unsendable,
)
from meshrt.cluster.terms.digest import content_digest, is_same_content
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.terms.stored import (
    UnreadableState,
    decode_state,
    encode_state,
    unknown_fields_of,
)
from meshrt.durable.entities import definition
from meshrt.durable.entities.rules.protocol import OK, REFUSED, Request
from meshrt.durable.entities.rules.turn import Behaviour, Handler, State, Turn
from meshrt.durable.schema.versions import PatchHistory
from meshrt.durable.workflows.engine import execution
from meshrt.durable.workflows.rules.journal import Mismatch, Operation, Replay
from meshrt.process.multicore import serialization as multicore
from meshrt.python.conversion.marshalling import to_mesh, to_python
from meshrt.system import log
from meshrt.values import Atom, equal, hash_value, inspect, order, update
from tests.unit.durable.entities.two_builds import INNER_FIELD, OLD, OUTER_FIELDS, RETYPED, Build
from tests.unit.durable.entities.two_builds import build as build

BOTH = OUTER_FIELDS.replace("name :: String", "name :: String\n count :: Int = 1")
KEY = "later#abcdef"


def codec() -> TermCodec:
    return TermCodec(lambda value: None, lambda triple: triple)


def raw(data: bytes) -> Any:
    return msgpack.unpackb(data, strict_map_key=False)


def with_entries(value: Any, entries: dict[Any, Any]) -> bytes:
    data: bytes = msgpack.packb(raw(encode_state(value)) | entries)
    return data


def test_fields_are_written_back_at_any_depth(build: Build) -> None:
    data = encode_state((build(BOTH),))
    build(OLD)
    assert raw(encode_state(decode_state(data))) == raw(data)
    assert raw(codec().pack(codec().decode(data))) == raw(data)


def test_value_behaves_like_one_without_the_fields(build: Build) -> None:
    data = encode_state(build(BOTH))
    plain = build(OLD)
    cart = decode_state(data)
    for first, second in [(cart, plain), (cart.items[0], plain.items[0])]:
        assert unknown_fields_of(first) and not unknown_fields_of(second)
        assert first == second and second == first and equal(first, second)
        assert (hash(first), hash_value(first)) == (hash(second), hash_value(second))
        assert inspect(first) == inspect(second)
    assert order(cart.items[0], plain.items[0]) == 0


def test_fields_are_not_interpreted(build: Build) -> None:
    value = build(OLD)
    item = raw(encode_state(value.items[0]))
    # Decoding would add the default of `plan`, create an atom, and reject the last three.
    cart = {key: term for key, term in raw(encode_state(value)).items() if "#" not in str(key)}
    parts = [cart, item | {KEY: 1}, {ATOM: "only_in_an_unknown_field"}]
    for term in (parts, [*parts, {-99: 1}, {-1: "Other#abcdef"}, {-2: "Option", 0: "Maybe"}]):
        data = with_entries(value, {KEY: term})
        assert raw(codec().pack(codec().decode(data))) == raw(data)
    assert Atom.find("only_in_an_unknown_field") is None


@pytest.mark.parametrize("pid", [{PID: ["a@b:1", 1, 2]}, {KEY_PID: ["Main.Room", "red", 2]}])
def test_pid_is_forwarded_but_not_stored(build: Build, pid: object) -> None:
    value = build(OLD)
    data = with_entries(value, {"owner#abcdef": [{-3: [pid]}], KEY: PID})
    received = codec().decode(data)
    assert raw(codec().pack(received)) == raw(data)
    assert encode_state(received) == with_entries(value, {KEY: PID})


def test_peer_cannot_forge_separated_fields(build: Build) -> None:
    value = build(OLD)
    with pytest.raises(ProtocolError):
        codec().decode(with_entries(value, {"#": msgpack.ExtType(0, b"\xc1")}))
    data = with_entries(value, {"#": b"\xc1"})
    assert codec().pack(codec().decode(data)) == data


def test_struct_that_would_outgrow_a_map_is_rejected(build: Build) -> None:
    cart = {key: term for key, term in raw(encode_state(build(OLD))).items() if "#" not in str(key)}
    cart |= {f"n{n}#abcdef": 0 for n in range(MAX_ARRAY - 3)}
    decode_state(encode_state(decode_state(msgpack.packb(cart))))
    with pytest.raises(UnreadableState, match="too many fields"):
        decode_state(msgpack.packb(cart | {KEY: 0}))


def test_nested_fields_are_set_aside_once(build: Build, monkeypatch: pytest.MonkeyPatch) -> None:
    item = raw(encode_state(build(OLD).items[0]))
    term: Any = 0
    for _ in range(400):
        term = item | {KEY: term}
    data, sizes, packb = msgpack.packb(term), [], msgpack.packb
    monkeypatch.setattr(msgpack, "packb", lambda fields: sizes.append(1) or packb(fields))
    assert encode_state(decode_state(data)) == data
    assert len(sizes) == 1


def test_deepest_state_with_unknown_fields_can_be_loaded(build: Build) -> None:
    state = decode_state(with_entries(build(OLD).items[0], {KEY: [[1]]}))
    with pytest.raises(Unsendable, match="nested too deeply"):
        while True:
            data = encode_state(state)
            state = [state]
    assert encode_state(decode_state(data)) == data


def test_retired_field_coexists_with_a_new_field_of_its_name(
    build: Build, monkeypatch: pytest.MonkeyPatch
) -> None:
    earlier = build(RETYPED.replace("= 0", "= 7"))
    data = encode_state(earlier)
    later = build(OLD)
    with pytest.raises(UnknownType, match="different type for field `plan`"):
        codec().decode(data)
    with monkeypatch.context() as patch:
        patch.setattr(terms, "RETIRED_FIELDS", {("Skew.Cart", earlier.mesh_keys[1])})
        both = encode_state(decode_state(data))
    assert decode_state(both) == later
    build(RETYPED)
    assert decode_state(both).plan == 7
    assert raw(encode_state(decode_state(both))) == raw(both)


def replace_in_python(cart: Any) -> Any:
    return to_mesh(dataclasses.replace(to_python(cart)))


def mutate_in_python(cart: Any) -> Any:
    record = to_python(cart)
    record.items[0] = copy.copy(record.items[0])
    return to_mesh(record)


@pytest.mark.parametrize(
    "duplicate",
    [
        copy.copy,
        replace_in_python,
        mutate_in_python,
        lambda cart: update(cart, plan=cart.plan),
    ],
)
def test_copy_keeps_the_fields(build: Build, duplicate: Callable[[Any], Any]) -> None:
    data = encode_state(build(BOTH))
    build(OLD)
    cart = decode_state(data)
    assert duplicate(cart) is not cart
    assert raw(encode_state(duplicate(cart))) == raw(data)


@pytest.mark.parametrize("dump", [pickle.dumps, multicore.encode])
def test_pickle_keeps_the_fields(
    build: Build, dump: Callable[[Any], bytes], monkeypatch: pytest.MonkeyPatch
) -> None:
    data = encode_state(build(INNER_FIELD).items[0])
    plain = build(OLD).items[0]
    monkeypatch.setattr(f"{type(plain).__module__}.Item", type(plain), raising=False)
    copies = pickle.loads(dump((decode_state(data), plain)))
    assert [*map(encode_state, copies)] == [data, encode_state(plain)]


def test_replay_ignores_a_field_that_only_the_other_build_updates(build: Build) -> None:
    loaded = encode_state(build(INNER_FIELD))
    updated = encode_state(build(INNER_FIELD.replace("= 1", "= 2")))
    recorded = execution._digest(updated)
    assert not is_same_content(recorded, execution._digest(loaded))
    build(OLD)
    passed_on = encode_state(decode_state(loaded))
    assert is_same_content(recorded, execution._digest(passed_on))
    # The owner of an entity sees the bytes, so a repeated `id:` matches through the old build too.
    assert content_digest(passed_on) == content_digest(loaded)


@pytest.mark.parametrize(
    ("first", "second", "is_same"),
    [
        ("bill(1)", "bill(1)", True),
        ("bill(1)", "bill(2)", False),
        ("[bill(1), bill(2)]", "[bill(2), bill(1)]", False),
        ("Some((0, bill(1)))", "Some((0, bill(2)))", False),
        ("Bill { next: Some(bill(1)) }", "Bill { next: Some(bill(1)) }", True),
        ("Bill { next: Some(bill(1)) }", "Bill { next: Some(bill(2)) }", False),
        ("Bill { rate: 0.0 }", "Bill { rate: -0.0 }", True),
        ("%{1 => bill(1), 2 => bill(2)}", "%{2 => bill(2), 1 => bill(1)}", True),
        ("%{1 => bill(1), 2 => bill(2)}", "%{1 => bill(2), 2 => bill(1)}", False),
        ("Set.from_list([bill(1), bill(2)])", "Set.from_list([bill(2), bill(1)])", True),
        ("Set.from_list([bill(1), bill(2)])", "Set.from_list([bill(1), bill(3)])", False),
    ],
)
def test_new_field_hides_no_change_of_another_optional_field(
    build: Build, first: str, second: str, is_same: bool
) -> None:
    source = """
        struct Part do cents :: Int = 0 end
        struct Bill do
          part :: Part = Part {}
          rate :: Float = 1.0
          next :: Bill? = None
          FIELD
        end
        fn bill(cents) = Bill { part: Part { cents: cents } }
        fn value() = """
    old, new = (
        execution._digest(encode_state(build(source.replace("FIELD", field) + value)))
        for field, value in [("", first), ("tip :: Part = Part { cents: 5 }", second)]
    )
    assert is_same_content(old, new) == is_same_content(new, old) == is_same


@pytest.mark.parametrize("field", ["amount :: Int = 900", "cents :: Float = 9.0"])
def test_replaced_field_matches_only_in_an_unchanged_body(build: Build, field: str) -> None:
    source = "struct Bill do FIELD end\nfn value() = Bill {}"
    old, new = (
        Operation("step", digest=execution._digest(encode_state(build(source.replace("FIELD", f)))))
        for f in ("cents :: Int = 1500", field)
    )
    Replay([], old, PatchHistory()).take(new)
    with pytest.raises(Mismatch, match="passes other arguments"):
        Replay([], old, PatchHistory(is_edited=True)).take(new)


@pytest.mark.parametrize(("name", "status"), [("tea", OK), ("milk", REFUSED)])
def test_read_only_turn_may_rebuild_the_state(build: Build, name: str, status: int) -> None:
    data = encode_state(build(BOTH))
    rebuilt = build(OLD.replace("tea", name))
    request = Request("Shop", b"", "get", "", b"\x90")._replace(is_read_only=True)
    turn = Turn(Behaviour("Shop", print, None, "", {}), request, 0.0, arguments=())
    turn.handler = Handler(lambda me, state: (rebuilt, None), "", True, True, False)
    turn.before = State(decode_state(data), True)
    turn.run_inline()
    assert (turn.status, turn.after) == (status, turn.before)


def test_upgrade_reports_each_discarded_field_once(
    build: Build, monkeypatch: pytest.MonkeyPatch
) -> None:
    data = encode_state(build(BOTH))
    build(OLD)
    lines: list[str] = []
    monkeypatch.setattr(log, "write", lambda level, text, logger: lines.append(text))
    monkeypatch.setattr(definition, "register", lambda entity_type: None)
    upgrades = {"Cart": lambda me, cart: cart.items}
    shop = definition.EntityType("Shop", print, key_type=None, state_type="", upgrades=upgrades)
    for _ in range(2):
        items = shop.upgrades["Cart"](None, decode_state(data))
    assert [key.partition("#")[0] for _, key in unknown_fields_of(items)] == ["count"]
    (line,) = lines
    assert "`upgrade` of Shop discards the stored field 'coupons' of Skew.Cart" in line
