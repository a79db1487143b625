"""Inlining of hot comprehensions as loops on CPython 3.11.

    fresh = [n for n in links[node] if n not in seen]       fresh = []
                                                            for n in links[node]:
                                                                if n not in seen:
                                                                    fresh.append(n)

On 3.11, each evaluation of a comprehension creates and calls a function. That costs as much as the
overhead of twenty `append` calls, and most lists built inside a loop are shorter. Later versions
inline comprehensions themselves (PEP 709). If the result is only counted, summed or added to
another list, the intermediate list is eliminated too.
"""

from __future__ import annotations

import ast
import sys
from collections import Counter
from collections.abc import Iterator

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import Changing, Method
from meshc.lower.pyast.queries import contains_walrus, is_unobservable, loaded_names
from meshc.lower.pyast.rewriting import (
    as_assignment,
    contains,
    mentions,
    replace,
    rewritten,
    stored_names,
)
from meshc.lower.pyast.walking import parts_of, walk

ARE_CALLED = sys.version_info < (3, 12)
"""Whether this Python version compiles comprehensions to functions."""

# The maximum nesting depth of loops.
_MAX_LOOP_DEPTH = 6

_COMPREHENSIONS = (ast.ListComp, ast.DictComp)
_HEADS: dict[type[ast.stmt], str] = {
    **dict.fromkeys((ast.Assign, ast.AugAssign, ast.Expr, ast.Return), "value"),
    ast.For: "iter",
    ast.If: "test",
}


def inline_comprehensions(module: ModuleContext, body: Statements) -> None:
    """Inline the hot comprehensions in a module's functions.

    This pass runs late, because other passes match on comprehensions.
    """
    if not ARE_CALLED or module.entries:
        return
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    repeated = _repeated_functions(body)
    for name, function in functions.items():
        nodes = walk(function)
        if any(isinstance(n, _COMPREHENSIONS) for n in nodes) and not any(
            map(_outlives_failures, nodes)
        ):
            writer = _Rewriter(module.reopen_function(function), nodes)
            function.body = writer.block(function.body, 0, is_repeated=name in repeated)


def _outlives_failures(node: ast.AST) -> bool:
    """Return whether a part of a function may read variables after a loop has failed halfway."""
    return isinstance(node, ast.Try) or getattr(node, "name", None) == "terminate"


def _as_loops(py: AstBuilder, loops: list[ast.comprehension], body: Statements) -> ast.stmt:
    """Return the loops of a comprehension as statements around `body`."""
    for loop in reversed(loops):
        body = [py.if_(py.all_of(loop.ifs), body)] if loop.ifs else body
        body = [ast.For(loop.target, loop.iter, body, [], None, **py.place)]
    return body[0]


class _Rewriter:
    """A rewriter for one function. `nodes` lists all nodes of the function."""

    def __init__(self, f: Lowerer, nodes: list[ast.AST]) -> None:
        self._f = f
        self._py = f.py
        self._mentions = Counter(node.id for node in nodes if isinstance(node, ast.Name))

    def block(self, body: Statements, depth: int, *, is_repeated: bool) -> Statements:
        out: Statements = []
        for node in body:
            before = self._py.move_to(node)
            if isinstance(node, ast.If | ast.For | ast.While):
                is_loop = not isinstance(node, ast.If)
                blocks = {
                    name: self.block(
                        getattr(node, name),
                        depth + 1 if is_loop else depth,
                        is_repeated=is_repeated or is_loop,
                    )
                    for name in ("body", "orelse")
                }
                node = replace(node, **blocks)
            self._statement(node, out, depth, is_repeated=is_repeated)
            self._py.back(before)
        return out

    def _statement(self, node: ast.stmt, out: Statements, depth: int, *, is_repeated: bool) -> None:
        py, head = self._py, _HEADS.get(type(node))
        while head is not None and (value := getattr(node, head)) is not None:
            path = _path_to_first(value, [])
            if not path or not self._should_inline(path[-1], depth, is_repeated=is_repeated):
                break
            comprehension: ast.ListComp | ast.DictComp = path[-1]  # type: ignore[assignment]
            fused = _consumer(path) or comprehension
            name, start, step = self._builder(
                comprehension, fused, node if fused is value else None
            )
            out += [] if start is None else [py.assign(name, start)]
            out += self.block(
                [_as_loops(py, comprehension.generators, step)], depth, is_repeated=True
            )
            if start is None or (fused is value and (as_assignment(node) or [""])[0] == name):
                return
            node = replace(node, **{head: _with_part(value, fused, py.name(name))})
        out.append(node)

    def _should_inline(self, comprehension: ast.expr, depth: int, *, is_repeated: bool) -> bool:
        """Return whether inlining a comprehension is both valid and profitable."""
        assert isinstance(comprehension, _COMPREHENSIONS)
        if depth + len(comprehension.generators) > _MAX_LOOP_DEPTH:
            return False
        if not is_repeated and not contains(_repeated_parts(comprehension), _COMPREHENSIONS):
            return False
        # Its variables become locals of the function, so they must not be used anywhere else.
        inner_mentions = Counter(
            node.id for node in walk(comprehension) if isinstance(node, ast.Name)
        )
        names = {name for loop in comprehension.generators for name in stored_names(loop.target)}
        return all(inner_mentions[name] == self._mentions[name] for name in names)

    def _builder(
        self,
        comprehension: ast.ListComp | ast.DictComp,
        fused: ast.expr,
        statement: ast.stmt | None,
    ) -> tuple[str, ast.expr | None, Statements]:
        """Return the accumulator variable for `fused`, its initial value, and the loop body.

        `statement` is the statement whose value is `fused`, if any. The initial value is None if
        the loop extends an existing list.
        """
        py = self._py
        pair = None if statement is None else as_assignment(statement)

        def variable(hint: str) -> str:
            return (
                self._f.temporary(hint)
                if pair is None or mentions(comprehension, pair[0])
                else pair[0]
            )

        if isinstance(comprehension, ast.DictComp):
            name, key = variable("table"), comprehension.key
            steps: Statements = []
            # An assignment evaluates the value before the key, unlike a comprehension.
            if contains_walrus(key) or not (
                is_unobservable(key) or is_unobservable(comprehension.value)
            ):
                key = self._f.spill(key, steps, "key")
            return (
                name,
                py.dict_(),
                [*steps, py.assign_item(py.name(name), key, comprehension.value)],
            )
        match fused:
            case ast.Call(ast.Name("len")):
                name = variable("count")
                return name, py.constant(0), [py.augment(name, "+", py.constant(1))]
            case ast.Call(ast.Name("sum")):
                name = variable("total")
                return name, py.constant(0), [py.augment(name, "+", comprehension.elt)]
            case ast.Call(Method(_, "fromkeys")):
                name = variable("table")
                return (
                    name,
                    py.dict_(),
                    [py.assign_item(py.name(name), comprehension.elt, py.constant(None))],
                )
            case ast.Call(Changing(ast.Name(name) as items, "extend")):
                return name, None, [py.change(items, "append", [comprehension.elt])]
        name = variable("items")
        return name, py.list_([]), [py.change(py.name(name), "append", [comprehension.elt])]


