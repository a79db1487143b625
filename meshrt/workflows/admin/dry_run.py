"""Dry runs: the replay of one stored run against the loaded build, without any effect."""

from __future__ import annotations

from collections.abc import Generator, Mapping, Sequence
from functools import cache, partial
from itertools import dropwhile
from typing import Any, Final, NamedTuple

from meshrt.process.core.process import Process
from meshrt.process.offline import CpuTimeout, as_process, cpu_limit
from meshrt.schema.evidence import Evidence
from meshrt.schema.versions import DEPLOYED, admitted_versions, is_among, patch_history
from meshrt.values.preemption_marks import preemptible_passthrough
from meshrt.workflows.execution import Execution, source_of
from meshrt.workflows.registry import Workflow
from meshrt.workflows.rules.journal import CORRECT_PANIC, Entry, Mismatch
from meshrt.workflows.rules.record import Record

_LOOPS: Final = "the body may loop forever"
_CORRECT_LOOP: Final = "correct the loop, or move a long computation into a step"
_ROLLED_BACK: Final = (
    ". The run belongs to a build that was rolled back, so its old code is that build's. "
    "Keep that build's patches and accepted changes"
)
_UNVERSIONED: Final = (
    ". Mesh 0.3.0 advanced the run last, so the edit may be an earlier one. First read "
    '"Edited workflows" in docs/how-to/upgrading.md'
)


class Problem(NamedTuple):
    """A reason why a run cannot continue. `file` is "" if no line of the build is the cause."""

    text: str
    file: str = ""
    line: int = 0
    advice: str = ""


def risk_warnings(counts: Mapping[str, int]) -> list[str]:
    """Return a warning for each workflow, from its number of runs with `DryRun.is_at_risk`."""
    return [
        f"{count} unfinished {'run' if count == 1 else 'runs'} of {name} may continue with changed "
        "compensations, or with only a part of a patched change. If a later operation must agree "
        "with an earlier one, as a refund does with a charge, put both under one patch name. "
        "`meshc compat OLD NEW` lists the changes"
        for name, count in sorted(counts.items())
        if count
    ]


class Lineage:
    """The versions of a loaded workflow that the store with `marks` has admitted.

    Attributes:
        equivalent: The digests of the versions of which the loaded one is a refactoring. It is
            empty unless the last node has started with one of them.
        rolled_back: The digests of the versions that are newer than that of the last node.
    """

    def __init__(self, workflow: Workflow, marks: Sequence[Evidence]) -> None:
        self.versions = admitted_versions(marks, workflow.name)
        self.patch_history = cache(partial(patch_history, self.versions, workflow.version))
        deployed = [m.detail for m in marks if (m.kind, m.name) == (DEPLOYED, workflow.name)]
        same = {v.digest for v in self.versions.values() if workflow.version.is_refactoring_of(v)}
        self.equivalent = same if same.intersection(deployed[-1:]) else set()
        self.rolled_back = [*dropwhile(lambda digest: digest not in deployed[-1:], self.versions)][
            1:
        ]


class DryRun:
    """The replay of the journal `entries`.

    Attributes:
        problem: The reason why the build cannot continue the run, or None.
        is_finished: Whether the replay has reached the end of the journal, or a mismatch.
        old_paths: The patches whose old path the run has taken.
        is_at_risk: Whether the run continues with changed operations that may have to agree with
            its past ones. A journal has no future operations, so this is only a suspicion.
    """

    def __init__(
        self,
        workflow: Workflow,
        id: str,
        record: Record,
        entries: Sequence[Entry],
        lineage: Lineage,
    ) -> None:
        self._workflow = workflow
        self._old = lineage.versions.get(record.version)
        has_advanced = record.operation or len(entries) > 1
        self._note = _UNVERSIONED if has_advanced and not record.version else ""
        if record.version in lineage.rolled_back:
            self._note = _ROLLED_BACK
        history = lineage.patch_history(record.version)
        self._execution = Execution(workflow, id, record, entries, None, history)
        self._is_edited = history.is_edited
        self._has_compensations = record.has_compensations
        self.old_paths: list[str] = []
        self.is_at_risk = False
        self.id = id
        code = workflow.function.__code__
        place = code.co_filename, code.co_firstlineno
        self.problem: Problem | None = Problem(_LOOPS, *place, _CORRECT_LOOP)
        self.is_finished = False

    @preemptible_passthrough
    def run(self, me: Process) -> Generator[Any, Any, None]:
        """Replay the run in a process."""
        workflow = self._workflow
        try:
            yield from self._execution.run(me)
            self.problem = None
            patches = self._execution.patches
            self.old_paths = [name for name, is_new in patches.items() if not is_new]
            if (old := self._old) is not None and self._is_edited:
                is_patched = any(not is_among(name, old.patches) for name in self.old_paths)
                self.is_at_risk = self._has_compensations or is_patched
        except Mismatch as mismatch:
            is_small = self._old is not None and workflow.version.may_accept(
                self._old, may_compensate=workflow.may_compensate
            )
            advice = (is_small and mismatch.shortcut) or mismatch.advice
            advice += self._note if advice != CORRECT_PANIC else ""
            self.problem = Problem(str(mismatch), *source_of(mismatch, workflow), advice)
        self.is_finished = True

    def run_offline(self, timeout: float) -> None:
        """Replay the run in the main thread of a command, within `timeout` seconds of CPU time."""
        try:
            with as_process() as me, cpu_limit(timeout):
                for _ in self.run(me):
                    pass
        except CpuTimeout as error:
            place = source_of(error, self._workflow)
            self.problem = Problem(f"{_LOOPS}: {error}", *place, _CORRECT_LOOP)
