"""Transaction steps: a transaction that records its result under the step's idempotency key.

The transaction first inserts the key. The primary key makes an overlapping attempt wait for the
outcome, and then find the result. A commit with an unknown outcome fails the attempt, and the next
one finds out. This is the "idempotent consumer" pattern. Mesh and Python code share this module.

The table is in the application's database, which need not be the store's. Only the store knows
whether a step can run again, so a purge asks it twice, a day apart, before it deletes a row. That
day covers a failover of the store. An attempt therefore trusts a missing row only if its step was
pending a few hours ago.

A step of a compensation can run again until its run has finished. The column `attempt` of its row
therefore starts with `StepKey.run_key` and a space, and a purge asks about that key.
"""

from collections.abc import Callable, Collection, Generator, Sequence
from functools import partial
from typing import Any, Final, Protocol
from zlib import crc32

from meshrt.process.behaviours.step_key import IN_TRANSACTION, KeyRefused, StepKey
from meshrt.system import log
from meshrt.system.wall_clock import wall_clock
from meshrt.values.panic import Panic

__mesh_preemptible__ = True


type Steps[T] = Generator[Any, Any, T]

FindPending = Callable[[Sequence[str]], Steps[Collection[str]]]
"""A function that returns those of some keys whose steps can run again."""

_INTERVAL: Final = 24 * 3_600_000
"""The interval at which Mesh checks whether a row of `_mesh_step_results`, the result of a
transaction step, is still needed.

Limit (workflows, milliseconds): After two checks in a row have found that the step cannot run
again, a later transaction step deletes the row.
"""

# The age in milliseconds from which an attempt asks the store whether its step is still pending.
_MAX_AGE: Final = 3_600_000

# One of so many attempts purges a page. Each row is examined twice, so the purges can keep up with
# four times the rate of new rows.
_PURGE_PERIOD: Final = 32
_PURGE_PAGE: Final = 256

# With `IF NOT EXISTS`, the second statement would wait for all open steps, and block new ones.
TABLE: Final = (
    """CREATE TABLE _mesh_step_results (
    step text PRIMARY KEY, store text NOT NULL, attempt text NOT NULL, result text NOT NULL,
    due bigint NOT NULL, is_over bigint NOT NULL)""",
    "CREATE INDEX _mesh_step_results_due ON _mesh_step_results (store, due)",
)
"""The statements that create the table. Several stores can share it, and each purges its rows."""

_CLAIM: Final = """
INSERT INTO _mesh_step_results VALUES ($1, $2, $3, '', $4, 0)
ON CONFLICT (step) DO NOTHING RETURNING step"""
_READ: Final = "SELECT attempt, result FROM _mesh_step_results WHERE step = $1"
_TAKE_OVER: Final = "UPDATE _mesh_step_results SET attempt = $2 WHERE step = $1"
_RECORD: Final = """
UPDATE _mesh_step_results SET result = $3 WHERE step = $1 AND attempt = $2 AND result = ''
RETURNING step"""
_DUE: Final = f"""
SELECT step, is_over, attempt FROM _mesh_step_results WHERE store = $1 AND due <= $2
ORDER BY due LIMIT {_PURGE_PAGE}"""
_POSTPONE: Final = "UPDATE _mesh_step_results SET due = $1, is_over = $2"
_DELETE: Final = "DELETE FROM _mesh_step_results"

_SECOND_TRANSACTION: Final = (
    "a step can have only one recorded transaction in a database, because it has one idempotency "
    "key. Move the second transaction into a step of its own"
)
_STALLED: Final = "the attempt has stalled, and its run may have continued without it"
_ENDED_EARLY: Final = (
    "the function of a recorded transaction has committed or rolled back by itself, so only some "
    "of its changes may have been applied. Remove that call"
)


class Database(Protocol):
    """A connection to PostgreSQL or SQLite. Its methods raise an exception if they fail."""

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        """Run a statement with the parameters `$1`, `$2`, …, and return its rows."""

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        """Call `work` in a new transaction, and commit unless it raises an exception."""


class Undecided(Panic):
    """The panic for a transaction that this or an earlier attempt may have committed.

    The attempt must fail, because only another one can find out.
    """


