"""Conversion of arguments and results when Python calls Mesh functions."""

import copy
import functools
import importlib
import inspect
import pickle
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace
from typing import Any, get_type_hints

import pytest

import meshc.importer
from meshrt.python import MeshError, MeshPanic, Mismatch


@pytest.fixture(scope="module")
def kinds() -> Any:
    """Import `kinds.mpl`, which uses every kind of value."""
    return meshc.importer.install(Path(__file__).parent / "kinds.mpl")


@pytest.mark.slow
def test_values_are_converted_in_both_directions(kinds: Any) -> None:
    moment = datetime(2024, 1, 2, tzinfo=UTC)
    note = kinds.Note(1, None, moment, "new", {"x": [1, 2]})
    assert (note.id, note.class_, note.tags["x"][-1]) == (1, "new", 2)
    assert note.tags == {"x": [1, 2]}
    assert kinds.moment(note) == moment
    later = kinds.Note.replace(note, id=2, text="tea")
    assert kinds.Note.as_dict(later) == {
        "id": 2,
        "text": "tea",
        "at": moment,
        "class_": "new",
        "tags": {"x": [1, 2]},
    }
    assert (kinds.find(0), kinds.find(4)) == (None, 4)
    assert kinds.counted([("a", 1), ["b", 2]]) == {"a": 1, "b": 2}
    assert kinds.document({"b": 1, "a": [None]}) == {"a": [None], "b": 1}
    assert kinds.greeting() == "Hi, you"
    assert kinds.first([[1, 2], [3]]) == [1, 2]


def test_functions_can_be_passed_in_both_directions(kinds: Any) -> None:
    assert kinds.adder(3)(4) == 7
    assert kinds.twice(lambda n: n * 2, 4) == 16
    with pytest.raises(MeshPanic, match=r"^<lambda>: KeyError: 4$") as failed:
        kinds.twice(lambda n: {}[n], 4)
    assert isinstance(failed.value.__cause__, KeyError)
    assert kinds.changed(3, None, []) == 3
    assert kinds.changed(3, lambda n: n * 2, [lambda n: n + 1, abs]) == 7


def test_returned_closures_behave_like_exported_functions(kinds: Any) -> None:
    assert kinds.divider(6)(2) == 3
    with pytest.raises(MeshError, match="by zero"):
        kinds.divider(6)(0)
    with pytest.raises(TypeError, match="argument"):
        kinds.divider(6)(1, 2)
    for wrong in (2**70, "2"):
        with pytest.raises(Mismatch, match="expected Int"):
            kinds.adder(3)(wrong)
    with pytest.raises(Mismatch, match="expected Fun, found int: 3"):
        kinds.twice(3, 4)
    with pytest.raises(Mismatch, match="expected Float, found an int beyond its range"):
        kinds.half(2**2000)
    assert [sleeper(2) for sleeper in kinds.sleepers()] == [2, 4]


def test_python_callbacks_can_call_suspending_functions(kinds: Any) -> None:
    assert kinds.called_later(lambda n: kinds.divide_later(n, 2), 8) == 4
    assert kinds.called_later(lambda n: kinds.called_later(lambda m: m + 1, n), 8) == 9
    with pytest.raises(MeshPanic, match=r"^<lambda>: MeshPanic: division by zero$"):
        kinds.called_later(lambda n: kinds.divide_later(n, 0), 8)


def test_names_that_conflict_in_python_are_usable(kinds: Any) -> None:
    assert kinds.set(str="a", id=4, set={"b"}) == {"b", "a4"}
    assert kinds.lambda_(from_=1) == 1
    assert kinds.aio_() == 1
    assert (kinds.sum_1(1), kinds.sum_2(1, 2)) == (1, 3)


def test_panic_raises_mesh_panic(kinds: Any) -> None:
    for divide in (kinds.divide, kinds.divide_later):
        with pytest.raises(MeshPanic, match=r"^division by zero$"):
            divide(1, 0)


def test_function_with_an_unconvertible_type_is_not_exported(kinds: Any) -> None:
    assert not hasattr(kinds, "queue")
    assert "queue: Queue<Int>: this type has no Python equivalent" in kinds.__doc__
    assert importlib.import_module("kinds.aio").find is kinds.find


