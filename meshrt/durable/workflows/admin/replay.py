"""The replay of stored runs against the loaded build, for `meshc workflows check`.

An execution without an attempt performs no operation and never waits. The replay therefore needs
neither the scheduler nor the entity runtime, and so it cannot start anything or join the store.
"""

from collections import Counter
from collections.abc import AsyncGenerator, Collection, Mapping
from typing import Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface import admin as messages
from meshrt.durable.entities.interface.schemas import read_marks
from meshrt.durable.schema.versions import is_among
from meshrt.durable.store.pace import BATCH
from meshrt.durable.store.queries.message_table import MessageFilter, Pending
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import details, runs
from meshrt.durable.workflows.admin.dry_run import DryRun, Lineage, Problem
from meshrt.durable.workflows.admin.runs import StoredRun
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules.journal import PATCH, Entry, Operation
from meshrt.durable.workflows.rules.lifecycle import input_entry
from meshrt.durable.workflows.rules.named_schedule import SetSchedule
from meshrt.durable.workflows.rules.record import (
    FINISHED,
    FORCED,
    TYPE_PREFIX,
    Record,
    Start,
    split_signal_name,
)
from meshrt.durable.workflows.rules.requests import SignalRun, StartRun, decode_change
from meshrt.durable.workflows.storage.journals import JournalReader
from meshrt.durable.workflows.storage.schedule_list import read_page
from meshrt.process.offline import CpuTimeout, as_process, cpu_limit

_MAX_TIMEOUTS: Final = 3
"""The replays of one workflow that time out in `meshc workflows check`.

Limit (workflows, replays): The other runs of that workflow are reported as skipped.
"""


class Verdict(NamedTuple):
    """The problems of a run, or of a stored cast to it. `workflow` is the stored name."""

    workflow: str
    id: str
    problems: list[Problem]


class PatchStatus(NamedTuple):
    """A patch, and the number of runs that must finish before the next stage of its retirement."""

    workflow: str
    name: str
    deprecated: bool
    runs: int