def run_once(
    database: Database,
    key: StepKey,
    body: Callable[[], Steps[str]],
    find_pending: FindPending,
    repetition: int = 0,
) -> Steps[str]:
    """Return the recorded result of the step, or else commit `body` together with its result.

    `body` returns a string that is not empty. Its exceptions roll back, and are raised again.
    Each `repetition` of a failed transaction has a row of its own.

    Raises:
        KeyRefused: The step has misused its key. The caller must block the run.
        Undecided: A statement outside of `body` has failed.
    """
    step = f"{key.read()}-{repetition}" if repetition else key.read()
    attempt = f"{key.run_key} {key.attempt}" if key.run_key else key.attempt
    pending_at = key.started
    has_claimed = False
    creation = ""
    is_in_body = False

    def work() -> Steps[str]:
        nonlocal has_claimed, is_in_body
        # A step that no workflow has called is never repeated.
        recorded = (yield from _claim(database, key.store, step, attempt)) if key.store else None
        has_claimed = True
        if recorded is not None:
            return recorded
        # The other half of the interval allows for the differences between clocks.
        if key.store and wall_clock.now() - pending_at > _INTERVAL // 2:
            raise Undecided(_STALLED)
        is_in_body = True
        IN_TRANSACTION.add(key)
        try:
            result = yield from body()
        finally:
            IN_TRANSACTION.discard(key)
        is_in_body = False
        if key.store and not (yield from database.query(_RECORD, step, attempt, result)):
            raise KeyRefused(_ENDED_EARLY)
        return result

    try:
        if key.store and (now := wall_clock.now()) - pending_at > _MAX_AGE:
            if not (yield from find_pending([key.run_key or step])):
                raise Undecided(_STALLED)
            pending_at = now
        try:
            result = yield from database.transact(work)
        except Exception as failure:
            if has_claimed or not key.store or isinstance(failure, KeyRefused):
                raise
            # A missing table is the most likely cause.
            creation = yield from _create_table(database, _describe(failure))
            result = yield from database.transact(work)
    except Exception as failure:
        if is_in_body or isinstance(failure, KeyRefused):
            raise
        text = _describe(failure) + ("" if has_claimed else creation)
        raise Undecided(f"the step's transaction has failed: {text}") from failure
    if key.store and crc32(f"{step} {key.attempt}".encode()) % _PURGE_PERIOD == 0:
        try:
            yield from _purge(database, key.store, find_pending)
        except Exception as failure:
            text = f"cannot delete the old results of transaction steps: {_describe(failure)}"
            log.write("warning", text, logger="mesh.workflows")
    return result


def _claim(database: Database, store: str, step: str, attempt: str) -> Steps[str | None]:
    """Insert the key and return None, or return the result that another attempt has committed."""
    due = wall_clock.now() + _INTERVAL
    if (yield from database.query(_CLAIM, step, store, attempt, due)):
        return None
    ((previous, result),) = yield from database.query(_READ, step)
    if not result:
        raise KeyRefused(
            f"{_ENDED_EARLY}, repair the data, and delete the row of `_mesh_step_results` whose "
            f"`step` is {step}"
        )
    if previous == attempt:
        raise KeyRefused(_SECOND_TRANSACTION)
    yield from database.query(_TAKE_OVER, step, attempt)
    return str(result)


def _create_table(database: Database, known: str) -> Steps[str]:
    """Create the table unless it exists. Describe a failure other than `known`, or return ""."""

    def create() -> Steps[None]:
        for statement in TABLE:
            yield from database.query(statement)

    try:
        yield from database.transact(create)
    except Exception as failure:
        if "already exists" not in (text := _describe(failure)) and text != known:
            return f". Creating its table of results has failed too: {text}"
    return ""


def _purge(database: Database, store: str, find_pending: FindPending) -> Steps[None]:
    """Examine a page of rows. No transaction is open while the store is asked."""
    now = wall_clock.now()
    rows = yield from database.transact(partial(database.query, _DUE, store, now))
    if not rows:
        return
    keys = {step: attempt.rpartition(" ")[0] or step for step, _, attempt in rows}
    pending_keys = yield from find_pending([*keys.values()])
    pending = {step for step, key in keys.items() if key in pending_keys}
    finished = {step: int(is_over) for step, is_over, _ in rows if step not in pending}

    def change(sql: str, steps: list[str], *parameters: object) -> Steps[None]:
        if steps:
            marks = ", ".join(f"${len(parameters) + n}" for n in range(1, len(steps) + 1))
            yield from database.query(f"{sql} WHERE step IN ({marks})", *parameters, *steps)

    def update() -> Steps[None]:
        due = now + _INTERVAL
        yield from change(_POSTPONE, sorted(pending), due, 0)
        yield from change(_POSTPONE, [step for step in finished if not finished[step]], due, 1)
        yield from change(_DELETE, [step for step in finished if finished[step]])

    yield from database.transact(update)


def _describe(failure: Exception) -> str:
    return str(failure).partition("\n")[0] or failure.__class__.__name__
