"""The timing of attempts, with the in-memory store and the manual clock of `meshc test`."""

from __future__ import annotations

from collections.abc import Callable, Generator
from math import inf
from typing import Any

import pytest

from meshrt.continuity import workers
from meshrt.continuity.entity import CHECK_INTERVAL, Records
from meshrt.continuity.record import COMPLETED, LOST, REJECTED, RUNNING, WAITING, Record
from meshrt.entities import runtime
from meshrt.entities.testing import advance
from meshrt.process import Process, spawn
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.entity_hooks import entity_hooks
from meshrt.process.core.reason import KILLED
from meshrt.process.core.spawning import FUNCTIONS
from meshrt.program import run
from tests.support.blocked_call import BlockedCall

Steps = Generator[Any, Any, Any]

LEASE = 10_000_000
WORK = Record("digest", "resize", "cat", 2, 2, "origin", "")


@pytest.fixture(autouse=True)
def sandbox(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setattr(entity_hooks, "is_testing", True)
    monkeypatch.setattr(DECLARED, "works", {"resize": (1, 2)})
    monkeypatch.setenv("MESH_LEASE_MS", str(LEASE))


def check(main: Callable[[Process], Steps]) -> None:
    assert run(main, halt=True) == 0


def phase_after(me: Process, records: Records, ms: int) -> Steps:
    yield from advance(me, ms)
    return (yield from records.call(me, inf, "status", "photo"))[1].phase


def test_next_attempt_waits_one_lease_time_after_an_eviction() -> None:
    def main(me: Process) -> Steps:
        offers: list[str] = []
        records = Records(runtime.current_driver(), lambda _key, attempt: offers.append(attempt))
        yield from records.call(me, inf, "submit", "photo", tuple(WORK), False)
        # The store has no row for this member.
        yield from records.call(me, inf, "begin", "photo", WORK.attempt_id, 7, "evicted")
        assert (yield from phase_after(me, records, 0)) == RUNNING
        assert (yield from phase_after(me, records, CHECK_INTERVAL)) == LOST
        assert (yield from phase_after(me, records, LEASE - 1)) == LOST
        assert offers == ["1/origin"]
        assert (yield from phase_after(me, records, 1)) == WAITING
        assert offers == ["1/origin", "2/origin"]

    check(main)


@pytest.mark.parametrize("is_announced", [True, False])
def test_work_waits_until_the_node_is_ready_or_the_delay_has_passed(
    monkeypatch: pytest.MonkeyPatch, is_announced: bool
) -> None:
    payloads: list[str] = []
    monkeypatch.setattr(workers, "START_DELAY", LEASE if is_announced else 1)
    monkeypatch.setitem(FUNCTIONS, ("resize", 1), (lambda _me, text: payloads.append(text), "", ""))

    def main(me: Process) -> Steps:
        node = workers.Workers(runtime.current_driver())
        yield from node.records.call(me, inf, "submit", "photo", tuple(WORK), False)
        if is_announced:
            for _ in range(3):
                assert (yield from phase_after(me, node.records, CHECK_INTERVAL)) == WAITING
            node.gate.send(None)
        while (yield from phase_after(me, node.records, 0)) != COMPLETED:
            pass
        assert payloads == ["cat"]

    check(main)


def start_blocked_work(me: Process, monkeypatch: pytest.MonkeyPatch, call: BlockedCall) -> Steps:
    """Return the workers, and the list of the work's processes, once the first is in `call`."""
    started: list[Process] = []

    def resize(process: Process, _payload: str) -> Steps:
        started.append(process)
        return call.in_thread(process)

    monkeypatch.setitem(FUNCTIONS, ("resize", 1), (resize, "", ""))
    node = workers.Workers(runtime.current_driver())
    node.gate.send(None)
    yield from node.records.call(me, inf, "submit", "photo", tuple(WORK), False)
    yield from call.await_start(me)
    return node, started


@pytest.mark.parametrize("is_held", [False, True], ids=["function", "submitter"])
def test_killed_attempt_is_reported_only_after_its_thread_has_returned(
    monkeypatch: pytest.MonkeyPatch, is_held: bool
) -> None:
    call = BlockedCall()

    def main(me: Process) -> Steps:
        if is_held:
            node = workers.Workers(runtime.current_driver())
            member = runtime.current_driver().host.membership
            yield from node.records.call(me, inf, "status", "photo")
            held = WORK._replace(work="", phase=RUNNING, member=member.me.id)
            yield from node.records.call(me, inf, "submit", "photo", tuple(held), False)
            process = spawn(call.in_thread)
            node.hold(process, "photo", held.attempt_id)
            yield from call.await_start(me)
        else:
            node, (process,) = yield from start_blocked_work(me, monkeypatch, call)
        process.interrupt(KILLED)
        for _ in range(3):
            assert (yield from phase_after(me, node.records, 0)) == RUNNING
        call.released.set()
        while (yield from phase_after(me, node.records, 0)) != REJECTED:
            pass

    check(main)


def test_evicted_node_does_not_begin_the_next_attempt_while_its_thread_runs(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    call = BlockedCall()

    def main(me: Process) -> Steps:
        node, started = yield from start_blocked_work(me, monkeypatch, call)
        driver = runtime.current_driver()
        yield from me.trio(driver._store.select, "DELETE FROM _mesh_store_members")
        driver.writer.discard("this node was evicted from the store")
        yield from me.trio(driver.until, lambda: driver.host.membership.me.id)
        assert (yield from phase_after(me, node.records, CHECK_INTERVAL)) == LOST
        assert (yield from phase_after(me, node.records, LEASE)) == WAITING
        assert (yield from phase_after(me, node.records, CHECK_INTERVAL)) == WAITING
        assert len(started) == 1
        call.released.set()
        while (yield from phase_after(me, node.records, CHECK_INTERVAL)) != COMPLETED:
            pass

    check(main)
