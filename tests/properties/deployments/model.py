"""The permitted behaviour of runs. It uses no code of the compiler or the runtime.

A build may continue a run only if it could have written the run's history:

* It performs the same operations with the same arguments and durations, unless it accepts others.
* It reaches each patch whose new path the run has taken while the patch was active.
* It takes no old path that the build which last advanced the run had retired.
* It takes the new path of a patch that the run has passed without an entry only if the build which
  advanced the run had that path.

Such a build also *must* continue the run, unless the past of a patch leaves a doubt about the path.

The test does not see which node performs a wait. The model therefore keeps all states of a run that
explain the observations so far, and fails when none is left.
"""

from collections.abc import Generator, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from tests.properties.deployments.program import (
    INFINITY,
    WAITS,
    Block,
    Program,
    Statement,
    child_id,
    rewrite,
    stages,
)

HANGS = -1
"""The outcome of a step that does not return. The outcome 0 is `None`."""


@dataclass(eq=False)
class Build:
    """A program in a sequence.

    Attributes:
        versions: The label that the runtime has for each workflow.
        earlier: The builds that the store had admitted before this one.
    """

    name: str
    program: Program
    versions: dict[str, str] = field(default_factory=dict)
    earlier: Sequence[Build] = ()

    def __repr__(self) -> str:
        return self.name

    def meaning(self, workflow: str, *, is_newest: bool = False) -> Block:
        """Return a body without all that a refactoring or the second stage of a patch changes.

        With `is_newest`, active patches have only their new paths as well.
        """

        def strip(s: Statement) -> Block:
            is_retired = s.kind == "patch" and (is_newest or s.stage != "active")
            return s.first if is_retired else (s._replace(site=0, style=frozenset(), accepted=()),)

        return rewrite(self.program.body(workflow), strip)

    def stage(self, workflow: str, patch: str) -> str | None:
        return stages(self.program.body(workflow)).get(patch)


class Status(NamedTuple):
    """The observed state of a run. `due` is the deadline of its wait."""

    state: str
    due: int
    result: int | None
    version: str
    error: str


_UNOBSERVED = Status("new", 0, None, "", "")


class Effect(NamedTuple):
    """An observed attempt of a step."""

    build: Build
    step: str
    argument: int
    outcome: int


class Signal(NamedTuple):
    name: str
    value: int
    sent: int


class Event(NamedTuple):
    """An operation, a patch with its stage as the `kind`, or the `end` of a body.

    `value` is the argument or the duration. The `outcome` of a pending operation is None.
    """

    kind: str
    name: str = ""
    value: int = 0
    outcome: int | None = None

    def __str__(self) -> str:
        return " ".join(str(part) for part in self[:3] if part)


class State(NamedTuple):
    """A possible state of a run.

    Attributes:
        rounds: The remaining tail calls, or -1 if the run has finished.
        history: The events since the last tail call.
        since, first_due: The start of the pending operation, and its deadline at that time.
        last: The build that has advanced the run last.
        received: The signals that the run has received.
        children: The ids of the runs that it has started.
        belated: The patches whose new path it has taken before they were added.
    """

    rounds: int
    history: tuple[Event, ...] = ()
    since: int = 0
    first_due: int = 0
    last: Build | None = None
    received: frozenset[Signal] = frozenset()
    children: frozenset[str] = frozenset()
    belated: frozenset[str] = frozenset()

    @property
    def pending(self) -> Event | None:
        return self.history[-1] if self.history and self.history[-1].outcome is None else None

    @property
    def due(self) -> int:
        return min(self.since + self.history[-1].value, INFINITY)


class Replay(NamedTuple):
    """The comparison of a build with a history.

    Attributes:
        objection: The reason why the build may not continue the run, or "".
        is_certain: Whether it must continue the run.
        events: The patches that it reaches after the history, and its next or pending operation.
        statements: The statement of each operation that it has reached.
        belated: The `State.belated` if the build continues the run.
    """

    objection: str
    is_certain: bool
    events: Sequence[Event]
    statements: Sequence[Statement]
    belated: frozenset[str] = frozenset()


@dataclass
class Run:
    """A run. `effects` has those that the model has not explained yet."""

    id: str
    workflow: str
    argument: int
    states: list[State]
    signals: list[Signal] = field(default_factory=list)
    effects: list[Effect] = field(default_factory=list)
    status: Status = _UNOBSERVED


