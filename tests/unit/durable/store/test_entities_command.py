"""`meshc entities`, on a store that the test fills."""

import json
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import msgpack
import pytest
import trio

from meshc.cli import main
from meshc.tools.values.term_text import term_text
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import (
    Commit,
    Key,
    Member,
    Message,
    Retry,
    StateRow,
    encode_key,
)
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import SqlStore
from meshrt.values import NONE, Atom, Some
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.range import Range
from meshrt.values.collections.set import Set

Entities = Callable[..., tuple[int, str]]


def row(type: str, key: Key, value: object, state_type: str = "Int") -> StateRow:
    state = None if value is None else encode_term(value)
    return with_checksum(StateRow(type, encode_key(key), "s", state_type, state, b""))


async def fill(store: SqlStore) -> None:
    member = Member(1, "", ("Main.Cart",))
    states = [row("Main.Seat", key, 1) for key in (10, -1, 9)]
    states += [row("Main.Cart", key, Some("tea"), "String?") for key in ("7", "a\x1b[2J\0")]
    states += [row("Main.Cart", "old", 1), row("Main.Cart", "deleted", None), row("One", None, 5)]
    messages = [
        Message("Main.Cart", encode_key(key), "s", due, timer, "add", "", encode_term(("x", 2)))
        for key, due, timer in (("new", 0, None), ("7", 1000, b"expiry"))
    ]
    await store.join(member)
    await store.commit(Commit(member._replace(seq=1), states, messages=messages))
    await store.commit(Commit(member._replace(seq=2), retries=[Retry(1, 2000, 3, "no\nstock")]))


@pytest.fixture
def store(
    request: pytest.FixtureRequest, entities: Entities, monkeypatch: pytest.MonkeyPatch
) -> Iterator[SqlStore]:
    """Fill a store, and keep it open as a running program would."""
    store: SqlStore
    if getattr(request, "param", "") == "postgres":
        url = request.getfixturevalue("postgres")
        monkeypatch.setenv("MESH_STORE", url)
        store = PostgresStore(url)
        status, text = entities("upgrade")
        assert status == 1 and "has no entity tables" in text
    else:
        os.mkdir(".mesh")
        store = SqliteStore(".mesh/store.db")
    trio.run(fill, store)
    yield store
    trio.run(store.aclose)


@pytest.mark.parametrize(
    "store", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)], indirect=True
)
def test_actions_show_the_contents_of_the_store(store: SqlStore, entities: Entities) -> None:
    actions = ["list", "list Main.Cart", "list Main.Seat --after -1 --limit 1"]
    actions += ["show Main.Cart 7", "show One", "failed"]
    results = [entities(*action.split()) for action in actions]
    assert {status for status, _ in results} == {0}
    assert "".join(text for _, text in results) == CONTENTS
    status, text = entities("upgrade", "Main.Cart", "--timeout-ms", "1")
    assert status == 1 and "no program handled a request for Main.Cart" in text
    assert trio.run(store.select, "SELECT count(*) FROM _mesh_store_messages") == [(2,)]


def test_show_rejects_a_state_with_a_wrong_checksum(store: SqlStore, entities: Entities) -> None:
    trio.run(store.select, "UPDATE _mesh_store_states SET state = x'06' WHERE type = 'One'")
    status, text = entities("show", "One")
    assert status == 1 and "its checksum does not match" in text


@pytest.mark.parametrize(
    "arguments", ["Main.Seat --json -1", "Main.Seat --json -- -1", "--json -- Main.Seat -1"]
)
def test_option_can_precede_the_key(store: SqlStore, entities: Entities, arguments: str) -> None:
    expected = entities("show", "Main.Seat", "-1", "--json")
    assert expected[0] == 0 and entities("show", *arguments.split()) == expected


