"""The record of one unit of work, and the rules that change it. This module has no I/O.

    WAITING -> RUNNING <-> LOST -> COMPLETED or REJECTED

The record of a function deduplicates its key, and mirrors the attempts and the outcome of the run
that executes it (`runs`). A submitter that does the work itself *holds* the key while its node is a
member of the store. After an eviction, its record stays `LOST` for one lease time, like a lease.

A rule returns its argument if it changes nothing. Times are in milliseconds.
"""

from collections.abc import Container
from typing import Final, NamedTuple

WAITING, RUNNING, LOST, REJECTED, COMPLETED = range(5)

NO_CONNECTION: Final = "noconnection"


class Record(NamedTuple):
    """The state of one unit of work. It is stored as a part (`workflows.rules.positional`).

    Attributes:
        digest: A hash of the submission, which detects conflicting uses of a key.
        work: The function to call with `payload`. Empty if the submitter does the work itself.
        limit: The `N` of `@cluster(N)`.
        left: A positive number until an attempt begins, and again after a renewal by `submit`. Only
            then may a lost run be replaced, or work with the limit 1 begin.
        origin: The random identifier of the submission. In a trace, a dot and the submitter's
            `traceparent` follow.
        ingress: The node that received the submission.
        life: For a startup function, the life of the cluster that it runs for. Otherwise 0.
        member, node: The executor of the current attempt.
        since: The time of the submission.
        runs: The number of runs that have been started for the submission.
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
    runs: int = 0

    @property
    def attempt_id(self) -> str:
        """An identifier of the attempt that is unique across submissions."""
        return f"{self.attempt}/{self.origin}"

    @property
    def run_uid(self) -> str:
        """An identifier of the current run that is unique across submissions."""
        return f"{self.origin.partition('.')[0]}-{self.runs}"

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


def begin(record: Record, run: str, member: int, node: str, limit: int, life: int) -> Record:
    """Begin an attempt on `member`, unless the run is superseded or would repeat the only attempt.

    `limit` is that of the member's build, because the submitter's may lack the function.
    """
    if record.run_uid != run or record.is_finished or (limit == 1 and not record.left):
        return record
    attempt = record.attempt if record.phase == WAITING else record.attempt + 1
    record = record._replace(phase=RUNNING, attempt=attempt, member=member, node=node)
    return record._replace(limit=limit, left=0, life=record.life and life)


def settle(record: Record, run: str, error: str) -> Record:
    """Record the outcome of a run, if it is current. An empty `error` means success."""
    if record.run_uid != run or record.is_finished:
        return record
    return _retry(record) if error == NO_CONNECTION else _finish_record(record, error)


def finish(record: Record, attempt: str, error: str) -> Record:
    """Record the outcome of a held key, if the attempt is current. See `settle` for `error`."""
    if record.attempt_id != attempt or record.is_finished or record.work:
        return record
    return _finish_record(record, error)


def check_member(record: Record, members: Container[int], now: int, retention: int) -> Record:
    """Check an unfinished record without a run. Detect the loss of its member, or its expiry.

    The caller must not check a `LOST` record until one lease time after the member's eviction.
    """
    if record.member not in members:
        return record._replace(phase=LOST) if record.phase == RUNNING else _retry(record)
    if now - record.since > retention and not record.work:
        return _finish_record(record, "expired")
    # A record is lost by mistake if its owner had not seen the member join.
    return record._replace(phase=RUNNING) if record.phase == LOST else record


def abandon(record: Record) -> Record:
    """Handle a check of a record with a run that finds no node with the function.

    The checks are one retention time apart. The node of running work may have left just now, so
    only the second check rejects that work.
    """
    if record.phase == RUNNING:
        return record._replace(phase=LOST)
    return _finish_record(record, undefined_work_error(record.work))


def undefined_work_error(work: str) -> str:
    """Return the error for work that no node can run."""
    return f"no node defines {work}"


def _retry(record: Record) -> Record:
    if record.left <= 0:
        return _finish_record(record, NO_CONNECTION)
    attempt = record.attempt if record.phase == WAITING else record.attempt + 1
    return record._replace(phase=WAITING, attempt=attempt, member=0, node="", runs=record.runs + 1)


def _finish_record(record: Record, error: str) -> Record:
    return record._replace(phase=REJECTED if error else COMPLETED, error=error, payload="")
