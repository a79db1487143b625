"""Editors, and the parts of them that tests need."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.support.conda_forge import KEPT, Missing, programs

TEXTMATE = ("vscode-textmate@9", "vscode-oniguruma@2")


def neovim() -> str:
    """Neovim, of the machine or from conda-forge; without it the test is skipped."""
    known = shutil.which("nvim")
    try:
        return known or str(programs(["nvim"], KEPT / "neovim") / "nvim")
    except Missing as reason:
        pytest.skip(f"no Neovim: {reason}")


def treesitter() -> str:
    """The command of Tree-sitter, from conda-forge; without it, or a compiler for C, the test is
    skipped."""
    if shutil.which("cc") is None:
        pytest.skip("there is no C compiler, which Tree-sitter needs")
    try:
        return str(programs(["tree-sitter-cli"], KEPT / "tree-sitter") / "tree-sitter")
    except Missing as reason:
        pytest.skip(f"no Tree-sitter: {reason}")


def code_server() -> Path:
    """The folder of programs with VS Code for browsers, from conda-forge; without it the test is
    skipped. It takes most of a minute, so it has to be asked for."""
    if "MESH_CODE_SERVER" not in os.environ:
        pytest.skip("VS Code takes long: MESH_CODE_SERVER=1 runs this")
    try:
        return programs(["code-server"], KEPT / "code-server")
    except Missing as reason:
        pytest.skip(f"no code-server: {reason}")


def textmate() -> Path:
    """A folder with the engine by which VS Code colours texts; without it the test is skipped."""
    return packages("textmate", TEXTMATE)


def packages(name: str, wanted: Sequence[str]) -> Path:
    """A folder of that name with packages of npm; where they cannot be had the test is skipped."""
    if shutil.which("node") is None or shutil.which("npm") is None:
        pytest.skip("there is no Node.js")
    folder = KEPT / name
    complete = folder / ".complete"
    if not complete.exists():
        folder.mkdir(parents=True, exist_ok=True)
        install = ["npm", "install", "--no-audit", "--no-fund", "--prefix", folder, *wanted]
        done = subprocess.run(install, capture_output=True, text=True, check=False)
        if done.returncode:
            pytest.skip(f"{', '.join(wanted)} cannot be had: {done.stderr}")
        complete.touch()
    return folder
