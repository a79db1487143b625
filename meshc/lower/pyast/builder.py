"""A builder of Python AST nodes that carry Mesh source positions.

Nodes are treated as immutable, so the same node may appear several times in a tree.
"""

import ast
from collections.abc import Mapping, Sequence
from typing import Any

from meshc.lower.pyast.facts import (
    Changing,
    Component,
    Entry,
    KeyIn,
    KeyNotIn,
    Method,
    Operation,
    Owner,
    Storage,
    field_of,
)
from meshc.source import Source
from meshc.syntax.tree import Span

type Names = str | Sequence[Names]
"""An assignment target: a name, or a nested sequence of names to unpack into."""

LOAD = ast.Load()
STORE = ast.Store()

COMPARISONS: dict[str, type[ast.cmpop]] = {
    "==": ast.Eq,
    "!=": ast.NotEq,
    "<": ast.Lt,
    "<=": ast.LtE,
    ">": ast.Gt,
    ">=": ast.GtE,
    "is": ast.Is,
    "is not": ast.IsNot,
    "in": ast.In,
}
# Because of NaN, `not a < b` differs from `a >= b`. Float orderings therefore use subclasses, which
# `_OPPOSITES` does not contain. They keep the base class's name so that `ast.unparse` accepts them.
FLOAT_COMPARISONS: dict[str, type[ast.cmpop]] = {
    op: type(kind.__name__, (kind,), {}) if op in ("<", "<=", ">", ">=") else kind
    for op, kind in COMPARISONS.items()
}


_PAIRS = (
    (KeyIn, KeyNotIn),
    (ast.Eq, ast.NotEq),
    (ast.Lt, ast.GtE),
    (ast.Gt, ast.LtE),
    (ast.Is, ast.IsNot),
    (ast.In, ast.NotIn),
)
_OPPOSITES: dict[type[ast.cmpop], type[ast.cmpop]] = {
    **dict(_PAIRS),
    **{b: a for a, b in _PAIRS},
}
ARITHMETIC: dict[str, type[ast.operator]] = {
    "+": ast.Add,
    "-": ast.Sub,
    "*": ast.Mult,
    "/": ast.Div,
    "//": ast.FloorDiv,
    "%": ast.Mod,
}


