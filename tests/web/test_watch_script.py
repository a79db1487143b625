"""`watch.js` under Node.js, with a fake network and a virtual clock."""

import subprocess
from pathlib import Path

import pytest

from tests.editors.programs import packages
from tests.web.watch_clients import SCRIPT, run_node

pytestmark = pytest.mark.slow


def test_script_passes_its_checks(tmp_path: Path) -> None:
    assert run_node("checks.mjs", tmp_path).endswith("\npassed\n")


@pytest.mark.external
def test_jsdoc_types_pass_the_strict_checks_of_typescript(tmp_path: Path) -> None:
    tsc = packages("typescript", ["typescript@5"]) / "node_modules/.bin/tsc"
    options = ["--checkJs", "--strict", "--noEmit", "--target", "es2022", "--lib", "es2022,dom"]
    done = subprocess.run(
        [tsc, *options, SCRIPT], cwd=tmp_path, capture_output=True, text=True, check=False
    )
    assert (done.returncode, done.stdout) == (0, "")
