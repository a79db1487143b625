"""The record of one unit of work, and the rules that change it. This module has no I/O.

    WAITING -> RUNNING -> COMPLETED or REJECTED
       ^        |   |
       +--------+  LOST -> WAITING or REJECTED

An attempt belongs to a member of the store. That member stops the attempt when its membership is in
doubt, as it stops the body of a lease. After an eviction, the record therefore stays `LOST` until
one lease time has passed.

A rule returns its argument if it changes nothing. Times are in milliseconds.
"""

from __future__ import annotations

from collections.abc import Container
from typing import Final, NamedTuple

WAITING, RUNNING, LOST, REJECTED, COMPLETED = range(5)

NO_CONNECTION: Final = "noconnection"


class Record(NamedTuple):
    """The state of one unit of work. The store holds it as a tuple, so do not reorder the fields.

    Attributes:
        digest: A hash of the submission, which detects conflicting uses of a key.
        work: The function to call with `payload`. Empty if the submitter does the work itself.
        limit: The number of attempts that may be lost with their nodes.
        left: The number of attempts that may still begin.
        origin: The random identifier of the submission. In a trace, a dot and the submitter's
            `traceparent` follow, because older builds cannot read a record with more fields.
        ingress: The node that received the submission.
        life: For a startup function, the life of the cluster that it runs for. Otherwise 0.
        member, node: The executor of the current attempt.
        since: The time at which the current attempt began to wait or the submitter took the key.
    """

    digest: str
    work: str
    payload: str
    limit: int
    left: int
    origin: str
    ingress: str
    life: int = 0
    attempt: int = 1
    phase: int = WAITING
    member: int = 0
    node: str = ""
    error: str = ""
    since: int = 0

    @property
    def attempt_id(self) -> str:
        """An identifier of the attempt that is unique across submissions."""
        return f"{self.attempt}/{self.origin}"

    @property
    def is_finished(self) -> bool:
        """Whether the work has completed or has been rejected."""
        return self.phase >= REJECTED


def submit(stored: Record | None, new: Record) -> tuple[Record, str]:
    """Return the record after the submission `new`, and `accepted`, `duplicate` or `conflict`."""
    if stored is None:
        return new, "accepted"
    if stored.origin == new.origin:
        # The submitter has not received the first reply.
        return stored, "accepted"
    is_new_life = stored.life != new.life and stored.life and new.life
    if stored.phase == REJECTED or (stored.is_finished and is_new_life):
        return new, "accepted"
    if stored.digest != new.digest:
        return stored, "conflict"
    if new.life and not stored.is_finished:
        # A node that starts runs a failed startup function again. It may start before the failure
        # is detected, so it renews the attempts.
        left = new.limit if is_new_life else max(stored.left, new.limit - 1)
        return stored._replace(life=new.life, left=left), "duplicate"
    return stored, "duplicate"


def begin(record: Record, attempt: str, member: int, node: str, life: int) -> Record:
    """Assign the attempt to `member`, if it is current and has no executor yet."""
    if record.attempt_id != attempt or record.phase != WAITING:
        return record
    return record._replace(
        phase=RUNNING, member=member, node=node, left=record.left - 1, life=record.life and life
    )


def finish(record: Record, attempt: str, error: str) -> Record:
    """Record the result of an attempt, if it is current. An empty `error` means success."""
    if record.attempt_id != attempt or record.phase not in (RUNNING, LOST):
        return record
    return _finish_record(record, error)


def release(record: Record, attempt: str, has_run: bool, now: int) -> Record:
    """Retry an attempt that its node has stopped. It counts only if the work runs at most once."""
    if record.attempt_id != attempt or record.phase not in (RUNNING, LOST):
        return record
    return _retry(record._replace(left=record.left + (record.limit > 1 or not has_run)), now)


def check(
    record: Record, members: Container[int], is_hosted: bool, now: int, retention: int
) -> Record:
    """Detect the loss of the executor, and reject work that has been abandoned for `retention`.

    `is_hosted` tells whether a member has the function. The caller must not check a `LOST` record
    until one lease time after the executor's eviction.
    """
    is_overdue = now - record.since > retention
    if record.phase == WAITING:
        return (
            record
            if is_hosted or not is_overdue
            else _finish_record(record, undefined_work_error(record.work))
        )
    if record.member not in members:
        return _retry(record, now) if record.phase == LOST else record._replace(phase=LOST)
    if is_overdue and not record.work:
        return _finish_record(record, "expired")
    # A record is lost by mistake if its owner had not seen the executor join.
    return record._replace(phase=RUNNING) if record.phase == LOST else record


def undefined_work_error(work: str) -> str:
    """Return the error for work that no node can run."""
    return f"no node defines {work}"


def _retry(record: Record, now: int) -> Record:
    if record.left <= 0:
        return _finish_record(record, NO_CONNECTION)
    return record._replace(phase=WAITING, attempt=record.attempt + 1, member=0, node="", since=now)


def _finish_record(record: Record, error: str) -> Record:
    return record._replace(phase=REJECTED if error else COMPLETED, error=error, payload="")
