"""Tests of the events that explain a failure, in real runs."""

import re

import pytest

from meshrt.sim.events.entity_events import _change_text
from tests.simulator.running import outcomes


def normalized(text: str) -> str:
    text = re.sub(r"<\w\.\d+>", "<pid>", re.sub(r" +", " ", text))
    return re.sub(r"[0-9a-f]{32}", "UID", re.sub(r"at \d+\.\d+", "at T", text))


@pytest.mark.slow
def test_report_names_lost_messages_failed_calls_and_the_notes_of_the_check() -> None:
    (outcome,) = outcomes("reports/messages.test.mpl", "--sim-seed", "0").values()
    trace, report = normalized(outcome.output), normalized(outcome.failure)
    for event in (
        'a name registers the global name "till" for <pid>',
        "b failure Till.add(300) to <pid> failed: Till.add timed out",
        "a lost a -> b: reply 300",
        "is lost: the caller no longer waits for it",
        'a lost the process <pid> died in sleeper with 1 unread message: "unread"',
        'b lost b -> a: "in flight", sent at T, is lost: a has gone down',
        'b lost b -> a: "stale" is lost: the pid <pid> is from before the restart of a',
        'b lost b -> a: "reset" is lost: the ',
        '"missed" in the group "news" is lost: a has members, but is not connected',
        "a lost the process <pid> died in sleeper at the shutdown",
        "a peer lost c: c is exiting",
        "c peer lost a: c is exiting",
        "b timeout `receive` in <pid> timed out after 50 ms",
    ):
        assert event in trace
    assert '"sleep" is lost' not in trace and '"sleep", sent' not in trace
    assert 'The check read the notes "result". They are "none" on b at T.' in report
    assert 'notes "other"' not in report
    assert re.search(r'messages.test.mpl:\d+: Sim.always\("has a result", fn', report)


@pytest.mark.slow
def test_trace_describes_commits_steps_statements_and_leases() -> None:
    (outcome,) = outcomes("reports/durable.test.mpl", "--sim-seed", "0").values()
    assert not outcome.failure
    trace = normalized(outcome.output)
    for event in (
        'a lease gets the lease "writer" with token 1',
        'a sql SELECT $1 AS word with ["tea"] returns [%{"word" => "tea"}]',
        'a lease releases the lease "writer" with token 1',
        "a failure DELETE FROM missing failed: no such table",
        'a commit commits Till().pay() with id "first": new state 1, reply 1',
        'a commit Till().pay() with id "first" is a repetition, and gets the stored reply 1',
        'a file calls File.write("log.txt", "ready")',
        "a on Sim.on returns 1",
        "a lost the handler has run, but is never committed: Till().pay(): state 1 -> 2, reply 2",
        "a failure Sim.on fails: down",
        "a lost step charge(7) has returned, but the journal does not have its outcome",
        'a run resumes checkout("o7") from its journal',
        'a step step charge(7) [attempt 2, idempotency key UID-1] returns Ok("receipt 7")',
    ):
        assert event in trace


@pytest.mark.slow
def test_trace_describes_the_requests_moves_and_losses_of_keys() -> None:
    moves, deadlock = outcomes("reports/keys.test.mpl", "--sim-seed", "0").values()
    trace, report = normalized(moves.output), normalized(moves.failure)
    for event in (
        'a key Room("green") starts as <Room("green").',
        'a message a <pid> -> a Room("green"): Room("green").join(0)',
        'a message a Room("green") -> a <pid>: reply 1',
        'b key a -> b: Room("green") moves',
        'a send a -> b: Room("green").leave()',
        'b message a -> b Room("green"): Room("green").leave()',
        "a message b -> a <pid>: reply 1",
        'a key Room("red") exits (normal), which discards its state',
        'a failure Room("blue").join(300) failed: Room.join timed out after 100 ms',
        'b lost Room("green") loses its state',
    ):
        assert trace.count(event) == 1, event
    assert "is lost" not in trace and "move()" not in trace
    # The diagram has one row for the move, and none for the queries of the monitors.
    assert 'a -> b: Room("green") moves' in report
    assert "continues" not in report and "(start)" not in report and "reply (" not in report
    assert '<pid> Room("red") on test in Room' in normalized(deadlock.failure)


def test_change_of_a_long_state_shows_the_fields_that_differ() -> None:
    state = "Cart { " + "note: 1, " * 9 + "total: TOTAL, " + "tag: 2, " * 9 + "end: 3 }"
    change = _change_text(state.replace("TOTAL", "450"), state.replace("TOTAL", "900"))
    assert change == "…total: 450… -> …total: 900…"
