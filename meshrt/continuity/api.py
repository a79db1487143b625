"""The implementation of the `Continuity` module."""

from __future__ import annotations

from collections.abc import Generator
from typing import TYPE_CHECKING, Any, Final

from meshrt.continuity.driver import ContinuityDriver, current_driver
from meshrt.continuity.state_machine import Deliver
from meshrt.continuity.status import authority_of, record_of
from meshrt.process.cluster_functions import DECLARED
from meshrt.values import Err, Ok
from meshrt.values.structs.continuity import ContinuitySubmitDecision

if TYPE_CHECKING:
    from meshrt.process.core.process import Process

Later = Generator[Any, Any, Any]

_NO_NODE: Final = Err("the node is not started")
_COPIES: Final = 2


def submit(me: Process, key: str, digest: str, work: str, payload: str) -> Later:
    """Submit work under `key` and return `Ok(ContinuitySubmitDecision)`.

    Returns `Err` if no node can run the work or the request times out.
    """
    driver = current_driver()
    if driver is None:
        return _NO_NODE
    _, copies = DECLARED.works.get(work, (0, _COPIES))
    if work:
        digest = _digest(work, payload)
    answer = yield from driver.outcome(
        me, driver.work_state.submit(key, digest, work, payload, copies)
    )
    if answer is None or answer.record is None:
        return Err("timeout")
    if answer.outcome == "rejected":
        return Err(answer.record.error)
    return Ok(ContinuitySubmitDecision(answer.outcome, record_of(driver.work_state, answer.record)))


def _digest(work: str, payload: str) -> str:
    from hashlib import sha256

    return sha256(f"{work}\0{payload}".encode("utf-8", "replace")).hexdigest()


def status(me: Process, key: str) -> Later:
    """Look up the record of `key`. Returns `Ok(ContinuityRecord)` or `Err`."""
    driver = current_driver()
    if driver is None:
        return _NO_NODE
    return _record_result(driver, (yield from driver.outcome(me, driver.work_state.status(key))))


def mark_completed(me: Process, key: str, attempt: str) -> Later:
    """Mark an attempt as completed. Returns `Ok(ContinuityRecord)` or `Err`."""
    driver = current_driver()
    if driver is None:
        return _NO_NODE
    return _record_result(
        driver, (yield from driver.outcome(me, driver.work_state.complete(key, attempt)))
    )


def acknowledge_replica(me: Process, key: str, attempt: str) -> Later:
    """Return `Ok(ContinuityRecord)` if the attempt is current and has a replica, or `Err`."""
    result = yield from status(me, key)
    if result.__class__ is Err:
        return result
    if result._0.attempt_id != attempt:
        return Err("stale attempt")
    return result if result._0.replica_node else Err("the record has no replica")


def authority_status() -> Any:
    """Return `Ok(ContinuityAuthorityStatus)`, or `Err` if the node is not started."""
    driver = current_driver()
    return _NO_NODE if driver is None else Ok(authority_of(driver.work_state))


def _record_result(driver: ContinuityDriver, answer: Deliver | None) -> Any:
    if answer is None:
        return Err("timeout")
    if answer.record is None:
        return Err("unknown key")
    if answer.outcome == "stale":
        return Err("stale attempt")
    return Ok(record_of(driver.work_state, answer.record))
