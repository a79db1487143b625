"""No sequence of edits, upgrades, mixed builds and rollbacks makes a run do the wrong thing.

1. Each run has only the effects and deadlines that `deployments.model` permits, at their exact
   times. It is blocked only while no running build can continue it.
2. A new build is refused if it cannot continue a run, and `meshc workflows check` agrees. A build
   that was once admitted always starts.
3. A refactoring causes neither a refusal nor a block.
4. The printed help leads to a build that starts, and never accepts the entry of another operation.
   The version in the error of a blocked run finishes that run.
5. The sequences contain each kind of repair.

To play more sequences, run `.venv/bin/python -m tests.properties.deployments --runs 5000 --jobs 2`.
"""

import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow


def play(seed: int, runs: int) -> dict[str, str]:
    """Return the lines of the summary by their headings."""
    # A cluster replaces the clock and the modules of its OS process.
    result = subprocess.run(
        [sys.executable, "-m", "tests.properties.deployments", f"--seed={seed}", f"--runs={runs}"],
        cwd=Path(__file__).parents[2],
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return dict(line.split(": ", 1) for line in result.stdout.splitlines()[:-1])


def test_refused_edit_is_repaired_and_all_runs_finish() -> None:
    assert {"refusals", "repairs", "blocks", "handovers"} <= play(seed=34, runs=1).keys()


def test_runs_follow_the_model_through_every_kind_of_repair() -> None:
    summary = play(seed=0, runs=40)
    for repair in "accept_arguments", "accept_duration", "patched", "deprecate_patch", "version":
        assert repair in summary["repairs"]
    assert "beside an unsuitable build" in summary["handovers"]
    assert {"blocks", "refactorings"} <= summary.keys()
