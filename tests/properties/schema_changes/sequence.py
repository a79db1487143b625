"""One random sequence of builds on a store, and the properties that it must have."""

import random
from collections import Counter
from collections.abc import Callable
from contextlib import closing
from copy import deepcopy
from dataclasses import dataclass, field
from functools import partial
from typing import Any, NamedTuple

import pytest

from tests.properties.schema_changes import advice
from tests.properties.schema_changes.changes import COMPATIBLE_CHANGES, OTHER_CHANGES, Developer
from tests.properties.schema_changes.code import DELAY, KEYS, Code, Send
from tests.properties.schema_changes.machine import Build, Machine, Node, Refused, Steps
from tests.properties.schema_changes.model import Key, Reader, expected
from tests.properties.schema_changes.program import Definition, Member, Program, Type

STEPS = 6
_MAX_ATTEMPTS = 6
_KEEP_FIELDS = "change_default", "add_", "remove_optional", "reorder_", "rename_with"

REASONS = {
    "refused defaults": "* default of field",
    "refused field types": "help: restore the type",
    "refused renames": "help: write `@stored",
    "refused upgrades": "`upgrade` discards",
}
"""The refusals that prevent a silent loss, each with a part of its message."""


class Version(NamedTuple):
    code: Code
    build: Build


@dataclass
class Message:
    """A stored cast or timer. `arguments` is keyed by the names of the parameters."""

    due: int
    entity: str
    key: int
    handler: Key
    arguments: dict[str, Any]


@dataclass
class Run:
    """An unfinished run. `values` has those of `Code.literals` that the run has received."""

    workflow: str
    step: str
    values: dict[str, Any] = field(default_factory=dict)


def play(seed: int, log: list[str] | None = None) -> Counter[str]:
    """Play a sequence, and return the counts of its events. Raises if a property does not hold."""
    with pytest.MonkeyPatch.context() as patch, closing(Machine(patch)) as machine:
        sequence = Sequence(seed, machine, [] if log is None else log)
        try:
            sequence.play()
        except Exception as failure:
            failure.add_note("\n".join([f"Seed {seed}:", *sequence.log]))
            raise
        return sequence.counts