def _interpret(
    block: Block, id: str, rounds: int, x: int
) -> Generator[tuple[Event, Statement], int]:
    """Yield the events of a block whose variable is `x`, and receive their outcomes."""
    for s in block:
        if s.kind == "loop":
            for index in range(s.value):
                yield from _interpret(s.first, id, rounds, index)
        elif s.kind == "patch":
            is_new = yield Event(s.stage, s.name), s
            yield from _interpret(s.first if is_new else s.second, id, rounds, x)
        else:
            name = s.name
            if s.kind in ("start", "await"):
                name = child_id(id, name, rounds, x)
                yield Event("start", name), s
            if s.kind != "start":
                outcome = yield Event(s.kind, name, s.value + x * (s.kind == "step")), s
                yield from _interpret(s.first if outcome else s.second, id, rounds, outcome or x)


class _Objection(Exception):
    pass


class _Replayer:
    """The computation of one `Replay`."""

    def __init__(self, admitted: Sequence[Build], run: Run, state: State, build: Build) -> None:
        self._belated = state.belated
        self._passed: set[str] = set()
        self._admitted = admitted
        self._workflow = run.workflow
        self._build = build
        self._last = state.last
        self._rest = [*state.history]
        self._paths: dict[str, bool] = {}
        self._is_certain = True
        self._events: list[Event] = []
        self._body = _interpret(
            build.program.body(run.workflow), run.id, state.rounds, run.argument
        )

    def replay(self) -> Replay:
        statements = []
        outcome = None
        try:
            while True:
                try:
                    event, statement = self._body.send(outcome)
                except StopIteration:
                    event, statement = Event("end"), Statement(0, "loop")
                if statement.kind == "patch":
                    outcome = self._takes_new_path(event)
                    continue
                statements.append(statement)
                if (outcome := self._outcome(event, statement)) is None:
                    events = [*self._events, event]
                    return Replay("", self._is_certain, events, statements, frozenset(self._passed))
        except _Objection as objection:
            return Replay(str(objection), False, (), statements)

    def _outcome(self, event: Event, statement: Statement) -> int | None:
        while self._rest and self._rest[0].kind == "deprecated":
            self._pass_over(self._rest[0])
            del self._rest[0]
        if not self._rest:
            return None
        recorded = self._rest.pop(0)
        details = f"`{event}` instead of `{recorded}`"
        if recorded.kind == "active":
            raise _Objection(f"lacks a patch: {details}")
        if recorded[:2] != event[:2]:
            raise _Objection(f"has another operation: {details}")
        if event.kind in WAITS and recorded.value not in (event.value, *statement.accepted):
            raise _Objection(f"has another wait: {details}")
        if recorded.value != event.value and not statement.accepted:
            raise _Objection(f"has other arguments: {details}")
        return recorded.outcome

    def _pass_over(self, marker: Event) -> None:
        has_retired = self._has_retired(self._build, marker.name)
        if has_retired is False:
            raise _Objection(f"may have a retired path: `{marker}`")
        self._is_certain &= bool(has_retired) and self._follows_deprecation(
            self._build, marker.name
        )

    def _takes_new_path(self, event: Event) -> bool:
        if event.kind == "removed":
            return True
        if event.name not in self._paths:
            self._paths[event.name] = self._choose_path(event)
        if event.kind == "deprecated" and not self._paths[event.name]:
            raise _Objection(f"lacks the old path: `{event}`")
        return self._paths[event.name]

    def _choose_path(self, event: Event) -> bool:
        if not self._rest:
            self._events.append(event._replace(outcome=1))
            return True
        for index, recorded in enumerate(self._rest):
            if recorded.name == event.name:
                for marker in self._rest[:index]:
                    self._pass_over(marker)
                del self._rest[index]
                return True
            if recorded.kind != "deprecated":
                break
        if event.name in self._belated:
            self._passed.add(event.name)
            return True
        has_retired = self._has_retired(self._last, event.name)
        if has_retired is None:
            self._is_certain = False
            return event.kind == "deprecated"
        if has_retired and event.kind == "active":
            raise _Objection(f"takes a retired path: {self._last} had retired `{event.name}`")
        if has_retired:
            self._is_certain &= self._follows_deprecation(self._last, event.name)
        return has_retired

    def _follows_deprecation(self, build: Build, patch: str) -> bool:
        """Return whether the first stage was deployed. Otherwise a removal may be a reversal."""
        first = self._twins(build)[0]
        return any(
            b.stage(self._workflow, patch) == "deprecated" for b in (*first.earlier, first, build)
        )

    def _twins(self, build: Build) -> list[Build]:
        meaning = build.meaning(self._workflow)
        return [b for b in (*self._admitted, self._build) if b.meaning(self._workflow) == meaning]

    def _has_retired(self, build: Build, patch: str) -> bool | None:
        """Return whether the author of a build has kept only the new path. None means a doubt.

        There is a doubt if a build has lost the whole patch, and if the same code was deployed
        both without the patch and as its new path.
        """
        workflow = self._workflow
        if (stage := build.stage(workflow, patch)) in ("active", "deprecated"):
            return stage == "deprecated"
        facts = {twin.stage(workflow, patch) is not None for twin in self._twins(build)}
        facts.add(any(other.stage(workflow, patch) for other in build.earlier))
        return facts.pop() if len(facts) == 1 else None


