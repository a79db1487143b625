"""Origins of function values: the definitions that an expression may evaluate to, or contain.

    fn pool() = fn task -> send(worker, task) end
    let submit = List.head([pool()])      # the origin of `submit` is the closure in `pool`

The flow analysis needs them to decide what a call of such a value does with its arguments. The
search runs backwards from the expression, through variables, data structures, results and top-level
values. It does not distinguish the parts of a data structure. It skips every value whose type shows
that no function in it can take a function, which is nearly every value.
"""

from collections.abc import Sequence
from dataclasses import field
from typing import NamedTuple

from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements, results_of
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.local_bindings import Binding, local_bindings
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import (
    ActorRef,
    DynamicMethodRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    Ref,
    StaticRef,
    StructRef,
    VariantRef,
    library_name,
)
from meshc.types.resolution.sendable import ASK, functions_in, may_hold_function
from meshc.types.terms.term import ERROR, TVar, all_subterms
from meshc.types.typed import TypedModule


class Place(NamedTuple):
    """A module, and the outermost node in it that binds the local names of some code."""

    module: TypedModule
    root: tree.Node


class Definition(NamedTuple):
    """One clause of a function, a closure or an actor."""

    place: Place
    clause: tree.Clause


@dataclass(slots=True)
class Origins:
    """The sources of the functions in a value.

    Attributes:
        definitions: The clauses of the functions that were found.
        parameters: The parameters of the surrounding code that may supply others.
        entered: The parameters of the functions that the search entered. It has also visited the
            arguments of their calls.
        is_unknown: Whether a function may come from a message, or start an actor or a request.
    """

    definitions: list[Definition] = field(default_factory=list)
    parameters: set[tree.Param] = field(default_factory=set)
    entered: set[tree.Param] = field(default_factory=set)
    is_unknown: bool = False


def is_library(ref: Ref | None) -> bool:
    """Return whether the standard library or the compiler provides the target of a call."""
    is_library_method = isinstance(ref, DynamicMethodRef) and not ref.traits
    return is_library_method or isinstance(ref, LibraryRef | VariantRef | StaticRef)


class OriginSearch:
    """The search for origins in the modules that the check of one module can read."""

    def __init__(self, world: GlobalEnv, modules: Modules) -> None:
        self._world = world
        self._modules = modules
        self._bindings: dict[tree.Node, dict[tree.Node, Binding]] = {}

    def bindings(self, place: Place) -> dict[tree.Node, Binding]:
        """Return the value from which each local name in `place` is taken, if the code shows it."""
        if place.root not in self._bindings:
            self._bindings[place.root] = local_bindings(place.root, through_patterns=True)
        return self._bindings[place.root]

    def takes_function(self, module: TypedModule, value: tree.Node) -> bool:
        """Return whether the type of `value` contains a function that can take a function."""
        functions = functions_in(self._world, module.types.get(value, ERROR))
        params = (param for function in functions for param in function.params)
        return any(may_hold_function(self._world, param) for param in params)

    def definitions(self, place: Place, function: tree.Node) -> Sequence[Definition]:
        """Return the clauses of a closure, or of the function or actor that a name denotes."""
        ref = place.module.name_target(function)
        if isinstance(ref, FunctionRef | ActorRef) and ref.module in self._modules:
            owner = self._modules[ref.module]
            if isinstance(ref, FunctionRef):
                clauses = [definition.clause for definition in definitions_of(owner, ref)]
            else:
                actor = owner.interface.actors[ref.name].definition
                clauses = [tree.Clause(actor.span, actor.params, None, actor.body)]
            return [Definition(Place(owner, clause), clause) for clause in clauses]
        value = self.bindings(place).get(function, function)
        if isinstance(value, list):
            return [Definition(place, definition.clause) for definition in value]
        closure_clauses = value.clauses if isinstance(value, tree.Closure) else ()
        return [Definition(place, clause) for clause in closure_clauses]

    def origins(self, start: Place, value: tree.Node) -> Origins:
        """Return the origins of the functions in `value` that can take a function."""
        found = Origins()
        # Each entry tells whether only the result of calling the node is wanted.
        stack = [(start, value, False)]
        seen: set[tuple[tree.Node, bool]] = set()
        while stack:
            place, node, is_called = stack.pop()
            if (node, is_called) not in seen and self._is_relevant(place.module, node):
                seen.add((node, is_called))
                stack += self._sources(found, place, node, is_called)
        found.parameters -= found.entered
        return found

    def _is_relevant(self, module: TypedModule, node: tree.Node) -> bool:
        type_ = module.types.get(node)
        if type_ is None or any(isinstance(part, TVar) for part in all_subterms([type_])):
            return True
        return self.takes_function(module, node)

    def _sources(
        self, found: Origins, place: Place, node: tree.Node, is_called: bool
    ) -> list[tuple[Place, tree.Node, bool]]:
        """Add `node` to `found` if it is an origin, and return the nodes that supply its value."""
        ref = place.module.name_target(node)
        parts: Sequence[tree.Node] = ()
        if isinstance(ref, ActorRef):
            found.is_unknown = True
        elif definitions := self.definitions(place, node):
            found.definitions += () if is_called else definitions
            found.entered.update(param for _, clause in definitions for param in clause.params)
            return [(at, part, False) for at, clause in definitions for part in _results(clause)]
        elif isinstance(binding := self.bindings(place).get(node), tree.Param):
            found.parameters.add(binding)
        elif isinstance(binding, tree.Node):
            parts = [binding]
        elif isinstance(ref, GlobalRef) and ref.module in self._modules:
            owner = self._modules[ref.module]
            lets = (let for let in owner.globals if ref.name in pattern_names(let.pattern))
            return [(Place(owner, let), let.value, False) for let in lets]
        elif is_library(ref):
            # The result of any other library function comes from its arguments.
            is_variant = isinstance(ref, VariantRef)
            found.is_unknown |= library_name(ref) == ASK or not (is_called or is_variant)
        elif ref is not None and not isinstance(ref, StructRef):
            found.is_unknown = True
        elif isinstance(node, tree.Call | tree.Pipe):
            arguments = place.module.application(node)[1]
            return [(place, node.callee, True), *((place, part, False) for part in arguments)]
        elif (parts := list(final_statements(node))) == [node]:
            parts = children(node)
        return [(place, part, False) for part in parts]


def _results(clause: tree.Clause) -> list[tree.Node]:
    """Return the expressions whose values a clause may return."""
    tried = (node.operand for node in descendants(clause.body) if isinstance(node, tree.Try))
    return [*results_of(clause.body), *tried]
