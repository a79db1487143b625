"""Instrumentation of the simulated sagas: removed safeguards, aimed crashes and the checker.

All machines of a run share this module, but each has its own copy of the runtime. The functions
therefore import the runtime's modules when a machine calls them.
"""

import random
import re
import time
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass
from itertools import combinations, pairwise
from typing import Any

from meshrt.sim.harness import invariants
from meshrt.sim.kernel import sim
from tests.entities.simulated import probes as entity_probes
from tests.entities.simulated.probes import calm_down as calm_down
from tests.entities.simulated.probes import is_calm as is_calm

# The `period:` of the step `charge`. A whole second would make a seed expensive.
_RATE_WINDOW = 200

_NEVER = 2**63 - 1

# The errors that block a run of a correct program, because of the faults.
_EXPECTED_ERRORS = re.compile("crashed 4 times|nodes failed while|keeps rejecting")


@dataclass
class _Execution:
    """One execution of a step. Times are virtual seconds.

    Attributes:
        permit: The wall-clock time of the commit that used the run's latest permit, or None.
        is_stale: Whether its machine was paused just before. It cannot know about its successor.
    """

    step: str
    subject: str
    key: str
    machine: str
    start: float
    permit: float | None
    is_stale: bool
    end: float | None = None


# The executions by their tokens, in order.
_executions: dict[str, _Execution] = {}
# For each step and run, the time at which each of its permits was first used.
_permits: dict[tuple[str, str], dict[int, float]] = {}
# The last error that has blocked each run, also in a turn that was never committed.
_blocked: dict[str, str] = {}
_seen: set[str] = set()
_errors: list[str] = []
# The ids of the requests that bodies have made.
_requests: set[bytes] = set()


@dataclass
class _Plan:
    """The counts of commits, and the boundary at which a later one crashes.

    Attributes:
        commits: The commits that have changed an entity.
        crashes: The lost attempts that have counted as crashes.
        saga_commits: Those from the start of the first saga until its result is known.
    """

    commits: int = 0
    crashes: int = 0
    saga_commits: int = 0
    boundary: int | None = None


_plan = _Plan()


def has_seen(event: str) -> bool:
    return event in _seen or entity_probes.has_seen(event)


def has_skew() -> bool:
    return bool(_faults("skew"))


def was_blocked(id: str) -> bool:
    return id in _blocked


def commit_count() -> int:
    return _plan.commits


def crash_count() -> int:
    return _plan.crashes


def choose_boundary() -> None:
    """Make the note "boundary" before (seed 2n) or after (seed 2n + 1) the saga's commit n."""
    _plan.boundary = sim.options.seed
    # Another schedule would have other commits.
    sim.options = sim.options._replace(seed=0)
    for generator in (random, sim.running.random, sim.running.entropy):
        generator.seed(0)


# Steps.


def _faults(prefix: str) -> list[float]:
    return [e.time for e in sim.trace if e.kind == "fault" and e.text.startswith(prefix)]


def count(step: str, subject: str) -> int:
    """Return the number of executions of a step that have begun."""
    return sum((other.step, other.subject) == (step, subject) for other in _executions.values())


def begin_step(step: str, subject: str, key: str) -> str:
    """Record the start of an execution, and return its token."""
    machine, permits = sim.running.name, _permits.get((step, key.partition("-")[0]), {})
    is_stale = any(sim.now - at < 0.002 for at in _faults(f"resume {machine}"))
    token = f"<{step} {subject} {count(step, subject) + 1}>"
    permit = max(permits.values(), default=None)
    _executions[token] = _Execution(step, subject, key, machine, sim.now, permit, is_stale)
    return token


def end_step(token: str) -> None:
    _executions[token].end = sim.now


def track_step(subject: str, key: str, ms: int) -> None:
    """Record an execution that ends `ms` after the running process, as a thread would."""
    from meshrt.process.core.process import current
    from meshrt.process.core.quiescence import begin_work, end_work, when_quiescent
    from meshrt.process.core.scheduler import scheduler

    def linger(process: Any) -> None:
        scheduler.timers.start(time.monotonic() + ms / 1000, lambda _timer: end_work(process))

    token = begin_step("work", subject, key)
    if ms:
        begin_work(current())
        current().at_exit(linger)
    when_quiescent(current(), lambda _process: end_step(token))


# The checker.


def _select(sql: str) -> list[Any]:
    from meshrt.durable.entities.runtime import current_driver

    return current_driver()._store._database.run(False, [(sql, [()])])[0]


