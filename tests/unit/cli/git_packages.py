"""Packages in git repositories, and projects that depend on them."""

import shutil
import subprocess
import tomllib
from pathlib import Path

import pytest

from tests.support.project_files import write_files

PACKAGE = '[package]\nname = "{}"\nversion = "{}"\n\n[dependencies]\n'
AREA = "pub fn area(w :: Int, h :: Int) = w * h\n"
MAIN = 'from Shapes.Area import area\n\nfn main() = println("${area(2, 3)}")\n'
TEST = 'from Shapes.Area import area\n\ntest("area") do\n  assert_eq(area(2, 3), 6)\nend\n'


def package(directory: Path, name: str, *dependencies: str, version: str = "1.0.0") -> Path:
    """Write a package manifest, and add the module `Shapes.Area` unless it already exists."""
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


def locked(directory: Path) -> list[dict[str, str]]:
    found: list[dict[str, str]] = tomllib.loads((directory / "mesh.lock").read_text())["packages"]
    return found
