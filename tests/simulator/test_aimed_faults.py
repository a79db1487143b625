"""Faults at boundaries, outages, short timeouts, and the regression tests of reports."""

import os
import re
import shlex
from pathlib import Path

import pytest

from tests.simulator.running import PROGRAMS, outcomes, project
from tests.support.forking import meshc

pytestmark = pytest.mark.slow

AIMED = "faults/aimed.test.mpl"
WINDOW = "faults/window.test.mpl"


def test_sim_at_and_the_rules_of_chaos() -> None:
    results = dict(outcomes(AIMED, "-j", "1"))
    assert re.match(
        r'aimed.test.mpl:\d+: Sim.at had no effect: no machine reached "after note frist". '
        r'The most similar events that occurred are:\n  "after note first"\n  "after note second"',
        results.pop("Sim.at with an unknown event").failure,
    )
    late = results.pop("Sim.at does nothing after its limit").failure
    assert 'its count is 3, but "after note first" occurred at most 2 times between' in late
    assert (
        "did not become true" in results.pop("an action fails after the test has returned").failure
    )
    assert "did not finish in any seed" in results.pop("an action never finishes").failure
    assert "returned a function" in results.pop("a machine returns a function").failure
    assert not results.pop("an action and a chaos outlast the test").failure
    assert not results["chaos lets a stopped machine drain"].warnings
    assert "Call it in `Sim.run`" in results.pop("Sim.at on a machine").failure
    assert [result.failure for result in results.values()] == [""] * 6
    assert results["Sim.at strikes exactly at the event"].summary.endswith("; faults: 3 crash")


@pytest.mark.parametrize(
    ("seed", "fault"),
    [
        ("4", r"pause a \(before sql UPDATE t\)|resume a"),
        ("12", r"delay one operation of a by \d+ ms \(after sql SELECT t\)"),
    ],
    ids=["pause", "delay"],
)
def test_focused_plan_strikes_between_a_read_and_a_write(seed: str, fault: str) -> None:
    results = outcomes("faults/focused.test.mpl", "--sim-seed", seed)
    for name, pattern in ("all kinds", fault), ("only skew", "skew a .*"):
        faults = re.findall(r" fault +(.*)", results[name].output)
        assert faults and all(re.fullmatch(pattern, text) for text in faults), faults


def test_overlapping_faults() -> None:
    results = dict(outcomes("faults/overlaps.test.mpl", "-j", "1"))
    assert "Sim.at had no effect" in results.pop("only the first Sim.at has an effect").failure
    assert results["only faults with an effect count"].summary.endswith(
        "faults: 1 cut, 1 delay, 1 drop"
    )
    deadlock = results.pop("a deadlock with a fault and another without").failure
    assert "deadlock" in deadlock
    assert "restart a" in deadlock
    assert {result.failure for result in results.values()} == {""}


def test_outages_and_short_timeouts() -> None:
    results = dict(outcomes("faults/databases.test.mpl", "-j", "1"))
    outage = results.pop("an outage of external machines").failure
    assert '"mail.example" has not used any' in outage
    blocked = results.pop("a run in a module is blocked")
    assert not blocked.failure and blocked.summary.endswith("; 1 blocked run")
    assert re.search(
        r'subscribe\("ada"\) is blocked at the end of seed 0: .* fire', blocked.warnings
    )
    assert [result.failure for result in results.values()] == [""] * 10
    assert results["a write can take effect although it fails"].summary.endswith("faults: 1 outage")
    summary = results["some seeds shorten the timeouts that the test has not set"].summary
    assert re.search(r"; faults: \d+ skew; [1-3] with short timeouts$", summary)


def test_repeated_steps() -> None:
    results = dict(outcomes("faults/repeats.test.mpl", "-j", "1"))
    failure = results.pop("chaos repeats a late step").failure
    assert 'the result of step ship("parcel") is lost' in failure
    assert re.search(r'Sim.at\("after step ship", 1, \d+, fn machine ->\n *Sim.repeat', failure)
    scripted = [(each.failure, each.summary.rpartition("; ")[2]) for each in results.values()]
    assert scripted == [("", "faults: 1 repeat")] * 2


def test_narrow_window_is_found_shrunk_replayed_and_kept_by_a_regression_test(
    tmp_path: Path,
) -> None:
    (outcome,) = outcomes(WINDOW, "-j", "1").values()
    heading, text = outcome.failure.partition("\n")[0], " ".join(outcome.failure.split())
    assert "assert_eq failed" in heading
    assert "with 1 of the seed's" in text
    assert "In place of call" not in text
    statements = re.search(r"with:\n\s*\n(.*?)\n\s*\n", outcome.failure, re.DOTALL)[1]
    assert re.match(
        r' *Sim.at\("after note charged", 1, \d+, fn machine ->\n *Sim.crash', statements
    )

    _, _, _, *options = shlex.split(re.search("Replay: (.*)", outcome.failure)[1])
    (replayed,) = outcomes(WINDOW, *options).values()
    trace = project(WINDOW) / re.search("Trace: (.*)", outcome.failure)[1]
    assert replayed.output == trace.read_text()
    assert "crash" in re.search(r"fault +(.*) \(after note charged\)\n", replayed.output)[1]
    # A replay verifies no statements, so it must not suggest any.
    assert "Sim.at(" not in replayed.failure

    source = (PROGRAMS / WINDOW).read_text().replace("Sim.chaos(5000)", statements)
    (tmp_path / "kept.test.mpl").write_text(source)
    done = meshc(["test", "-j", "1"], tmp_path, {**os.environ})
    seed = re.search(r"seen to fail with seed (\d+)", text)[1]
    assert "assert_eq failed" in done.stdout
    assert f"Seed {seed} failed" in done.stdout
    assert "Warning" not in done.stdout + done.stderr
