"""Runners of `meshc observe`."""

import json
import subprocess
import sys
from typing import Any

from tests.cluster.mesh_programs import COOKIE
from tests.support import forking


def command(*arguments: str) -> list[str]:
    options = ["--cookie", COOKIE, "--timeout-ms", "60000"]
    return [sys.executable, "-m", "meshc", "observe", *options, *arguments]


def observe(*arguments: str) -> subprocess.CompletedProcess[str]:
    return forking.run(command(*arguments), capture_output=True, text=True, timeout=60, check=False)


def observed(*arguments: str) -> Any:
    done = observe("--json", *arguments)
    assert (done.stderr, done.returncode) == ("", 0)
    return json.loads(done.stdout)
