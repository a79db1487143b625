"""The replay of unfinished runs with which a store admits a build. It only reads.

The runs of one cohort usually all match a build or all mismatch, so one of each comes first. A
blocked run does not count, and neither does a damaged one, which no build can continue.
"""

from collections import Counter, deque
from collections.abc import Awaitable, Callable, Generator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import islice
from time import monotonic
from typing import Any, Final, NamedTuple

import trio

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.entities.interface.runtime import Task
from meshrt.durable.schema.evidence import Evidence
from meshrt.durable.store.interface import StoreFailure
from meshrt.durable.store.pace import BATCH
from meshrt.durable.store.queries import run_lists
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import runs
from meshrt.durable.workflows.admin.dry_run import DryRun, Lineage, Problem, risk_warnings
from meshrt.durable.workflows.engine import logs
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.record import (
    FORCED,
    PUBLIC_STATES,
    RUNNING,
    SETTLED,
    TYPE_PREFIX,
    Address,
)
from meshrt.durable.workflows.storage.journals import JournalReader
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.system.redaction import hide_passwords
from meshrt.values.preemption_marks import preemptible_passthrough

_BUDGET: Final = 4.0
"""The time by which the replay of unfinished runs delays the start of a new build.

Limit (workflows, seconds): The build starts, checks the other runs in the background, and logs
those that it cannot replay.
"""

# The seconds of one statement that count, so that an outage does not use up the budget.
_MAX_CHARGE: Final = 1.0

_TIMEOUT: Final = 10.0
"""The duration of the replay of one run, when a new build starts.

Limit (workflows, seconds): The replay is stopped, and counts as failed.
"""

# The seconds of the pause after a batch in the background.
_PAUSE: Final = 0.1

# The seconds for which the writer waits for replays before it turns to its other operations.
_SLICE: Final = 0.02

_MAX_COHORTS: Final = 20_000

_STATES: Final = [state for state in PUBLIC_STATES if state not in SETTLED]


class Finding(NamedTuple):
    """The description of a `Problem` with its place and its runs, and its other fields."""

    text: str
    advice: str
    blocks: bool


@dataclass
class _Group:
    """The runs that need one kind of edit at one line. The first has `id` and `problem`."""

    id: str
    problem: Problem
    count: int = 0


