"""Machines, their faults, invariants, failures and seeded scheduling."""

import re

import pytest

from tests.simulator.running import PROGRAMS, outcomes

pytestmark = pytest.mark.slow

MACHINES = "kernel/machines.test.mpl"
FAILURES = "kernel/failures.test.mpl"
RACES = "kernel/races.test.mpl"

MESSAGES = {
    "panic": "panic on a: no tea",
    "terminate": "panic on a: no cups",
    "assertion": "assert failed: 1 > 2",
    "own panic": "panic: no tea",
    "exit": "the test called exit(0)",
    "exit status": 'the machine "a" exited with status 3',
    "invalid setting": 'the machine "a" exited with status 1',
    "main is killed": "`main` received the exit signal killed",
    "early return": 'the test returned before the machine "a" could run',
    "always at the end": 'the invariant "early" is violated',
    "always": 'the invariant "calm" is violated',
    "always after a fault": 'the invariant "up" is violated',
    "always waits": "the condition of `Sim.always` must not wait",
    "always on a machine": 'Sim.always was called on the machine "a"',
    "eventually": '"never" did not become true within 2500 ms',
    "late answer": '"soon" did not become true within 100 ms',
    "no answer": "Its condition was still waiting one second later Seed 0 failed at 1.1",
    "swallowed assertion": "assert failed: 2 > 3",
    "negative duration": "the duration must not be negative, but is -1 ms",
    "deadlock": "in idle at failures.test.mpl:3",
    "captured pid": "`helpers` cannot be copied to another machine, because it contains a pid",
    "returned pid": "the result of `Sim.on` cannot be copied",
    "unknown machine": 'there is no machine "test". The machines are a',
    "duplicate machine": 'the machine "a" already exists',
    "invalid name": '"../a" is not a valid machine name',
    "invalid variable": "invalid environment variable 'A=B'",
    "nested": "Sim.run",
    "outside": "Sim.crash was called outside a simulation",
}


def test_machines_behave_like_os_processes() -> None:
    names = re.findall(r'^test\("(.*)"\)', (PROGRAMS / MACHINES).read_text(), re.MULTILINE)
    failures = {name: each.failure for name, each in outcomes(MACHINES, "-j", "1").items()}
    assert failures == dict.fromkeys(names, "")


def test_each_failure_has_its_message_and_position() -> None:
    lines = (PROGRAMS / FAILURES).read_text().splitlines()
    marked = {line.partition(" # ")[2]: number for number, line in enumerate(lines, 1)}
    results = outcomes(FAILURES, "-j", "1")
    assert results.keys() == MESSAGES.keys()
    for name, message in MESSAGES.items():
        failure = results[name].failure
        assert message in " ".join(failure.split()), failure
        assert failure.startswith(f"failures.test.mpl:{marked[name]}: "), failure


def test_seeded_scheduling_finds_both_races_and_accepts_their_repairs() -> None:
    results = outcomes(RACES, "-j", "1")
    assert {name: "assert_eq failed" in each.failure for name, each in results.items()} == {
        "lost update": True,
        "check, then act": True,
        "repaired: lost update": False,
        "repaired: check, then act": False,
    }
    assert [each.failure for name, each in results.items() if "repaired" in name] == ["", ""]


def test_machine_reports_a_let_that_it_reads_too_early() -> None:
    failure = outcomes("kernel/early_let.test.mpl", "-j", "1")["early read"].failure
    assert "`late` is not initialized yet" in failure, failure
