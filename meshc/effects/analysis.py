"""What of a program may suspend, and what is over soon.

A function may suspend if its own code (closures inside it not counted) receives, calls a
library function that suspends, or calls a function that may suspend: the least fixed point
over the call graph of the whole program.

Calls through function *values* are judged by what can flow there: such a call may suspend
when somewhere in the program a function of that many parameters which may suspend is used
as a value (a closure, or a function's name outside callee position). That is coarse, and
safe in both directions: a suspending value reached from plain code parks the worker
greenlet, so a colour is only ever a matter of speed.

A handler of a service is *brief* if it cannot suspend, does not loop, and calls nothing that
might, nor anything that may park its process, as printing may: then a caller may run it in its
own turn (`meshrt.process.behaviours.service`). What the library calls counts too: the program's own
text form, say, of a value whose type is not known.

A unit *travels* if all that it does is compute, or look at files, the time and chance: `Job` may
have it done by another process of the operating system (`meshrt.multicore`).
"""

from __future__ import annotations

from dataclasses import dataclass, field

from meshc.effects.facts import Collector, ProgramFacts, Unit
from meshc.syntax import tree
from meshc.types.constraints.traits import BUILT_IN
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    FunctionRef,
    LibraryRef,
    TraitRef,
)
from meshc.types.typed import TypedModule
from meshrt.library import LibraryFunction


@dataclass(slots=True)
class Effects:
    """`suspending` holds the units that may suspend; `value_arities` the parameter counts
    of suspending function values; `uses_processes` tells whether the program needs the
    scheduler (and so Trio) at all; `modules` are the program's typed modules by name.
    `dispatched` are the methods, by trait and name, that something looks up by class;
    `traits` gives the module that declares each trait. `brief` holds the handlers that a caller
    may run itself; `portable` what can be done by another process of the operating system, in a
    program with jobs."""

    suspending: set[Unit] = field(default_factory=set)
    brief: set[tree.Handler] = field(default_factory=set)
    portable: set[Unit] = field(default_factory=set)
    value_arities: set[int] = field(default_factory=set)
    uses_processes: bool = False
    modules: dict[str, TypedModule] = field(default_factory=dict)
    dispatched: set[tuple[str, str]] = field(default_factory=set)
    traits: dict[str, str] = field(default_factory=dict)

    def trait_suspends(self, ref: TraitRef) -> bool:
        return ("trait", ref.trait, ref.method) in self.suspending

    def library_suspends(self, function: LibraryFunction) -> bool:
        """Whether this program's calls of a library function may suspend."""
        return function.suspends and (self.uses_processes or function.alone is None)

    def function_suspends(self, ref: FunctionRef) -> bool:
        return (ref.module, ref.name, ref.arity) in self.suspending

    def actor_suspends(self, ref: ActorRef) -> bool:
        return (ref.module, ref.name) in self.suspending

    def client_suspends(self, ref: ClientRef) -> bool:
        return ref.unit in self.suspending


def analyse(modules: list[TypedModule]) -> Effects:
    """Colour every function, actor and closure of a program.

    `modules` are all its typed modules; the order does not matter.
    """
    program = _collect(modules)
    effects = Effects(
        uses_processes=program.uses_processes,
        modules={module.name: module for module in modules},
        dispatched=program.dispatched,
        traits={
            trait.key: module.name
            for module in modules
            for trait in module.interface.traits.values()
        },
    )
    for ref in program.library_values:
        if effects.library_suspends(ref.function):
            effects.value_arities.add(_library_arity(ref))
    _colour(program, effects)
    effects.brief = _brief_handlers(program, modules, effects.suspending)
    if program.shares_work:
        effects.portable = _portable(program, modules)
    return effects


def bound_to_processes(modules: list[TypedModule], effects: Effects) -> set[Unit]:
    """What can run in a process only: it waits, spawns, sends, or may call what does. All else can
    be called in any thread."""
    program = _collect(modules)
    users = _users(program)
    bound: set[Unit] = set()
    own = [unit for unit, facts in program.facts.items() if facts.processes]
    _spread([*own, *effects.suspending], users, bound)
    if not bound.isdisjoint(_answers(modules)):
        _spread([unit for unit, facts in program.facts.items() if facts.open], users, bound)
    while True:
        # A function value may be any of those with as many parameters.
        arities = {arity for unit, arity in program.values.items() if unit in bound}
        callers = [
            unit
            for unit, facts in program.facts.items()
            if unit not in bound and not facts.value_calls.isdisjoint(arities)
        ]
        if not callers:
            return bound
        _spread(callers, users, bound)


