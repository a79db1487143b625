"""Purity analysis, which tells whether discarding the value of some code makes the code useless.

Code is pure if it has no side effect and checks nothing with a panic. The analysis assumes that
code calls every function that it mentions, and that an unknown function or iterator has effects.
It assumes that operators and other methods of built-in traits on a type parameter have none.

It reads no body of another module. Each module exports `Overload.is_pure` instead, so an edit of a
body affects the importers only if it changes that fact.

The analysis runs after inference, which only records the discarded expressions in
`TypedModule.discarded`. A group can therefore stay cached when the body of a callee changes.
"""

from bisect import bisect_left
from functools import cache, cached_property
from operator import attrgetter
from typing import Final, get_args

from meshc.syntax import tree
from meshc.syntax.tail_calls import results_of
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.local_bindings import local_bindings
from meshc.types.declarations.reachable_code import overload_of
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    DynamicMethodRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    SupervisorRef,
    TraitRef,
    library_name,
)
from meshc.types.terms.term import TCon, TFun, Type, built_in_name
from meshrt.library.determinism import Determinism, determinism_of
from meshrt.library.functions import LibraryFunction

# The functions whose purpose is to panic, without their modules.
_ASSERTING: Final = frozenset({"panic", "expect", "unwrap"})
_REFUTABLE: Final = (tree.PConstructor, tree.PLiteral, tree.PAtom, tree.PList, tree.PCons)
_IMPURE: Final = frozenset({*get_args(tree.Effectful), tree.ErrorExpr})
_START: Final = attrgetter("span.start")

_Conditions = list[tree.Node] | None
"""The other code that must be pure for some code to be pure, or None if it is impure anyway."""


def note_assertion(cx: Context, let: tree.Let) -> None:
    """Record a destructuring `let` if it panics for some values."""
    if any(isinstance(part, _REFUTABLE) for part in descendants(let.pattern)):
        cx.typed.asserting_lets.add(let)


