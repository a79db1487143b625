"""The admission of new versions of workflows, which must be able to replay the unfinished runs.

The admitted versions are numbered marks in the records of the schemas, so they cost no further
statement. A version with the outline of the deployed one replays only the runs of that one. If a
top-level `let` has started the runtime, the admission is repeated when all `let`s have their
values.
"""

from collections.abc import Callable, Sequence
from typing import Final

from meshrt.durable.entities.interface.runtime import BuildRefused, Task
from meshrt.durable.schema.versions import ADMITTED, DEPLOYED, admitted_versions
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules.journal import CORRECT_PANIC
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.system.loading.loader import EVALUATING_LETS
from meshrt.system.settings import SCHEMA_CHECK
from meshrt.system.wall_clock import wall_clock
lazy from meshrt.durable.schema.evidence import Evidence
lazy from meshrt.durable.workflows.admin.build_check import BuildCheck

__mesh_preload__ = ("meshrt.durable.schema.evidence", "meshrt.durable.workflows.admin.build_check")

# The kind of the mark for the last admission of a workflow. If that had no `cron:`, `detail` is its
# time in milliseconds.
_UNSCHEDULED: Final = "unscheduled"

UNSCHEDULED_AT: Final[dict[str, int]] = per_run({})
"""The start of this build or the previous one, for each workflow that it does not schedule."""


def new_workflows(marks: Sequence[Evidence]) -> list[Workflow]:
    """Return the loaded workflows whose versions the store with these marks has never admitted."""
    return [
        workflow
        for workflow in [*WORKFLOWS.values()]
        if workflow.version.digest not in ("", *admitted_versions(marks, workflow.name))
    ]


class ReplayCheck:
    """The `CodeCheck` of workflows. It reads nothing for a version that was once admitted."""

    def __init__(self, store: SqlStore, log: Callable[[str], None]) -> None:
        self._store = store
        self._log = log
        # A `let` may wait for this admission, and a body that reads a later one would panic. The
        # driver repeats the admission before it executes any run.
        self._is_provisional = bool(EVALUATING_LETS)
        self._checked: list[Workflow] = []
        self.code: object = self._is_provisional, new_workflows(())
        self.rest: Task[None] | None = None

    def run(self, marks: Sequence[Evidence], *, only_warns: bool) -> Task[list[Evidence]]:
        workflows = new_workflows(marks)
        if any(workflow not in self._checked for workflow in workflows):
            self._checked = workflows
            yield from self._check(marks, only_warns)
        now = str(wall_clock.now())
        current = [
            Evidence(kind, w.name, detail)
            for w in new_workflows(())
            for kind, detail in [
                (DEPLOYED, w.version.digest),
                (_UNSCHEDULED, "" if w.cron else now),
            ]
        ]
        previous = {(m.kind, m.name): m for m in marks if m.kind in (DEPLOYED, _UNSCHEDULED)}
        for mark in *previous.values(), *current:
            if mark.kind == _UNSCHEDULED and mark.detail.isdecimal():
                UNSCHEDULED_AT[mark.name] = int(mark.detail)
        if self._is_provisional:
            return [*previous.values()]
        number = sum(mark.kind == ADMITTED for mark in marks)
        return [
            Evidence(ADMITTED, workflow.name, f"{number} {workflow.version.to_json()}")
            for workflow in workflows
        ] + current

    def _check(self, marks: Sequence[Evidence], only_warns: bool) -> Task[None]:
        check = BuildCheck(self._store, self._checked, marks)
        is_complete = yield from check.begin()
        while scheduler.exiting:
            # The shutdown has killed the replays, so the version must stay unadmitted.
            yield 1.0
        findings = [
            finding
            for finding in check.take_findings()
            if not (self._is_provisional and finding.advice == CORRECT_PANIC)
        ]
        if findings and not only_warns:
            harm = "block" if any(finding.blocks for finding in findings) else "change"
            lines = [
                f"this build cannot start, because it would {harm} runs in {self._store.name}:",
                *(f"  * {finding.text}\n    help: {finding.advice}" for finding in findings),
                "`meshc workflows check` lists the runs. You can also let the previous build "
                "finish or cancel them.",
                f"{SCHEMA_CHECK}=warn starts this build anyway. A run is then blocked while no "
                "running build can replay it. Use it if the runs belong to a build that you have "
                "rolled back, because no edit may then suit all runs.",
            ]
            raise BuildRefused("\n".join(lines))
        for finding in findings:
            harm = "cannot replay all" if finding.blocks else "changes"
            self._log(f"this build starts although it {harm} runs: {finding.text}")
        for warning in () if self._is_provisional else check.take_warnings():
            self._log(warning)
        if not (is_complete or self._is_provisional):
            self.rest = self._finish(check)

    def _finish(self, check: BuildCheck) -> Task[None]:
        self._log(f"this build has replayed {check.runs} runs, and checks the others as it runs")
        yield from check.finish()
        if scheduler.exiting:
            return
        for finding in check.take_findings():
            harm = "cannot replay all" if finding.blocks else "changes"
            self._log(f"this build {harm} runs: {finding.text}. Help: {finding.advice}")
        for warning in check.take_warnings():
            self._log(warning)
        self._log(f"this build has finished its check of {check.runs} runs")
