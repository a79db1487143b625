"""Run `meshc` with an additional optimizer pass that a test supplies."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

PLANTED = "planted"
"""The name of the additional pass, which runs last."""

_SCRIPT = """\
import ast, sys
from meshc.optimize import pipeline

def planted(module, body):
    for node in [node for statement in body for node in ast.walk(statement)]:
        {statement}

pipeline.PASSES += (pipeline.Pass({name!r}, "a pass for tests", planted),)
pipeline.ALL_PASSES |= {{{name!r}}}
from meshc.cli import main
sys.exit(main())
"""


def meshc_with_pass(statement: str, *arguments: str) -> list[str]:
    """Return a `meshc` command whose last pass runs `statement` for each Python AST `node`."""
    return [sys.executable, "-c", _SCRIPT.format(statement=statement, name=PLANTED), *arguments]


def run_with_pass(
    statement: str, directory: Path, *arguments: str
) -> subprocess.CompletedProcess[str]:
    """Run `meshc_with_pass` in `directory`, with a code cache that is private to the directory."""
    return subprocess.run(
        meshc_with_pass(statement, *arguments),
        cwd=directory,
        env={**os.environ, "XDG_CACHE_HOME": str(directory / ".cache")},
        input="",
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