class Purity:
    """The purity of the code of one module, computed on demand. Its types must be resolved."""

    def __init__(self, cx: Context) -> None:
        self._cx = cx
        self._module = cx.typed
        self._conditions: dict[tree.Node, _Conditions] = {}
        self._bindings = cache(local_bindings)

    def export(self) -> None:
        """Set `is_pure` and `is_update` for the functions that other modules can call."""
        interface = self._module.interface
        public = (overload for overload in interface.overloads() if overload.public)
        for overload in (*public, *interface.methods.values()):
            overload.is_pure = all(map(self.is_pure, overload.clauses))
            overload.is_update = any(map(self._computes_result, overload.clauses))

    def is_update(self, callee: tree.Expr) -> bool:
        """Return whether a function may return a changed copy, even if it also logs or panics."""
        ref = self._module.name_target(callee)
        if not isinstance(ref, FunctionRef):
            return False
        overload = overload_of(self._cx.world.modules[ref.module], ref)
        if ref.module != self._module.name:
            return overload.is_update
        return any(map(self._computes_result, overload.clauses))

    def _computes_result(self, function: tree.FunctionDef) -> bool:
        """Return whether a clause has a result that it computes without a side effect."""
        types, clause = self._module.types, function.clause
        params = [types.get(param.pattern) for param in clause.params]
        if not any(map(is_compound, params)):
            return False
        for result in results_of(clause.body):
            value = (
                self._bindings(function).get(result) if isinstance(result, tree.Name) else result
            )
            if isinstance(value, tree.StructUpdate | tree.StructLiteral) or (
                isinstance(value, tree.Call | tree.Pipe | tree.Binary) and self.is_pure(value)
            ):
                return True
        return False

    def is_pure(self, root: tree.Node) -> bool:
        """Return whether an expression or a function's clause is pure, with all that it calls."""
        reached = {root}
        stack = [root]
        while stack:
            node = stack.pop()
            if node not in self._conditions:
                self._conditions[node] = self._scan(node)
            if (conditions := self._conditions[node]) is None:
                self._conditions[root] = None
                return False
            stack += (other for other in conditions if other not in reached)
            reached.update(conditions)
        self._conditions.update((node, []) for node in reached)
        return True

    def is_pure_function(self, callee: tree.Expr) -> bool:
        """Return whether a callee is a pure function, whatever the receiver of a method does."""
        if isinstance(callee, tree.Closure):
            return self.is_pure(callee)
        conditions = self._conditions_of(callee) if self._module.name_target(callee) else None
        return conditions is not None and all(map(self.is_pure, conditions))

    def may_run_later(self, node: tree.Node) -> bool:
        """Return whether the value of `node` is a function or an iterator, which is lazy."""
        type_ = self._module.types.get(node)
        return isinstance(type_, TFun) or built_in_name(type_) == "Iter"

    @cached_property
    def _relevant(self) -> list[tree.Node]:
        """The nodes that may have an effect or run other code, in source order.

        Filtering the side tables is several times as fast as walking the AST.
        """
        module = self._module
        nodes = {
            node
            for node, type_ in module.types.items()
            if node.__class__ in _IMPURE
            or type_.__class__ is TFun
            or (type_.__class__ is TCon and type_.name == "Iter")
        }
        nodes.update(node for node, ref in module.refs.items() if ref.__class__ is not LocalRef)
        return sorted(nodes.union(module.asserting_lets), key=_START)

    def _scan(self, root: tree.Node) -> _Conditions:
        if isinstance(root, tree.FunctionDef) and root.kind:
            return None
        conditions: list[tree.Node] = []
        start, end = (bisect_left(self._relevant, at, key=_START) for at in root.span)
        for node in self._relevant[start:end]:
            # A larger expression can start at the same offset.
            if node.span.end > root.span.end:
                continue
            if (own := self._conditions_of(node)) is None:
                return None
            conditions += own
        return conditions

    def _conditions_of(self, node: tree.Node) -> _Conditions:
        """Return the conditions for a node without its children."""
        if node.__class__ in _IMPURE or node in self._module.asserting_lets:
            return None
        match ref := self._module.target(node):
            case FunctionRef():
                overload = overload_of(self._cx.world.modules[ref.module], ref)
                if ref.module == self._module.name:
                    return [*overload.clauses]
                is_pure = overload.is_pure
            case LibraryRef():
                is_pure = _is_pure(ref.function)
            case DynamicMethodRef():
                is_pure = not ref.traits and all(_is_pure(each) for _, each in ref.functions)
            case TraitRef():
                is_pure = ref.trait in BUILT_IN_TRAITS and not ref.trait.startswith("Iter")
            case ClientRef():
                is_pure = ref.is_watch
            case LocalRef() if built_in_name(self._module.types.get(node)) == "Iter":
                # Consuming an iterator changes what its other users get.
                is_pure = False
            case LocalRef() if self.may_run_later(node):
                return self._definition(node)
            case ActorRef() | SupervisorRef():
                is_pure = False
            case None | GlobalRef() if self.may_run_later(node):
                is_pure = self._shows_its_code(node)
            case _:
                is_pure = True
        return [] if is_pure else None

    def _shows_its_code(self, node: tree.Node) -> bool:
        """Return whether a function or an iterator runs only code that the analysis finds in it."""
        if isinstance(node, tree.Call | tree.Pipe):
            return library_name(self._module.name_target(node.callee)).startswith("Iter")
        return isinstance(node, tree.Closure) or not isinstance(node, tree.Expr)

    def _definition(self, name: tree.Node) -> _Conditions:
        """Return the clauses or the value that a local name refers to, or None if unknown."""
        items = self._module.tree.items
        around = (item for item in items if item.span.start <= name.span.start < item.span.end)
        binding = next(filter(None, (self._bindings(item).get(name) for item in around)), None)
        if binding is None or isinstance(binding, tree.Param):
            return None
        return [*binding] if isinstance(binding, list) else [binding]


def is_compound(type_: Type | None) -> bool:
    """Return whether a resolved type is that of a collection, or is defined by the program."""
    return isinstance(type_, TCon) and type_.built_in in ("", "List", "Map", "Set", "Queue")


def _is_pure(function: LibraryFunction) -> bool:
    is_deterministic = determinism_of(function.name) is Determinism.DETERMINISTIC
    return is_deterministic and function.name.rpartition(".")[2] not in _ASSERTING
