"""Analysis of the state that a `call` handler returns.

The runtime treats every result other than the previous state object as a change. This analysis
finds the results for which that is evident. It is conservative. In particular, a constant is not
evidence, because `(0, "empty")` may be the branch for the state 0.
"""

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements, results_of
from meshc.syntax.walk import children
from meshc.types.declarations.local_bindings import Binding, local_bindings
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.environment.refs import FunctionRef, LibraryRef, VariantRef
from meshc.types.typed import TypedModule

# The library functions whose purpose is to return a modified collection.
_UPDATES = frozenset(
    {
        *("List.append", "List.concat", "List.drop", "List.filter", "List.map", "List.prepend"),
        *("List.set", "List.tail", "List.take", "Queue.push"),
        *("Map.delete", "Map.filter", "Map.map_values", "Map.merge", "Map.put", "Map.update"),
        *("Set.add", "Set.difference", "Set.insert", "Set.remove", "Set.union"),
    }
)
_OPERATORS = frozenset({"+", "-", "*", "/", "%", "<>", "::"})
_CONSTRUCTORS = (tree.Tuple, tree.StructLiteral, tree.StructUpdate, tree.Interpolation)


def find_new_state(modules: Modules, module: TypedModule, handler: tree.Handler) -> Label | None:
    """Return a label for a result of the handler that evidently has a new state, or None."""
    analysis = _Analysis(modules)
    for result in analysis.results(handler, handler.body):
        if analysis.is_new(module, result, is_pair=True, in_handler=True):
            state = result.items[0] if isinstance(result, tree.Tuple) else result
            return Label(state.span, f"`{handler.name}` returns a new state here", module.source)
    return None


class _Analysis:
    """The search through one handler and the functions that compute its result."""

    def __init__(self, modules: Modules) -> None:
        self._modules = modules
        self._bindings: dict[tree.Node, Binding] = {}
        self._cache: dict[tuple[object, bool], bool] = {}

    def results(self, scope: tree.Node, body: tree.Block) -> list[tree.Node]:
        """Resolve the names that `scope` binds, and return the results of its body."""
        self._bindings.update(local_bindings(scope))
        return results_of(body)

    def is_new(
        self, module: TypedModule, expression: tree.Node, *, is_pair: bool, in_handler: bool
    ) -> bool:
        """Return whether a value is a new state, or a pair that starts with one if `is_pair`.

        In the handler, one branch is enough. A function needs all of its branches, because a
        handler that only reads may share it, and never take the branch that makes a change.
        """
        key = (expression, is_pair)
        if key not in self._cache:
            self._cache[key] = (any if in_handler else all)(
                self._is_new_branch(module, node, is_pair, in_handler)
                for node in [*final_statements(expression)] or [expression]
            )
        return self._cache[key]

    def _is_new_branch(
        self, module: TypedModule, node: tree.Node, is_pair: bool, in_handler: bool
    ) -> bool:
        if isinstance(node, tree.Name):
            binding = self._bindings.get(node)
            if binding is None or isinstance(binding, tree.Param | list):
                return isinstance(binding, tree.Param)
            return self.is_new(module, binding, is_pair=is_pair, in_handler=in_handler)
        if isinstance(node, tree.Call | tree.Pipe):
            ref = module.target(node.callee)
            if isinstance(ref, FunctionRef):
                return ref.module in self._modules and self._returns_new(ref, is_pair)
            if isinstance(ref, LibraryRef):
                return ref.function.name in _UPDATES
            return isinstance(ref, VariantRef)
        if is_pair:
            return isinstance(node, tree.Tuple) and self.is_new(
                module, node.items[0], is_pair=False, in_handler=in_handler
            )
        if isinstance(node, tree.List | tree.Map):
            return bool(children(node))
        if isinstance(node, tree.Unary):
            return not isinstance(node.operand, tree.Int | tree.Float)
        return isinstance(node, _CONSTRUCTORS) or (
            isinstance(node, tree.Binary) and node.op in _OPERATORS
        )

    def _returns_new(self, ref: FunctionRef, is_pair: bool) -> bool:
        key = (ref, is_pair)
        if key not in self._cache:
            # A recursive call is not evidence.
            self._cache[key] = False
            module = self._modules[ref.module]
            bodies = [definition.clause.body for definition in definitions_of(module, ref)]
            results = [result for body in bodies for result in self.results(body, body)]
            self._cache[key] = bool(results) and all(
                self.is_new(module, result, is_pair=is_pair, in_handler=False) for result in results
            )
        return self._cache[key]