@pytest.mark.parametrize("command", ["entities list", "workflows list", "store verify"])
def test_error_is_json_with_the_json_option(
    command: str, entities: Entities, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("main.mpl").write_text("fn main() = ()\n")
    assert main([*command.split(), "--json"]) == 1
    output = capsys.readouterr()
    error = json.loads(output.err)
    assert output.out == "" and error["code"] == "C0001" and "there is no store" in error["message"]


CONTENTS = r"""types:
  type       state_type  entities
  Main.Cart  Int         1
  Main.Cart  String?     2
  Main.Seat  Int         3
  One        Int         1
entities:
  key                state_type  bytes
  "7"                String?     20
  "a\u{1b}[2J\u{0}"  String?     20
  "old"              Int         1
entities:
  key  state_type  bytes
  9    Int         1
… and more; raise --limit to see them
type: Main.Cart
key: "7"
state_type: String?
state: Some("tea")
messages:
  id  message      timer   status   due                       attempts  error
  2   add("x", 2)  expiry  pending  1970-01-01T00:00:01.000Z  0         -
type: One
key: -
state_type: Int
state: 5
messages: (none)
messages:
  id  type       key    message      timer  status    due                       attempts  error
  1   Main.Cart  "new"  add("x", 2)  -      retrying  1970-01-01T00:00:02.000Z  3         no\nstock
"""


def test_json_has_exact_keys(store: SqlStore, entities: Entities) -> None:
    def answer(*arguments: str) -> Any:
        return json.loads(entities(*arguments, "--json")[1])

    assert answer("list", "Main.Cart", "--after", "7", "--limit", "1") == {
        "entities": [{"key": "a\x1b[2J\0", "state_type": "String?", "bytes": 20}],
        "more": True,
    }
    assert answer("show", "Main.Seat", "-1")["key"] == -1
    pending = answer("show", "Main.Cart", "new")
    assert pending["state"] is None and pending["messages"][0]["error"] == "no\nstock"


def test_type_needs_no_module(store: SqlStore, entities: Entities) -> None:
    assert entities("show", "Cart", "7") == entities("show", "Main.Cart", "7")


def test_unknown_types_and_keys_are_errors(store: SqlStore, entities: Entities) -> None:
    for arguments, expected in {
        "list art": "no entity of art. The stored types are: Main.Cart, Main.Seat, One",
        "upgrade Kart": "no entity of Kart. The stored types are",
        "show Main.Cart deleted": "with the key deleted. `meshc entities list Main.Cart` lists",
        "show Main.Cart": "the store has no Main.Cart without a key",
        "show Main.Seat 9223372036854775808": "the store has no Main.Seat with the key",
        "list Main.Seat --after x": '"x" is not a valid key of Main.Seat',
        "upgrade One": "no running program hosts One",
    }.items():
        status, text = entities(*arguments.split())
        assert status == 1 and expected in text
    assert (
        entities("list", "--after", "x")[0] == entities("list", "\udc80")[0] == entities()[0] == 2
    )


@pytest.mark.parametrize("action", ["list", "failed", "upgrade"])
def test_command_does_not_create_a_store(
    entities: Entities, action: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    status, text = entities(action)
    assert status == 1 and text.startswith("meshc entities: there is no store at ")
    Path("empty.db").touch()
    monkeypatch.setenv("MESH_STORE", "sqlite:empty.db")
    status, text = entities(action)
    assert status == 1 and "has no entity tables" in text
    assert os.listdir() == ["empty.db"] and os.path.getsize("empty.db") == 0


@pytest.mark.parametrize(
    ("value", "text"),
    [
        ((1.0, True, None, b"\0", 'a"', Atom("ok")), r'(1.0, true, (), Bytes(00), "a\"", :ok)'),
        (Map.from_pairs([("a", List.adopt([NONE, Some(1)]))]), '%{"a" => [None, Some(1)]}'),
        ((Set.from_iterable([1]), Range(1, 3)), "(#{1}, 1..3)"),
        (List.adopt([0] * 3000), f"[{', '.join('0' * 3000)}]"),
    ],
    ids=["scalars", "map", "set", "long list"],
)
def test_terms_are_formatted_as_expressions(value: object, text: str) -> None:
    assert term_text(encode_term(value)) == text


def test_struct_is_formatted_without_its_definition() -> None:
    data = msgpack.packb({-1: "Main.Item#x0Zq-a", "name": "tea", "price#Qm3x_a": {-10: "1.50"}})
    assert term_text(data) == 'Main.Item { name: "tea", price: 1.50 }'


@pytest.mark.parametrize(
    "data",
    [b"", b"\x01\x02", b"\x80", b"\x81\xfc\x91\x01", b"\xdd\xff\xff\xff\xff", b"\x91" * 2000],
    ids=range(6),
)
def test_corrupt_term_is_described(data: bytes) -> None:
    assert term_text(data) == f"<{len(data)} bytes of corrupt data>"