class Sequence:
    """The builds of one program, and the model of the store that they share."""

    def __init__(self, seed: int, machine: Machine, log: list[str]) -> None:
        self.log = log
        self.counts: Counter[str] = Counter()
        self._rng = random.Random(seed)
        self._machine = machine
        self._developer = Developer(self._rng)
        self._risk = 0.0 if seed % 3 == 0 else 0.5
        self._versions: list[Version] = []
        self._states: dict[tuple[str, int], Any] = {}
        self._messages: list[Message] = []
        self._runs: dict[str, Run] = {}

    def play(self) -> None:
        rng, developer = self._rng, self._developer
        self._start(self._compile())
        for _ in range(STEPS):
            current = self._versions[-1]
            if len(self._versions) > 1 and rng.random() < 0.25:
                index = rng.randrange(len(self._versions) - 1)
                self.log.append(f"roll back to build {index}")
                self.counts["rollbacks"] += not self._deploy(self._versions[index])
                continue
            developer.program = deepcopy(current.code.program)
            changes = [
                developer.change(OTHER_CHANGES if rng.random() < self._risk else COMPATIBLE_CHANGES)
                for _ in range(rng.randint(1, 3))
            ]
            self.log += changes
            if refusal := self._deploy(self._compile()):
                # The running build can rewrite only the fields that it has too.
                can_rewrite = all(change.startswith(_KEEP_FIELDS) for change in changes)
                self._follow_advice(refusal, keeps_default=can_rewrite)
        self._run(self._versions[-1], self._drain)
        self.counts["safe sequences"] += not (self.counts["unsafe steps"] + self.counts["refusals"])

    def _compile(self) -> Version:
        code = Code(deepcopy(self._developer.program), self._developer.numbers, self._rng)
        # The optimizer takes a quarter of the time of a build.
        is_optimized = self._rng.random() < 0.3
        return Version(code, Build(code.sources, is_optimized=is_optimized))

    # Deployments.

    def _deploy(self, new: Version) -> str:
        """Replace the current build, and return the refusal or "".

        If `meshc compat` calls the change safe, both builds run for a while.
        """
        old = self._versions[-1]
        differences = new.build.differences_from(old.build)
        # Most builds have literals that reset a new field, which the model predicts.
        is_safe = all(d.severity == "safe" or "build resets it" in d.text for d in differences)
        self.log += [f"  {difference.severity}: {difference.text}" for difference in differences]
        self.counts["safe steps" if is_safe else "unsafe steps"] += 1
        if not is_safe and self._rng.random() < 0.25:
            self._start_and_stop(new, old)
        is_mixed = is_safe and self._rng.random() < 0.8
        if refusal := self._start(new, old.build if is_mixed else None):
            return refusal
        self.counts["mixed steps"] += is_mixed
        for version in [old, new][: self._rng.randint(1, 2) * is_mixed]:
            self.log.append(f"the {'old' if version is old else 'new'} build continues")
            self._run(version, self._operate)
        return ""

    def _start_and_stop(self, new: Version, old: Version) -> None:
        """Start `new` beside `old`, which then writes data that the check has not seen."""
        self.log.append("the new build starts beside the old one, and stops again")
        self._start(new, old.build, stays=False)
        self._run(old, self._operate)

    def _start(self, version: Version, peer: Build | None = None, *, stays: bool = True) -> str:
        """Start a build. Return the refusal, which `meshc compat` must predict, or ""."""
        machine, history = self._machine, self._developer.history
        prediction = machine.compat(version.build, peer) if history else []
        breaking = [change.text for change in prediction if change.severity == "breaking"]

        def body(node: Node) -> Steps:
            self.log.append(f"build {len(self._versions)} starts")
            self._read_store(version.code.program, history)
            if stays:
                yield from self._operate(version.code, node)

        try:
            machine.start(version.build, body, peer)
        except Refused as refused:
            self.log.append(str(refused).partition("\nIf the data")[0])
            self.counts["refusals"] += 1
            self.counts.update(name for name, text in REASONS.items() if text in str(refused))
            assert breaking, "`meshc compat` has accepted the build"
            assert all(text in str(refused) for text in breaking), breaking
            return str(refused)
        assert not breaking, f"the build has started, but `meshc compat` says: {breaking}"
        self._versions += [version] * stays
        history.append(version.code.program)
        return ""

    def _follow_advice(self, refusal: str, *, keeps_default: bool) -> None:
        for _ in range(_MAX_ATTEMPTS):
            commands = advice.follow(self._developer, refusal, keeps_default=keeps_default)
            if any(commands):
                self.log.append(str(commands))
                self.counts["rewrites"] += 1
                self._run(self._versions[-1], partial(self._rewrite, commands))
            if not (refusal := self._start(self._compile())):
                self.counts["repairs"] += 1
                return
        raise AssertionError("the advice does not make the build start")

    def _run(self, version: Version, body: Callable[[Code, Node], Steps]) -> None:
        """Continue with a build that has started."""
        self._read_store(version.code.program, [])
        self._machine.resume(version.build, partial(body, version.code))

    def _read_store(self, program: Program, history: list[Program]) -> None:
        """Let `program` read all data of the model. Fails if it cannot, or if it loses any."""
        reader = Reader(program, history)
        names = {name for name, _ in self._states} | {message.entity for message in self._messages}
        names |= {run.workflow for run in self._runs.values()}
        workflows = {workflow.stored_name for workflow in program.of_kind("workflow")}
        names |= {run.step for run in self._runs.values() if run.workflow in workflows}
        for definition in program.of_kind("entity", "workflow", "step"):
            assert reader.former_name(definition) not in names, f"{definition.name} loses its data"
        entities = {entity.stored_name: entity for entity in program.of_kind("entity")}
        for (name, key), state in self._states.items():
            if entity := entities.get(name):
                types = [t for t in entity.types if program[t[0]].stored_name == state.name]
                assert types, f"{entity.name} cannot read {state}"
                if types[0] != entity.types[0]:
                    reader.check_upgrade(program[types[0][0]], state)
                self._states[name, key] = reader.read(types[0], state)
        for message in self._messages:
            if entity := entities.get(message.entity):
                handlers = [h for h in entity.members if program.key(h) == message.handler]
                assert handlers, f"{entity.name} cannot read {message}"
                message.arguments = _named(handlers[0], message.arguments)
                for name, type_ in zip(handlers[0].parameters, handlers[0].types, strict=True):
                    message.arguments[name] = reader.read(type_, message.arguments[name])
        for run in self._runs.values():
            if run.workflow in workflows:
                types = _types_in_run(program)
                run.values = {name: reader.read(types[name], v) for name, v in run.values.items()}

    # Operations, on the node and on the model.

    def _operate(self, code: Code, node: Node) -> Steps:
        rng, entities = self._rng, code.program.of_kind("entity")
        yield from self._pass_time(code, node, DELAY if rng.random() < 0.3 else 1)
        yield from self._check_states(code, node)
        for _ in range(rng.choice([1, 4, 8]) if self._versions else 10):
            entity, key = rng.choice(entities), rng.choice(KEYS)
            number, operation = rng.choice(
                [*enumerate(code.behaviours[entity.identity].operations)]
            )
            self.log.append(f"  {entity.name}.operate({key}, {number})")
            yield from node.call(f"operate_{entity.identity}", key, number)
            state = self._state(code, entity, key)
            if not isinstance(operation, Send):
                self._states[entity.stored_name, key] = operation({"s": state})
                continue
            self._states.setdefault((entity.stored_name, key), state)
            target, handler = operation.entity, operation.handler
            values = [argument({"s": state}) for argument in operation.arguments]
            arguments = dict(zip(handler.parameters, values, strict=True))
            due, signature = self._machine.now + operation.delay, code.program.key(handler)
            self._messages.append(
                Message(due, target.stored_name, operation.key, signature, arguments)
            )
            yield from self._pass_time(code, node, 0)
            self._machine.now += 1
        yield from self._pass_time(code, node, 0)
        yield from self._check_states(code, node)
        for _ in range(rng.randint(0, 2) if code.program.of_kind("workflow") else 0):
            if (runs := self._runs_of(code)) and rng.random() < 0.6:
                yield from self._signal(code, node, rng.choice(runs))
            else:
                yield from self._start_run(code, node)

    def _drain(self, code: Code, node: Node) -> Steps:
        """Deliver all timers and finish all runs, which shows the values in them."""
        yield from self._pass_time(code, node, DELAY)
        yield from self._check_states(code, node)
        yield from self._finish_runs(code, node)

    def _finish_runs(self, code: Code, node: Node) -> Steps:
        while runs := self._runs_of(code):
            yield from self._signal(code, node, runs[0])

    def _rewrite(self, commands: advice.Commands, code: Code, node: Node) -> Steps:
        yield from self._pass_time(code, node, DELAY * ("timers" in commands.waits))
        if "runs" in commands.waits:
            yield from self._finish_runs(code, node)
        for entity in code.program.of_kind("entity"):
            if entity.stored_name in commands.entities:
                yield from node.rewrite(entity.stored_name)
                for name, key in self._states:
                    if name == entity.stored_name:
                        self._states[name, key] = self._state(code, entity, key)

    def _state(self, code: Code, entity: Definition, key: int) -> Any:
        """Return the state that a handler receives."""
        behaviour = code.behaviours[entity.identity]
        state = self._states.get((entity.stored_name, key), behaviour.init)
        for identity, upgrade in behaviour.upgrades.items():
            if code.program[identity].stored_name == state.name:
                return upgrade({"s": state})
        return state

    def _check_states(self, code: Code, node: Node) -> Steps:
        for entity in code.program.of_kind("entity"):
            for key in KEYS:
                state = yield from node.call(f"get_{entity.identity}", key)
                model = expected(code.program, entity.types[0], self._state(code, entity, key))
                assert state == model, f"{entity.name}.get({key}) is\n{state}, and not\n{model}"
                self.counts["reads"] += 1

    def _pass_time(self, code: Code, node: Node, milliseconds: int) -> Steps:
        self._machine.now += milliseconds
        yield from node.settle()
        entities = {entity.stored_name: entity for entity in code.program.of_kind("entity")}
        for message in sorted(self._messages, key=lambda message: message.due):
            if message.due <= self._machine.now and (entity := entities.get(message.entity)):
                self._messages.remove(message)
                handler = next(h for h in entity.members if code.program.key(h) == message.handler)
                if cast := code.behaviours[entity.identity].casts.get(handler.identity):
                    variables = {"s": self._state(code, entity, message.key), **message.arguments}
                    self._states[message.entity, message.key] = cast(variables)

    def _runs_of(self, code: Code) -> list[str]:
        """Return the runs that the build can continue."""
        names = {definition.stored_name for definition in code.program.of_kind("workflow", "step")}
        return [id_ for id_, run in self._runs.items() if {run.workflow, run.step} == names]

    def _start_run(self, code: Code, node: Node) -> Steps:
        id_ = f"run{next(self._developer.numbers)}"
        self.log.append(f"  start {id_}")
        yield from node.call("start", id_)
        yield from node.settle()
        (workflow,), (step,) = map(code.program.of_kind, ("workflow", "step"))
        values = {name: code.literals[name] for name in ("argument", "result")}
        self._runs[id_] = Run(workflow.stored_name, step.stored_name, values)

    def _signal(self, code: Code, node: Node, id_: str) -> Steps:
        """Send a signal. `b` stays unread until `a` arrives, and the run finishes with both."""
        values = self._runs[id_].values
        name = self._rng.choice([name for name in "ab" if name not in values])
        self.log.append(f"  signal {name} to {id_}")
        yield from node.call(f"signal_{name}", id_)
        yield from node.settle()
        values[name] = code.literals[name]
        types = _types_in_run(code.program)
        if values.keys() == types.keys():
            argument, result, a, b = (expected(code.program, types[n], values[n]) for n in types)
            outcome = yield from node.call("finish", id_)
            model = "Ok", [[argument, result, [a], [b]]]
            assert outcome == model, f"{id_} returns\n{outcome}, and not\n{model}"
            del self._runs[id_]
            self.counts["finished runs"] += 1


def _types_in_run(program: Program) -> dict[str, Type]:
    (workflow,), (step,) = map(program.of_kind, ("workflow", "step"))
    argument, signal = workflow.types
    return {"argument": argument, "result": step.types[1], "a": signal, "b": signal}


def _named(handler: Member, arguments: dict[str, Any]) -> dict[str, Any]:
    """Return the arguments by the parameters of `handler`. New names take them by position."""
    if arguments.keys() == set(handler.parameters):
        return arguments
    return dict(zip(handler.parameters, arguments.values(), strict=True))
