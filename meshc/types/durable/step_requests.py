"""Data-flow analysis of the arguments that a step passes to an entity or a run, for W0011.

An entity refuses a known `id:` with other arguments. An `id:` therefore fits only a request whose
arguments are the same in every attempt, as in `Wallet.pay(owner, 450)`. A step that streams the
tokens of a language model passes a value that identifies its attempt instead, so that the handler
can discard the tokens of earlier attempts.

The analysis follows a name through `let` bindings and the parameters of functions. It assumes that
any other name, such as the variable of a loop, can differ between attempts.
"""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.declarations.local_bindings import Binding, local_bindings
from meshc.types.declarations.reachable_code import Modules, Use, definitions_of, uses
from meshc.types.durable.determinism.effects import class_of, effect_of, is_unrepeatable
from meshc.types.environment.refs import (
    ClientRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    library_name,
)
from meshc.types.terms.term import built_in_name, prune
from meshc.types.typed import TypedModule
from meshrt.library.determinism import Determinism

_ATTEMPT_NUMBER: Final = "Workflow.attempt_number"


class _Value(NamedTuple):
    """An expression, and the module that contains it."""

    node: tree.Node
    module: TypedModule


class StepRequests:
    """The requests of the step with these `clauses`, which run the code in `reached`.

    A request is the use of its callee, such as `Wallet.pay`.
    """

    def __init__(
        self, cx: Context, modules: Modules, clauses: Sequence[tree.Clause], reached: Sequence[Use]
    ) -> None:
        self._cx = cx
        self._modules = modules
        self._arguments: dict[tree.Node, list[_Value]] = {}
        self._passed: dict[tree.Param, list[_Value]] = {
            param: [] for clause in clauses for param in clause.params
        }
        self._bindings: dict[tree.Node, Binding] = {}
        self._iterator_loops = [body for use in reached for body in _iterator_loop(use)]
        functions = set(clauses)
        for node, _, module, _ in reached:
            if isinstance(node, tree.Call | tree.Pipe):
                functions.update(self._add_call(node, module))
        for clause in functions:
            self._bindings.update(local_bindings(clause))

    def _add_call(self, call: tree.Call | tree.Pipe, module: TypedModule) -> list[tree.Clause]:
        """Record the arguments of a call, and return the clauses of the function that it calls."""
        callee, arguments = module.application(call)
        values = [_Value(argument, module) for argument in arguments]
        options = [_Value(keyword.value, module) for keyword in call.keywords]
        self._arguments[call.callee] = values + options
        if not isinstance(callee, FunctionRef) or callee.module not in self._modules:
            return []
        clauses = [each.clause for each in definitions_of(self._modules[callee.module], callee)]
        for clause in clauses:
            for param, value in zip(clause.params, values, strict=False):
                self._passed.setdefault(param, []).append(value)
        return clauses

    def has_same_arguments(self, request: Use) -> bool:
        """Return whether every attempt evidently passes the same arguments."""
        if request.node not in self._arguments:
            return False
        pending = [*self._arguments[request.node]]
        seen = {value.node for value in pending}
        for node, module in pending:
            for use in uses(module, [node], self._modules, with_values=True):
                is_name = isinstance(use.ref, LocalRef) and not use.path
                values = self._values_of(_Value(use.node, module)) if is_name else []
                if values is None or self._can_differ(use):
                    return False
                pending += (value for value in values if value.node not in seen)
                seen.update(value.node for value in values)
        return True

    def identifies_attempt(self, request: Use) -> bool:
        """Return whether an argument tells the receiver which attempt has made the request.

        That is the attempt's number. In a loop over an iterator, it can also be a time or a random
        value from before the loop. Elsewhere, such a value is more likely to be ordinary data.
        """
        sources = list(self._library_uses(request))
        if any(library_name(source.ref) == _ATTEMPT_NUMBER for source in sources):
            return True
        marks = {source.node for source in sources if is_unrepeatable(self._cx.world, source)}
        for node, module in self._iterator_loops if marks else ():
            inside = {use.node for use in uses(module, [node], self._modules, with_values=True)}
            if request.node in inside and marks - inside:
                return True
        return False

    def _library_uses(self, request: Use) -> Iterator[Use]:
        """Yield the library functions whose results are a part of the arguments."""
        pending = [*self._arguments.get(request.node, ())]
        seen: set[tree.Node] = set()
        while pending:
            node, module = value = pending.pop()
            if node in seen:
                continue
            seen.add(node)
            if isinstance(ref := module.target(node), LibraryRef):
                yield Use(node, ref, module, ())
            if isinstance(ref, LocalRef):
                pending += self._values_of(value) or ()
            elif not _calls_program(value):
                pending += (_Value(child, module) for child in children(node))

    def _values_of(self, name: _Value) -> list[_Value] | None:
        """Return the expressions whose value a local name can have, or None if they are unknown."""
        binding = self._bindings.get(name.node)
        if isinstance(binding, tree.Param):
            return self._passed.get(binding)
        if binding is None or isinstance(binding, list):
            return None
        return [_Value(binding, name.module)]

    def _can_differ(self, use: Use) -> bool:
        # A top-level `let` is evaluated again on each node.
        return (
            isinstance(use.ref, ClientRef | GlobalRef)
            or library_name(use.ref) == _ATTEMPT_NUMBER
            or class_of(use) is Determinism.RECORDED
            or effect_of(self._cx.world, use) is not None
        )


def _calls_program(value: _Value) -> bool:
    """Return whether `value` is the result of a function or a handler, which may omit any input."""
    node, module = value
    callee = module.application(node)[0] if isinstance(node, tree.Call | tree.Pipe) else None
    return isinstance(callee, FunctionRef | ClientRef)


def _iterator_loop(use: Use) -> list[_Value]:
    """Return the body of a `for` over an iterator, or the callbacks of a function of `Iter`."""
    node, module = use.node, use.module
    parts: Sequence[tree.Node] = ()
    if isinstance(node, tree.For):
        parts = node.iterable, node.body
    elif isinstance(node, tree.Call | tree.Pipe):
        callee, arguments = module.application(node)
        parts = arguments if library_name(callee).startswith("Iter.") else ()
    source = module.types.get(parts[0]) if parts else None
    if source is None or built_in_name(prune(source)) != "Iter":
        return []
    return [_Value(part, module) for part in parts[1:]]
