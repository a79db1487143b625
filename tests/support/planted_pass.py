"""Run `meshc` with an additional optimizer pass that a test supplies."""

import os
import subprocess
import sys
from pathlib import Path

from tests.support import forking

PLANTED = "planted"
"""The name of the additional pass, which runs last."""

_SCRIPT = """\
import ast, sys
from meshc.optimize import pipeline

def planted(module, body):
    for node in [node for statement in body for node in ast.walk(statement)]:
        {statement}

passes, names = pipeline.PASSES, pipeline.ALL_PASSES
# In the fork server, other modules have already imported these two constants.
for module in [module for name, module in sys.modules.items() if name.startswith("meshc.")]:
    if vars(module).get("PASSES") is passes:
        module.PASSES += (pipeline.Pass({name!r}, "a pass for tests", planted),)
    if vars(module).get("ALL_PASSES") is names:
        module.ALL_PASSES |= {{{name!r}}}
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
    return forking.run(
        meshc_with_pass(statement, *arguments),
        cwd=directory,
        env={**os.environ, "XDG_CACHE_HOME": str(directory / ".cache")},
        input="",
        capture_output=True,
        text=True,
        timeout=120,
        finalize=False,
    )
