"""The timing of attempts, with the in-memory store and the manual clock of `meshc test`."""

from __future__ import annotations

from collections.abc import Callable, Generator
from math import inf
from typing import Any

import pytest

from meshrt.continuity import workers
from meshrt.continuity.entity import CHECK_INTERVAL, Records
from meshrt.continuity.record import COMPLETED, LOST, RUNNING, WAITING, Record
from meshrt.entities import runtime
from meshrt.entities.testing import advance
from meshrt.process import Process, run
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.entity_hooks import entity_hooks
from meshrt.process.core.spawning import FUNCTIONS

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