def _collect(modules: list[TypedModule]) -> ProgramFacts:
    program = ProgramFacts()
    for module in modules:
        Collector(module, program).collect()
    program.join_impls(modules)
    return program


def _colour(program: ProgramFacts, effects: Effects) -> None:
    """What calls something that may suspend may itself; so may what calls a function value, if
    a function with as many parameters that is used as a value may."""
    suspending = effects.suspending
    changed = True
    while changed:
        changed = False
        for unit, facts in program.facts.items():
            if unit in suspending:
                continue
            if (
                facts.suspends
                or (facts.suspends_among_others and effects.uses_processes)
                or not facts.calls.isdisjoint(suspending)
                or not facts.value_calls.isdisjoint(effects.value_arities)
            ):
                suspending.add(unit)
                changed = True
        for unit, arity in program.values.items():
            if arity not in effects.value_arities and unit in suspending:
                effects.value_arities.add(arity)
                changed = True


def _brief_handlers(
    program: ProgramFacts, modules: list[TypedModule], suspending: set[Unit]
) -> set[tree.Handler]:
    """The handlers that are over soon."""
    known: dict[Unit, bool] = {}
    answers = _answers(modules)
    if not all(_is_brief(unit, program, suspending, known, 0) for unit in answers):
        # Wherever the library may call one of them it may take long.
        for facts in program.facts.values():
            facts.lengthy |= facts.open
        known.clear()
    return {h for h in program.handlers if _is_brief(h, program, suspending, known, 0)}


def _portable(program: ProgramFacts, modules: list[TypedModule]) -> set[Unit]:
    """What does nothing that would not be the same in another process of the operating system, nor
    calls such or has it as a value."""
    users = _users(program)
    staying: set[Unit] = set()
    _spread([unit for unit, facts in program.facts.items() if facts.stays], users, staying)
    if not staying.isdisjoint(_answers(modules)):
        # Wherever the library may call one of them.
        _spread([unit for unit, facts in program.facts.items() if facts.open], users, staying)
    return program.facts.keys() - staying


def _users(program: ProgramFacts) -> dict[Unit, list[Unit]]:
    """For each unit those that call it, or have it as a value."""
    users: dict[Unit, list[Unit]] = {}
    for unit, facts in program.facts.items():
        for used in facts.calls | facts.values:
            users.setdefault(used, []).append(unit)
    return users


def _spread(found: list[Unit], users: dict[Unit, list[Unit]], to: set[Unit]) -> None:
    """Add these units to `to`, and all that use them."""
    while found:
        unit = found.pop()
        if unit not in to:
            to.add(unit)
            found += users.get(unit, ())


def _answers(modules: list[TypedModule]) -> list[Unit]:
    """The functions of the program that the library calls."""
    return [
        (ref.module, ref.name, ref.arity)
        for module in modules
        for impl in module.impls
        if impl.trait in _ANSWERED
        for ref in impl.methods.values()
    ]


# Traits whose impls the library calls.
_ANSWERED = BUILT_IN | {"Iterable", "Iterator"}

# A chain of calls longer than this is not brief.
_CHAIN = 50


def _is_brief(
    unit: Unit, program: ProgramFacts, suspending: set[Unit], known: dict[Unit, bool], depth: int
) -> bool:
    """Whether a unit is over soon, whatever its arguments. `known` are answers given before."""
    found = known.get(unit)
    if found is not None:
        return found
    # While it is looked at it counts as not brief: what calls itself may go on for long.
    known[unit] = False
    facts = program.facts.get(unit)
    if facts is None or facts.lengthy or unit in suspending or depth > _CHAIN:
        return False
    brief = all(_is_brief(called, program, suspending, known, depth + 1) for called in facts.calls)
    known[unit] = brief
    return brief


def _library_arity(ref: LibraryRef) -> int:
    code = getattr(ref.function.function, "__code__", None)
    return code.co_argcount - 1 if code is not None else 0
