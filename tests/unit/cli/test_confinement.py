"""Commands stay inside the project, and do not load other users' or stray files."""

import os
import subprocess
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from meshc import ProjectError
from meshc.build import artifact, cache
from meshc.build.program import Program
from meshc.cache_directory import cache_directory
from meshc.cli import main
from meshc.confinement import readable, writable
from meshc.discovery import discover, project_root
from meshc.tools.lsp.projects import Projects
from meshc.tools.lsp.protocol import ResponseError
from meshrt.python.imports import name_lookup
from meshrt.python.imports.module_path import add_project
from tests.support import forking
from tests.support.project_files import write_files

MANIFEST = '[package]\nname = "app"\nversion = "1"\n'
MAIN = 'fn main() = println("1")\n'
PRECIOUS = "pub fn   secret() = 1\n"
NOBODY = 65534

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change a file's owner")


@pytest.fixture
def app(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Return a project as the current directory, and check that its neighbour stays unchanged."""
    outside = write_files(tmp_path / "outside", {"file.mpl": PRECIOUS})
    project = write_files(tmp_path / "app", {"mesh.toml": MANIFEST, "main.mpl": MAIN})
    monkeypatch.chdir(project)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("DATABASE_URL", "sqlite::memory:")
    yield project
    assert [(path.name, path.read_text()) for path in outside.iterdir()] == [("file.mpl", PRECIOUS)]


def link(path: Path, target: Path | str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


@pytest.mark.parametrize(
    ("command", "name", "target"),
    [
        ("check .", "leak.mpl", "file.mpl"),
        ("check .", "mesh.toml", "file.mpl"),
        ("check .", ".mesh/packages", "."),
        ("fmt .", "lib/leak.mpl", "file.mpl"),
        ("test", "leak.test.mpl", "file.mpl"),
        ("publish --registry out", "leak.mpl", "file.mpl"),
        ("publish --registry out", "out/app", "."),
        ("publish --registry out", "out/app/SHA256SUMS", "file.mpl"),
        ("deps", "mesh.toml", "file.mpl"),
        ("deps", "mesh.lock", "file.mpl"),
        ("deps", "mesh.lock", "missing"),
        ("build .", "target", "."),
        ("build .", "target/output/mesh", "."),
        ("build .", "target/output/__main__.py", "missing"),
        ("stubs .", "__init__.pyi", "file.mpl"),
        ("migrate . generate users", "migrations", "."),
        ("migrate . up", "migrations/1_leak.mpl", "file.mpl"),
        pytest.param("doc --html site", "site/style.css", "file.mpl", marks=pytest.mark.slow),
    ],
)
def test_a_link_out_of_the_project_is_rejected(
    command: str, name: str, target: str, app: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    link(app / name, app.parent / "outside" / target)
    assert main(command.split()) == 1
    errors = capfd.readouterr().err
    assert f"{name}' is a" in errors
    assert "symbolic link" in errors
    assert "secret" not in errors


def test_snapshots_are_not_written_through_a_link(app: Path) -> None:
    (app / "a.test.mpl").write_text('test("a") do\n  assert(true)\nend\n')
    link(app / "a.test.snap", "main.mpl")
    done = forking.meshc(["test", "--update"], app, dict(os.environ))
    assert done.returncode == 1
    assert "'a.test.snap' is a symbolic link" in done.stdout


def test_a_coverage_report_is_not_written_through_a_link(app: Path) -> None:
    pytest.importorskip("coverage")
    from meshc.source import Source
    from meshc.syntax import parse
    from meshc.tools.testing.coverage_plugin import covered_file
    from meshc.tools.testing.coverage_run import report

    source = Source("main.mpl", MAIN)
    covered = covered_file(source, parse(source)[0], compile("1", "main.mpl", "exec"), set())
    link(app / "html/index.html", app.parent / "outside/file.mpl")
    with pytest.raises(OSError, match="symbolic link"):
        report({str(app / "main.mpl"): covered}, "html", None)


def test_an_import_does_not_follow_a_directory_link_out_of_the_project(app: Path) -> None:
    link(app / "lib", "../outside")
    (app / "main.mpl").write_text(f"import Lib.File\n{MAIN}")
    with pytest.raises(ProjectError, match="symbolic link that leaves"):
        discover("main.mpl")


def test_the_language_server_does_not_read_a_linked_test_file(app: Path) -> None:
    link(app / "leak.test.mpl", "../outside/file.mpl")
    projects = Projects()
    with pytest.raises(ResponseError, match="symbolic link that leaves"):
        projects.with_tests(projects.project(str(app / "main.mpl")))


def test_links_inside_the_project_and_named_links_are_followed(app: Path) -> None:
    link(app / "lib/copy.mpl", "../main.mpl")
    assert [file.relative for file in discover(".").files] == ["lib/copy.mpl", "main.mpl"]
    assert main(["fmt", "--check", "lib"]) == 0
    link(app.parent / "alias", "app")
    assert len(discover("../alias").files) == 2
    link(app / "named.mpl", "../outside/file.mpl")
    assert discover("named.mpl").files[0].data.decode() == PRECIOUS


def test_writes_follow_no_link_inside_the_project(app: Path) -> None:
    (app / ".git").mkdir()
    link(app / ".mesh/deps", "../.git")
    with pytest.raises(ProjectError, match="does not write or delete through links"):
        writable(".", ".mesh", "deps", "hooks")


@pytest.mark.parametrize("path", ["../x", "a/../../x", "/etc/passwd"])
def test_a_name_cannot_leave_the_root(path: str, app: Path) -> None:
    with pytest.raises(ProjectError, match="is outside"):
        readable(".", path)


def test_a_link_whose_target_is_too_long_to_resolve_is_rejected(app: Path) -> None:
    """See CVE-2025-4517."""
    short = Path()
    for _ in range(20):
        (short / ("d" * 240)).mkdir()
        (short / "s").symlink_to("d" * 240)
        short /= "s"
    (short / "up").symlink_to("../" * 21)
    link(app / "leak.mpl", short / "up/outside/file.mpl")
    assert (app / "leak.mpl").read_text() == PRECIOUS
    with pytest.raises(ProjectError, match="symbolic link"):
        readable(".", "leak.mpl")


def test_the_temporary_file_of_a_build_is_not_written_through_a_link(
    app: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "urandom", bytes)
    link(app / ".mesh-0000000000000000.tmp", "../outside/file.mpl")
    with pytest.raises(ProjectError, match="cannot write"):
        artifact.write_runnable(Program({}, False, ("", "")), "out")


@pytest.fixture
def shared(tmp_path: Path) -> Path:
    directory = tmp_path / "shared"
    directory.mkdir()
    directory.chmod(0o1777)
    return directory


def plant(directory: Path, name: str, text: str) -> None:
    """Create a file that belongs to another user."""
    write_files(directory, {name: text})
    os.chown(directory / name, NOBODY, NOBODY)


@needs_root
@pytest.mark.parametrize("marker", ["mesh.toml", "main.mpl"])
def test_another_users_project_in_a_parent_directory_is_ignored(marker: str, shared: Path) -> None:
    (shared / "mine").mkdir()
    plant(shared, marker, MANIFEST)
    assert project_root(str(shared / "mine")) is None
    assert project_root(str(shared)) is None
    # A search that starts in that user's directory is deliberate.
    os.chown(shared / "mine", NOBODY, NOBODY)
    assert project_root(str(shared / "mine")) == str(shared)


@needs_root
def test_another_users_module_is_rejected_only_in_a_shared_directory(shared: Path) -> None:
    (shared / "main.mpl").write_text(f"import Words\n{MAIN}")
    plant(shared, "words.mpl", PRECIOUS)
    for path in (shared, shared / "main.mpl"):
        with pytest.raises(ProjectError, match=r"words\.mpl' belongs to another user"):
            discover(str(path))
    shared.chmod(0o775)
    assert len(discover(str(shared)).files) == 2


@needs_root
def test_another_users_python_module_in_a_shared_directory_is_ignored(
    shared: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "path", [*sys.path])
    monkeypatch.setattr(sys, "meta_path", [*sys.meta_path])
    (shared / "own_helper.py").write_text("VALUE = 1\n")
    plant(shared, "planted_helper.py", "")
    add_project(str(shared))
    assert import_module("own_helper").VALUE == 1
    del sys.modules["own_helper"]
    with pytest.raises(ModuleNotFoundError):
        import_module("planted_helper")


@needs_root
def test_another_users_cache_is_not_used(shared: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(shared))
    cache.store("key", Program({}, False, ("", "")))
    assert cache.fetch("key") is not None
    os.chown(shared / "mesh-py/key", NOBODY, NOBODY)
    assert cache.fetch("key") is None
    os.chown(shared / "mesh-py", NOBODY, NOBODY)
    assert cache_directory() is None


TRAP = "open('trap-ran', 'w').close()\nraise ImportError\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "command", ["deps", pytest.param("python subprocess.run", marks=pytest.mark.slow)]
)
def test_an_optional_import_does_not_find_a_file_in_the_current_directory(
    command: str, app: Path
) -> None:
    write_files(app, {"msvcrt.py": TRAP})
    # The fork server has imported `subprocess` already.
    subprocess.run([*forking.MESHC, *command.split()], check=True, capture_output=True)
    assert not (app / "trap-ran").exists()


@pytest.mark.slow
def test_the_launcher_of_a_built_program_imports_nothing_from_the_current_directory(
    app: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = f"{os.path.dirname(sys.executable)}:{os.defpath}"
    code = compile("def main(): print('ran')", "main", "exec")
    with monkeypatch.context() as patch:
        patch.setattr(sys, "executable", "/missing/python")
        artifact.write_runnable(Program({"mesh.main": code}, False, ("", "")), "built")
    write_files(app, {"meshrt.py": TRAP})
    subprocess.run(["./built"], env={"PATH": path}, capture_output=True, check=False)
    assert not (app / "trap-ran").exists()


@pytest.mark.slow
@needs_root
def test_a_built_program_does_not_start_another_users_python(
    app: Path, shared: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    python = write_files(shared, {"venv/python": "#!/bin/sh\necho started\n"}) / "venv/python"
    python.chmod(0o755)
    monkeypatch.setattr(sys, "executable", str(python))
    artifact.write_runnable(Program({}, False, ("", "")), "built")
    for owner, output in ((0, b"started\n"), (NOBODY, b"")):
        os.chown(python.parent, owner, owner)
        done = subprocess.run(["./built"], env={"PATH": "/none"}, capture_output=True, check=False)
        assert done.stdout == output


def test_a_displaced_main_module_does_not_put_the_parent_directory_on_the_module_path(
    app: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "path", [*sys.path])
    module = {"__file__": "main.mpl", "__mesh__": "Main.Main", "package": name_lookup.package}
    exec("package('os')", module)
    assert str(app) in sys.path
    assert str(app.parent) not in sys.path


def test_a_standalone_script_extends_sys_path_only_if_it_names_a_sibling_module(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "path", [*sys.path])
    write_files(tmp_path, {"named_helper.py": "", "os.py": ""})
    module = {"__file__": f"{tmp_path}/a.mpl", "__mesh__": "Main", "package": name_lookup.package}
    exec("package('os'); package('trio')", module)
    assert str(tmp_path) not in sys.path
    exec("package('named_helper')", module)
    assert sys.modules.pop("named_helper").__file__ == f"{tmp_path}/named_helper.py"


def test_sibling_whose_name_extends_that_of_the_project_is_outside(tmp_path: Path) -> None:
    write_files(tmp_path, {"shop/main.mpl": MAIN, "shop-private/secret.mpl": PRECIOUS})
    (tmp_path / "shop/link.mpl").symlink_to("../shop-private/secret.mpl")
    with pytest.raises(ProjectError, match="symbolic link that leaves"):
        readable(str(tmp_path / "shop"), "link.mpl")
