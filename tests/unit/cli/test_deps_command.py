"""`meshc deps` and `meshc publish`: packages are fetched, locked, and compiled with the project."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import tarfile
import threading
import tomllib
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from tests.support.project_files import write_files
from tests.unit.cli.test_command_line import meshc

PACKAGE = '[package]\nname = "{}"\nversion = "{}"\n\n[dependencies]\n'
AREA = "pub fn area(w :: Int, h :: Int) = w * h\n"
MAIN = 'from Shapes.Area import area\n\nfn main() = println("${area(2, 3)}")\n'
TEST = 'from Shapes.Area import area\n\ntest("area") do\n  assert_eq(area(2, 3), 6)\nend\n'


def package(directory: Path, name: str, *dependencies: str, version: str = "1.0.0") -> Path:
    """A package with one module, `Shapes.Area`, unless there is one."""
    manifest = PACKAGE.format(name, version) + "".join(f"{line}\n" for line in dependencies)
    files = {"mesh.toml": manifest}
    if not (directory / "shapes").exists():
        files |= {"shapes/area.mpl": AREA, "main.mpl": "fn main() = println(0)\n"}
    return write_files(directory, files)


def project(directory: Path, *dependencies: str) -> Path:
    manifest = PACKAGE.format("app", "1.0.0") + "".join(f"{line}\n" for line in dependencies)
    files = {"mesh.toml": manifest, "main.mpl": MAIN, "area.test.mpl": TEST}
    return write_files(directory, files)


def git(directory: Path, *arguments: str) -> str:
    if shutil.which("git") is None:
        pytest.skip("git is not installed")
    settings = ("-c", "user.name=a", "-c", "user.email=a@b", "-c", "init.defaultBranch=main")
    command = ["git", *settings, *arguments]
    return subprocess.run(
        command, cwd=directory, check=True, capture_output=True, text=True
    ).stdout.strip()


def commit(directory: Path, text: str) -> str:
    (directory / "shapes" / "area.mpl").write_text(text)
    git(directory, "add", ".")
    git(directory, "commit", "-m", "area")
    return git(directory, "rev-parse", "HEAD")


def said(directory: Path, *arguments: str, status: int = 0) -> str:
    done = meshc(*arguments, cwd=directory)
    assert done.returncode == status, done.stderr
    return done.stdout + done.stderr


def locked(directory: Path) -> list[dict[str, str]]:
    found: list[dict[str, str]] = tomllib.loads((directory / "mesh.lock").read_text())["packages"]
    return found


def test_a_package_in_a_directory(tmp_path: Path) -> None:
    package(tmp_path / "shapes", "shapes", 'base = { path = "../base" }')
    write_files(
        tmp_path / "base",
        {"mesh.toml": PACKAGE.format("base", "1"), "unit.mpl": "pub fn one() = 1\n"},
    )
    app = project(tmp_path / "app", 'shapes = { path = "../shapes" }')
    # A directory needs no fetching, so it is there at once.
    assert said(app, "run", ".") == "6\n"
    assert said(app, "check", ".") == ""
    assert "1 passed" in said(app, "test")
    assert said(app, "build", ".", "-o", "shop") == "  Compiled: shop\n"
    assert subprocess.check_output([app / "shop"], text=True) == "6\n"
    # The package has changed, not the project.
    (tmp_path / "shapes" / "shapes" / "area.mpl").write_text(AREA.replace("*", "+"))
    assert said(app, "run", "main.mpl") == said(app, "run", ".") == "5\n"
    assert said(app, "deps") == "Resolved 2 dependencies\n"
    assert [(each["name"], each["source"], each["revision"]) for each in locked(app)] == [
        ("base", str(tmp_path / "base"), "local"),
        ("shapes", str(tmp_path / "shapes"), "local"),
    ]
    assert said(app, "deps") == "Dependencies up to date\n"


def test_a_package_in_a_repository(tmp_path: Path) -> None:
    origin = package(tmp_path / "shapes", "shapes")
    git(origin, "init")
    first = commit(origin, AREA)
    git(origin, "tag", "v1")
    app = project(tmp_path / "app", 'shapes = { git = "../shapes" }')
    assert "the package `shapes` is not installed" in said(app, "run", ".", status=1)
    assert said(app, "deps") == "  Fetching shapes from ../shapes\nResolved 1 dependencies\n"
    assert said(app, "run", ".") == "6\n"
    second = commit(origin, AREA.replace("*", "+"))
    # What is locked stays, also where the project is new.
    assert said(app, "deps") == "Dependencies up to date\n"
    shutil.rmtree(app / ".mesh")
    said(app, "deps")
    assert said(app, "run", ".") == "6\n"
    assert locked(app)[0]["revision"] == first
    assert "Resolved" in said(app, "deps", "--update")
    assert (said(app, "run", "."), locked(app)[0]["revision"]) == ("5\n", second)
    # Another commit is asked for: nothing old is taken for it.
    project(app, 'shapes = { git = "../shapes", tag = "v1" }')
    assert "not installed at the required revision" in said(app, "check", ".", status=1)
    said(app, "deps")
    assert said(app, "run", ".") == "6\n"
    assert locked(app)[0] == {
        "name": "shapes",
        "version": "",
        "source": "../shapes",
        "revision": first,
        "tag": "v1",
    }
    project(app, 'shapes = { git = "../shapes", branch = "gone" }')
    assert "the repository of `shapes` has no branch `gone`" in said(app, "deps", status=1)
    project(app, 'shapes = { git = "../nowhere" }')
    assert "the package `shapes` cannot be fetched" in said(app, "deps", status=1)


@pytest.fixture
def registry(tmp_path: Path) -> Iterator[tuple[Path, str]]:
    """A directory of packages, and its URL."""
    directory = tmp_path / "registry"
    directory.mkdir()

    class Quiet(SimpleHTTPRequestHandler):
        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Quiet, directory=directory)) as server:
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        yield directory, f"http://127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


def test_published_packages(tmp_path: Path, registry: tuple[Path, str]) -> None:
    directory, url = registry
    for version, text in (("1.0.0", AREA), ("1.1.0", AREA.replace("*", "+"))):
        source = package(tmp_path / "shapes", "ann/shapes", version=version)
        write_files(
            source, {"shapes/area.mpl": text, "x.test.mpl": "", ".key.mpl": "", "a.txt": ""}
        )
        archive = f"{directory}/ann/shapes/{version}.tar.gz"
        assert said(source, "publish", "--registry", str(directory)) == f"  Published: {archive}\n"
    assert "cannot be replaced" in said(source, "publish", "--registry", str(directory), status=1)
    listing = subprocess.check_output(["tar", "tzf", archive], text=True).split()
    assert listing == ["main.mpl", "mesh.toml", "shapes/area.mpl"]
    subprocess.run(["sha256sum", "--check", "SHA256SUMS"], cwd=directory / "ann/shapes", check=True)

    app = project(tmp_path / "app", '"ann/shapes" = "1.0.0"')
    assert "the package `ann/shapes` 1.0.0 is not installed" in said(app, "run", ".", status=1)
    assert "no registry is configured for `ann/shapes`" in said(app, "deps", status=1)
    fetched = "  Fetching ann/shapes {}\nResolved 1 dependencies\n"
    assert said(app, "deps", "--registry", url) == fetched.format("1.0.0")
    assert said(app, "run", ".") == "6\n"
    project(app, '"ann/shapes" = "1.1.0"')
    assert said(app, "deps", "--registry", str(directory)) == fetched.format("1.1.0")
    assert said(app, "run", ".") == "5\n"
    sha256 = hashlib.sha256(Path(archive).read_bytes()).hexdigest()
    assert (locked(app)[0]["source"], locked(app)[0]["sha256"]) == (archive, sha256)
    # The lock says where it was, and what it was.
    shutil.rmtree(app / ".mesh")
    assert said(app, "deps") == fetched.format("1.1.0")
    shutil.rmtree(app / ".mesh")
    Path(archive).write_bytes(b"else")
    assert "does not match the published checksum" in said(app, "deps", status=1)
    project(app, '"ann/shapes" = "2.0.0"')
    assert "the available versions are 1.0.0, 1.1.0" in said(
        app, "deps", "--registry", url, status=1
    )


@pytest.mark.parametrize(
    ("name", "kind", "message"),
    [
        (
            "../../../evil.mpl",
            tarfile.REGTYPE,
            "has a member that is not a regular file inside the package: ../../../evil.mpl",
        ),
        (
            "/evil.mpl",
            tarfile.REGTYPE,
            "has a member that is not a regular file inside the package: /evil.mpl",
        ),
        (
            "evil.mpl",
            tarfile.SYMTYPE,
            "has a member that is not a regular file inside the package: evil.mpl",
        ),
        ("", b"", "cannot be unpacked"),
    ],
)
def test_archives_that_reach_further(name: str, kind: bytes, message: str, tmp_path: Path) -> None:
    folder = tmp_path / "registry" / "shapes"
    folder.mkdir(parents=True)
    archive = folder / "1.0.0.tar.gz"
    if name:
        with tarfile.open(archive, "w:gz") as tar:
            member = tarfile.TarInfo(name)
            member.type, member.linkname = kind, "/etc/passwd"
            tar.addfile(member)
    else:
        archive.write_bytes(b"no archive")
    sha256 = hashlib.sha256(archive.read_bytes()).hexdigest()
    (folder / "SHA256SUMS").write_text(f"{sha256}  1.0.0.tar.gz\n")
    app = project(tmp_path / "app", 'shapes = "1.0.0"')
    assert message in said(app, "deps", "--registry", "../registry", status=1)
    assert not [path for path in tmp_path.rglob("*") if path.name == "evil.mpl"]
    assert not (app / ".mesh" / "packages" / "shapes@1.0.0").exists()


def test_packages_whose_files_have_been_changed(tmp_path: Path) -> None:
    """They become again what the lock says, without a network."""
    origin = package(tmp_path / "shapes", "shapes")
    git(origin, "init")
    commit(origin, AREA)
    published = package(tmp_path / "published", "ann/forms")
    (published / "shapes" / "area.mpl").rename(published / "shapes" / "volume.mpl")
    registry = tmp_path / "registry"
    said(published, "publish", "--registry", str(registry))
    app = project(tmp_path / "app", 'shapes = { git = "../shapes" }', '"ann/forms" = "1.0.0"')
    said(app, "deps", "--registry", str(registry))
    shutil.rmtree(registry)
    shutil.rmtree(origin)
    inside = app / ".mesh"
    area = inside / "deps" / "shapes" / "shapes" / "area.mpl"
    volume = inside / "packages" / "ann" / "forms@1.0.0" / "shapes" / "volume.mpl"
    for changed, name in ((area, "shapes"), (volume, "ann/forms")):
        restored = f"  Restoring {name}, which was modified locally\nResolved 2 dependencies\n"
        assert said(app, "deps") == "Dependencies up to date\n"
        changed.write_text("pub fn area(w :: Int, h :: Int) = 0\n")
        assert said(app, "deps") == restored
        assert changed.read_text() == AREA
        added = changed.with_name("added.mpl")
        added.write_text("")
        assert said(app, "deps") == restored
        assert not added.exists()
        changed.unlink()
        assert said(app, "deps") == restored
        assert changed.exists()


def test_packages_that_nothing_needs_any_more(tmp_path: Path) -> None:
    """Their modules can no longer be imported, or would be in the way of others."""
    source = package(tmp_path / "shapes", "shapes")
    git(source, "init")
    commit(source, AREA)
    registry = str(tmp_path / "registry")
    said(source, "publish", "--registry", registry)
    app = project(tmp_path / "app", 'shapes = "1.0.0"')
    said(app, "deps", "--registry", registry)
    project(app, 'shapes = { git = "../shapes" }')
    said(app, "deps")
    assert said(app, "run", ".") == "6\n"
    project(app)
    assert said(app, "deps") == ("  Removed shapes, which is no longer needed\nNo dependencies\n")
    assert "E0031" in said(app, "run", ".", status=1)
    assert not [path for path in (app / ".mesh").rglob("*") if path.is_file()]
    assert said(app, "deps") == "No dependencies\n"


def test_python_packages_that_a_package_needs(tmp_path: Path) -> None:
    money = package(tmp_path / "shapes", "shapes")
    app = project(tmp_path / "app", 'shapes = { path = "../shapes" }')
    assert said(app, "deps") == "Resolved 1 dependencies\n"
    assert said(app, "check", ".") == ""
    with open(money / "mesh.toml", "a") as manifest:
        manifest.write('[python]\nrequires = ["nosuch-package"]\n')
    # The program is in the cache when it is run again.
    for command in "check", "run", "run", "check":
        told = said(app, command, ".")
        assert "[W0007] Warning: the Python package `nosuch-package` is not installed" in told
        assert "shapes/mesh.toml:7:14" in told


def test_packages_that_do_not_go_together(tmp_path: Path) -> None:
    package(tmp_path / "shapes", "shapes", 'other = { path = "../other" }')
    package(tmp_path / "other", "other", 'shapes = { path = "../shapes" }')
    app = project(tmp_path / "app", 'shapes = { path = "../shapes" }')
    assert "Dependency cycle detected: shapes -> other -> shapes" in said(app, "deps", status=1)
    package(tmp_path / "other", "other", 'base = { path = "../base" }')
    for name in ("base", "base2"):
        write_files(tmp_path / name, {"mesh.toml": PACKAGE.format(name, "1")})
    project(app, 'shapes = { path = "../shapes" }', 'base = { path = "../base2" }')
    assert "Dependency conflict: two packages are called `base`" in said(app, "run", ".", status=1)
    project(app, 'shapes = { path = "../gone" }')
    assert "the package `shapes` is not in '../gone'" in said(app, "run", ".", status=1)


def test_a_package_with_a_path_cannot_be_published(tmp_path: Path) -> None:
    source = package(tmp_path / "shapes", "shapes", 'other = { path = "../other" }')
    package(tmp_path / "other", "other")
    said_ = said(source, "publish", "--registry", str(tmp_path / "r"), status=1)
    assert "a published package cannot have the path dependency `other`" in said_
    assert not (tmp_path / "r").exists()
