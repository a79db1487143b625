"""The state machine for clustered work, tested with scripted scenarios."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.continuity.record import COMPLETED, REJECTED, SUBMITTED
from meshrt.continuity.state_machine import ALWAYS, MAX_REQUESTS, NO_CONNECTION, Run, WorkState
from meshrt.node.placement import ranked
from tests.unit.continuity.state_machine_lab import Lab

NAMES = ("a", "b", "c")


@pytest.fixture
def lab() -> Lab:
    """Provide three connected nodes."""
    lab = Lab(NAMES)
    lab.deliver_all()
    return lab


def test_submissions_with_the_same_key_run_once(lab: Lab) -> None:
    first, second = lab.submit("a", "key"), lab.submit("b", "key")
    other = lab.submit("c", "key", digest="other")
    lab.deliver_all()
    assert sorted(map(lab.outcome, (first, second))) in (
        ["accepted", "duplicate"],
        ["conflict", "conflict"],
    )
    assert lab.outcome(other) in ("accepted", "conflict")
    assert sum(map(len, lab.running.values())) == 1


def test_result_from_a_partitioned_node_is_superseded(lab: Lab) -> None:
    keeper, second = lab.holders("key", 2)
    lab.submit(second, "key")
    lab.deliver_all()
    lab.split([keeper])
    lab.deliver_all()
    (late,), (current,) = lab.running[keeper], lab.running[second]
    assert (late.attempt, current.attempt) == (1, 2)
    lab.finish(keeper)
    lab.heal()
    lab.deliver_all()
    assert lab.ledgers[keeper].records["", "key"] == current
    lab.finish(second)
    lab.deliver_all()
    for holder in (keeper, second):
        assert lab.ledgers[holder].records["", "key"].attempt_id == current.attempt_id
        assert lab.ledgers[holder].records["", "key"].phase == COMPLETED


def test_reply_from_before_a_node_loss_is_ignored(lab: Lab) -> None:
    """Otherwise the caller would own the work but receive `duplicate`, and never run it."""
    key = next(key for key in map(str, range(100)) if ranked(key, NAMES)[:2] == ["a", "b"])
    first = lab.submit("c", key, work="")
    lab.deliver_all()
    assert lab.outcome(first) == "accepted"
    lab.crash("c")
    second = lab.submit("b", key, work="")
    lab.deliver("b", "a")
    assert lab.links["a", "b"], "`duplicate` should be in flight"
    while lab.links["c", "b"]:
        lab.deliver("c", "b")
    while lab.links["c", "a"]:
        lab.deliver("c", "a")
    lab.deliver_all()
    record = lab.ledgers["a"].records["", key]
    assert (lab.outcome(second), record.origin) == ("accepted", second)


def test_poison_work_is_rejected_after_three_attempts() -> None:
    lab = Lab("abcdef")
    lab.deliver_all()
    lab.submit("a", "key", copies=3)
    lab.deliver_all()
    for _ in range(3):
        (worker,) = [name for name, running in lab.running.items() if running]
        lab.crash(worker)
        lab.deliver_all()
    assert len(lab.ledgers) == 3
    assert not any(lab.running.values())
    record = lab.ledgers[lab.holders("key", 1)[0]].records["", "key"]
    assert (record.phase, record.error) == (REJECTED, NO_CONNECTION)


def test_work_runs_only_on_nodes_that_define_it() -> None:
    lab = Lab("ab")
    lab.start("c", ["special"])
    lab.deliver_all()
    ticket = lab.submit("a", "key", work="special")
    missing = lab.submit("a", "other key", work="nothing")
    lab.deliver_all()
    assert (lab.outcome(ticket), lab.outcome(missing)) == ("accepted", "rejected")
    assert [record.key for record in lab.running["c"]] == ["key"]
    (answer,) = lab.delivered[missing]
    assert answer.record is not None and answer.record.error == "no node defines nothing"


def test_failed_work_is_not_retried_but_can_be_resubmitted(lab: Lab) -> None:
    ticket = lab.request("a", "request")
    lab.submit("a", "key")
    lab.deliver_all()
    while busy := [name for name, running in lab.running.items() if running]:
        lab.finish(busy[0], error="panic: no")
        lab.deliver_all()
    assert lab.outcome(ticket) == "rejected"
    again = lab.submit("a", "key")
    lab.deliver_all()
    assert lab.outcome(again) == "accepted"
    (worker,) = [name for name, running in lab.running.items() if running]
    assert lab.running[worker][0].attempt == 2


def test_old_requests_are_evicted_but_startup_work_is_retained() -> None:
    ledger = WorkState("a#1", ["work"])

    def do(effects: list[object]) -> None:
        for effect in effects:
            if isinstance(effect, Run):
                ledger.finished(effect.record, "")

    do([*ledger.submit(ALWAYS + "work", "", "work", "", 1)[1]])
    for number in range(MAX_REQUESTS + 5):
        do([*ledger.request(f"request {number}", "work", "", 1)[1]])
    requests = [key for home, key in ledger.records if home]
    assert requests == [f"request {number}" for number in range(5, MAX_REQUESTS + 5)]
    assert ("", ALWAYS + "work") in ledger.records
    assert not ledger._attempts.keys() & {"request"} and len(ledger._attempts) <= 1


def test_timed_out_request_delivers_no_late_result(lab: Lab) -> None:
    ticket = lab.request("a", "request")
    lab.ledgers["a"].give_up(ticket, "request")
    assert lab.ledgers["a"].records["a", "request"].error == "timeout"
    lab.rest()
    assert not lab.delivered[ticket]


PLAIN = st.recursive(
    st.text(max_size=5) | st.integers() | st.sampled_from(["copy", "run", "ask", "submit", "b#1"]),
    lambda values: st.lists(values, max_size=13).map(tuple),
)


@given(
    st.tuples(st.sampled_from(["copy", "run", "ask", "answer", "hello"]), PLAIN, PLAIN, PLAIN)
    | PLAIN
)
def test_malformed_messages_do_not_corrupt_the_state(message: object) -> None:
    ledger = WorkState("a#1", ["work"])
    ledger.received(message)
    ticket, effects = ledger.submit("key", "", "work", "", 1)
    assert ticket and (len(ledger.nodes) > 1 or any(isinstance(e, Run) for e in effects))


@given(st.sets(st.text(max_size=5), min_size=2), st.text())
def test_removing_a_node_preserves_the_ranking_of_the_others(nodes: set[str], key: str) -> None:
    order = ranked(key, nodes)
    for node in nodes:
        assert ranked(key, nodes - {node}) == [other for other in order if other != node]


def test_keys_are_distributed_evenly() -> None:
    first = [ranked(f"key {number}", NAMES)[0] for number in range(300)]
    assert all(60 < first.count(name) < 140 for name in NAMES)


def test_stale_record_does_not_replace_a_newer_one(lab: Lab) -> None:
    """The newer record wins, regardless of the order of arrival."""
    lab.submit("a", "key")
    lab.deliver_all()
    keeper = lab.ledgers[lab.holders("key", 1)[0]]
    (worker,) = [name for name, running in lab.running.items() if running]
    early = keeper.records["", "key"]
    assert early.phase == SUBMITTED
    lab.finish(worker)
    lab.deliver_all()
    assert keeper._learn(early, ()) == []
    assert keeper.records["", "key"].phase == COMPLETED


def test_request_that_crosses_the_withdrawal_of_its_route_runs_elsewhere() -> None:
    lab = Lab([])
    for name in "ab":
        lab.start(name, works=(), routes=["answer"])
    lab.deliver_all()
    lab.apply_effects("b", lab.ledgers["b"].offer(["answer"]))
    lab.deliver_all()
    key = next(key for key in "0123456789" if ranked(key, "ab")[0] == "b")
    # The request allows a single attempt, and the declined one does not count.
    ticket = lab.request("a", key, copies=1)
    assert not lab.running["a"]
    lab.apply_effects("b", lab.ledgers["b"].offer([]))
    lab.rest()
    assert lab.outcome(ticket) == "completed"
    assert [member for _, member in lab.started] == [lab.ledgers["a"].member]
