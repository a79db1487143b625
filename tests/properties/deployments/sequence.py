"""One sequence: a program is edited, deployed, repaired and rolled back until all runs finish."""

import re
from collections import Counter
from random import Random
from typing import NamedTuple

from tests.properties.deployments.code import Source
from tests.properties.deployments.edits import Edit, Editor
from tests.properties.deployments.model import Build, Run
from tests.properties.deployments.program import (
    INFINITY,
    SECOND,
    Program,
    Statement,
    walk,
    with_stage,
)
from tests.properties.deployments.traffic import Traffic, stopped_runs

FAMILY_SIZE = 10
"""The number of consecutive seeds that share their first program and its stopped runs."""

# The number of different edits of one program in a family. Fewer need fewer compilations.
_VARIANTS = 4

_MAX_REPAIRS = 6

# The text that identifies each kind of help.
_HELP = {
    "another name": "another name",
    "keep the patch": r'keep `Workflow\.patched\("(\w+)"\)`',
    "deprecate_patch": r'`Workflow\.deprecate_patch\("(\w+)"\)`',
    "patched": r'`if Workflow\.patched\("NAME"\) do NEW else OLD end`',
    "accept_arguments": r"`Workflow\.accept_arguments\(fn -> … end\)`",
    "accept_duration": r"`Workflow\.accept_duration\((\d+|:infinity), fn -> … end\)`",
}

# The path of a run is in question, so the repair is to let it finish under an earlier build.
_AMBIGUOUS = {"keep the patch", "another name"}


class _Help(NamedTuple):
    """A printed repair: a key of `_HELP`, its patch or duration, and the operation at its line."""

    kind: str
    argument: str
    statement: Statement | None


def play(seed: int) -> Counter[str]:
    """Play a sequence, and return the counts of its events.

    The notes of a failure are its last edit, and a report with the sources and all actions.
    """
    sequence = _Sequence(seed)
    try:
        sequence.play()
    except Exception as failure:
        failure.add_note(f"last edit: {sequence.last_edit}")
        failure.add_note(sequence.report())
        raise
    finally:
        sequence.traffic.cluster.close()
    return sequence.counts


