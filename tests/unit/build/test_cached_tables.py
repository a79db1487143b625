"""The cache of the compiler's own tables: the grammar, and the names of the standard library."""

import os
from pathlib import Path

import pytest
from parsimonious import Grammar

from meshc import cache_entries
from meshc.cache_entries import cached_table
from meshc.library_table import LibraryTable
from meshc.syntax import grammar
from meshrt import std
from meshrt.library import functions


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return tmp_path / "cache" / "mesh-py"


@pytest.fixture
def source(tmp_path: Path) -> Path:
    path = tmp_path / "source.py"
    path.write_text("old")
    os.utime(path, (1, 1))
    return path


def table(source: Path, value: int) -> int:
    return cached_table("table", [str(source)], lambda: value)


def test_table_is_computed_again_only_after_a_file_changes(source: Path) -> None:
    assert (table(source, 1), table(source, 2)) == (1, 1)
    os.utime(source, (2, 2))
    assert (table(source, 3), table(source, 4)) == (3, 3)


def test_corrupt_table_is_replaced(source: Path, folder: Path) -> None:
    table(source, 1)
    (entry,) = folder.iterdir()
    entry.write_bytes(entry.read_bytes()[:-1])
    assert (table(source, 2), table(source, 3)) == (2, 2)


def test_table_is_computed_without_a_cache(source: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", os.devnull)
    assert (table(source, 1), table(source, 2)) == (1, 2)


def test_table_of_a_compiler_that_is_being_upgraded_is_not_stored(
    source: Path, folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cached_table("table", [str(source)], lambda: os.utime(source, (2, 2)))
    monkeypatch.setattr(cache_entries, "_STARTED", 0)
    assert table(source, 1) == 1
    assert not list(folder.iterdir())


def test_cached_grammar_equals_the_built_one(monkeypatch: pytest.MonkeyPatch) -> None:
    grammar.rules.__wrapped__()
    built = Grammar(grammar.translate(grammar.source()) + 'simple = "x"\n')
    monkeypatch.delattr(grammar, "Grammar")
    cached = grammar.rules.__wrapped__()
    del cached["simple"], built["simple"]
    assert [*map(str, cached.values())] == [*map(str, built.values())]


def test_library_table_has_every_function_without_loading_the_library(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    names = [*LibraryTable()]
    monkeypatch.delattr(std, "load")
    assert [*LibraryTable()] == names
    assert dict(LibraryTable()) == functions.LIBRARY


def test_function_of_a_host_is_not_cached(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as patch:
        entry = functions.LibraryFunction(
            "Host.pi", "Float", None, False, False, True, "host", "pi"
        )
        patch.setitem(functions.LIBRARY, entry.name, entry)
        assert entry.name in [*LibraryTable()]
    assert entry.name not in LibraryTable()