class Model:
    """The runs of a store.

    Attributes:
        admitted: The builds that have started, in order.
    """

    def __init__(self) -> None:
        self.runs: dict[str, Run] = {}
        self.admitted: list[Build] = []
        self._replays: dict[object, list[Replay]] = {}

    def unfinished(self) -> list[Run]:
        return [run for run in self.runs.values() if run.status.state != "completed"]

    def replays(self, run: Run, state: State, build: Build) -> list[Replay]:
        """Return the possible replays. The runtime need not recognize a belated patch."""
        key = run.id, state, build, len(self.admitted)
        if key not in self._replays:
            belated = state.belated | self._belated_patches(run.workflow, state.last, build)
            states = dict.fromkeys([state, state._replace(belated=belated)])
            self._replays[key] = [_Replayer(self.admitted, run, s, build).replay() for s in states]
        return self._replays[key]

    def replay(self, run: Run, state: State, build: Build) -> Replay:
        """Return a replay that has an objection, or is certain, only if all possible ones agree."""
        replays = self.replays(run, state, build)
        best = min(replays, key=lambda replay: bool(replay.objection))
        return best._replace(is_certain=all(replay.is_certain for replay in replays))

    def _belated_patches(self, workflow: str, last: Build | None, build: Build) -> set[str]:
        """Return the patches that were added to the code of `last` with only their old paths."""
        if last is None:
            return set()
        # The runtime cannot distinguish builds with the same code.
        twins = (b for b in self.admitted if b.meaning(workflow) == last.meaning(workflow))
        first = next(twins, last)
        earlier = {n for b in (*first.earlier, first) for n in stages(b.program.body(workflow))}
        return {
            name
            for other in (*self.admitted, build)
            if other.meaning(workflow, is_newest=True) == last.meaning(workflow, is_newest=True)
            for name in stages(other.program.body(workflow)).keys() - earlier
        }

    def may_continue(self, build: Build, run: Run) -> bool:
        return any(not self.replay(run, state, build).objection for state in run.states)

    def must_continue(self, build: Build, run: Run) -> bool:
        return all(self.replay(run, state, build).is_certain for state in run.states)

    def observe(
        self,
        now: int,
        statuses: dict[str, Status],
        effects: Sequence[tuple[str, Effect]],
        acting: Sequence[Build],
        live: Sequence[Build],
    ) -> None:
        """Check the runs of a cluster that has done all its work for the time `now`.

        The builds `acting` have run since the last observation, and `live` still run.
        """
        assert self.runs.keys() <= statuses.keys(), "a run is lost"
        for id_ in sorted(statuses.keys() - self.runs.keys()):
            self.runs[id_] = Run(id_, "child", int(id_.rpartition("-")[2]), [State(0)])
        for id_, effect in effects:
            self.runs[id_].effects.append(effect)
        moment = _Moment(self, now, statuses, acting, live)
        for run in self.runs.values():
            if run.status.state != "completed" or run.effects or run.status != statuses[run.id]:
                run.states = moment.explain(run)
        for run in self.runs.values():
            run.status = statuses[run.id]
            run.effects = []


