"""Values of all kinds between Python code and the Mesh functions that it calls."""

from __future__ import annotations

import importlib
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.python import MeshError, MeshPanic, Mismatch


@pytest.fixture(scope="module")
def kinds() -> Any:
    """The file `kinds.mpl`, which has values of all kinds."""
    return meshc.importer.install(Path(__file__).parent / "kinds.mpl")


def test_values_of_all_kinds(kinds: Any) -> None:
    moment = datetime(2024, 1, 2, tzinfo=UTC)
    note = kinds.Note(1, None, moment, "new", {"x": [1, 2]})
    assert (note.id, note.class_.name, note.tags["x"][-1]) == (1, "new", 2)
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


def test_functions_both_ways(kinds: Any) -> None:
    assert kinds.adder(3)(4) == 7
    assert kinds.twice(lambda n: n * 2, 4) == 16
    with pytest.raises(MeshPanic, match=r"^<lambda>: KeyError: 4$") as failed:
        kinds.twice(lambda n: {}[n], 4)
    assert isinstance(failed.value.__cause__, KeyError)
    assert kinds.changed(3, None, []) == 3
    assert kinds.changed(3, lambda n: n * 2, [lambda n: n + 1, abs]) == 7


def test_functions_that_mesh_gives_behave_as_those_of_the_module(kinds: Any) -> None:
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


def test_functions_of_python_may_call_what_waits(kinds: Any) -> None:
    assert kinds.called_later(lambda n: kinds.divide_later(n, 2), 8) == 4
    assert kinds.called_later(lambda n: kinds.called_later(lambda m: m + 1, n), 8) == 9
    with pytest.raises(MeshPanic, match=r"^<lambda>: MeshPanic: division by zero$"):
        kinds.called_later(lambda n: kinds.divide_later(n, 0), 8)


def test_names_that_mean_something_in_python(kinds: Any) -> None:
    assert kinds.set(str="a", id=4, set={"b"}) == {"b", "a4"}
    assert kinds.lambda_(from_=1) == 1
    assert kinds.aio_() == 1
    assert (kinds.sum_1(1), kinds.sum_2(1, 2)) == (1, 3)


def test_panics(kinds: Any) -> None:
    for divide in (kinds.divide, kinds.divide_later):
        with pytest.raises(MeshPanic, match=r"^division by zero$"):
            divide(1, 0)


def test_what_has_no_value_in_python_is_left_out(kinds: Any) -> None:
    assert not hasattr(kinds, "queue")
    assert "queue: Queue<Int>: Python has nothing like it" in kinds.__doc__
    assert importlib.import_module("kinds.aio").find is kinds.find


def test_the_thread_of_the_processes_does_not_wait_for_them(kinds: Any, mesh: Any) -> None:
    """Python code that runs there, `:here`, cannot call what needs a process."""
    with pytest.raises(
        MeshPanic, match="RuntimeError: this thread runs the Mesh processes and cannot"
    ):
        kinds.divided_here()


def test_threads_share_no_collections(kinds: Any, mesh: Any) -> None:
    """A process goes on to change the map that a struct has for Python code."""
    entries = {str(n): n for n in range(100)}
    book = kinds.Book.start(entries)
    page = book.page()
    book.write("0", 1)
    assert book.page().entries["0"] == 1
    # A version that shares its dict loses it to the next one.
    assert page.entries.entries == entries


@pytest.mark.external
def test_recursive_structs_in_pydantic(kinds: Any) -> None:
    pydantic = pytest.importorskip("pydantic")
    trees = pydantic.TypeAdapter(kinds.Tree)
    assert trees.validate_json('{"children": [{"children": []}]}') == kinds.Tree([kinds.Tree([])])
