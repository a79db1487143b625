"""Analysis of the results with which a handler may change its state.

The runtime treats every result other than the previous state object as a change. This analysis
proves that a result is that object, by tracing it back through names, tuples, branches and calls.
It errs towards a change. `handler_results` errs the other way, because it is the basis of an error.
"""

from collections.abc import Iterator
from typing import NamedTuple

from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements, results_of
from meshc.syntax.walk import descendants
from meshc.types.declarations.local_bindings import Binding, local_bindings, variable_name
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.environment.refs import FunctionRef, VariantRef, library_name
from meshc.types.typed import TypedModule

_Path = tuple[int, ...]
"""The indexes that select a part of nested tuples."""


class _Part(NamedTuple):
    """A part of the parameter at `position`. A handler's only parameter here is its state."""

    position: int
    path: _Path


_Origins = frozenset[_Part | None]
"""The values that an expression can have. None represents any that is not part of a parameter."""

_OTHER: _Origins = frozenset({None})
_Summaries = dict[tuple[FunctionRef, _Path], _Origins]


def changing_results(
    modules: Modules, module: TypedModule, handler: tree.Handler
) -> Iterator[tree.Node]:
    """Yield the expressions that may produce another state than the one that `handler` got."""
    body = _Body(modules, module, handler, {})
    for result in results_of(handler.body):
        nodes, path = [result], (0,) if handler.kind == "call" else ()
        if path and isinstance(result, tree.Tuple):
            nodes, path = [*final_statements(result.items[0])], ()
        yield from (node for node in nodes if not body.origins(node, path) <= {_Part(0, ())})


class _Body:
    """A handler or a clause of a function. `summaries` has the origins of functions' results."""

    def __init__(
        self,
        modules: Modules,
        module: TypedModule,
        root: tree.Handler | tree.Clause,
        summaries: _Summaries,
    ) -> None:
        self._modules = modules
        self._module = module
        self._root = root
        self._summaries = summaries
        self._bindings = local_bindings(root, through_patterns=True)
        nodes = [*descendants(root)]
        self._lets = {node.value: node for node in nodes if isinstance(node, tree.Let)}
        self._cases = {node.subject: node for node in nodes if isinstance(node, tree.Case)}
        self._cache: dict[tuple[tree.Node, _Path], _Origins] = {}

    def origins(self, node: tree.Node, path: _Path) -> _Origins:
        """Return the origins of the part `path` of an expression's value."""
        if (node, path) not in self._cache:
            branches = (self._of_branch(last, path) for last in final_statements(node))
            self._cache[node, path] = frozenset[_Part | None]().union(*branches)
        return self._cache[node, path]

    def _of_branch(self, node: tree.Node, path: _Path) -> _Origins:
        if isinstance(node, tree.Return):
            # Its operand is one of the results of the body.
            return frozenset()
        if isinstance(node, tree.Tuple):
            return self.origins(node.items[path[0]], path[1:]) if _has(node, path) else _OTHER
        if isinstance(node, tree.Call | tree.Pipe):
            return self._of_call(node, path)
        is_variant = isinstance(self._module.target(node), VariantRef)
        if is_variant or isinstance(node, tree.Int | tree.Bool):
            return self._of_constant(node, path)
        if isinstance(node, tree.Name | tree.SelfValue):
            return self._of_variable(node, self._bindings.get(node), path)
        return _OTHER

    def _of_variable(
        self, node: tree.Name | tree.SelfValue, binding: Binding | None, path: _Path
    ) -> _Origins:
        root, pattern, source = self._root, None, None
        if binding is None and isinstance(root, tree.Handler):
            pattern, source = root.state, 0
        elif isinstance(root, tree.Clause) and binding in root.params:
            source = root.params.index(binding)
            pattern = root.params[source].pattern
        elif isinstance(binding, tree.Node) and binding in self._lets:
            pattern = self._lets[binding].pattern
        elif isinstance(binding, tree.Node) and binding in self._cases:
            pattern = _pattern_around(self._cases[binding], node)
        if (place := _place_of(variable_name(node), pattern)) is None:
            return _OTHER
        if source is not None:
            return frozenset({_Part(source, place + path)})
        assert isinstance(binding, tree.Node)
        return self.origins(binding, place + path)

    def _of_constant(self, node: tree.Node, path: _Path) -> _Origins:
        """Trace a constant in an arm that has matched it, as in `None -> (None, 0)`."""
        text = self._module.source.text
        for subject, case in self._cases.items():
            if (pattern := _pattern_around(case, node)) is not None:
                matched = text[pattern.span.start : pattern.span.end]
                if matched == text[node.span.start : node.span.end]:
                    return self.origins(subject, path)
        return _OTHER

    def _of_call(self, node: tree.Call | tree.Pipe, path: _Path) -> _Origins:
        ref, arguments = self._module.application(node)
        if library_name(ref) == "panic":
            return frozenset()
        if not isinstance(ref, FunctionRef) or ref.module not in self._modules:
            return _OTHER
        found: set[_Part | None] = set()
        for part in self._summary(ref, path):
            if part is None or part.position >= len(arguments):
                return _OTHER
            found |= self.origins(arguments[part.position], part.path)
        return frozenset(found)

    def _summary(self, ref: FunctionRef, path: _Path) -> _Origins:
        """Return the origins of a function's result. Recursion needs a fixed point."""
        summaries, key = self._summaries, (ref, path)
        if key not in summaries:
            module, previous = self._modules[ref.module], None
            summaries[key] = frozenset()
            while previous != summaries[key] and None not in summaries[key]:
                previous = summaries[key]
                for definition in definitions_of(module, ref):
                    body = _Body(self._modules, module, definition.clause, summaries)
                    for result in results_of(definition.clause.body):
                        summaries[key] |= body.origins(result, path)
        return summaries[key]


def _has(node: tree.Tuple, path: _Path) -> bool:
    # The code may have a type error.
    return bool(path) and path[0] < len(node.items)


def _pattern_around(case: tree.Case, node: tree.Node) -> tree.Pattern | None:
    """Return the pattern of the arm that contains `node`, if there is one."""
    arms = (arm for arm in case.arms if arm.span.start <= node.span.start < arm.span.end)
    return next((arm.pattern for arm in arms), None)


def _place_of(name: str, pattern: tree.Pattern | None) -> _Path | None:
    """Return the part of a value that `pattern` binds to `name`, if only tuples enclose it."""
    if isinstance(pattern, tree.PName | tree.PAs) and pattern.name == name:
        return ()
    if isinstance(pattern, tree.PAs):
        return _place_of(name, pattern.pattern)
    for index, item in enumerate(pattern.items if isinstance(pattern, tree.PTuple) else ()):
        if (place := _place_of(name, item)) is not None:
            return index, *place
    return None
