"""Python sees Python values at every depth, on every route."""

import copy
import dataclasses
import pickle
import pprint
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from queue import SimpleQueue
from typing import Any, get_type_hints

import pytest

import meshc.importer
from meshrt.python import GroupHandle, Inbox, Mismatch, receive, send, start
from meshrt.python.conversion.marshalling import to_mesh, to_python
from meshrt.values import NONE, Err, Ok, Some
from tests.support.python_host import python_host

AT = datetime(2024, 1, 2, 3, 4, 5, 6, tzinfo=UTC)


@pytest.fixture(scope="module")
def nested(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("host")):
        yield meshc.importer.install(Path(__file__).parent / "values" / "nested.mpl")


@pytest.mark.parametrize("consent", [True, False, None])
def test_optional_field_is_none_or_its_value_on_every_route(nested: Any, consent: Any) -> None:
    customer = nested.Customer(consent, AT)
    seen: list[Any] = []

    def note(value: Any) -> Any:
        seen.append(value)
        return value

    seen += nested.routes(note, customer)
    with pytest.raises(nested.CustomerException) as failure:
        nested.refuse(customer)
    inbox = Inbox()
    nested.tell(inbox.pid, customer)
    send(inbox.pid, customer)
    seen += [failure.value.error, inbox.get(60_000)[0], inbox.get(60_000)]
    assert [*map(dataclasses.astuple, seen)] == [(consent, AT, ["new"])] * 11


def test_err_is_false_only_for_python() -> None:
    declined = to_python(Err("declined"))
    assert to_python(Ok(False)) and not declined and not copy.deepcopy(declined)
    assert {declined, pickle.loads(pickle.dumps(declined))} == {Err("declined")}
    assert type(to_mesh(declined)) is Err


def test_variant_is_not_flattened_to_a_dict_without_its_name(nested: Any) -> None:
    assert not dataclasses.is_dataclass(nested.End())


def test_record_behaves_like_a_frozen_dataclass(nested: Any) -> None:
    team = nested.Team([nested.Customer(None, AT)])
    fields = {"members": [{"consent": None, "since": AT, "tags": ["new"]}]}
    assert dataclasses.asdict(team) == fields
    assert repr(team) == f"Team(members=[Customer(consent=None, since={AT!r}, tags=['new'])])"
    assert pprint.pformat(team) == repr(team)
    copies = copy.copy(team), copy.deepcopy(team), pickle.loads(pickle.dumps(team))
    assert {*copies, nested.Team(**fields)} == {team}
    assert dataclasses.replace(team, members=[]) == nested.Team([]) != team
    assert get_type_hints(nested.Customer) == {
        "consent": bool | None,
        "since": datetime,
        "tags": list[str],
    }


def test_classes_of_the_compiled_module_match_and_create_python_values(nested: Any) -> None:
    compiled = sys.modules["mesh.main"]
    match nested.chain(0, compiled.Link(None, compiled.End)):
        case compiled.Link(None, compiled.End as end):
            assert end is nested.End()
        case other:
            pytest.fail(repr(other))
    with pytest.raises(Mismatch, match="expected Int, found str"):
        nested.chain(0, compiled.Link("1", compiled.End))


def test_record_uses_the_impls_of_its_type(nested: Any) -> None:
    total = nested.Secret(1) + nested.Secret(2)
    assert (total.number, repr(total)) == (3, "hidden")


def test_some_and_none_are_accepted(nested: Any) -> None:
    assert nested.Customer(Some(False), AT).consent is False
    assert nested.Customer(NONE, AT).consent is None
    assert [nested.boxed(at).value for at in (Some(AT), NONE)] == [AT, None]


def test_nested_options_stay_distinct(nested: Any) -> None:
    for value, text in (
        (None, "None None"),
        (Some(None), "Some(None) Some(null)"),
        (1, "Some(Some(1)) Some(1)"),
    ):
        patch = nested.Patch(value, value)
        assert (patch.age, patch.extra, nested.show(patch)) == (value, value, text)
    assert not NONE
    with pytest.raises(TypeError, match="ambiguous"):
        bool(Some(None))


def test_changed_collection_returns_as_a_new_value(nested: Any) -> None:
    def tag(team: Any) -> Any:
        team.members[0].tags.append("vip")
        return team

    team = nested.Team([nested.Customer(None, AT)])
    before, after = nested.before_and_after(tag, team)
    assert (before.members[0].tags, after.members[0].tags) == (["new"], ["new", "vip"])
    team.members.append(5)
    with pytest.raises(Mismatch, match="expected Customer, found int"):
        nested.identity(team)


@pytest.mark.parametrize("variant", [Ok, Err])
def test_changed_collection_in_a_result_is_not_lost(nested: Any, variant: type) -> None:
    upload = nested.Upload(variant(["first"]))
    match upload.outcome:
        case Ok(lines) | Err(lines):
            lines.append("second")
    assert "second" in nested.outcome_text(upload)


def test_generic_declaration_converts_by_the_type_of_its_call(nested: Any) -> None:
    assert nested.generic(lambda moments: [moments[0].astimezone(UTC)], AT)


def test_generic_struct_converts_by_its_type_arguments(nested: Any) -> None:
    for value in (AT, None):
        box = nested.identity(nested.boxed(value))
        assert box.value == nested.unbox(box) == value
        assert {box, nested.boxed(value)} == {nested.Box(value)}
    with pytest.raises(Mismatch, match="expected DateTime, found str"):
        nested.unbox(nested.Box("now"))


def test_deep_value_needs_no_recursion(nested: Any) -> None:
    depth = min(sys.getrecursionlimit(), 5000)
    first = link = nested.chain(depth, nested.End())
    for number in range(1, depth + 1):
        assert link._0 == number
        link = link._1
    assert nested.chain(0, first).mesh_value is first.mesh_value


def test_keys_are_frozen_and_never_merged(nested: Any) -> None:
    assert nested.documents([[1, [2]], None]) == {(1, (2,)), None}
    with pytest.raises(Mismatch, match="equal in Python"):
        nested.documents([1, True])


def test_mailbox_converts_by_the_type_of_its_pid(nested: Any) -> None:
    received: SimpleQueue[Any] = SimpleQueue()

    async def forward() -> None:
        received.put(await receive())

    inbox = Inbox()
    for pid in (inbox.pid, start(forward)):
        nested.tell_time(pid, AT)
    assert inbox.get(60_000) == received.get(timeout=60) == AT
    with pytest.raises(Mismatch, match="cannot receive another type"):
        nested.tell(inbox.pid, nested.Customer(None, AT))


def test_fields_hold_handles_and_converting_functions(nested: Any) -> None:
    channel = dataclasses.replace(nested.channel())
    assert isinstance(channel.groups[0], GroupHandle)
    assert (channel.format(None), channel.format(0)) == (None, "some")
    assert nested.Channel([], str).format(None) == "None"


@pytest.mark.external
def test_pydantic_reads_and_writes_python_values(nested: Any) -> None:
    adapter = pytest.importorskip("pydantic").TypeAdapter
    team = nested.Team([nested.Customer(None, AT)])
    for hint in (nested.Team, Any):
        assert adapter(nested.Team).validate_json(adapter(hint).dump_json(team)) == team
    patch = nested.Patch(1, Some(None))
    assert adapter(nested.Patch).dump_json(patch) == b'{"age":1,"extra":null}'