def _records() -> Iterator[tuple[tuple[str, str], Any]]:
    from meshrt.cluster.terms.stored import decode_term
    from meshrt.durable.store.interface import decode_key
    from meshrt.durable.workflows.rules.record import Address, Record

    tables = "_mesh_store_runs JOIN _mesh_store_states AS entity USING (type, key)"
    for type_, key, state in _select(f"SELECT type, key, entity.state FROM {tables}"):
        yield Address(type_, decode_key(key)), Record.from_term(decode_term(state))


def _check_error(error: str) -> None:
    if not _EXPECTED_ERRORS.search(error):
        _errors.append(f"a run is blocked: {error}")


def resume_blocked_runs() -> None:
    """Act as an operator."""
    from meshrt.durable.entities.runtime import current_driver
    from meshrt.durable.workflows import client
    from meshrt.durable.workflows.rules.requests import ResumeRun
    from meshrt.process.api import spawn

    for address, record in _records():
        if record.state == "blocked":
            _check_error(record.error)
            spawn(client.deliver, current_driver(), address, ResumeRun())


def violations() -> list[str]:
    """Check the executions and the store, after all runs should have finished."""
    return [*_errors, *_step_violations(), *_limit_violations(), *_leftovers()]


def attempt_violations() -> list[str]:
    """Check that the executions of `track_step` never overlap, and that each was counted."""
    from meshrt.durable.store.interface import decode_key
    from meshrt.durable.workflows.rules.journal import Entry

    texts = [
        f"overlap: {first} and {second}"
        for first, second in combinations(_executions.values(), 2)
        if first.key == second.key and (first.end is None or second.start < first.end)
    ]
    for key, data in _select("SELECT key, data FROM _mesh_store_journal WHERE position = 1"):
        entry = Entry.decode(data)
        starts = count("work", decode_key(key))
        if entry.attempts != starts or bool(entry.error) != (starts > 1):
            texts.append(f"{starts} starts, but {entry}")
    return [*texts, *_blocked.values()]


def _step_violations() -> Iterator[str]:
    for first, second in combinations(_executions.values(), 2):
        is_same_step = (first.step, first.subject) == (second.step, second.subject)
        if is_same_step != (first.key == second.key):
            yield f"wrong idempotency key: {first} and {second}"
    # A tail call has deleted some entries, but its arguments have their tokens.
    journals = b"".join(data for (data,) in _select("SELECT data FROM _mesh_store_journal"))
    for (token, first), (other, second) in combinations(_executions.items(), 2):
        if first.key == second.key:
            if first.machine != second.machine:
                _seen.add("step that another node repeats")
            # Either a recorded step ran again, or a superseded attempt has written its outcome.
            if token.encode() in journals and not second.is_stale:
                yield f"{token} is recorded, although {other} began after it"


def _limit_violations() -> Iterator[str]:
    executions = [execution for execution in _executions.values() if not execution.is_stale]
    shipments = [execution for execution in executions if execution.step == "ship"]
    for first, second in combinations(shipments, 2):
        # A paused node cannot stop its step.
        pauses = _faults(f"pause {first.machine}")
        if second.start < (first.end or 0) and not any(first.start < t < first.end for t in pauses):
            yield f"concurrency exceeded: {first} and {second}"
    permits = [execution.permit for execution in executions if execution.step == "charge"]
    if None in permits or len(set(permits)) < len(permits):
        yield f"a step began without a permit of its own: {permits}"
    elif not has_skew() and any(
        second - first < (_RATE_WINDOW - 1) / 1000 for first, second in pairwise(sorted(permits))
    ):
        yield f"rate exceeded: {permits}"


def _leftovers() -> Iterator[str]:
    from meshrt.cluster.terms.stored import decode_term
    from meshrt.durable.workflows.rules.limits import LimiterState

    for address, record in _records():
        if record.state not in ("completed", "cancelled"):
            yield f"unfinished run: {address} {record}"
    for row in _select("SELECT type, handler FROM _mesh_store_messages WHERE timer IS NULL"):
        yield f"unfinished cast: {row}"
    for key, state in _select("SELECT key, state FROM _mesh_store_states WHERE type = '@step'"):
        limiter = LimiterState.from_term(decode_term(state))
        if limiter.holders:
            yield f"a permit of {key} is not released: {limiter.holders}"
        if limiter.front or limiter.cursor:
            # A cancelled run leaves the queue only when it is its turn.
            yield f"unfinished queue of {key}: {limiter}"
    if not _blocked:
        for row in _select(f"SELECT type, key FROM _mesh_store_requests WHERE expiry = {_NEVER}"):
            yield f"a reply is kept forever: {row}"