class _Moment(NamedTuple):
    """The arguments of `Model.observe`."""

    model: Model
    now: int
    statuses: dict[str, Status]
    acting: Sequence[Build]
    live: Sequence[Build]

    def explain(self, run: Run) -> list[State]:
        """Return the states that the run can reach with its effects, and in which it may rest."""
        reached = [(state, 0) for state in run.states]
        objections = []
        for state, count in reached:
            for build in self.acting if state.rounds >= 0 else ():
                for replay in self.model.replays(run, state, build):
                    if replay.objection:
                        objections.append(replay.objection)
                        continue
                    following = self._advance(run, self._reach(state, build, replay), count)
                    reached += [item for item in following if item not in reached]
        states = [s for s, count in reached if count == len(run.effects) and self._rests(run, s)]
        if not states:
            problem = "a run deviates from the model"
            if objections and len(self.acting) == 1:
                problem = f"a run continues under a build that {objections[0]}"
            raise AssertionError(
                f"{problem}\n"
                f"At {self.now}, {self.acting} took {run.id} to {self.statuses[run.id]}\n"
                f"effects: {run.effects}\nsignals: {run.signals}\nstates before: {run.states}\n"
                f"objections: {objections}"
            )
        return states

    def _reach(self, state: State, build: Build, replay: Replay) -> State:
        """Return the state in which the build's next operation is pending."""
        state = state._replace(belated=replay.belated)
        if state.pending:
            return state._replace(history=(*state.history[:-1], *replay.events), last=build)
        state = state._replace(history=(*state.history, *replay.events), since=self.now, last=build)
        return state._replace(first_due=state.due)

    def _advance(self, run: Run, state: State, count: int) -> Iterator[tuple[State, int]]:
        """Yield the results of the pending operation, with the number of explained effects."""
        *past, event = state.history

        def passed(outcome: int, **fields: object) -> State:
            return state._replace(history=(*past, event._replace(outcome=outcome)), **fields)

        if event.kind == "end":
            yield state._replace(rounds=state.rounds - 1, history=(), belated=frozenset()), count
            return
        yield state, count
        if event.kind == "start":
            yield passed(0, children=state.children | {event.name}), count
        elif event.kind == "step":
            for effect in run.effects[count : count + 1]:
                if effect[:3] == (state.last, event.name, event.value):
                    yield state if effect.outcome == HANGS else passed(effect.outcome), count + 1
        else:
            may_time_out = self.now >= state.due
            if signal := self._next_signal(run, state):
                may_time_out &= signal.sent >= state.due
                if signal.sent < max(state.due, state.first_due):
                    yield passed(signal.value, received=state.received | {signal}), count
            elif result := self._result_of_child(event):
                # A child that finishes at the deadline may be too late.
                may_time_out &= self.model.runs[event.name].status.result is None
                yield passed(result), count
            if may_time_out:
                yield passed(0), count

    def _next_signal(self, run: Run, state: State) -> Signal | None:
        unread = (signal for signal in run.signals if signal not in state.received)
        return next((signal for signal in unread if signal.name == state.pending.name), None)

    def _result_of_child(self, event: Event) -> int | None:
        return self.statuses[event.name].result if event.name in self.statuses else None

    def _rests(self, run: Run, state: State) -> bool:
        """Return whether a state agrees with the run's status, and has no work that is due."""
        status = self.statuses[run.id]
        if state.rounds < 0:
            is_plausible = (status.state, status.result) == ("completed", run.argument + 1)
        else:
            is_plausible = state.pending is not None and self._may_stay(run, state, status)
        return (
            is_plausible
            and status.version == state.last.versions[run.workflow]
            and state.children == {id_ for id_ in self.statuses if id_.startswith(f"{run.id}/")}
        )

    def _may_stay(self, run: Run, state: State, status: Status) -> bool:
        event = state.pending
        replays = (self.model.replay(run, state, build) for build in self.live)
        if status.state == "blocked":
            return not any(replay.is_certain for replay in replays)
        if not self.live and status.state == "ready":
            return True
        if event.kind not in WAITS:
            return (event.kind, status.state) == ("step", "running")
        if (status.state, status.due) != ("waiting", state.due) or self.now >= state.due:
            return False
        if self._next_signal(run, state) or self._result_of_child(event):
            return False
        # An accepted duration applies without waiting for the old deadline.
        return not (self.live and all(r.is_certain and r.events[-1] != event for r in replays))