class BuildCheck:
    """The check of `workflows` against a store with `marks`.

    A command passes `is_offline`, because it has no scheduler.

    Attributes:
        runs: The number of runs that have been replayed.
    """

    def __init__(
        self,
        store: SqlStore,
        workflows: Sequence[Workflow],
        marks: Sequence[Evidence],
        *,
        is_offline: bool = False,
    ) -> None:
        self._store = store
        self._workflows = {workflow.type: workflow for workflow in workflows}
        self._lineages = {w.type: Lineage(w, marks) for w in workflows}
        self._is_offline = is_offline
        self._groups: dict[tuple[str, str, int, str], _Group] = {}
        self._pause = 0.0
        self._task = self._check_all()
        self.runs = 0
        self._at_risk: Counter[str] = Counter()

    def begin(self) -> Task[bool]:
        """Check runs until the time budget is used up. Return whether none is left."""
        spent = 0.0
        reply = None
        while True:
            started_at = monotonic()
            try:
                request = self._task.send(reply)
            except StopIteration:
                return True
            if spent >= _BUDGET and not callable(request):
                return False
            reply = yield request
            spent += min(monotonic() - started_at, _MAX_CHARGE)

    def finish(self) -> Task[None]:
        """Check the other runs, at a pace that leaves most of the CPU time to the program."""
        self._pause = _PAUSE
        return self._task

    def take_findings(self) -> list[Finding]:
        """Return the findings since the last call."""
        findings = []
        for (type_, file, line, _), group in sorted(self._groups.items()):
            problem = group.problem
            affected = logs.title(Address(type_, group.id))
            affected += f" and {group.count - 1} more" if group.count > 1 else ""
            text = f"{file}:{line}: {hide_passwords(problem.text)} (affects at least {affected})"
            findings.append(Finding(text, problem.advice, problem.blocks))
        self._groups = {}
        return findings

    def take_warnings(self) -> list[str]:
        """Return the `risk_warnings` for the runs since the last call."""
        warnings = risk_warnings(self._at_risk)
        self._at_risk.clear()
        return warnings

    def _read[T](self, query: Callable[..., Awaitable[T]], *arguments: object) -> Task[T | None]:
        """Return the result of a query, or None if the rows are damaged."""

        async def read() -> T | None:
            try:
                return await query(self._store, *arguments)
            except StoreFailure, UnreadableState:
                return None

        result: T | None = yield read
        return result

    def _check_all(self) -> Task[None]:
        samples: dict[str, list[bytes]] = {}
        for type_ in self._workflows:
            criteria = run_lists.RunFilter(type_, _STATES)
            if keys := (yield from self._read(run_lists.samples, criteria, RUNNING, _MAX_COHORTS)):
                samples[type_] = keys
        # The workflows take turns, so that one with many cohorts does not use up the budget.
        for start in range(0, _MAX_COHORTS, BATCH):
            for type_, keys in samples.items():
                yield from self._check(type_, keys[start : start + BATCH])
        cursors = {type_: (b"", set(keys)) for type_, keys in samples.items()}
        while cursors:
            after, sampled = cursors.pop(type_ := next(iter(cursors)))
            rows = yield from self._read(run_lists.of_type, type_, after, BATCH)
            if rows and type_ in self._workflows:
                keys = [row.key for row in rows if row.state in _STATES and row.key not in sampled]
                yield from self._check(type_, keys)
                cursors[type_] = rows[-1].key, sampled
            yield 0.0

    def _check(self, type: str, keys: Sequence[bytes]) -> Task[None]:
        if not keys or (workflow := self._workflows.get(type)) is None:
            return
        stored = yield from self._read(runs.find_runs, [(type, key) for key in keys])
        # After a rollback, a refactoring is no worse than the version that it replaces.
        equivalent = self._lineages[type].equivalent
        readers = deque(
            JournalReader(run.address, record)
            for run in stored or ()
            if (record := run.record) and record.state in _STATES
            if record.cancellation != FORCED and record.version != workflow.version.digest
            if not equivalent or record.version in equivalent
        )
        size = len(readers)
        while readers:
            ranges = [reader.rest for reader in islice(readers, size)]
            pages = yield from self._read(SqlStore.read_journals, ranges)
            if pages is None and size > 1:
                size //= 2
                continue
            # Only the last page can be incomplete, so one large journal is in memory at a time.
            batch: list[DryRun] = []
            for page, wanted in zip(pages or [()], ranges, strict=False):
                reader = readers.popleft()
                with suppress(UnreadableState):
                    reader.add(page)
                    if reader.rest.limit:
                        readers.appendleft(reader)
                        break
                    id_ = runs.id_of(wanted.key)
                    lineage = self._lineages[type]
                    batch.append(DryRun(workflow, id_, reader.record, reader.entries, lineage))
            yield from self._replay(type, batch)
            yield 0.0
        yield self._pause

    def _replay(self, type: str, batch: Sequence[DryRun]) -> Task[None]:
        if type not in self._workflows:
            return
        if self._is_offline:
            for run in batch:
                if type in self._workflows:
                    run.run_offline(_TIMEOUT)
                    self._count(type, run)
            return
        # A process is preempted, and can be killed if a body loops.
        exited = trio.Event()
        spawn(self._run_all, type, batch).at_exit(lambda _process: exited.set())
        while not exited.is_set():
            yield 0.0
            yield partial(_wait_briefly, exited)

    @preemptible_passthrough
    def _run_all(self, me: Process, type: str, batch: Sequence[DryRun]) -> Generator[Any, Any]:
        for run in batch:
            timer = scheduler.timers.start(monotonic() + _TIMEOUT, lambda _: me.interrupt(KILLED))
            try:
                yield from run.run(me)
            finally:
                scheduler.timers.cancel(timer)
                self._count(type, run)

    def _count(self, type: str, run: DryRun) -> None:
        self.runs += 1
        if run.is_at_risk:
            self._at_risk[type.removeprefix(TYPE_PREFIX)] += 1
        if not run.is_finished:
            del self._workflows[type]
        if (problem := run.problem) is not None:
            remedy, *_ = problem.advice.partition("(")
            group = self._groups.setdefault(
                (type, problem.file, problem.line, remedy), _Group(run.id, problem)
            )
            group.count += 1


async def _wait_briefly(event: trio.Event) -> None:
    with trio.move_on_after(_SLICE):
        await event.wait()