class Checker:
    """A check of a store against the workflows that this OS process has loaded.

    Only the main thread may use it.

    Args:
        signals: The printed types of each signal whose name is a literal in the build.
        timeout: The seconds of CPU time that the replay of one run may take.

    Attributes:
        runs, casts: The numbers of the runs and the stored casts that have been checked.
        at_risk: The number of runs with `DryRun.is_at_risk`, by workflow.
    """

    def __init__(
        self, store: SqlStore, signals: Mapping[str, Collection[str]], timeout: float
    ) -> None:
        self._store = store
        self._signals = signals
        self._timeout = timeout
        self._timeouts: Counter[str] = Counter()
        self._obstacles: Counter[tuple[str, str]] = Counter()
        self._lineages: dict[str, Lineage] = {}
        self.runs = self.casts = 0
        self.at_risk: Counter[str] = Counter()

    async def verdicts(self) -> AsyncGenerator[Verdict]:
        """Check each named schedule, each stored start and signal, and each unfinished run."""
        marks = await read_marks(self._store)
        self._lineages = {w.name: Lineage(w, marks) for w in WORKFLOWS.values()}
        after = None
        while after != "":
            schedules, after = await read_page(self._store, "", after or "")
            for name, schedule in schedules.items():
                yield self._check_schedule(name, schedule.request)
        # The casts come first, so that the scan of the runs sees any that is handled in between.
        async for page in messages.scan(self._store, MessageFilter()):
            ids = [
                match.id
                for match in page
                if _is_declared(match.type) and match.handler in ("start", "signal")
            ]
            for start in range(0, len(ids), BATCH):
                for cast in await messages.read(self._store, ids[start : start + BATCH]):
                    self.casts += 1
                    workflow = cast.type.removeprefix(TYPE_PREFIX)
                    yield Verdict(workflow, runs.id_of(cast.key), self._check_cast(cast))
        async for unfinished in runs.scan(self._store, runs.Filter(statuses=runs.UNFINISHED)):
            for run in [run for run in unfinished if _is_declared(run.type)]:
                self.runs += 1
                yield Verdict(run.workflow, run.id, await self._check_advancing(run))

    def _check_schedule(self, name: str, schedule: SetSchedule) -> Verdict:
        """Check the start of a schedule's next run, which counts like a stored cast."""
        self.casts += 1
        run_id = f"{name}/…"
        if (workflow := WORKFLOWS.get(TYPE_PREFIX + schedule.workflow)) is None:
            problems = [_unknown_workflow(schedule.workflow)]
        else:
            problems = self._check_start(workflow, run_id, StartRun.from_term(schedule.start))
        return Verdict(schedule.workflow, run_id, problems)

    def _check_start(self, workflow: Workflow, id: str, start: StartRun) -> list[Problem]:
        record = Record("", Start(start.parameters, start.result_type, b"", 0))
        return self._replay(workflow, id, record, [input_entry(record, start.arguments, 0)])

    def _check_cast(self, cast: Pending) -> list[Problem]:
        if (workflow := WORKFLOWS.get(cast.type)) is None:
            return [_unknown_workflow(cast.type)]
        match decode_change(cast.handler, cast.arguments):
            case StartRun() as start:
                return self._check_start(workflow, runs.id_of(cast.key), start)
            case SignalRun() as signal:
                return self._check_signal(details.UnreadSignal(signal.name, signal.data))
        return [Problem(f"a stored `{cast.handler}` is damaged")]

    async def _check_advancing(self, run: StoredRun) -> list[Problem]:
        """Return the problems of a run, unless they only come from its changes since the read."""
        for _ in range(details.MAX_READS):
            if not (problems := await self._check_run(run)):
                return []
            latest = await runs.find_run(self._store, run.address)
            if latest is None or latest.state in FINISHED:
                return []
            if run.record is None or details.has_same_journal(run, latest):
                return problems
            run = latest
        return [Problem("the run restarts faster than its journal can be read. Try again")]

    async def _check_run(self, run: StoredRun) -> list[Problem]:
        if (workflow := WORKFLOWS.get(run.type)) is None:
            return [_unknown_workflow(run.type)]
        if (record := run.record) is None:
            return [Problem(run.error)]
        if record.cancellation == FORCED:
            return []
        reader = JournalReader(run.address, record)
        try:
            while reader.rest.limit:
                reader.add(await self._store.read_journal(*reader.rest))
        except UnreadableState as error:
            return [Problem(f"the journal cannot be read: {error}")]
        problems = self._replay(workflow, run.id, record, reader.entries)
        count = sum(count for _, count in record.signal_counts)
        for unread in await details.unread_signals(self._store, run.address, record, count):
            problems += self._check_signal(unread)
        return problems

    def _check_signal(self, unread: details.UnreadSignal) -> list[Problem]:
        text, type_ = split_signal_name(unread.name)
        subject = f"the unread signal `{text}`"
        if type_ not in (types := self._signals.get(text, [type_])):
            declared = " or ".join(sorted(types))
            return [Problem(f"{subject} has the type {type_}, but this build has {declared}")]
        if unread.data is None:
            return [Problem(f"{subject} is damaged")]
        try:
            # The keys of a map run the build's `impl Hash`.
            with as_process(), cpu_limit(self._timeout):
                decode_term(unread.data)
        except (UnreadableState, CpuTimeout) as error:
            return [Problem(f"{subject} cannot be read: {error}")]
        return []

    def _replay(
        self, workflow: Workflow, id: str, record: Record, entries: list[Entry]
    ) -> list[Problem]:
        if self._timeouts[workflow.name] >= _MAX_TIMEOUTS:
            return [Problem(f"the replay was skipped, because {_MAX_TIMEOUTS} others timed out")]
        run = DryRun(workflow, id, record, entries, self._lineages[workflow.name])
        run.run_offline(self._timeout)
        if not run.is_finished:
            self._timeouts[workflow.name] += 1
        if run.is_at_risk:
            self.at_risk[workflow.name] += 1
        build = workflow.version
        marked = [
            e.operation.name for e in entries if e.operation == Operation(PATCH, e.operation.name)
        ]
        for patch in sorted({*build.patches, *build.deprecated}):
            names = run.old_paths if patch in build.patches else marked
            if run.problem or any(is_among(name, [patch]) for name in names):
                self._obstacles[workflow.name, patch] += 1
        return [run.problem] if run.problem else []

    def patches(self) -> list[PatchStatus]:
        """Return the status of each patch of the build, after all `verdicts`."""
        return [
            PatchStatus(w.name, name, name not in w.version.patches, self._obstacles[w.name, name])
            for w in WORKFLOWS.values()
            for name in sorted({*w.version.patches, *w.version.deprecated})
        ]


def _is_declared(type: str) -> bool:
    """Return whether an entity type is that of a `@workflow`. Clustered work has no body."""
    return type.startswith(TYPE_PREFIX) and not type.startswith(f"{TYPE_PREFIX}@")


def _unknown_workflow(type: str) -> Problem:
    name = type.removeprefix(TYPE_PREFIX)
    advice = (
        f'if it was renamed, keep its name with `@stored("{name}")`. Otherwise keep it until its '
        "runs have finished, or cancel them first. Also remove its schedules"
    )
    return Problem(f"this build has no workflow {name}", advice=advice)