class _Sequence:
    def __init__(self, seed: int) -> None:
        self._family = seed // FAMILY_SIZE
        self._random = Random(seed)
        self._variant = seed % _VARIANTS
        self._builds: dict[Program, Build] = {}
        self._round = 0
        self.last_edit = "none"
        self.counts: Counter[str] = Counter()
        self.traffic = Traffic(self._random, self.counts)
        self._model = self.traffic.model

    def report(self) -> str:
        lines = []
        for program, build in self._builds.items():
            source = enumerate(Source(program).text.splitlines(), 1)
            lines += [f"\n{build} {build.versions}", *(f"{n:3} {line}" for n, line in source)]
        return "\n".join([*lines, "", *self.traffic.cluster.log])

    def _editor(self, purpose: str) -> Editor:
        return Editor(Random(f"{self._family} {self._variant} {self._round} {purpose}"))

    def _build(self, program: Program) -> Build:
        build = self._builds.setdefault(program, Build(f"v{len(self._builds)}", program))
        if build not in self._model.admitted:
            build.earlier = [*self._model.admitted]
        return build

    def play(self) -> None:
        random = self._random
        program = Editor(Random(self._family)).program()
        self._build(program)
        self.traffic.restore(stopped_runs(program, self._family))
        current = self._builds[program] = self._model.admitted[0]
        self._join(current)
        for number in range(random.choice((1, 1, 2, 3))):
            self._round = number
            edit = self._editor("edit").edit(current.program)
            self.counts[f"{'refactorings' if edit.is_refactoring else 'edits'}: {edit.kind}"] += 1
            self.last_edit = edit.kind
            self.traffic.note(f"edit of {current}: {edit.kind}")
            is_retirement = edit.kind.startswith(("deprecate", "remove a"))
            if is_retirement and random.random() < 0.3:
                self._finish_runs()
            current = self._upgrade(current, edit)
            if random.random() < (0.6 if is_retirement else 0.3) and len(self._model.admitted) > 1:
                old = random.choice([build for build in self._model.admitted if build != current])
                self._begin_deployment("rollback")
                self._join(old)
                self._complete_deployment()
                # The next edit usually continues from the newer source.
                current = old if random.random() < 0.3 else current
        self._finish_runs()
        self.counts["checks: finished runs"] += len(self._model.runs)

    # Deployments.

    def _begin_deployment(self, kind: str) -> None:
        is_rolling = self._random.random() < 0.5
        self.counts[f"deployments: {'rolling' if is_rolling else 'offline'} {kind}"] += 1
        self._keep_nodes(2 if is_rolling else 0)
        if not is_rolling:
            self.traffic.cluster.now += self._random.choice((0, 0, 1, 3)) * SECOND

    def _complete_deployment(self) -> None:
        self.traffic.work()
        if len(self.traffic.live) > 1 and self._random.random() < 0.8:
            self._keep_nodes(1)

    def _keep_nodes(self, count: int) -> None:
        while len(self.traffic.live) > count:
            self.traffic.leave(next(iter(self.traffic.live)))

    def _unblocked(self) -> list[Run]:
        return [run for run in self._model.unfinished() if run.status.state != "blocked"]

    def _join(self, build: Build, *, is_forced: bool = False) -> list[_Help]:
        """Start a node, check the verdict, and return the help of a refusal."""
        model = self._model
        earlier = [*model.admitted]
        doubtful = [run for run in self._unblocked() if not model.must_continue(build, run)]
        if refusal := self.traffic.join(build, is_forced=is_forced):
            assert build not in earlier, "a build that was admitted is refused"
            assert not is_forced, "a build is refused despite the override"
            assert doubtful, "a build that can continue all runs is refused"
            findings = re.findall(r"\* \S*main\.mpl:(\d+): .*\n +help: (.*)", refusal)
            assert findings, "a refusal has no help"
            helps = [self._read_help(build, int(line), text, doubtful) for line, text in findings]
            self.counts.update({f"refusals: {help_.kind}" for help_ in helps})
            return helps
        for run in () if is_forced else doubtful:
            is_known = build.meaning(run.workflow) in [b.meaning(run.workflow) for b in earlier]
            assert is_known or model.may_continue(build, run), (
                f"a new build starts although it cannot continue a run: {run.id}"
            )
        self.traffic.settle()
        return []

    def _upgrade(self, old: Build, edit: Edit) -> Build:
        """Deploy an edit of `old`, and return the build that runs afterwards."""
        new = self._build(edit.program)
        self._begin_deployment("upgrade")
        if edit.is_refactoring:
            # With this, the other checks permit neither a refusal nor a block.
            for run in self._model.unfinished():
                if self._model.must_continue(old, run):
                    assert self._model.must_continue(new, run), "the model doubts a refactoring"
        helps = self._join(new)
        if helps and self._random.random() < 0.35:
            self.counts["deployments: overridden refusal"] += 1
            self._join(new, is_forced=True)
            self._complete_deployment()
            if not (helps := self._check(new)) or self._random.random() < 0.4:
                return new
            self._begin_deployment("repair")
        if helps:
            new = self._repair(old, new, helps)
        self._complete_deployment()
        return new

    # Repairs.

    def _check(self, build: Build) -> list[_Help]:
        """Run `meshc workflows check`, check its verdict on each run, and return its help."""
        problems = self.traffic.cluster.check(Source(build.program).text)
        helps = []
        for run in self._model.unfinished():
            self.counts["checks: verdicts of the command"] += 1
            if problem := problems.get(run.id):
                self.traffic.note(f"check of {build}: {run.id}: {problem}")
                assert not self._model.must_continue(build, run), "the check reports a sound run"
                helps.append(self._read_help(build, problem.line, problem.advice, [run]))
            else:
                assert self._model.may_continue(build, run), f"the check misses a run: {run.id}"
        return helps

    def _read_help(self, build: Build, line: int, text: str, runs: list[Run]) -> _Help:
        statement = Source(build.program).statements[line]
        for kind, pattern in _HELP.items():
            if match := re.search(pattern, text):
                if kind.startswith("accept"):
                    assert any(self._has_only_changed(statement, build, run) for run in runs), (
                        f"the help accepts the entry of another operation: line {line}"
                    )
                return _Help(kind, "".join(match.groups()), statement)
        raise AssertionError(f"the help is unknown: {text}")

    def _has_only_changed(self, statement: Statement | None, build: Build, run: Run) -> bool:
        """Return whether a run mismatches at a statement that has not taken another's place."""
        for state in run.states:
            *passed, reached = self._model.replay(run, state, build).statements or [None]
            if reached == statement:
                writer = self._model.replay(run, state, state.last).statements[len(passed)]
                body = walk(state.last.program.body(run.workflow))
                if writer.site == statement.site or all(s.site != statement.site for s in body):
                    return True
        return False

    def _repair(self, old: Build, new: Build, helps: list[_Help]) -> Build:
        """Follow the help until a build starts, and return that build."""
        model = self._model
        suitable = [
            build
            for build in (old, *model.admitted)
            if all(model.must_continue(build, run) for run in model.unfinished())
        ]
        # An override or a rollback can put runs on conflicting paths, which no one build suits.
        has_conflict = not suitable
        old = suitable[0] if suitable else old
        for _ in range(_MAX_REPAIRS):
            kinds = {help_.kind for help_ in helps}
            program = self._follow(old.program, new.program, helps)
            if program == new.program:
                assert has_conflict or kinds & _AMBIGUOUS, f"the help changes nothing: {kinds}"
                break
            new = self._build(program)
            self.counts.update(f"repairs: {kind}" for kind in kinds)
            self.traffic.note(f"{new} follows the help")
            # The check at start-up ignores blocked runs.
            helps = self._check(new) if self.traffic.blocked() else []
            if not (helps := helps or self._join(new)):
                return new
            if has_conflict and not all(kind.startswith("accept") for kind in kinds):
                break
        else:
            raise AssertionError("the help does not lead to a build that starts")
        self.counts["repairs: let the runs finish"] += 1
        if not self.traffic.live:
            self._join(old)
        self._finish_runs()
        self._keep_nodes(1)
        self._join(new := self._build(new.program))
        return new

    def _follow(self, old: Program, new: Program, helps: list[_Help]) -> Program:
        """Return `new` with the edits of the help. Keeping a patch for a while needs none."""
        removed = {s.name for s in new.statements() if s.stage == "removed"}
        is_retirement = False
        result = new
        for kind, argument, statement in sorted(set(helps), key=lambda help_: help_[:2]):
            if kind.startswith("accept"):
                value = INFINITY if argument == ":infinity" else int(argument or 0)
                result = _accept(result, statement, value)
            elif kind == "deprecate_patch" and argument in removed:
                result = with_stage(result, argument, "deprecated")
                is_retirement = True
            elif kind in _AMBIGUOUS:
                return new
        if is_retirement or all(help_.kind.startswith("accept") for help_ in helps):
            return result
        # The old path also restores a patch that the edit has deleted.
        return self._editor(f"repair {len(self._builds)}").patch(old, new)

    def _finish_runs(self) -> None:
        """Finish all runs. For a blocked one, start the version that its error names."""
        traffic = self.traffic
        traffic.drain()
        while self._model.unfinished():
            build = [*traffic.live.values()][-1]
            blocked = traffic.blocked()[:1]
            assert blocked or traffic.cluster.hanging, "a run waits forever"
            for run in blocked:
                build = run.states[0].last
                assert build.versions[run.workflow] in run.status.error, "the error has no version"
                self.counts["repairs: start the named version"] += 1
            self._keep_nodes(self._random.randrange(2) if blocked else 0)
            self._join(build)
            traffic.drain()
            assert not any(run.status.state == "blocked" for run in blocked), (
                "the named version does not finish a blocked run"
            )


def _accept(program: Program, target: Statement, value: int) -> Program:
    def wrap(s: Statement) -> tuple[Statement]:
        is_target = (s.site, s.value) == (target.site, target.value) and value not in s.accepted
        return (s._replace(accepted=(*s.accepted, value)) if is_target else s,)

    return program.rewrite(wrap)
