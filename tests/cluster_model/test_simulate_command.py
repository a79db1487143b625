"""`./scripts/check cluster`: deterministic replay, failure reports and Ctrl-C handling."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cluster_model import cost, run
from tests.cluster_model.simulated_node import SimulatedNode
from tests.cluster_model.simulated_process import Violation

ROOT = Path(__file__).parents[2]


def start(*arguments: str, **environment: str) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, "-m", "tests.cluster_model", *arguments],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": str(ROOT)} | environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


def output(*arguments: str, **environment: str) -> str:
    process = start(*arguments, **environment)
    stdout, errors = process.communicate()
    assert process.returncode == 0, stdout + errors
    return stdout


@pytest.mark.slow
def test_seed_replays_exactly() -> None:
    # The result must not depend on set iteration order, which varies with the hash seed.
    stories = {
        line
        for seed in ("1", "2")
        for line in output("--runs=1", "--seed=77", PYTHONHASHSEED=seed).splitlines()
        if line.startswith("seed 77:")
    }
    assert len(stories) == 1
    assert run.play(run.Plan(77)).digest in stories.pop()


@pytest.mark.slow
def test_runs_execute_in_parallel() -> None:
    stdout = output("--runs=12", "--seed=1", "--jobs=2", "--nodes=3-5")
    assert "12 runs from seed 1, 2 at a time" in stdout
    assert "12 of 12 runs in " in stdout and " 0 failed; up to " in stdout


@pytest.mark.slow
def test_interrupt_prints_a_summary() -> None:
    process = start("--runs=100000", "--seed=1", "--jobs=2", "--nodes=3-4")
    assert process.stdout is not None
    assert "100000 runs" in process.stdout.readline()
    process.send_signal(signal.SIGINT)
    stdout, errors = process.communicate()
    assert process.returncode == 130
    assert re.search(r"^\d+ of 100000 runs in ", stdout, re.MULTILINE)
    assert "Traceback" not in errors


@pytest.mark.slow
@pytest.mark.parametrize("argument", ["--nodes=2", "--nodes=5-4", "--nodes=x", "--runs=0"])
def test_invalid_arguments_are_rejected(argument: str) -> None:
    process = start(argument)
    _, errors = process.communicate()
    assert process.returncode == 2
    assert "Traceback" not in errors


def test_failure_includes_the_event_log(monkeypatch: pytest.MonkeyPatch) -> None:
    def notify(self: SimulatedNode, effect: object) -> None:
        raise Violation("for the test")

    monkeypatch.setattr(SimulatedNode, "_notify", notify)
    outcome = run.play(run.Plan(1, 3, 3))
    assert outcome.failure == "Violation: for the test"
    assert outcome.story


@pytest.mark.slow
def test_join_and_register_cost_a_fixed_number_of_messages_per_peer() -> None:
    small, large = cost.measure(4), cost.measure(8)
    # Registering takes a request, a vote, a commit and an acknowledgement per peer. Joining
    # exchanges roles, names, peer lists and confirmations in both directions.
    assert small.register[0] == 4 * 3 and large.register[0] == 4 * 7
    assert small.unregister[0] == 2 * 3 and large.unregister[0] == 2 * 7
    assert small.join[0] == 8 * 3 + 1 and large.join[0] == 8 * 7 + 1
    assert large.times[1] < 6


@pytest.mark.slow
def test_documented_cost_table_is_current() -> None:
    documented = (ROOT / "docs" / "performance.md").read_text()
    # Skip the row for 100 nodes, which takes ten seconds to compute.
    assert cost.table((10, 30)) in documented
    begin = documented.index("| nodes | join")
    table = documented[begin : documented.index("\n\n", begin)]
    assert "\n| 100 |" in table