def _path_to_first(value: ast.AST, earlier: list[ast.AST]) -> list[ast.expr]:
    """Return the path to a comprehension that can be hoisted out of `value`, or an empty list.

    The comprehension must be evaluated unconditionally and be safe to evaluate first. `earlier`
    accumulates the expressions that are evaluated before it.
    """
    if isinstance(value, _COMPREHENSIONS):
        # A call in the iterable may mutate an object whose attribute was read earlier.
        may_look = not contains([value.generators[0].iter], (ast.Call,))
        is_free = all(
            isinstance(node, ast.Name | ast.Constant)
            or (may_look and isinstance(node, ast.Attribute))
            for node in earlier
        )
        earlier.append(value)
        return [value] if is_free else []
    parts = parts_of(value)
    match value:
        case ast.IfExp(first) | ast.BoolOp(_, [first, *_]) | ast.NamedExpr(_, first):
            parts = [first]
        case ast.Compare(left, _, [right, *_]):
            parts = [left, right]
        case ast.Lambda() | ast.Dict():
            parts = []
    for part in parts:
        if isinstance(part, ast.expr) and (path := _path_to_first(part, earlier)):
            return [value, *path]  # type: ignore[list-item]
    if not isinstance(value, Method):
        earlier.append(value)
    return []


def _consumer(path: list[ast.expr]) -> ast.expr | None:
    """Return the call that can be fused with the comprehension at the end of `path`, or None.

    Such a call only counts the items, sums them or adds them to another collection.
    """
    match path:
        case [*_, ast.Call(ast.Name("len"), [_]) as call, ast.ListComp(item)]:
            return call if is_unobservable(item) else None
        case [
            *_,
            ast.Call(ast.Name("sum") | Method(ast.Name("dict"), "fromkeys"), [_]) as call,
            ast.ListComp(),
        ]:
            return call
        case [
            ast.Call(Changing(ast.Name(name), "extend")) as call,
            ast.ListComp() as comprehension,
        ]:
            return call if not mentions(comprehension, name) else None
    return None


def _with_part(value: ast.expr, old: ast.expr, new: ast.expr) -> ast.expr:
    """Replace the first occurrence of `old` in `value` with `new`. Lambdas keep their identity."""
    left = [new]
    return rewritten(
        value,
        lambda node: (
            left.pop() if node is old and left else node if isinstance(node, ast.Lambda) else None
        ),
    )


def _repeated_functions(body: Statements) -> set[str]:
    """Return the names of the functions that may run many times.

    These are the recursive functions, the functions called from a loop or closure, and all their
    transitive callees. Only there does it pay to trade code size for fewer calls.
    """
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    named = {
        name: loaded_names(function) & functions.keys() for name, function in functions.items()
    }
    repeated = {name for name in functions if name in named[name]}
    for function in functions.values():
        for part in _repeated_parts(function):
            repeated |= loaded_names(part) & functions.keys()
    waiting = list(repeated)
    for name in waiting:
        waiting += named[name] - repeated
        repeated |= named[name]
    return repeated


def _repeated_parts(root: ast.AST) -> Iterator[ast.AST]:
    """Yield the subtrees of `root` that may run many times per execution of `root`."""
    left = [root]
    while left:
        match node := left.pop():
            case ast.For(_, items, body):
                left.append(items)
                yield from body
            case ast.ListComp() | ast.DictComp():
                first, *others = node.generators
                left.append(first.iter)
                yield from (*first.ifs, *others)
                yield from (part for part in parts_of(node) if isinstance(part, ast.expr))
            case ast.While() | ast.Lambda():
                yield node
            case _:
                left += parts_of(node)
