"""Runners of `meshc` commands for the tests of the command line."""

import os
import re
import subprocess
from pathlib import Path

from tests.support import forking


def meshc(
    *arguments: str,
    cwd: Path | None = None,
    env: dict[str, str] | None = None,
    late_preemption: bool = False,
) -> subprocess.CompletedProcess[str]:
    environment = {k: v for k, v in os.environ.items() if k not in ("NO_COLOR", "FORCE_COLOR")}
    return forking.meshc(
        [*arguments],
        cwd or Path.cwd(),
        {**environment, **(env or {})},
        late_preemption=late_preemption,
    )


def meshc_test(
    directory: Path, *arguments: str, env: dict[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    # A short timeout, such as that of `assert_receive`, can overtake a preempted process.
    return meshc("test", *arguments, cwd=directory, env=env, late_preemption=True)


def output_of(directory: Path, text: str, *arguments: str) -> str:
    """Run `text` as a test file and return its stdout, a `status N` line and its stderr.

    Durations in stdout are replaced with "0.00s".
    """
    (directory / "x.test.mpl").write_text(text)
    result = meshc_test(directory, *arguments)
    assert "Traceback" not in result.stderr, result.stderr
    return _without_times(result.stdout) + f"status {result.returncode}\n" + result.stderr


def _without_times(text: str) -> str:
    return re.sub(r"\d+\.\d\ds", "0.00s", text)


def run_commands(directory: Path, *commands: str) -> str:
    """Run `meshc` commands, assert that each succeeds, and return their combined output."""
    output = ""
    for command in commands:
        done = meshc(*command.split(), cwd=directory)
        assert (done.returncode, done.stderr) == (0, ""), command
        output += done.stdout
    return output
