"""A tool that fails to write a file leaves its old contents."""

from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshc.cli import main
from meshc.tools.repl import commands
from meshc.tools.repl.input.history import History
from meshc.tools.testing.junit import write_junit
from meshrt.testing.snapshots import Snapshot, Snapshots
from tests.support.full_disk import file_size_limit
from tests.support.project_files import write_files

OLD = "pub fn f(x::Int)=x+1\n"


@pytest.fixture
def file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Return a source file of the current project, and check that it stays unchanged."""
    manifest = '[package]\nname = "app"\nversion = "1"\n'
    project = write_files(tmp_path / "app", {"mesh.toml": manifest, "main.mpl": OLD})
    monkeypatch.chdir(project)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    yield project / "main.mpl"
    assert (project / "main.mpl").read_text() == OLD


def fail_to_write(capsys: pytest.CaptureFixture[str], *arguments: str) -> None:
    with file_size_limit(16):
        status = main(list(arguments))
    assert status == 1
    assert "File too large" in capsys.readouterr().err


def test_fmt_keeps_the_source(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    fail_to_write(capsys, "fmt", str(file))


def test_stubs_keeps_the_stubs(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["stubs", "."]) == 0
    stubs = {path: path.read_text() for path in file.parent.parent.rglob("*.pyi")}
    fail_to_write(capsys, "stubs", ".")
    assert {path: path.read_text() for path in stubs} == stubs


def test_deps_keeps_the_lock_file(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    manifest, lock = file.with_name("mesh.toml"), file.with_name("mesh.lock")
    text = manifest.read_text()
    write_files(file.parent.parent / "lib", {"mesh.toml": text.replace("app", "lib")})
    assert main(["deps"]) == 0
    before = lock.read_text()
    manifest.write_text(text + '[dependencies]\nlib = { path = "../lib" }\n')
    fail_to_write(capsys, "deps")
    assert lock.read_text() == before


def test_snapshot_update_keeps_the_file(file: Path) -> None:
    snapshots = Snapshots(str(file))
    snapshots.put("test", Snapshot("text", is_verbatim=True))
    with pytest.raises(OSError, match="File too large"), file_size_limit(4):
        snapshots.write()


def test_junit_report_keeps_the_file(file: Path) -> None:
    with pytest.raises(OSError, match="File too large"), file_size_limit(4):
        write_junit(str(file), [], 0.0)


def test_repl_history_keeps_the_file(file: Path) -> None:
    history = History(str(file))
    with file_size_limit(4):
        history.save()


def test_repl_save_keeps_the_file(file: Path) -> None:
    errors: list[str] = []
    shell: Any = SimpleNamespace(entered=["let a = 1"], error=errors.append)
    with file_size_limit(4):
        trio.run(commands._save, shell, str(file))
    assert errors == [f"Failed to write '{file}': File too large"]


def test_publish_leaves_no_partial_archive(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Path("mesh.toml").write_text('[package]\nname = "app"\nversion = "1.0.0"\n')
    fail_to_write(capsys, "publish", "--registry", "../registry")
    assert main(["publish", "--registry", "../registry"]) == 0
