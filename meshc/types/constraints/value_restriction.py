"""The value restriction: the type variables that a `let` of a computed value cannot generalize.

    let pid = spawn(collect, [])

This is one process with one list, so all uses of `pid` must agree on the type of its items. The
restriction of A. Wright ("Simple imperative polymorphism", 1995) would keep every computed value
monomorphic. Mesh values are immutable, so it is enough to restrict the variables that describe the
state of a process. They carry the bound `Stateful`, as the imperative type variables of M. Tofte
("Type inference for polymorphic references", 1990) do. The bound is part of the scheme of each
function that spawns such a process, so it also reaches a closure that hides the pid.

The bound spreads by unification, and is never printed. It starts on:

* the variables of an actor's message type that the actor can keep
* the message type of a process that runs a receiving function
* the type arguments of a generic service
* the result of a `@python` function
* the own type parameters of an interface's method
"""

from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Constraint, Context
from meshc.types.environment.refs import VariantRef
from meshc.types.terms.schemes import is_only_printed
from meshc.types.terms.term import STATEFUL, TTuple, TVar, Type, free_variables
from meshc.types.terms.unify import deeper, lower_level


class Stateful(Constraint):
    """Marker on a type whose values a process, channel or Python object may keep. All have it."""

    __slots__ = ()

    trait = STATEFUL

    def general(self, source: Source | None) -> Stateful:
        return self

    def settle(self, cx: Context, type_: Type, span: Span) -> None:
        mark_stateful(cx, type_)

    def attach(self, cx: Context, variable: TVar, span: Span) -> None:
        if not _is_stateful(variable):
            super().attach(cx, variable, span)


_STATEFUL = Stateful()


def _is_stateful(variable: TVar) -> bool:
    return any(isinstance(bound, Stateful) for bound in variable.bounds or ())


def mark_stateful(cx: Context, type_: Type) -> None:
    """Put the bound `Stateful` on every variable in a type."""
    for variable in free_variables([type_]):
        _STATEFUL.attach(cx, variable, Span(0, 0))


def mark_actor_state(
    cx: Context, actor: tree.ActorDef, params: tuple[Type, ...], message: Type
) -> None:
    """Mark the variables of an actor's message type through which two messages can meet.

    Messages meet in a parameter, or if the actor receives several before it calls itself. Without
    either, each message can have its own type, as for an actor that echoes whatever it receives.
    """
    variables = deeper(message, cx.level)
    if variables and (is_only_printed(message) or not _receives_repeatedly(actor.body)):
        param_variables = deeper(TTuple(params), cx.level)
        variables = [variable for variable in variables if variable in param_variables]
    mark_stateful(cx, TTuple(tuple(variables)))


def _receives_repeatedly(body: tree.Block) -> bool:
    """Return whether one evaluation of `body` may receive more than one message."""
    receives = 0
    stack: list[tuple[tree.Node, bool]] = [(body, False)]
    while stack:
        node, repeats = stack.pop()
        if isinstance(node, tree.Receive):
            receives += 2 if repeats else 1
        repeats |= isinstance(node, tree.Loop | tree.Closure | tree.FunctionDef)
        stack += [(child, repeats) for child in children(node)]
    return receives > 1


def restrict(cx: Context, value: tree.Expr, type_: Type) -> None:
    """Prevent generalization of the stateful variables in the type of a `let`'s computed value."""
    stateful = [variable for variable in deeper(type_, cx.level) if _is_stateful(variable)]
    if stateful and _may_call(cx, value):
        for variable in stateful:
            lower_level(variable, cx.level)


def _may_call(cx: Context, node: tree.Node) -> bool:
    """Return whether evaluating an expression may call a function or spawn a process."""
    if isinstance(node, tree.Closure | tree.Name):
        return False
    if isinstance(node, tree.Call):
        is_constructor = isinstance(cx.refs.get(node.callee), VariantRef)
        return not is_constructor or any(_may_call(cx, arg) for arg in node.args)
    if isinstance(node, tree.Tuple | tree.List | tree.StructLiteral | tree.FieldInit | tree.Field):
        return any(_may_call(cx, child) for child in children(node))
    return not isinstance(node, tree.Int | tree.Float | tree.String | tree.Bool | tree.Atom)
