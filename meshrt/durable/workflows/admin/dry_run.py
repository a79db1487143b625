"""Dry runs: the replay of one stored run against the loaded build, without any effect."""

from collections.abc import Generator, Mapping, Sequence
from functools import cache, partial
from itertools import dropwhile
from typing import Any, Final, NamedTuple

from meshrt.durable.schema.evidence import Evidence
from meshrt.durable.schema.versions import (
    DEPLOYED,
    JOIN_PATCHES,
    KEEP_COMPENSATION,
    admitted_versions,
    is_among,
    patch_history,
)
from meshrt.durable.workflows.engine.execution import Execution, source_of
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.journal import CORRECT_PANIC, Entry, Mismatch
from meshrt.durable.workflows.rules.record import Record
from meshrt.process.core.process import Process
from meshrt.process.offline import CpuTimeout, as_process, cpu_limit
from meshrt.values.preemption_marks import preemptible_passthrough

_LOOPS: Final = "the body may loop forever"
_CORRECT_LOOP: Final = "correct the loop, or move a long computation into a step"
_ROLLED_BACK: Final = (
    ". The run belongs to a build that was rolled back, so its old code is that build's. "
    "Keep that build's patches and accepted changes"
)


class Problem(NamedTuple):
    """A reason why a run cannot continue. `file` is "" if no line of the build is the cause.

    Unless it `blocks`, the build can replay the run, but would then contradict the run's past.
    """

    text: str
    file: str = ""
    line: int = 0
    advice: str = ""
    blocks: bool = True


def risk_warnings(counts: Mapping[str, int]) -> list[str]:
    """Return a warning for each workflow, from its number of runs with `DryRun.is_at_risk`."""
    return [
        f"{count} unfinished {'run' if count == 1 else 'runs'} of {name} can continue with its "
        "changed body. Check that no changed operation must agree with one that a run has already "
        "made, as a refund does with a charge. Otherwise put both under one patch name. "
        "`meshc compat OLD NEW` lists the changes"
        for name, count in sorted(counts.items())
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
        self._build = workflow.version

    def changes_compensations(self, digest: str) -> bool:
        """Return whether the build lacks a compensation of a version, and of each later one."""
        since = [*dropwhile(digest.__ne__, self.versions)] or [*self.versions]
        return bool(since) and not any(
            self._build.keeps_compensations(self.versions[other]) for other in since
        )

    def split_patches(self, results: Mapping[str, bool]) -> tuple[str, str] | None:
        """Return two new patches, if a run took the old path of one and has not met the other."""
        build = self._build
        added = {*build.effective}.difference(*(v.patches for v in self.versions.values()))
        for first, others in zip(build.patches, build.companions, strict=False):
            if first in added and any(is_among(n, [first]) and not results[n] for n in results):
                for second in others:
                    if second in added and not any(is_among(n, [second]) for n in results):
                        return first, second
        return None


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
        self._lineage = lineage
        self._version = record.version
        self._old = lineage.versions.get(record.version)
        self._note = _ROLLED_BACK if record.version in lineage.rolled_back else ""
        history = lineage.patch_history(record.version)
        self._execution = Execution(workflow, id, record, entries, None, history)
        self._is_edited = history.is_edited
        # A run that has done nothing has nothing to undo.
        has_past = record.position > 1 or record.binding_operation is not None
        self._has_compensations = record.has_compensations and has_past
        self.old_paths: list[str] = []
        self.is_at_risk = False
        self.id = id
        code = workflow.function.__code__
        self._place = code.co_filename, code.co_firstlineno
        self.problem: Problem | None = Problem(_LOOPS, *self._place, _CORRECT_LOOP)
        self.is_finished = False

    @preemptible_passthrough
    def run(self, me: Process) -> Generator[Any, Any]:
        """Replay the run in a process."""
        workflow = self._workflow
        try:
            yield from self._execution.run(me)
            self.problem = self._contradiction()
            patches = self._execution.patches
            self.old_paths = [name for name, is_new in patches.items() if not is_new]
            if (old := self._old) is not None and self._is_edited and not self.problem:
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

    def _contradiction(self) -> Problem | None:
        """Return the reason why the run's next operations may not agree with its past ones."""
        if split := self._lineage.split_patches(self._execution.patches):
            first, second = split
            text = (
                f"this build adds two patches, and the run would take the old path of `{first}` "
                f"and the new path of `{second}`"
            )
            return Problem(text, *self._place, JOIN_PATCHES.format(first), blocks=False)
        if self._has_compensations and self._lineage.changes_compensations(self._version):
            text = (
                "this build changes or removes a compensation, so the run may undo something else "
                "than it has done"
            )
            return Problem(text, *self._place, KEEP_COMPENSATION, blocks=False)
        return None

    def run_offline(self, timeout: float) -> None:
        """Replay the run in the main thread of a command, within `timeout` seconds of CPU time."""
        try:
            with as_process() as me, cpu_limit(timeout):
                for _ in self.run(me):
                    pass
        except CpuTimeout as error:
            place = source_of(error, self._workflow)
            self.problem = Problem(f"{_LOOPS}: {error}", *place, _CORRECT_LOOP)
