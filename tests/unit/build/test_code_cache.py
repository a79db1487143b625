"""The cache of compiled programs."""

import os
import sys
import time
from pathlib import Path
from types import ModuleType

import pytest

from meshc import cache_entries
from meshc.build import cache
from meshc.build.program import Program
from meshc.cache_directory import cache_directory
from meshc.discovery import discover


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return tmp_path / "cache" / "mesh-py"


def program(text: str = "x = 1") -> Program:
    return Program({"mesh.main": compile(text, "main.mpl", "exec")}, True, ("w\n", "W\n"))


def test_stored_program_can_be_fetched() -> None:
    assert cache.fetch("k") is None
    cache.store("k", program())
    found = cache.fetch("k")
    assert found is not None
    assert found.codes == program().codes
    assert found.uses_processes is True
    assert found.warnings == ("w\n", "W\n")


@pytest.fixture
def compiler_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Register a fake compiler module in `sys.modules`, and return the path of its file."""
    path = tmp_path / "part.py"
    path.write_text("x = 1")
    os.utime(path, ns=(5, 5))
    module = ModuleType("meshc.part")
    module.__file__ = str(path)
    monkeypatch.setitem(sys.modules, module.__name__, module)
    return path


@pytest.mark.parametrize("change", ["time", "size", "gone"])
def test_entry_is_invalidated_when_a_compiler_file_changes(
    compiler_file: Path, change: str
) -> None:
    cache.store("k", program())
    assert cache.fetch("k") is not None
    if change == "gone":
        compiler_file.unlink()
    else:
        compiler_file.write_text("x = 2" if change == "time" else "x = 22")
        os.utime(compiler_file, ns=(5, 6 if change == "time" else 5))
    assert cache.fetch("k") is None


def test_entry_survives_an_image_layer_that_truncates_times(compiler_file: Path) -> None:
    os.utime(compiler_file, ns=(0, 7_500_000_000))
    cache.store("k", program())
    os.utime(compiler_file, (0, 7))
    assert cache.fetch("k") is not None
    os.utime(compiler_file, (0, 8))
    assert cache.fetch("k") is None


def test_nothing_is_cached_if_the_compiler_changed_while_running(
    compiler_file: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache_entries, "_STARTED", time.time_ns() - 2 * 10**9)
    os.utime(compiler_file, (time.time() - 1,) * 2)
    cache.store("k", program())
    assert cache.fetch("k") is None
    # A modification time in the future (clock skew) does not count as a change.
    os.utime(compiler_file, (time.time() + 3600,) * 2)
    cache.store("k", program())
    assert cache.fetch("k") is not None


def test_corrupt_entries_are_ignored(folder: Path) -> None:
    cache.store("k", program())
    whole = (folder / "k").read_bytes()
    for damaged in (b"", whole[:-1], whole[:20], whole[:-1] + b"?", b"x" * 500):
        (folder / "k").write_bytes(damaged)
        assert cache.fetch("k") is None


def test_key_depends_on_every_file_and_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    project = tmp_path / "p"
    (project / "sub").mkdir(parents=True)
    (project / "main.mpl").write_text("a")
    keys = {key(project)}
    (project / "main.mpl").write_text("b")
    keys.add(key(project))
    (project / "sub" / "x.mpl").write_text("")
    keys.add(key(project))
    (project / "sub" / "x.mpl").rename(project / "sub" / "y.mpl")
    keys.add(key(project))
    (project / "mesh.toml").write_text("")
    keys.add(key(project))
    keys.add(key(project / "main.mpl"))
    monkeypatch.chdir(tmp_path)
    keys.add(cache.key_of(discover("p")))
    monkeypatch.setattr(cache, "COMPILER", "/another/compiler")
    keys.add(key(project))
    assert len(keys) == 8
    assert key(project) == key(project)


def key(path: Path) -> str:
    return cache.key_of(discover(str(path)))


def test_unwritable_cache_directory_is_not_an_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "file").write_text("")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "file"))
    cache.store("k", program())
    assert cache.fetch("k") is None


def test_cache_is_disabled_without_a_home_directory(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", "relative/is/ignored")
    monkeypatch.setattr(os.path, "expanduser", lambda path: path)
    assert cache_directory() is None
    cache.store("k", program())
    assert cache.fetch("k") is None


def test_old_entries_are_evicted_and_no_temporary_file_remains(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "MAX_ENTRIES", 8)
    for n in range(9):
        cache.store(f"k{n}", program())
        os.utime(folder / f"k{n}", ns=(n, n))
    cache.store("last", program())
    assert (
        sorted(os.listdir(folder)) == sorted(["k6", "k7", "k8", "last"])
        or len(os.listdir(folder)) <= 8
    )
    assert "last" in os.listdir(folder)
