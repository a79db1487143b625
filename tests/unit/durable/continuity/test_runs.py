"""Clustered work on runs, with the in-memory store and the manual clock of `meshc test`."""

from collections.abc import Callable, Generator, Iterator
from math import inf
from typing import Any

import pytest

from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.continuity import entity, runs
from meshrt.durable.continuity.entity import CHECK_INTERVAL, Records, Settle
from meshrt.durable.continuity.held_keys import HeldKeys
from meshrt.durable.continuity.record import COMPLETED, LOST, REJECTED, RUNNING, WAITING, Record
from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules.turn import current_turn
from meshrt.durable.entities.testing import advance, restart
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client
from meshrt.durable.workflows.admin.replay import Checker, Verdict
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules.record import Address
from meshrt.durable.workflows.rules.requests import Lose, ReadStatus
from meshrt.process.api import Process, spawn
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.reason import KILLED
from meshrt.process.core.spawning import FUNCTIONS
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.program.startup import run
from tests.support.blocked_call import BlockedCall

Steps = Generator[Any, Any, Any]

LEASE = 10_000_000
DAY = 86_400_000
WORK = Record("digest", "resize", "cat", 2, 2, "origin", "")


@pytest.fixture(autouse=True)
def sandbox(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(DECLARED, "works", {})
    monkeypatch.setattr(runs, "START_DELAY", LEASE)
    monkeypatch.setenv("MESH_LEASE_MS", str(LEASE))
    # Several modules import these registries by name.
    saved = [(registry, dict(registry)) for registry in (runtime.TYPES, WORKFLOWS, FUNCTIONS)]
    runtime.TYPES.clear()
    WORKFLOWS.clear()
    yield
    for registry, contents in saved:
        registry.clear()
        registry.update(contents)


def check(main: Callable[[Process], Steps]) -> None:
    assert run(main, halt=True) == 0


def declare(
    body: Callable[[Process], Any], name: str = "resize", arity: int = 1, limit: int = 2
) -> list[Process]:
    """Declare a `@cluster` function, and return the list of the processes that call it."""
    started: list[Process] = []

    def function(me: Process, *_payload: str) -> Any:
        started.append(me)
        return body(me)

    DECLARED.works[name], FUNCTIONS[name, arity] = (arity, limit), (function, "", "")
    return started


class Node:
    """The parts of a node, without the network."""

    def __init__(self, me: Process, *, is_ready: bool = True) -> None:
        self.me, self.driver = me, runtime.current_driver()
        self.records = Records(self.driver)
        self.runs = runs.Runs(self.records)
        if is_ready:
            self.runs.gate.send(None)

    def submit(self, work: Record = WORK, key: str = "photo", is_startup: bool = False) -> Steps:
        yield from self.records.submit(self.me, inf, key, work, is_startup)

    def record(self, key: str = "photo") -> Steps:
        return (yield from self.records.call(self.me, inf, "status", key))[1]

    def phase_after(self, ms: int, key: str = "photo") -> Steps:
        yield from advance(self.me, ms)
        return (yield from self.record(key)).phase

    def await_phase(self, phase: int, key: str = "photo") -> Steps:
        while (yield from self.phase_after(0, key)) != phase:
            pass

    def select(self, sql: str) -> Steps:
        return self.driver.query(self.me, lambda store: store.select(sql), 60)

    def evict(self) -> Steps:
        yield from self.me.trio(self.driver._store.select, "DELETE FROM _mesh_store_members")
        self.driver.writer.discard("this node was evicted from the store")
        yield from self.me.trio(self.driver.until, lambda: self.driver.host.membership.me.id)


@pytest.mark.parametrize("is_announced", [True, False])
def test_work_waits_until_the_node_is_ready_or_the_delay_has_passed(
    monkeypatch: pytest.MonkeyPatch, is_announced: bool
) -> None:
    started = declare(lambda _me: None)
    monkeypatch.setattr(runs, "START_DELAY", LEASE if is_announced else 1)

    def main(me: Process) -> Steps:
        node = Node(me, is_ready=False)
        yield from node.submit()
        if is_announced:
            for _ in range(3):
                assert (yield from node.phase_after(CHECK_INTERVAL)) == WAITING
            node.runs.gate.send(None)
        yield from node.await_phase(COMPLETED)
        assert len(started) == 1
        assert not (yield from node.select("SELECT key FROM _mesh_store_runs"))

    check(main)


@pytest.mark.parametrize("is_startup", [True, False])
def test_submission_outlasts_a_view_from_before_the_admission_of_the_submitter(
    monkeypatch: pytest.MonkeyPatch, is_startup: bool
) -> None:
    started = declare(lambda _me: None, arity=0 if is_startup else 1)
    monkeypatch.setattr(entity, "_PAUSE", 1)

    def main(me: Process) -> Steps:
        node, answers = Node(me), iter([False] * 2)
        monkeypatch.setattr(entity, "_is_hosted", lambda _record: False)
        other = WORK._replace(work="other")
        assert (yield from node.records.submit(me, inf, "a", other, is_startup))[0] == "undefined"
        with pytest.raises(CallFailed):
            yield from node.records.submit(me, 0.01, "b", WORK, is_startup)
        monkeypatch.setattr(entity, "_is_hosted", lambda _record: next(answers, True))
        yield from node.submit(is_startup=is_startup)
        yield from node.await_phase(COMPLETED)
        assert len(started) == 1

    check(main)


def test_slots_limit_keyed_work_but_not_singletons_and_nothing_is_polled(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    started, singletons = declare(Process.receive), declare(Process.receive, "watch", 0)

    def main(me: Process) -> Steps:
        node = Node(me)
        for key, work in (("early", "watch"), ("photo", "resize"), ("late", "watch")):
            yield from node.submit(WORK._replace(work=work), key, is_startup=work == "watch")
            yield from node.await_phase(RUNNING, key)
        yield from node.submit(key="queued")
        yield from advance(me, 0)
        rounds = runtime.sandbox().store.rounds
        assert (yield from node.phase_after(DAY - 1, "queued")) == WAITING
        assert runtime.sandbox().store.rounds == rounds
        started[0].send(None)
        yield from node.await_phase(RUNNING, "queued")
        assert (len(started), len(singletons)) == (2, 2)

    check(main)


@pytest.mark.parametrize("is_held", [False, True], ids=["function", "submitter"])
def test_killed_attempt_is_reported_only_after_its_thread_has_returned(is_held: bool) -> None:
    call = BlockedCall()
    started = declare(call.in_thread)

    def main(me: Process) -> Steps:
        node = Node(me)
        if is_held:
            yield from node.record()
            held = WORK._replace(work="", phase=RUNNING, member=node.driver.host.membership.me.id)
            yield from node.submit(held)
            started.append(spawn(call.in_thread))
            HeldKeys(node.records).hold(started[0], "photo", held.attempt_id)
        else:
            yield from node.submit()
        yield from call.await_start(me)
        started[0].interrupt(KILLED)
        for _ in range(3):
            assert (yield from node.phase_after(0)) == RUNNING
        call.released.set()
        yield from node.await_phase(REJECTED)
        assert (yield from node.record()).error == "exit: killed"

    check(main)


@pytest.mark.parametrize("is_resubmitted", [False, True])
def test_evicted_node_does_not_begin_the_next_attempt_while_its_thread_runs(
    is_resubmitted: bool,
) -> None:
    call = BlockedCall()
    started = declare(call.in_thread)

    def main(me: Process) -> Steps:
        node = Node(me)
        yield from node.submit()
        yield from call.await_start(me)
        yield from node.evict()
        if is_resubmitted:
            # Another node would block the run in this way.
            yield from settle(me, node, "noconnection")
            yield from node.await_phase(REJECTED)
            yield from node.submit(WORK._replace(origin="second"))
        for _ in range(3):
            assert (yield from node.phase_after(0)) == (WAITING if is_resubmitted else RUNNING)
        assert len(started) == 1
        call.released.set()
        yield from node.await_phase(COMPLETED)
        assert len(started) == 2

    check(main)


def settle(me: Process, node: Node, error: str) -> Steps:
    run_uid = (yield from node.record()).run_uid
    yield from client.deliver(me, node.driver, Address("@cluster", "photo"), Settle(run_uid, error))


def test_work_that_runs_at_most_once_is_rejected_when_its_node_is_evicted() -> None:
    started = declare(Process.receive, limit=1)

    def main(me: Process) -> Steps:
        node = Node(me)
        yield from node.submit()
        yield from node.await_phase(RUNNING)
        yield from node.evict()
        yield from node.await_phase(REJECTED)
        assert ((yield from node.record()).error, len(started)) == ("noconnection", 1)

    check(main)


@pytest.mark.parametrize(
    ("is_alone", "is_renewed", "crashes"), [(True, False, 2), (False, False, 4), (True, True, 3)]
)
def test_crashes_reject_work_later_if_it_was_not_alone_or_a_node_has_started(
    is_alone: bool, is_renewed: bool, crashes: int
) -> None:
    started = declare(Process.receive, arity=0)

    def main(me: Process) -> Steps:
        node = Node(me)
        yield from node.submit(is_startup=True)
        yield from node.await_phase(RUNNING)
        address = Address("@workflow @startup resize", "photo/origin-1")
        member = node.driver.host.membership.me.id
        for crash in range(crashes):
            record = yield from client.read_record(me, node.driver, address, ReadStatus())
            assert record is not None
            yield from client.deliver(me, node.driver, address, Lose(member, is_alone))
            if is_renewed and not crash:
                yield from node.submit(WORK._replace(origin="second"), is_startup=True)
                yield from me.trio(node.driver.until, lambda: node.driver.host.inbox.is_idle)
        assert (yield from client.read_record(me, node.driver, address, ReadStatus())) is None
        started[0].interrupt(KILLED)

    check(main)


def test_work_that_was_rejected_for_lack_of_a_node_does_not_run_later() -> None:
    started = declare(lambda _me: None)

    def main(me: Process) -> Steps:
        yield from Node(me, is_ready=False).submit()
        yield from restart(me)
        works, DECLARED.works = DECLARED.works, {}
        node = Node(me)
        assert (yield from node.phase_after(DAY - 1)) == WAITING
        assert (yield from node.phase_after(1)) == REJECTED
        yield from restart(me)
        DECLARED.works = works
        node = Node(me)
        while (yield from node.select("SELECT key FROM _mesh_store_runs")):
            yield from advance(me, 0)
        assert ((yield from node.record()).error, started) == ("no node defines resize", [])

    check(main)


def test_check_of_a_new_build_ignores_clustered_work() -> None:
    declare(lambda _me: None)

    async def verdicts(store: SqlStore) -> list[Verdict]:
        return [verdict async for verdict in Checker(store, {}, 60).verdicts()]

    def main(me: Process) -> Steps:
        node = Node(me, is_ready=False)
        yield from node.submit()
        yield from advance(me, 0)
        assert (yield from node.select("SELECT key FROM _mesh_store_runs"))
        assert (yield from node.driver.query(me, verdicts, 60)) == []

    check(main)


def test_records_of_schema_2_are_neither_lost_nor_repeated() -> None:
    started = declare(lambda _me: None)
    running = WORK._replace(phase=RUNNING, member=7, left=1)
    stored = {
        "waiting": WORK,
        "running": running,
        "once": running._replace(limit=1, left=0),
        "completed": running._replace(phase=COMPLETED),
    }

    def store_records(me: Process) -> Steps:
        records = EntityType(
            "@cluster", lambda *_: (), key_type="String", state_type="ClusterRecord"
        )
        set_timer = records.cast("check", lambda _me, state: state).in_turn

        def put(_me: object, _state: object, record: tuple[Any, ...], ms: int) -> tuple[Any, None]:
            set_timer(current_turn("put").key, after=ms, timer="check")
            return record, None

        put_record = records.call("put", put)
        for key, record in stored.items():
            yield from put_record(me, key, record[:14], DAY if record.is_finished else 1)
        yield from restart(me)

    def main(me: Process) -> Steps:
        yield from store_records(me)
        node = Node(me)
        assert (yield from node.phase_after(1, "running")) == LOST
        yield from node.await_phase(COMPLETED, "waiting")
        # The earlier attempt may run for one lease time after its node's eviction.
        assert (yield from node.phase_after(LEASE - 1, "running")) == LOST
        assert (yield from node.phase_after(1, "once")) == REJECTED
        yield from node.await_phase(COMPLETED, "running")
        yield from node.submit(WORK._replace(origin="second"), "completed")
        assert (yield from node.phase_after(0, "completed")) == COMPLETED
        assert ((yield from node.record("running")).attempt, len(started)) == (2, 2)

    check(main)


def test_record_keeps_the_fields_of_a_later_release() -> None:
    declare(lambda _me: None)

    def main(me: Process) -> Steps:
        node = Node(me)
        yield from node.records.call(me, 60, "submit", "photo", (*WORK, "later"), False)
        yield from node.await_phase(COMPLETED)
        [(state,)] = yield from node.select(
            "SELECT state FROM _mesh_store_states WHERE type = '@cluster'"
        )
        assert decode_term(state)[len(WORK) :] == ("later",)

    check(main)
