"""Which functions a loop can do with each element without a call of a function value: closures that
are written out or in a variable, functions of the library of one expression, and the program's own.
Short ones of these stand in the loop with their bodies."""

from __future__ import annotations

import ast
from collections.abc import Callable
from typing import NamedTuple

from meshc.lower.core import Assign, Lowerer, Statements
from meshc.lower.dictionaries.references import only_function, suspends, table, target
from meshc.lower.matching.unpacking import binds_only, declared
from meshc.lower.pyast.builder import Names
from meshc.lower.pyast.rewriting import is_name
from meshc.lower.stdlib_inliner import inline_stdlib_call
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.environment.refs import FunctionRef, LibraryRef, LocalRef, TraitRef

# So many closures and loops may be one inside another in what stands in a loop, and so many named
# functions.
_DEEPEST = 5
_MOST_NAMED = 2

# Nodes of the tree in a short function.
_SHORT = 80


class InlinedCallback(NamedTuple):
    """What is done with each element: the patterns of the parameters, and the body that they are
    for, or what makes the value of arguments."""

    patterns: list[tree.Pattern]
    does: tree.Block | Callable[[list[ast.expr]], ast.expr]
    named: bool = False

    def inline(self, f: Lowerer, name: str) -> Statements:
        """The body where it stands now, giving its value to `name`."""
        assert isinstance(self.does, tree.Block)
        if not self.named:
            return f.block_statements(self.does, Assign(name))
        f.module.inlining_stack.append(self.does)
        statements = f.block_statements(self.does, Assign(name))
        f.module.inlining_stack.pop()
        return statements


def each(f: Lowerer, function: tree.Expr | ast.expr, count: int) -> InlinedCallback | None:
    """What a loop does with each element, if it need not call a function value for that."""
    if isinstance(function, tree.Closure):
        if function in f.module.effects.suspending or len(function.clauses) != 1:
            return None
        return _written(f, function.clauses[0], count)
    if not isinstance(function, tree.Name | tree.Field):
        return None
    ref = f.ref(function)
    patterns: list[tree.Pattern] = [tree.PWildcard(function.span)] * count
    if isinstance(ref, LibraryRef) and not f.passed(function):
        names = [f.py.name(str(at)) for at in range(count)]
        if inline_stdlib_call(f, ref.function, names) is not None:
            return InlinedCallback(
                patterns,
                lambda values: inline_stdlib_call(f, ref.function, values),  # type: ignore[arg-type, return-value]
            )
    if isinstance(ref, TraitRef) and not suspends(f, ref) and not f.passed(function):
        only = only_function(f.module, ref)
        if only is not None:
            return InlinedCallback(patterns, lambda values: f.py.call(target(f, only), values))
        return InlinedCallback(patterns, lambda values: _by_class(f, ref, values))
    if isinstance(ref, FunctionRef) and not suspends(f, ref) and not f.passed(function):
        clause = _short(f, ref)
        written = _written(f, clause, count) if clause is not None else None
        if written is not None:
            f.module.inlined.add(f.module.own.names["fn", ref.name, ref.arity])
            return written._replace(named=True)
        return InlinedCallback(patterns, lambda values: f.py.call(target(f, ref), values))
    if isinstance(ref, LocalRef) and not f.passed(function):
        value = f.value(function, [])
        if isinstance(value, ast.Name):
            return InlinedCallback(patterns, lambda values: f.py.call(value, values))
    return None


def _by_class(f: Lowerer, method: TraitRef, values: list[ast.expr]) -> ast.expr:
    """A call of a method that depends on the class of the first value, which is a variable."""
    cls = f.py.attribute(values[0], "__class__")
    return f.py.call(f.py.subscript(table(f, method), cls), values)


def _short(f: Lowerer, ref: FunctionRef) -> tree.Clause | None:
    """The clause of a short function of this module, whose body may as well stand in the loop: what
    it makes of an accumulator has one owner there."""
    typed = f.module.typed
    if ref.module != typed.name or len(f.module.inlining_stack) == _MOST_NAMED:
        return None
    for function in typed.functions:
        if (function.name, function.arity) == (ref.name, ref.arity) and len(function.clauses) == 1:
            clause = function.clauses[0].clause
            nodes = list(descendants(clause.body))
            if any(isinstance(node, tree.PythonCode) for node in nodes):
                return None
            return clause if len(nodes) <= _SHORT and ref not in map(f.ref, nodes) else None
    return None


def _written(f: Lowerer, clause: tree.Clause, count: int) -> InlinedCallback | None:
    """The clause of a function as the body of a loop, if it can be that."""
    if clause.guard is not None or len(clause.params) != count:
        return None
    patterns = [param.pattern for param in clause.params]
    names: list[str] = []
    if not all(binds_only(f, pattern, names) for pattern in patterns):
        return None
    if len(set(names)) != len(names) or _leaves_early(clause.body) or _depth(clause) > _DEEPEST:
        return None
    return InlinedCallback(patterns, clause.body)


def _leaves_early(body: tree.Block) -> bool:
    """Whether something in the body returns from the closure that it is the body of."""
    stack: list[tree.Node] = [body]
    while stack:
        at = stack.pop()
        if isinstance(at, tree.Return | tree.Try):
            return True
        if not isinstance(at, tree.Closure | tree.FunctionDef):
            stack.extend(children(at))
    return False


def _depth(clause: tree.Clause) -> int:
    """How many closures and loops are one inside another."""
    deepest = 0
    stack: list[tuple[tree.Node, int]] = [(clause, 1)]
    while stack:
        at, depth = stack.pop()
        if isinstance(at, tree.Closure | tree.For | tree.While):
            depth += 1
            deepest = max(deepest, depth)
        stack.extend((child, depth) for child in children(at))
    return deepest


class Scope:
    """The scope of a closure's body inside a loop. `names` are the Python names of its
    parameters."""

    def __init__(self, f: Lowerer, function: InlinedCallback) -> None:
        self._f = f
        self._function = function
        self._saved = f.env, f.in_python_loop, f.rebinds
        f.env = dict(f.env)
        f.in_python_loop = f.rebinds = True
        self.names = [declared(f, pattern, "item") for pattern in function.patterns]

    def body(self, name: str) -> Statements:
        """What gives `name` the value of the function."""
        f, does = self._f, self._function.does
        if isinstance(does, tree.Block):
            return self._function.inline(f, name)
        return [f.py.assign(name, does([again(f, names) for names in self.names]))]

    def leave(self) -> None:
        self._f.env, self._f.in_python_loop, self._f.rebinds = self._saved


def again(f: Lowerer, names: Names) -> ast.expr:
    """The value that has been taken apart into `names`."""
    if isinstance(names, str):
        return f.py.name(names)
    return f.py.tuple_([again(f, part) for part in names])


def only_value(body: Statements, name: str) -> ast.expr | None:
    """The value of a body that does nothing but assign `name`."""
    if len(body) == 1 and isinstance(body[0], ast.Assign):
        (target,) = body[0].targets
        if is_name(target, name):
            return body[0].value
    return None
