"""Resolution of the dependency graph to package directories."""

from pathlib import Path

import pytest

from meshc import ProjectError
from meshc.manifest.installed import package_directories
from meshc.manifest.lock import Locked, lock_text
from tests.support.project_files import write_files


def roots(directory: Path, **dependencies: str) -> list[str]:
    """Create sibling packages, and return the directories of all dependencies of `a`.

    Each keyword names a package. Its value lists the package's path dependencies, separated by
    spaces.
    """
    files = {}
    for name, paths in dependencies.items():
        lines = (f"{path.strip('./')} = {{ path = '{path}' }}\n" for path in paths.split())
        manifest = f"[package]\nname = '{name}'\nversion = '1'\n[dependencies]\n"
        files[f"{name}/mesh.toml"] = manifest + "".join(lines)
    write_files(directory, files)
    found = package_directories(str(directory / "a")).values()
    return [str(Path(path).relative_to(directory)) for path in found]


def test_shared_dependency_is_listed_once(tmp_path: Path) -> None:
    assert roots(tmp_path, a="../c ../b", b="../d", c="../d", d="") == ["b", "d", "c"]


def test_cycle_through_the_root_project_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(ProjectError, match="Dependency cycle detected: b -> a -> b"):
        roots(tmp_path, a="../b", b="../a")


def test_path_dependency_needs_no_manifest(tmp_path: Path) -> None:
    (tmp_path / "b").mkdir()
    assert roots(tmp_path, a="../b") == ["b"]


def test_two_packages_with_the_same_name_are_rejected(tmp_path: Path) -> None:
    write_files(tmp_path / "c", {"mesh.toml": "[package]\nname = 'b'\nversion = '2'\n"})
    manifest = "[package]\nname = 'b'\nversion = '1'\n"
    write_files(tmp_path / "b", {"mesh.toml": manifest})
    lines = "[dependencies]\nb = { path = '../b' }\nd = { path = '../c' }\n"
    write_files(tmp_path / "a", {"mesh.toml": manifest.replace("'b'", "'a'") + lines})
    with pytest.raises(ProjectError, match="`b` and `d` are both the package `b`"):
        package_directories(str(tmp_path / "a"))


def test_git_package_must_be_installed_at_the_locked_commit(tmp_path: Path) -> None:
    url = "https://example.com/b.git"
    head = ".mesh/deps/b/.git/HEAD"
    manifest = f"[package]\nname = 'a'\nversion = '1'\n[dependencies]\nb = {{ git = '{url}' }}\n"
    lock = lock_text([Locked("b", "", url, "1" * 40)])
    write_files(tmp_path, {"mesh.toml": manifest, "mesh.lock": lock, head: "1" * 40})
    assert len(package_directories(str(tmp_path))) == 1
    (tmp_path / head).write_text("2" * 40)
    with pytest.raises(ProjectError, match="not installed at the required revision"):
        package_directories(str(tmp_path))
