"""The paths that a folder of static files serves."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.web.http.static_files import Folder
from tests.support.inline_process import ME, in_place, result_of
from tests.support.project_files import write_files


@pytest.fixture(autouse=True)
def without_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.web.http.static_files.in_pool", in_place)


def status_of(folder: Path, path: str) -> int:
    request: Any = SimpleNamespace(head=SimpleNamespace(path=path, query=""))
    return result_of(Folder("/", str(folder)).handle_request(ME, request)).status


@pytest.mark.parametrize(
    ("name", "status"),
    [("a/b", 200), ("a/.env", 404), (".git/config", 404), ("a/.git/config", 404)],
)
def test_hidden_files_and_directories_are_not_served(
    name: str, status: int, tmp_path: Path
) -> None:
    assert status_of(write_files(tmp_path, {name: ""}), f"/{name}") == status


@pytest.mark.parametrize(
    ("name", "status"),
    [
        *((".well-known/security.txt", 200), (".well-known/acme-challenge/token", 200)),
        *((".well-known/.env", 404), (".well-known/../a", 404), (".well-known/a/.b/c", 404)),
        *((".well-known-old/a", 404), ("a/.well-known/b", 404)),
    ],
)
def test_well_known_is_the_only_public_name_with_a_dot(
    name: str, status: int, tmp_path: Path
) -> None:
    assert status_of(write_files(tmp_path, {name: ""}), f"/{name}") == status


@pytest.mark.parametrize(("target", "status"), [("www/a", 200), ("www-private/a", 404)])
def test_link_is_followed_only_inside_the_folder(target: str, status: int, tmp_path: Path) -> None:
    write_files(tmp_path, {"www/a": "", "www-private/a": ""})
    (tmp_path / "www/link").symlink_to(tmp_path / target)
    assert status_of(tmp_path / "www", "/link") == status


def test_folder_follows_a_link_to_the_next_release(tmp_path: Path) -> None:
    write_files(tmp_path, {"first/old.js": "", "second/new.js": ""})
    (tmp_path / "current").symlink_to("first")
    folder = Folder("/", str(tmp_path / "current"))
    (tmp_path / "current").unlink()
    (tmp_path / "current").symlink_to("second")
    for path, status in ("/new.js", 200), ("/old.js", 404):
        request: Any = SimpleNamespace(head=SimpleNamespace(path=path, query=""))
        assert result_of(folder.handle_request(ME, request)).status == status
