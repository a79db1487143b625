"""`meshc deps` with hostile projects, lock files, repositories and registries."""

import hashlib
import io
import os
import shutil
import tarfile
import threading
from collections.abc import Callable, Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from urllib.error import HTTPError

import pytest

from meshc import ProjectError
from meshc.cli import main
from meshc.manifest.graph import resolve
from meshc.manifest.installed import package_directories
from meshc.tools.packages import archive, contents, registry
from meshc.tools.packages import git as git_source
from meshc.tools.packages.contents import InvalidPackage
from meshc.tools.packages.pip import _lines
from tests.support.project_files import write_files
from tests.unit.cli.git_packages import AREA, commit, git, locked, package, project

Run = Callable[..., str]
GIT = 'shapes = { git = "../shapes" }'
INSTALLED = Path(".mesh/deps/shapes/shapes/area.mpl")


@pytest.fixture
def app(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    directory = project(tmp_path / "app", GIT)
    monkeypatch.chdir(directory)
    for name in ("MESH_REGISTRY", "GIT_ALLOW_PROTOCOL"):
        monkeypatch.delenv(name, raising=False)
    return directory


@pytest.fixture
def run(app: Path, capfd: pytest.CaptureFixture[str]) -> Run:
    """Return a function that runs meshc in this process and returns its output."""

    def run(*arguments: str, status: int = 0) -> str:
        actual = main([*arguments])
        output = "".join(capfd.readouterr())
        assert actual == status, output
        assert "internal compiler error" not in output
        return output

    return run


@pytest.fixture
def origin(tmp_path: Path) -> Path:
    directory = package(tmp_path / "shapes", "shapes")
    git(directory, "init")
    commit(directory, AREA)
    return directory


def edit(path: Path, old: str, new: str) -> None:
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


@pytest.mark.parametrize("name", [".mesh", ".mesh/deps", ".mesh/deps/documents"])
def test_an_unused_package_is_not_deleted_through_a_link(name: str, app: Path, run: Run) -> None:
    outside = write_files(app.parent / "outside", {".mesh/deps/documents/thesis": ""})
    project(app)
    entry = 'name = "documents"\nsource = "x"\nrevision = "abc"\n'
    (app / "mesh.lock").write_text(f"[[packages]]\n{entry}")
    (app / name).parent.mkdir(parents=True, exist_ok=True)
    (app / name).symlink_to(outside / name)
    assert "is a symbolic link" in run("deps", status=1)
    assert (outside / ".mesh/deps/documents/thesis").exists()


def test_the_configuration_of_an_installed_repository_is_ignored(
    app: Path, origin: Path, run: Run
) -> None:
    run("deps")
    trap = f"touch {app}/trap-ran; false"
    configuration = f'[core]\nbare = false\nworktree = ..\nfsmonitor = "{trap}"\n'
    (app / ".mesh/deps/shapes/.git/config").write_text(configuration)
    INSTALLED.write_text("")
    assert "Restoring shapes" in run("deps")
    assert INSTALLED.read_text() == AREA
    # A repository without a `.git` directory can be committed to a project.
    (app / ".mesh/deps/shapes/.git").rename(app / "buried")
    shutil.rmtree(app / ".mesh/deps/shapes")
    (app / "buried").rename(app / ".mesh/deps/shapes")
    edit(app / ".mesh/deps/shapes/config", "..", ".")
    assert "Fetching shapes" in run("deps")
    assert not (app / "trap-ran").exists()


@pytest.mark.slow
def test_git_is_not_found_through_a_relative_path_entry(
    app: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_files(app, {"git": f"#!/bin/sh\ntouch {app}/trap-ran\n"})
    (app / "git").chmod(0o755)
    monkeypatch.setenv("PATH", f".:../..:{os.environ['PATH']}")
    run("deps", status=1)
    assert not (app / "trap-ran").exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dependency", "message"),
    [
        ('git = "ext::touch APP/trap-ran"', "transport 'ext' not allowed"),
        ('git = "--upload-pack=touch APP/trap-ran"', "starts with `-`"),
        ('git = "../shapes", tag = "--output=trap-ran"', "starts with `-`"),
        ('git = "a\\u0000b"', "NUL character"),
    ],
)
def test_a_git_dependency_cannot_name_a_command(
    dependency: str, message: str, app: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GIT_CONFIG_PARAMETERS", "'protocol.ext.allow=always'")
    project(app, f"shapes = {{ {dependency.replace('APP', str(app))} }}")
    assert message in run("deps", status=1)
    assert not (app / "trap-ran").exists()


@pytest.mark.slow
def test_a_link_in_a_repository_cannot_leave_the_package(app: Path, origin: Path, run: Run) -> None:
    (origin / "leak.mpl").symlink_to("../../../main.mpl")
    commit(origin, AREA)
    run("deps")
    assert run("deps") == "Dependencies up to date\n"
    assert "leak.mpl' is a symbolic link that leaves" in run("check", ".", status=1)


@pytest.mark.parametrize(
    ("dependency", "message"),
    [
        ('other = { path = "../app" }', "leaves the package `shapes`"),
        ('other = { path = "/" }', "leaves the package `shapes`"),
        ('other = { path = "link" }', "leaves the package `shapes`"),
        ('other = { git = "/home/ann/private" }', "names a repository on this machine"),
        ('other = { git = "file:///home/ann/private" }', "names a repository on this machine"),
        ('"shapes/lib" = { git = "https://example.com/x" }', "would share a directory"),
    ],
)
def test_a_fetched_package_cannot_name_other_directories(
    dependency: str, message: str, app: Path
) -> None:
    project(app, 'shapes = { git = "https://example.com/shapes" }')
    fetched = package(app.parent / "fetched", "shapes", dependency)
    (fetched / "link").symlink_to(app)
    with pytest.raises(ProjectError, match=message):
        resolve(str(app), lambda wish: wish.local_directory() if wish.fetched else str(fetched))


@pytest.mark.slow
def test_a_commit_that_is_too_large_is_rejected(
    origin: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(git_source, "MAX_BYTES", 50)
    assert "more than 50 bytes" in run("deps", status=1)
    monkeypatch.setattr(git_source, "_MAX_LISTING_BYTES", 50)
    assert "too many files" in run("deps", status=1)
    assert not list(Path(".mesh").iterdir())


@pytest.mark.slow
@pytest.mark.parametrize("revision", ['rev = "GOOD"', 'tag = "v1"', 'branch = "main"', ""])
def test_the_lock_file_cannot_select_a_commit_that_the_manifest_excludes(
    revision: str, app: Path, origin: Path, run: Run
) -> None:
    good = git(origin, "rev-parse", "HEAD")
    git(origin, "tag", "v1")
    git(origin, "checkout", "-b", "unreviewed")
    other = commit(origin, "# unreviewed\n")
    git(origin, "checkout", "main")
    fields = filter(None, ['git = "../shapes"', revision.replace("GOOD", good)])
    project(app, f"shapes = {{ {', '.join(fields)} }}")
    run("deps")
    edit(app / "mesh.lock", f'revision = "{good}"', f'revision = "{other}"')
    with pytest.raises(ProjectError, match="required revision"):
        package_directories(".")
    if revision.startswith("rev"):
        run("deps")
        assert locked(app)[0]["revision"] == good
    else:
        assert "which does not match its" in run("deps", status=1)
    assert INSTALLED.read_text() == AREA


def publish(directory: Path, text: str) -> str:
    """Create a registry with `shapes` 1.0.0, and return the archive's checksum."""
    data = archive.pack({"shapes/area.mpl": text.encode()})
    checksum = hashlib.sha256(data).hexdigest()
    write_files(directory, {"shapes/SHA256SUMS": f"{checksum}  1.0.0.tar.gz\n"})
    (directory / "shapes/1.0.0.tar.gz").write_bytes(data)
    return checksum


def test_the_lock_file_cannot_override_the_registry(app: Path, run: Run) -> None:
    good, evil = publish(app.parent / "good", AREA), publish(app.parent / "evil", "# evil\n")
    project(app, 'shapes = "1.0.0"')
    run("deps", "--registry", "../good")
    edit(app / "mesh.lock", "/good/", "/evil/")
    edit(app / "mesh.lock", good, evil)
    assert "different checksums" in run("deps", "--registry", "../good", status=1)
    edit(app / "mesh.lock", "1.0.0.tar.gz", "0.9.0.tar.gz")
    assert "no registry is configured" in run("deps", status=1)
    edit(app / "mesh.lock", 'revision = "1.0.0"', 'revision = "--option"')
    assert "invalid name, version or revision" in run("deps", status=1)
    assert (app / ".mesh/packages/shapes@1.0.0/shapes/area.mpl").read_text() == AREA


def tar_of(names: list[str], size: int = 0, **headers: str) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        for name in names:
            member = tarfile.TarInfo(name)
            member.size, member.pax_headers = size, headers
            tar.addfile(member, io.BytesIO(bytes(size)))
    return packed.getvalue()


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (tar_of(["a", "b"], 60_000), "unpacks to more than"),
        (tar_of([str(number) for number in range(11)]), "more than 10 files"),
        (tar_of(["a/" * 10 + "b"]), "more than 10 files"),
        (tar_of(["a/" * 70 + "b"]), "nested more than"),
        (tar_of(["a"], comment="1" * 5000), "oversized header"),
        (
            tar_of(["a"], **{"GNU.sparse.map": "0,0", "GNU.sparse.size": "9" * 12}),
            "not a regular file",
        ),
        (tar_of(["a"], **{"GNU.sparse.map": "x"}), "damaged"),
        (tar_of(["a", "a"]), "duplicate"),
        (tar_of(["a/.GIT/config"]), "forbidden path"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_hostile_archive_is_rejected(
    data: bytes, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(archive, "MAX_BYTES", 100_000)
    monkeypatch.setattr(contents, "MAX_ENTRIES", 10)
    with pytest.raises(InvalidPackage, match=message):
        archive.unpack(data)


def test_a_file_is_not_installed_through_a_link_of_its_package(tmp_path: Path) -> None:
    files = {"a": contents.File(bytes(tmp_path), is_link=True), "a/b": contents.File(b"")}
    with pytest.raises(ProjectError, match="symbolic link"):
        contents.install(files, str(tmp_path / "installed"), str(tmp_path))
    assert not (tmp_path / "b").exists()


@pytest.mark.parametrize(
    ("requirement", "message"),
    [
        ("--index-url=http://evil/", "is not a Python requirement"),
        ("-e .", "is not a Python requirement"),
        ("./vendor", "is not a Python requirement"),
        ("private @ https://evil/x.zip", "from a URL"),
    ],
)
def test_a_dependency_cannot_control_pip(
    requirement: str, message: str, app: Path, run: Run
) -> None:
    package(app.parent / "shapes", "shapes", f'[python]\nrequires = ["{requirement}"]')
    project(app, 'shapes = { path = "../shapes" }')
    assert message in run("deps", status=1)


def run_with_fake_pip(app: Path, run: Run, script: str) -> str:
    """Return the output of `meshc deps` with a shell script in place of pip."""
    write_files(app, {"python": f"#!/bin/sh\n{script}\n"})
    (app / "python").chmod(0o755)
    project(app, '[python]\nrequires = ["own @ https://example.com/own.zip"]')
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("sys.executable", str(app / "python"))
        patch.setattr("shutil.which", lambda *_, **__: None)
        return run("deps")


@pytest.mark.slow
def test_pip_does_not_start_in_the_project(app: Path, run: Run) -> None:
    output = run_with_fake_pip(app, run, 'echo "$* in $(pwd)"')
    assert " -- own @ https://example.com/own.zip in /\n" in output


@pytest.mark.slow
def test_output_of_pip_is_escaped_and_redacted(app: Path, run: Run) -> None:
    script = r"printf 'Processing /\033[2J\n'; printf 'https://a/b?token=secret' >&2"
    output = run_with_fake_pip(app, run, script)
    assert output.startswith("Processing /\\u001b[2J\nhttps://a/b?token=***\n")


def test_prompt_of_pip_is_shown_before_its_line_ends() -> None:
    reader, writer = os.pipe()
    with open(reader, "rb", buffering=0) as output, open(writer, "wb", buffering=0) as pip:
        pip.write(b"User for example.org: ")
        assert next(_lines(output)) == b"User for example.org: "


@pytest.mark.slow
def test_every_line_of_a_git_error_is_shown(app: Path, run: Run) -> None:
    (app.parent / "shapes").mkdir()
    project(app, f'shapes = {{ git = "file://{app.parent}/shapes" }}')
    assert "git: fatal: Could not read from remote repository" in run("deps", status=1)


def test_path_dependency_is_found_through_a_link_to_the_project(app: Path, run: Run) -> None:
    package(app.parent / "shapes", "shapes")
    project(app, 'shapes = { path = "../shapes" }')
    link = app.parent / "elsewhere" / "link"
    link.parent.mkdir()
    link.symlink_to(app)
    run("check", str(link))


@pytest.fixture
def server(tmp_path: Path) -> Iterator[tuple[str, list[str | None]]]:
    """Serve a registry. Yield its address and the `Authorization` header of each request."""
    publish(tmp_path / "registry", AREA)
    seen: list[str | None] = []

    class Handler(SimpleHTTPRequestHandler):
        def do_GET(self) -> None:
            seen.append(self.headers["Authorization"])
            _, first, rest = self.path.split("/", 2)
            if first not in ("moved", "ftp"):
                return super().do_GET()
            self.send_response(302)
            self.send_header("Location", f"/{rest}" if first == "moved" else "ftp://127.0.0.1:1/")
            return self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), partial(Handler, directory=tmp_path / "registry")) as http:
        thread = threading.Thread(target=http.serve_forever, args=[0.01])
        thread.start()
        yield f"127.0.0.1:{http.server_port}", seen
        http.shutdown()
        thread.join()


def test_registry_credentials_are_sent_but_not_recorded_or_forwarded(
    app: Path, run: Run, server: tuple[str, list[str | None]]
) -> None:
    address, seen = server
    project(app, 'shapes = "1.0.0"')
    assert "hunter2" not in run("deps", "--registry", f"http://ci:hunter2@{address}/moved")
    assert seen == ["Basic Y2k6aHVudGVyMg==", None] * 2
    assert locked(app)[0]["source"] == f"http://{address}/moved/shapes/1.0.0.tar.gz"
    shutil.rmtree(".mesh")
    assert f"Fetching shapes 1.0.0 from http://{address}/" in run("deps")


def test_downloads_are_limited_in_size_and_scheme(
    app: Path, run: Run, server: tuple[str, list[str | None]], monkeypatch: pytest.MonkeyPatch
) -> None:
    project(app, 'shapes = "1.0.0"')
    assert "insecure URL" in run("deps", "--registry", f"http://{server[0]}/ftp", status=1)
    monkeypatch.setattr(registry, "MAX_BYTES", 10)
    assert "is too large" in run("deps", "--registry", f"http://{server[0]}", status=1)


def test_error_response_of_a_registry_is_closed(server: tuple[str, list[str | None]]) -> None:
    with pytest.raises(HTTPError, match="404") as raised:
        registry._download(f"http://{server[0]}/missing/1.0.0.tar.gz")
    assert raised.value.closed


@pytest.mark.parametrize(
    ("command", "line"),
    [
        ("deps --registry http://ci:hunter2@127.0.0.1:1", 'shapes = "1.0.0"'),
        ("deps --registry htps://ci:hunter2@host", 'shapes = "1.0.0"'),
        ("deps --registry http://ci:hunter2/x@host", 'shapes = "1.0.0"'),
        ("deps", 'shapes = { git = "http://ci:hunter2@127.0.0.1:1/x" }'),
        ("deps", 'shapes = { git = "http://ci:hunter2/x@127.0.0.1:1/x" }'),
        ("check .", 'shapes = { git = "https://hunter2@host/x" }'),
        ("check .", 'shapes={git="https://ci:a\'hunter2@host/x",tag=1}'),
        ("check .", 'shapes = { git = "https://host/x?token=hunter2\\"", tag = 1 }'),
        ("check .", 'shapes = { git = "https://ci:hunter2@host/x" oops }'),
        ("deps", '[python]\nrequires = ["-i https://ci:hunter2@host/"]'),
        ("publish --registry out", 'shapes = { git = "https://ci:hunter2@host/x" }'),
    ],
)
def test_errors_hide_credentials(command: str, line: str, app: Path, run: Run) -> None:
    project(app, line)
    assert "hunter2" not in run(*command.split(), status=1)


@pytest.mark.slow
def test_git_credentials_are_not_stored(
    app: Path, origin: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    url = "https://ci:hunter2@example.com/shapes"
    monkeypatch.setenv("GIT_CONFIG_PARAMETERS", f"'url.{origin}.insteadOf={url}'")
    project(app, f'shapes = {{ git = "{url}" }}')
    assert "hunter2" not in run("deps")
    assert run("deps") == "Dependencies up to date\n"
    assert list(package_directories(".").values()) == ["./.mesh/deps/shapes"]
    files = [path for path in app.rglob("*") if path.is_file()]
    assert [path.name for path in files if b"hunter2" in path.read_bytes()] == ["mesh.toml"]


@pytest.mark.parametrize("kind", [tarfile.LNKTYPE, tarfile.SYMTYPE])
def test_an_archive_with_a_link_is_rejected(kind: bytes) -> None:
    link = tarfile.TarInfo("b")
    link.type = kind
    link.linkname = "a"
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        tar.addfile(tarfile.TarInfo("a"))
        tar.addfile(link)
    with pytest.raises(InvalidPackage, match="not a regular file"):
        archive.unpack(packed.getvalue())
