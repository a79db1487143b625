"""Installation of the editors and editor components that the tests need."""

import os
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.support.conda_forge import INSTALL_DIR, Missing, programs

TEXTMATE = ("vscode-textmate@9", "vscode-oniguruma@2")


def neovim() -> str:
    """Return the path of Neovim, from `PATH` or conda-forge. Skip the test if it is unavailable."""
    known = shutil.which("nvim")
    try:
        return known or str(programs(["nvim"], INSTALL_DIR / "neovim") / "nvim")
    except Missing as reason:
        pytest.skip(f"no Neovim: {reason}")


def treesitter() -> str:
    """Return the path of the Tree-sitter CLI, installed from conda-forge.

    Skips the test if the CLI or a C compiler is unavailable.
    """
    if shutil.which("cc") is None:
        pytest.skip("Tree-sitter needs a C compiler")
    try:
        return str(programs(["tree-sitter-cli"], INSTALL_DIR / "tree-sitter") / "tree-sitter")
    except Missing as reason:
        pytest.skip(f"no Tree-sitter: {reason}")


def code_server() -> Path:
    """Return the `bin` directory of code-server (VS Code in a browser), from conda-forge.

    Skips the test if code-server is unavailable or `MESH_CODE_SERVER` is not set. The test is
    opt-in because it takes almost a minute.
    """
    if "MESH_CODE_SERVER" not in os.environ:
        pytest.skip("this test is slow; set MESH_CODE_SERVER=1 to run it")
    try:
        return programs(["code-server"], INSTALL_DIR / "code-server")
    except Missing as reason:
        pytest.skip(f"no code-server: {reason}")


def textmate() -> Path:
    """Install VS Code's syntax highlighting engine with `packages` and return its directory."""
    return packages("textmate", TEXTMATE)


def packages(name: str, wanted: Sequence[str]) -> Path:
    """Install npm packages in the directory `name` and return its path.

    Skips the test if Node.js is missing or the installation fails.
    """
    if shutil.which("node") is None or shutil.which("npm") is None:
        pytest.skip("Node.js is not installed")
    folder = INSTALL_DIR / name
    complete = folder / ".complete"
    if not complete.exists():
        folder.mkdir(parents=True, exist_ok=True)
        install = ["npm", "install", "--no-audit", "--no-fund", "--prefix", folder, *wanted]
        done = subprocess.run(install, capture_output=True, text=True, check=False)
        if done.returncode:
            pytest.skip(f"cannot install {', '.join(wanted)}: {done.stderr}")
        complete.touch()
    return folder