def test_blocking_call_from_the_scheduler_thread_is_rejected(kinds: Any, mesh: Any) -> None:
    """Python code declared with `:here` cannot call a function that needs a process."""
    with pytest.raises(
        MeshPanic, match="RuntimeError: this thread runs the Mesh processes and cannot"
    ):
        kinds.divided_here()


@pytest.mark.external
def test_pydantic_validates_recursive_structs(kinds: Any) -> None:
    pydantic = pytest.importorskip("pydantic")
    trees = pydantic.TypeAdapter(kinds.Tree)
    assert trees.validate_json('{"children": [{"children": []}]}') == kinds.Tree([kinds.Tree([])])


def test_fields_cannot_be_assigned_or_deleted(kinds: Any) -> None:
    note, sample = kinds.Note(1, "a", datetime.now(UTC), "new", {}), kinds.sample()
    for value, field in (
        (note, "id"),
        (note, "text"),
        (sample.outcome, "_0"),
        (kinds.search(3), "_1"),
        (kinds.repriced(kinds.Page({}), 3), "entries"),
    ):
        before = getattr(value, field)
        with pytest.raises(AttributeError):
            setattr(value, field, "other")
        with pytest.raises(AttributeError):
            delattr(value, field)
        assert getattr(value, field) is before
        assert (
            copy.copy(value) == copy.deepcopy(value) == pickle.loads(pickle.dumps(value)) == value
        )


def test_in_place_updates_work_on_read_only_classes(kinds: Any) -> None:
    leaf = kinds.Leaf()
    assert kinds.search(2) == kinds.Node(kinds.Node(leaf, 1, leaf), 2, leaf)


def test_a_struct_shares_nothing_with_its_arguments(kinds: Any) -> None:
    class Array(list[int]):
        def tolist(self) -> list[int]:
            return buffer

    buffer, numbers = [1], [2]
    tags = {"a": Array(), "b": numbers}
    note = kinds.Note(1, None, datetime.now(UTC), "new", tags)
    buffer[0] = numbers[0] = 0
    tags.clear()
    assert note.tags == {"a": [1], "b": [2]}


def test_callbacks_have_type_hints(kinds: Any, mesh: Any) -> None:
    assert get_type_hints(kinds.callback_in_place()) == {
        "arg1": int,
        "arg2": list[str],
        "arg3": datetime,
        "return": float | None,
    }
    wrapped = functools.wraps(kinds.callback_in_thread())(lambda *_: None)
    assert str(inspect.signature(wrapped, eval_str=True)) == (
        "(arg1: tuple[int, str], arg2: object) -> None"
    )
    assert get_type_hints(kinds.divider(6)) == {"arg1": int, "return": int}


def test_all_exported_names_have_valid_type_hints(kinds: Any) -> None:
    for module in (kinds, importlib.import_module("kinds.aio")):
        exported = [getattr(module, name) for name in module.__all__]
        for each in filter(callable, [*exported, module.Book.start, module.Book.write]):
            get_type_hints(each)
            inspect.signature(each, eval_str=True)
    assert get_type_hints(kinds.set)["return"] == set[str]
    assert get_type_hints(kinds.Note)["id"] is int


def test_fields_with_defaults_can_be_omitted(kinds: Any) -> None:
    assert kinds.Lookup("tea") == kinds.Lookup("tea", 10, ["new"])
    assert kinds.Lookup("tea", tags=[]).tags == []
    assert kinds.limit({"text": "tea"}) == kinds.limit(SimpleNamespace(text="tea")) == 10
    with pytest.raises(Mismatch, match="without `text`"):
        kinds.limit({"limit": 1})


def test_misspelled_key_does_not_select_the_default(kinds: Any) -> None:
    with pytest.raises(Mismatch, match="unknown key 'limti'"):
        kinds.limit({"text": "tea", "limti": 1})
    assert kinds.limit({"text": "tea", "limit": 1, "tags": [], "extra": 2}) == 1


def test_required_field_after_a_default_is_keyword_only(kinds: Any) -> None:
    assert kinds.Window(width=3).title == "untitled"
    with pytest.raises(TypeError, match="positional"):
        kinds.Window("a", 3)


@pytest.mark.external
def test_pydantic_fills_in_defaults(kinds: Any) -> None:
    adapter = pytest.importorskip("pydantic").TypeAdapter(kinds.Window)
    assert adapter.validate_python({"width": 3}) == kinds.Window(width=3)
    assert adapter.json_schema()["required"] == ["width"]
