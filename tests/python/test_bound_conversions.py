"""Conversion of structs that are bound to dataclasses, pydantic models and `TypedDict`s."""

import ast
import copy
import sys
from collections import UserDict
from collections.abc import Iterator
from dataclasses import make_dataclass
from http import HTTPMethod
from importlib import import_module
from pathlib import Path
from typing import Any, Literal, NewType, TypeAliasType, get_type_hints
from uuid import UUID

import pytest

import meshc.importer
from meshc.cli import main
from meshrt.cluster.terms.codec import DISUSED_FIELDS
from meshrt.python import Inbox, MeshError, MeshPanic, Mismatch, send
from meshrt.python.conversion.bound_classes import binding_of
from meshrt.python.conversion.class_fields import creator_of, fields_of_class, other_data_of
from meshrt.python.conversion.marshalling import to_mesh, to_python
from meshrt.values import NONE, Panic, Some
from meshrt.values.unknown_fields import ExtendedConstructor
from tests.support.emitted_code import emitted_module
from tests.support.python_host import python_host

SOURCE = Path(__file__).parent / "values" / "bound.mpl"


@pytest.fixture(scope="module")
def bound(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    """Import the project, which would fail if that imported the class of `Absent`."""
    with python_host(tmp_path_factory.mktemp("host")):
        yield meshc.importer.install(SOURCE)


@pytest.fixture
def classes(bound: Any) -> Any:
    return sys.modules[bound.Message.__module__]


def test_python_receives_the_real_class(bound: Any, classes: Any) -> None:
    message = bound.greeting(copy.deepcopy, "user")
    assert type(message) is import_module("bound.aio").Message is classes.Message
    assert (message.role, message.views, type(message.replies)) == (classes.Role.USER, 2, tuple)
    assert message.replies[0].usage == {"type": None}
    assert bound.echo(message) == bound.Chat([message]).messages[0] == message
    assert get_type_hints(bound.echo)["return"] is classes.Message


def test_instance_becomes_a_struct_in_an_untyped_message(classes: Any) -> None:
    inbox = Inbox()
    send(inbox.pid, classes.Message(role="user"))
    assert inbox.get(60_000).role is classes.Role.USER


def test_changed_instance_in_a_record_is_converted_again(bound: Any, classes: Any) -> None:
    chat = bound.Chat([classes.Message(role=None, usage={"type": "a"})])
    chat.messages[0].usage["tokens"] = 3
    assert copy.copy(chat).messages[0].usage == {"type": "a", "tokens": 3}


def test_rejected_argument_fails_like_the_call(bound: Any) -> None:
    with pytest.raises(MeshError, match=r"cannot create `chat_classes\.Message`: .* valid Role"):
        bound.greeting(copy.copy, "admin")


def test_field_that_the_struct_lacks_is_not_dropped(bound: Any, classes: Any) -> None:
    for field, message in {
        "labels": classes.Message(role=None, labels=["a"]),
        "author": classes.Signed(role=None, author="Ann"),
        "cost": classes.Message(role=None, usage={"type": None, "cost": 1}),
    }.items():
        with pytest.raises(Mismatch, match=f"would lose the field `{field}`"):
            bound.echo(message)


def test_subclass_does_not_become_its_base_class(bound: Any, classes: Any) -> None:
    with pytest.raises(Mismatch, match="would turn `Urgent` into its base class"):
        bound.echo(classes.Urgent(role=None))


def test_data_outside_of_the_fields_is_not_dropped(bound: Any, classes: Any) -> None:
    cart = classes.Cart(5)
    assert (cart.label, bound.total(cart)) == ("5", 5)
    cart.discount = 10
    with pytest.raises(Mismatch, match="would lose the field `discount`"):
        bound.total(cart)


def test_validation_must_not_change_a_value_twice() -> None:
    def create(validate: Any, value: object) -> Any:
        members = {"__post_init__": lambda self: setattr(self, "value", validate(self.value))}
        cls = make_dataclass("Price", ["value"], namespace=members)
        return creator_of(cls, fields_of_class(cls) or {})({"value": value}).value

    assert create(abs, -5) == 5 and str(create(lambda value: value + 0, float("nan"))) == "nan"
    with pytest.raises(ValueError, match="each validation changes `value` again"):
        create(lambda dollars: dollars * 100, 5)


@pytest.mark.external
def test_pydantic_state_is_not_changed_silently() -> None:
    pydantic = import_module("pydantic")

    class Mail(pydantic.BaseModel):
        data: Any = b""
        _token: str = "anonymous"

    assert other_data_of(Mail()) == {"data": b"", "_token": "anonymous"}
    cls = pydantic.create_model("Attachment", data=(pydantic.Base64Bytes, ...))
    with pytest.raises(ValueError, match="each validation changes `data` again"):
        creator_of(cls, fields_of_class(cls) or {})({"data": b"WVdKag=="})


def test_mapping_is_not_converted_to_a_list_of_its_keys() -> None:
    with pytest.raises(Mismatch, match="expected List, found UserDict"):
        to_mesh(UserDict(a=1), ("List", "String"))


def test_wrong_value_names_its_field(bound: Any, classes: Any) -> None:
    with pytest.raises(Mismatch, match=r"`Usage\.type_`: expected String, found int: 1"):
        bound.echo(classes.Message(role=None, usage={"type": 1}))


@pytest.mark.parametrize(
    ("struct", "text"),
    [
        ("NoRecord", "is not a dataclass"),
        ("Surplus", "has no field `role`"),
        ("Lacking", "requires `author`"),
        ("Absent", "no Python package `no_such_package`"),
    ],
)
def test_class_that_does_not_fit_is_reported(bound: Any, struct: str, text: str) -> None:
    with pytest.raises(Panic, match=text):
        to_python(getattr(sys.modules["mesh.main"], struct)(1))


def test_unknown_fields_survive_in_the_same_instance(bound: Any) -> None:
    struct = sys.modules["mesh.main"].Usage
    constructor = ExtendedConstructor(struct, b"\x81\xa1x\x01")
    usage = to_python(constructor(NONE, NONE))
    for _ in range(100):
        to_python(constructor(NONE, NONE))
    assert len(binding_of(struct).extended) < 10
    assert to_mesh(usage, ("Type", "Main.Usage")).mesh_constructor is constructor


def newer_usage() -> Any:
    """Return the dict for a `Usage` with the unknown field `x`."""
    struct = sys.modules["mesh.main"].Usage
    return to_python(ExtendedConstructor(struct, b"\x81\xa1x\x01")(NONE, NONE))


@pytest.mark.parametrize("route", ["result", "iterator", "callback"])
def test_copy_that_would_lose_unknown_fields_is_an_error(bound: Any, route: str) -> None:
    usages = [newer_usage(), {"type": "plain"}]
    assert bound.pass_on(route, lambda items: items[::-1], usages) == 2
    assert bound.pass_on(route, lambda items: [{**items[1]}], usages) == 1
    with pytest.raises(MeshPanic, match="would lose the field `x`"):
        bound.pass_on(route, copy.deepcopy, usages)


def test_copy_may_drop_a_field_that_no_running_build_declares(bound: Any) -> None:
    assert bound.pass_on("result", list, []) == 0
    DISUSED_FIELDS.add(("Main.Usage", "x"))
    try:
        assert bound.pass_on("result", copy.deepcopy, [newer_usage()]) == 1
    finally:
        DISUSED_FIELDS.clear()


@pytest.mark.parametrize("mode", ["never", pytest.param("always", marks=pytest.mark.slow)])
def test_worker_call_keeps_unknown_fields_or_fails(
    bound: Any, mode: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKERS", mode)
    usage = to_mesh(bound.counted(newer_usage(), False), ("Type", "Main.Usage"))
    assert (usage.tokens, usage.mesh_constructor.data) == (Some(1), b"\x81\xa1x\x01")
    with pytest.raises(MeshPanic, match="would lose the field `x`"):
        bound.counted(newer_usage(), True)


def test_stubs_name_the_real_class(tmp_path: Path) -> None:
    assert main(["stubs", str(SOURCE), "-o", str(tmp_path)]) == 0
    stub = (tmp_path / "bound" / "__init__.pyi").read_text()
    assert "from chat_classes import Message as _chat_classes_Message\n" in stub
    assert "\nMessage = _chat_classes_Message\n" in stub
    assert "def messages(self) -> list[_chat_classes_Message]:" in stub


@pytest.mark.external
def test_pydantic_model_is_validated_with_its_aliases(bound: Any) -> None:
    text = '{"maxTokens": 5, "sizes": [1], "choice": {"kinds": ["text"]}}'
    prompt = bound.Prompt.model_validate_json(text)
    assert bound.limited(prompt, 5) == prompt
    with pytest.raises(Mismatch, match="greater than 0"):
        bound.limited(prompt, 0)
    prompt.seed = 1
    with pytest.raises(Mismatch, match="would lose the field `seed`"):
        bound.limited(prompt, 5)


def test_binding_changes_no_stored_name_digest_or_schema() -> None:
    program = """struct Note do
      text :: String
      at :: DateTime?
    end
    @step fn save(note :: Note) = note
    @workflow fn flow(note :: Note) = save(note)
    """
    plain, with_class = (
        set(ast.unparse(emitted_module(prefix + program)).splitlines())
        for prefix in ("", '@python("notes.Note") ')
    )
    assert any("define_schema(" in line for line in plain)
    assert plain ^ with_class == {"    mesh_bound_class = 'notes.Note'"}


@pytest.mark.parametrize(
    ("hint", "expected"),
    [
        (NewType("UserId", UUID), UUID(int=1)),
        (Literal[HTTPMethod.GET, HTTPMethod.PUT], HTTPMethod.PUT),
        (TypeAliasType("File", Path | None), Path("a")),
        (Literal["a", "b"], "a"),
    ],
)
def test_indirect_annotation_restores_its_class(hint: Any, expected: object) -> None:
    cls = make_dataclass("Record", [("items", list[hint])])
    [item] = creator_of(cls, fields_of_class(cls) or {})({"items": [str(expected)]}).items
    assert (type(item), item) == (type(expected), expected)


def test_nested_option_keeps_a_missing_key_and_none_apart(bound: Any) -> None:
    for edit, text in (
        ({}, "None None"),
        ({"text": None, "extra": None}, "Some(None) Some(null)"),
        ({"text": "a", "extra": 1}, "Some(Some(a)) Some(1)"),
    ):
        assert bound.edit(edit) == (edit, text)


def test_plain_option_accepts_a_key_whose_value_is_none(bound: Any) -> None:
    assert bound.edit({"title": None}) == bound.edit({})


@pytest.mark.external
def test_pydantic_patch_keeps_the_fields_that_are_set(bound: Any) -> None:
    for fields in ({}, {"text": None}, {"text": "a", "title": "b"}, {"is_open": True}):
        assert bound.patch(bound.Patch(**fields)).model_dump(exclude_unset=True) == fields
    changed = bound.Patch()
    changed.tags.append("a")
    assert bound.patch(changed).tags == ["a"]


@pytest.mark.external
def test_none_is_unset_in_a_model_with_a_required_field(bound: Any) -> None:
    prompt = bound.limited(bound.Prompt(maxTokens=1, sizes=[], choice=None), 1)
    assert prompt.model_fields_set == {"max_tokens", "sizes"}