class AstBuilder:
    """A factory for AST nodes. New nodes get the current source position, which `at` sets."""

    def __init__(self, source: Source) -> None:
        self.source = source
        self.place: dict[str, Any] = {"lineno": 1, "col_offset": 0}
        self._places: dict[int, dict[str, Any]] = {}

    def at(self, span: Span) -> dict[str, Any]:
        """Move to the start of `span`. Return the previous position, to be passed to `back`."""
        before = self.place
        place = self._places.get(span.start)
        if place is None:
            line, column = self.source.position(span.start)
            place = {"lineno": line, "col_offset": column - 1}
            self._places[span.start] = place
        self.place = place
        return before

    def move_to(self, node: ast.stmt | ast.expr) -> dict[str, Any]:
        """Move to the position of `node`. Return the previous position, to be passed to `back`."""
        before = self.place
        self.place = {"lineno": node.lineno, "col_offset": node.col_offset}
        return before

    def back(self, place: dict[str, Any]) -> None:
        self.place = place

    # -- expressions

    def constant(self, value: object) -> ast.expr:
        return ast.Constant(value, **self.place)  # type: ignore[arg-type]

    def name(self, name: str) -> ast.expr:
        return ast.Name(name, LOAD, **self.place)

    def attribute(self, value: ast.expr, name: str) -> ast.expr:
        return ast.Attribute(value, name, LOAD, **self.place)

    def field(
        self, value: ast.expr, slot: str, owner: Owner | None, ctx: ast.expr_context = LOAD
    ) -> ast.expr:
        return field_of(owner)(value, slot, ctx, **self.place)

    def rest(self, items: ast.expr, count: int) -> ast.expr:
        """Return a list without its first `count` items, which a pattern has shown to exist."""
        name, args = ("tail", []) if count == 1 else ("drop", [self.constant(count)])
        return self.call(Operation(items, name, LOAD, **self.place), args)

    def component(self, value: ast.expr, at: int) -> ast.expr:
        return Component(value, self.constant(at), LOAD, **self.place)

    def entry(self, table: ast.expr, key: ast.expr) -> ast.expr:
        return Entry(table, key, LOAD, **self.place)

    def call(
        self,
        function: ast.expr | str,
        args: list[ast.expr],
        keywords: list[tuple[str, ast.expr]] | None = None,
    ) -> ast.expr:
        return ast.Call(
            self.name(function) if isinstance(function, str) else function,
            args,
            [ast.keyword(k, v, **self.place) for k, v in keywords or ()],
            **self.place,
        )

    def method(self, value: ast.expr, name: str, args: list[ast.expr]) -> ast.expr:
        return self.call(Method(value, name, LOAD, **self.place), args)

    def operation(self, collection: ast.expr, name: str, args: list[ast.expr]) -> ast.expr:
        """Call an operation of a Mesh collection, or of its class."""
        return self.call(Operation(collection, name, LOAD, **self.place), args)

    def storage(self, collection: ast.expr, name: str) -> ast.expr:
        """Read the `items`, `start`, `stop` or `entries` of a Mesh collection."""
        return Storage(collection, name, LOAD, **self.place)

    def change(self, container: ast.expr, method: str, args: list[ast.expr]) -> ast.stmt:
        """Return a statement that calls a mutating method of a Python container."""
        return self.expression(self.call(Changing(container, method, LOAD, **self.place), args))

    def compare(self, left: ast.expr, op: str, right: ast.expr) -> ast.expr:
        return ast.Compare(left, [COMPARISONS[op]()], [right], **self.place)

    def compare_floats(self, left: ast.expr, op: str, right: ast.expr) -> ast.expr:
        """Return a comparison of numbers that may be NaN."""
        return ast.Compare(left, [FLOAT_COMPARISONS[op]()], [right], **self.place)

    def fits(self, value: ast.expr) -> ast.expr:
        """Return a test for whether an Int fits in 64 bits.

        This is faster than comparing with both bounds. It is false for the minimum Int, which is
        harmless because `wrap` returns that value unchanged.
        """
        bits = self.call(self.attribute(value, "bit_length"), [])
        return self.compare(bits, "<", self.constant(64))

    def fits_positive(self, value: ast.expr) -> ast.expr:
        """Return a test for whether an Int fits in 64 bits and is not negative."""
        high = ast.BinOp(value, ast.RShift(), self.constant(63), **self.place)
        return self.compare(high, "==", self.constant(0))

    def binary(self, left: ast.expr, op: str, right: ast.expr) -> ast.expr:
        return ast.BinOp(left, ARITHMETIC[op](), right, **self.place)

    def negative(self, operand: ast.expr) -> ast.expr:
        return ast.UnaryOp(ast.USub(), operand, **self.place)

    def not_(self, operand: ast.expr) -> ast.expr:
        if isinstance(operand, ast.Compare) and isinstance(operand.ops[0], ast.In):
            opposite = _OPPOSITES[type(operand.ops[0])]
            return ast.Compare(operand.left, [opposite()], operand.comparators, **self.place)
        return ast.UnaryOp(ast.Not(), operand, **self.place)

    def negate(self, condition: ast.expr) -> ast.expr:
        """Return `not condition`, simplified where possible."""
        if isinstance(condition, ast.UnaryOp) and isinstance(condition.op, ast.Not):
            return condition.operand
        if isinstance(condition, ast.Compare) and len(condition.ops) == 1:
            opposite = _OPPOSITES.get(type(condition.ops[0]))
            if opposite is not None:
                place: Any = {"lineno": condition.lineno, "col_offset": condition.col_offset}
                return ast.Compare(condition.left, [opposite()], condition.comparators, **place)
        return self.not_(condition)

    def all_of(self, conditions: list[ast.expr]) -> ast.expr:
        """Return `a and b and c`, or `True` for an empty list."""
        return self._bool(ast.And(), conditions, True)

    def any_of(self, conditions: list[ast.expr]) -> ast.expr:
        """Return `a or b or c`, or `False` for an empty list."""
        return self._bool(ast.Or(), conditions, False)

    def _bool(self, op: ast.boolop, conditions: list[ast.expr], empty: bool) -> ast.expr:
        if not conditions:
            return self.constant(empty)
        if len(conditions) == 1:
            return conditions[0]
        flat: list[ast.expr] = []
        for c in conditions:
            if isinstance(c, ast.BoolOp) and type(c.op) is type(op):
                flat.extend(c.values)
            else:
                flat.append(c)
        return ast.BoolOp(op, flat, **self.place)

    def choose(self, condition: ast.expr, then: ast.expr, orelse: ast.expr) -> ast.expr:
        return ast.IfExp(condition, then, orelse, **self.place)

    def walrus(self, name: str, value: ast.expr) -> ast.expr:
        return ast.NamedExpr(ast.Name(name, STORE, **self.place), value, **self.place)

    def tuple_(self, items: list[ast.expr]) -> ast.expr:
        return ast.Tuple(items, LOAD, **self.place)

    def list_(self, items: list[ast.expr]) -> ast.expr:
        return ast.List(items, LOAD, **self.place)

    def dict_(self, entries: Mapping[Any, ast.expr] | None = None) -> ast.expr:
        """Return a dict display whose keys are constants."""
        entries = entries or {}
        return ast.Dict([*map(self.constant, entries)], [*entries.values()], **self.place)

    def subscript(self, value: ast.expr, index: ast.expr) -> ast.expr:
        return ast.Subscript(value, index, LOAD, **self.place)

    def yield_from(self, value: ast.expr) -> ast.expr:
        return ast.YieldFrom(value, **self.place)

    def yield_(self, value: ast.expr | None = None) -> ast.expr:
        return ast.Yield(value, **self.place)

    def class_is(self, value: ast.expr, cls: str) -> ast.expr:
        return self.compare(self.attribute(value, "__class__"), "is", self.name(cls))

    def f_string(self, parts: list[str | ast.expr]) -> ast.expr:
        """Return an f-string built from literal text and expressions of type `str` or `int`."""
        values: list[ast.expr] = []
        for part in parts:
            if isinstance(part, str):
                values.append(self.constant(part))
            elif isinstance(part, ast.JoinedStr):
                values.extend(part.values)
            else:
                values.append(ast.FormattedValue(part, -1, None, **self.place))
        return ast.JoinedStr(values, **self.place)

    def lambda_(self, args: ast.arguments, body: ast.expr) -> ast.expr:
        return ast.Lambda(args, body, **self.place)

    # -- statements

    def assign(self, name: str, value: ast.expr) -> ast.stmt:
        return ast.Assign([ast.Name(name, STORE, **self.place)], value, **self.place)

    def assign_many(self, names: list[str], values: list[ast.expr]) -> ast.stmt:
        """Return a parallel assignment, which evaluates all values before binding any name."""
        return self.unpack(names, values[0] if len(values) == 1 else self.tuple_(values))

    def unpack(self, names: Names, value: ast.expr) -> ast.stmt:
        """Return an unpacking assignment. A single name is bound to the whole value."""
        return ast.Assign([self._target(names)], value, **self.place)

    def assign_attribute(self, value: ast.expr, name: str, new: ast.expr) -> ast.stmt:
        return ast.Assign([ast.Attribute(value, name, STORE, **self.place)], new, **self.place)

    def assign_item(self, value: ast.expr, key: ast.expr, new: ast.expr) -> ast.stmt:
        return ast.Assign([ast.Subscript(value, key, STORE, **self.place)], new, **self.place)

    def expression(self, value: ast.expr) -> ast.stmt:
        return ast.Expr(value, **self.place)

    def return_(self, value: ast.expr | None) -> ast.stmt:
        return ast.Return(value, **self.place)

    def assign_or_false(self, name: str, test: ast.expr) -> ast.stmt:
        """Return a statement that assigns `test` to `name`, or `False` if `test` raises."""
        otherwise = self.assign(name, self.constant(False))
        return self.attempt([self.assign(name, test)], "Exception", None, [otherwise])

    def attempt(
        self, body: list[ast.stmt], caught: str, failure: str | None, on_failure: list[ast.stmt]
    ) -> ast.stmt:
        """Return `try: body` with the handler `except caught as failure: on_failure`."""
        handler = ast.ExceptHandler(self.name(caught), failure, on_failure, **self.place)
        return ast.Try(body, [handler], [], [], **self.place)

    def if_(
        self, condition: ast.expr, then: list[ast.stmt], orelse: list[ast.stmt] | None = None
    ) -> ast.stmt:
        return ast.If(condition, then or [self.pass_()], orelse or [], **self.place)

    def either(self, condition: ast.expr, then: list[ast.stmt], orelse: list[ast.stmt]) -> ast.stmt:
        """Return an `if` with two branches, negating the condition if the first branch is empty."""
        if not then and orelse:
            return self.if_(self.negate(condition), orelse)
        return self.if_(condition, then, orelse)

    def forever(self, body: list[ast.stmt]) -> ast.stmt:
        """Return `while True`, the only form of `while` in generated code."""
        return ast.While(self.constant(True), body or [self.pass_()], [], **self.place)

    def for_(self, names: Names, iterable: ast.expr, body: list[ast.stmt]) -> ast.stmt:
        target = self._target(names)
        return ast.For(target, iterable, body or [self.pass_()], [], None, **self.place)

    def comprehension(
        self,
        item: ast.expr,
        names: Names,
        iterable: ast.expr,
        conditions: list[ast.expr],
    ) -> ast.expr:
        """Return the list comprehension `[item for names in iterable if conditions]`."""
        loop = ast.comprehension(self._target(names), iterable, conditions, 0)
        return ast.ListComp(item, [loop], **self.place)

    def _target(self, names: Names) -> ast.expr:
        if isinstance(names, str):
            return ast.Name(names, STORE, **self.place)
        if len(names) == 1:
            return self._target(names[0])
        return ast.Tuple([self._target(part) for part in names], STORE, **self.place)

    def raise_(self, value: ast.expr) -> ast.stmt:
        return ast.Raise(value, None, **self.place)

    def pass_(self) -> ast.stmt:
        return ast.Pass(**self.place)

    def break_(self) -> ast.stmt:
        return ast.Break(**self.place)

    def continue_(self) -> ast.stmt:
        return ast.Continue(**self.place)

    def augment(self, name: str, op: str, value: ast.expr) -> ast.stmt:
        return self.aug_assign(name, ARITHMETIC[op](), value)

    def aug_assign(self, name: str, op: ast.operator, value: ast.expr) -> ast.stmt:
        """Return an augmented assignment such as `name += value`.

        CPython appends to a string in place only if a simple store follows the addition. It fuses
        that store with the next instruction on the same line, so the target gets a different line
        number.
        """
        place = self.place
        if isinstance(op, ast.Add) and not isinstance(value, ast.Constant):
            line = place["lineno"]
            place = {**place, "lineno": line - 1 if line > 1 else line + 1}
        return ast.AugAssign(ast.Name(name, STORE, **place), op, value, **self.place)

    def global_(self, names: list[str]) -> ast.stmt:
        return ast.Global(names, **self.place)

    def arguments(self, names: list[str]) -> ast.arguments:
        """Return a list of positional parameters."""
        args = [ast.arg(name, None, None, **self.place) for name in names]
        return ast.arguments(posonlyargs=[], args=args, kwonlyargs=[], kw_defaults=[], defaults=[])

    def function(self, name: str, args: ast.arguments, body: list[ast.stmt]) -> ast.FunctionDef:
        node: Any = ast.FunctionDef(
            name=name,
            args=args,
            body=body or [self.pass_()],
            decorator_list=[],
            returns=None,
            type_comment=None,
            **self.place,
        )
        node.type_params = []
        return node  # type: ignore[no-any-return]

    def async_function(self, name: str, body: list[ast.stmt]) -> ast.stmt:
        """Return an async function without parameters."""
        return ast.AsyncFunctionDef(**vars(self.function(name, self.arguments([]), body)))

    def class_(self, name: str, base: str, body: list[ast.stmt]) -> ast.stmt:
        node: Any = ast.ClassDef(
            name=name,
            bases=[self.name(base)],
            keywords=[],
            body=body,
            decorator_list=[],
            **self.place,
        )
        node.type_params = []
        return node  # type: ignore[no-any-return]

    def import_(self, module: str) -> ast.stmt:
        return ast.Import([ast.alias(module, None, **self.place)], **self.place)

    def import_from(self, module: str, name: str, alias: str) -> ast.ImportFrom:
        return ast.ImportFrom(
            module,
            [ast.alias(name, alias if alias != name else None, **self.place)],
            0,
            **self.place,
        )
