"""The runs, signals and nodes of a sequence. The model checks the outcome of each action."""

from collections import Counter, defaultdict
from dataclasses import replace
from functools import lru_cache
from random import Random
from typing import Any, NamedTuple

from tests.properties.deployments.cluster import EPOCH, Cluster
from tests.properties.deployments.code import Source
from tests.properties.deployments.model import HANGS, Build, Effect, Model, Run, Signal, State
from tests.properties.deployments.program import INFINITY, SECOND, SIGNALS, Program

# The limit on the signals and clock jumps that finish all runs.
_MAX_ROUNDS = 500


class Snapshot(NamedTuple):
    """A store without nodes, with its model, its time and its log."""

    database: bytes
    model: Model
    now: int
    log: list[str]


@lru_cache(1)
def stopped_runs(program: Program, seed: int) -> Snapshot:
    """Return a store on which the build `v0` has left a run at every position."""
    traffic = Traffic(Random(seed), Counter())
    cluster = traffic.cluster
    try:
        assert not traffic.join(Build("v0", program))
        traffic.stop_runs_at_every_position()
        traffic.leave(*traffic.live)
        database = cluster.database.connection.serialize()
        return Snapshot(database, traffic.model, cluster.now, cluster.log)
    finally:
        cluster.close()


class Traffic:
    """A cluster and its model.

    Attributes:
        live: The build of each node, the oldest node first.
    """

    def __init__(self, random: Random, counts: Counter[str]) -> None:
        self._random = random
        self._counts = counts
        self.model = Model()
        self.cluster = Cluster(self._perform)
        self.live: dict[str, Build] = {}
        self._started_nodes = 0
        self._salt = random.randrange(3)
        self._effects: list[tuple[str, Effect]] = []
        # The time of each step of each run, and the runs and indices of the steps that hang.
        self._step_times: dict[str, list[int]] = defaultdict(list)
        self._hangs: set[tuple[str, int]] = set()

    def restore(self, snapshot: Snapshot) -> None:
        """Continue from a snapshot. Its interrupted steps hang once more."""
        self.cluster.database.run(False, [])
        self.cluster.database.connection.deserialize(snapshot.database)
        self.cluster.now = snapshot.now
        self.cluster.log += snapshot.log
        self.model.admitted += snapshot.model.admitted
        for id_, run in snapshot.model.runs.items():
            self.model.runs[id_] = replace(run, signals=[*run.signals], effects=[])
        for run in self.model.unfinished():
            kind = run.states[0].pending.kind
            self._counts[f"positions: {kind} of a {run.workflow}"] += 1
            if kind == "step":
                self._hangs.add((run.id, 0))

    def note(self, text: str) -> None:
        """Add a line to the report of a failure."""
        self.cluster.log.append(f"{(self.cluster.now - EPOCH) / SECOND:g} s: {text}")

    def _perform(self, node: str, id: str, step: str, argument: int) -> int:
        times = self._step_times[id]
        outcome = (argument + len(times) + self._salt) % 3
        if (id, len(times)) in self._hangs:
            outcome = HANGS
            self.cluster.hanging[id] = node
        times.append(self.cluster.now)
        self._effects.append((id, Effect(self.live[node], step, argument, outcome)))
        self.note(f"{id} calls {step}({argument}) on {node}" + " and hangs" * (outcome == HANGS))
        return outcome

    def settle(self, *departed: Build) -> None:
        """Let the nodes do all work that is due, and check it."""
        self.cluster.settle()
        live = [*dict.fromkeys(self.live.values())]
        before = [(run, run.status, run.states[0]) for run in self.model.unfinished()]
        statuses = self.cluster.statuses()
        self.model.observe(self.cluster.now, statuses, self._effects, [*live, *departed], live)
        self._counts["checks: effects"] += len(self._effects)
        self._effects = []
        for run, status, state in before:
            if run.status != status and state.pending:
                self._count_transition(run, status.state, state, live)

    def _count_transition(self, run: Run, status: str, state: State, live: list[Build]) -> None:
        if run.status.state == "blocked":
            self._counts[f"blocks: {state.pending.kind}"] += status != "blocked"
        elif status == "blocked":
            self._counts["handovers: after a block"] += 1
        elif any(self.model.replay(run, state, build).objection for build in live):
            self._counts["handovers: beside an unsuitable build"] += 1
        elif run.status.version != state.last.versions[run.workflow]:
            self._counts["handovers: to another version"] += 1

    # Nodes.

    def join(self, build: Build, *, is_forced: bool = False) -> str:
        """Start a node, and return the message of its refusal or "". The caller must `settle`."""
        self._started_nodes += 1
        name = f"{build}@{self._started_nodes}"
        self.note(f"{name} starts" + " with MESH_SCHEMA_CHECK=warn" * is_forced)
        self.live[name] = build
        if refusal := self.cluster.join(name, Source(build.program).text, is_forced=is_forced):
            del self.live[name]
            self.note(refusal)
        elif build not in self.model.admitted:
            build.versions = self.cluster.nodes[name].versions
            self.model.admitted.append(build)
        return refusal

    def leave(self, name: str) -> None:
        self.note(f"{name} stops")
        self.cluster.leave(name)
        self.settle(self.live.pop(name))

    # Runs.

    def _any_node(self) -> Any:
        return self._random.choice([*self.cluster.nodes.values()])

    def _start(self, rounds: int, argument: int) -> str:
        id_ = f"r{len(self.model.runs)}"
        self.note(f"{id_} starts with ({rounds}, {argument})")
        self.model.runs[id_] = Run(id_, "flow", argument, [State(rounds)])
        self._any_node().start(id_, rounds, argument)
        return id_

    def _signal(self, run: Run, name: str) -> None:
        signal = Signal(name, len(run.signals) + 1, self.cluster.now)
        self.note(f"{run.id} is sent {name} {signal.value}")
        run.signals.append(signal)
        self._any_node().signal(run.workflow, run.id, name, signal.value)

    def _answer(self, runs: list[Run]) -> bool:
        """Signal the runs that would wait forever, and return whether there are any."""
        waiting = [
            (run, event.name)
            for run in runs
            if (run.status.state, run.status.due) == ("waiting", INFINITY)
            if (event := run.states[0].pending).kind == "receive"
        ]
        for run, name in waiting:
            self._signal(run, name)
        if waiting:
            self.settle()
        return bool(waiting)

    def blocked(self) -> list[Run]:
        return [run for run in self.model.runs.values() if run.status.state == "blocked"]

    def _next_due(self) -> int:
        statuses = [run.status for run in self.model.runs.values()]
        return min((s.due for s in statuses if s.state == "waiting"), default=INFINITY)

    def _advance_to(self, target: int) -> None:
        while (due := self._next_due()) <= target:
            self.cluster.now = max(due, self.cluster.now)
            for node in self.cluster.nodes.values():
                node.poll()
            self.settle()
        self.cluster.now = target

    def stop_runs_at_every_position(self) -> None:
        """Leave a run in each step and each wait of one path, including those of its children.

        A first run shows the positions and their times. Each other run repeats it, and starts so
        that it is at its position at the end.
        """
        arguments = int(self._random.random() < 0.1), self._random.randrange(3)
        start = self.cluster.now
        scout = self._start(*arguments)
        self.settle()
        # The age of a run at its position, and the step that hangs.
        positions: list[tuple[int, tuple[str, int] | None]] = []
        seen = None
        while runs := self.model.unfinished():
            if seen != (seen := [run.states for run in runs]):
                positions.append((self.cluster.now - start, None))
            self._pass_second()
        for id_, times in self._step_times.items():
            suffix = id_.removeprefix(scout)
            positions += [(time - start, (suffix, index)) for index, time in enumerate(times)]
        for age in range(max(age for age, _ in positions), -1, -SECOND):
            for hang in (starting := [hang for other, hang in positions if other == age]):
                id_ = self._start(*arguments)
                if hang:
                    self._hangs.add((id_ + hang[0], hang[1]))
            if starting:
                self.settle()
            if age:
                self._pass_second()

    def _pass_second(self) -> None:
        waiting = [run for run in self.model.unfinished() if run.status.due == INFINITY]
        self._advance_to(self.cluster.now + SECOND)
        self._answer([run for run in waiting if run.states[0].since < self.cluster.now])

    def work(self) -> None:
        """Start and signal runs at random, and let some time pass."""
        random = self._random
        for _ in range(random.randint(1, 2)):
            self._advance_to(self.cluster.now + random.choice((0, 1, 1, 2)) * SECOND)
            for run in self.model.unfinished():
                name = run.states[0].pending.name
                if random.random() < (0.25 if name in SIGNALS else 0.03):
                    self._signal(run, name if name in SIGNALS else random.choice(SIGNALS))
            if random.random() < 0.7:
                id_ = self._start(int(random.random() < 0.1), random.randrange(3))
                self._hangs.add((id_, random.randrange(8)))
            self.settle()

    def drain(self) -> None:
        """Let all runs finish, except those that hang, are blocked, or await such a run."""
        self._hangs.clear()
        for _ in range(_MAX_ROUNDS):
            if not self._answer(self.model.unfinished()):
                if (due := self._next_due()) == INFINITY:
                    return
                # A timer may also fire late. That lets more runs share a commit.
                self.cluster.now = due + self._random.choice((0, 1, 4)) * SECOND
                self._advance_to(self.cluster.now)
        raise AssertionError("the runs do not finish")