# Instrumentation.


def _observe(commit: Any) -> None:
    from meshrt.cluster.terms.stored import decode_term
    from meshrt.durable.workflows.rules.record import Record

    for row in commit.states:
        if row.type.startswith("@workflow") and row.state and (term := decode_term(row.state)):
            record = Record.from_term(term)
            for permit in record.permits.held if record.permits else ():
                if permit.is_used:
                    holder = permit.limiter.removeprefix("Main."), record.uid
                    _permits.setdefault(holder, {}).setdefault(permit.number, sim.now + sim.jumped)
    if any(run.state == "ready" for run in commit.runs):
        _seen.add("queue")


async def _commit(perform: Callable[..., Awaitable[Any]], store: Any, commit: Any) -> Any:
    import trio

    from meshrt.durable.store.interface import decode_key

    _observe(commit)
    if not any(commit[1 : commit._fields.index("claim")]):
        # The commit concerns only the membership.
        return await perform(store, commit)
    _plan.commits += 1
    number = -1
    is_saga = _plan.saga_commits or any(run.type.endswith(".checkout") for run in commit.runs)
    if is_saga and "result" not in invariants.HISTORY:
        number, _plan.saga_commits = _plan.saga_commits, _plan.saga_commits + 1
    if _plan.boundary == 2 * number:
        invariants.note("boundary", f"before commit {number}")
        await trio.sleep_forever()
    receipt = await perform(store, commit)
    for run in commit.runs if receipt is not None else ():
        if run.state == "blocked":
            _check_error(_blocked[decode_key(run.key)])
    if _plan.boundary == 2 * number + 1:
        invariants.note("boundary", f"after commit {number}")
        await trio.sleep_forever()
    return receipt


def install(removed: str, has_faults: bool) -> None:
    """Instrument the calling machine, and remove "fence", "deduplication" or "retention"."""
    from meshrt.durable.entities.rules.caller import Caller
    from meshrt.durable.store.sqlite.store import SqliteStore
    from meshrt.durable.workflows.engine import attempt
    from meshrt.durable.workflows.rules.lifecycle import Lifecycle

    if has_faults:
        entity_probes.install("")
    else:
        entity_probes.economize()
    attempt._FIRST_BACKOFF = 50
    perform, start = SqliteStore.commit, Caller.start
    advance, block = Lifecycle.advance, Lifecycle._block
    survives_crash = Lifecycle._survives_crash

    def start_call(self: Caller, call: Any, now: float) -> None:
        if call.is_retained:
            if call.fields.id in _requests:
                _seen.add("repeated call")
            _requests.add(call.fields.id)
            if removed == "deduplication":
                call.fields = call.fields._replace(id=random.randbytes(8))
            call.is_retained = removed not in ("deduplication", "retention")
        start(self, call, now)

    def advance_run(self: Lifecycle, progress: Any, *command: Any) -> str:
        record = self._record
        if record.state == "running" and not self._is_current(progress.member, progress.attempt):
            _seen.add("superseded advance")
            if removed == "fence":
                progress.member = record.fence.member
                progress.attempt = record.fence.attempt
        return advance(self, progress, *command)

    def block_run(self: Lifecycle, error: str) -> None:
        _blocked[self._context.address.id] = error
        block(self, error)

    def count_crash(self: Lifecycle, *limits: Any) -> bool:
        _plan.crashes += 1
        return survives_crash(self, *limits)

    Lifecycle._survives_crash = count_crash
    SqliteStore.commit = lambda self, commit: _commit(perform, self, commit)
    Caller.start, Lifecycle.advance, Lifecycle._block = start_call, advance_run, block_run


_journal_reads = [0]


def count_journal_reads() -> None:
    """Count the calling machine's statements that read journals or signals, from zero."""
    from meshrt.durable.store.sqlite.store import SqliteStore

    find = SqliteStore._find_journals
    _journal_reads[0] = 0

    def counting(store: Any, ranges: Any) -> Any:
        _journal_reads[0] += 1
        return find(store, ranges)

    SqliteStore._find_journals = counting


def journal_reads() -> int:
    """Return the result of `count_journal_reads`."""
    return _journal_reads[0]
