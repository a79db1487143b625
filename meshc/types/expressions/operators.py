"""Typing rules for operators. Both operands share a type that implements the operator's trait."""

from meshc.diagnostics.suggest import change
from meshc.syntax import tree
from meshc.types.constraints.coercions import coerce, join
from meshc.types.constraints.errors import READ_DECIMAL, UNWRAP, WATCH_HELP, number_help, type_label
from meshc.types.constraints.json_mixes import infer_as_text, is_json_or_text
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.send_status import as_operand
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import ARITHMETIC, require
from meshc.types.environment.scopes import Env
from meshc.types.expressions.map_arithmetic import check_lookups
from meshc.types.expressions.reserved_names import calls_not
from meshc.types.resolution.operators import OPERATOR_TRAITS, note_operator, outcome
from meshc.types.terms.never import as_component
from meshc.types.terms.term import (
    BOOL,
    ERROR,
    FLOAT,
    INT,
    JSON,
    RANGE,
    STRING,
    UNIT,
    TCon,
    Type,
    built_in_name,
    list_of,
    prune,
)

_LOGICAL = frozenset({"and", "or"})
_TRAITS = {**OPERATOR_TRAITS, "<>": "Concat"}
_SAME_TYPE = frozenset({*ARITHMETIC, "<>"})


def infer_binary(cx: Context, env: Env, node: tree.Binary, hint: Type | None) -> Type:
    # Operator chains are left-associative and can be thousands of nodes deep, so walk the left
    # spine iteratively.
    spine = [node]
    left_node = node.left
    while isinstance(left_node, tree.Binary):
        spine.append(left_node)
        left_node = left_node.left
    if len(spine) > 1 and _has_type_argument(spine[-2], spine[-1]):
        cx.error(
            "E0001",
            "a call cannot have type arguments",
            spine[-1].right.span,
            label="types are inferred",
            helps=["annotate the result instead: `let value :: Type = …`"],
        )
        for binary in spine[:-1]:
            infer(cx, env, binary.right)
        return ERROR
    type_ = infer(cx, env, left_node)
    for binary in reversed(spine):
        right = infer(cx, env, binary.right)
        type_ = _apply(cx, binary, type_, right)
        cx.types[binary] = type_
    return type_


def _has_type_argument(outer: tree.Binary, inner: tree.Binary) -> bool:
    """Return whether two comparisons are meant as a call like `Json.decode<User>(text)`."""
    name = inner.right
    return (
        (inner.op, outer.op) == ("<", ">")
        and isinstance(name, tree.Name)
        and name.name[0].isupper()
        and name.span.start == inner.left.span.end + 1
    )


def _apply(cx: Context, node: tree.Binary, left: Type, right: Type) -> Type:
    op = node.op
    if op in _LOGICAL:
        expect_bool(cx, node.left, left, f"operand of `{op}`")
        expect_bool(cx, node.right, right, f"operand of `{op}`")
        return BOOL
    if op == "..":
        cx.expect(INT, left, node.left.span, "this range bound has type {found}")
        cx.expect(INT, right, node.right.span, "this range bound has type {found}")
        return RANGE
    if op == "::":
        return _cons_type(cx, node, left, right)
    if left is UNIT or right is UNIT:
        left = as_operand(cx, node.left, left, [node.right])
        right = as_operand(cx, node.right, right, [node.left])
    if built_in_name(left) == "Never":
        left, right = right, left
    if op == "<>" and _concatenates_text(cx, node, left, right):
        return STRING
    if op not in _SAME_TYPE and any(prune(t) == JSON or is_json_or_text(t) for t in (left, right)):
        for operand in (left, right):
            infer_as_text(cx, operand, node.right.span)
        # A comparison reads both operands as text, so it does not decide their types.
        left, right = (STRING if is_json_or_text(type_) else type_ for type_ in (left, right))
    # The result of a comparison has no use for a conversion.
    second = node.right if op in _SAME_TYPE else None
    failure, left = join(cx, left, right, node.right.span, second, node.left.span)
    if failure is not None:
        cx.mismatch(
            failure,
            left,
            right,
            node.right.span,
            "this operand has type {found}",
            [type_label(node.left.span, "this operand has type {}", left)],
            _help_lines(cx, node, left, right),
        )
        return ERROR if op in _SAME_TYPE else BOOL
    trait = _TRAITS[op]
    note_operator(cx, node, trait)
    if op in ARITHMETIC:
        check_lookups(cx, node, left)
        return outcome(cx, trait, left, _error_span(node))
    fulfilled = require(cx, left, trait, _error_span(node))
    if op not in _SAME_TYPE:
        return BOOL
    return left if fulfilled else ERROR


def _concatenates_text(cx: Context, node: tree.Binary, left: Type, right: Type) -> bool:
    """Convert both operands of `<>` to String if one is text. Return whether that succeeds."""
    if not any(prune(type_) in (STRING, JSON) or is_json_or_text(type_) for type_ in (left, right)):
        return False
    span = node.right.span
    return not (
        coerce(cx, STRING, left, span, node.left) or coerce(cx, STRING, right, span, node.right)
    )


def _cons_type(cx: Context, node: tree.Binary, left: Type, right: Type) -> Type:
    """Return the type of `x :: xs`, which prepends `x` to a list."""
    if left is ERROR and built_in_name(right) != "List":
        # In `Color::Red`, the left operand has the error and its remedy.
        return ERROR
    head = list_of(as_component(left, cx.level))
    failure, list_type = join(cx, head, right, node.right.span, node.right, node.left.span)
    if failure is None:
        return list_type
    first, rest = (cx.source.text[n.span.start : n.span.end] for n in (node.left, node.right))
    is_list = built_in_name(right) == "List"
    cx.mismatch(
        failure,
        list_type,
        right,
        node.right.span,
        "this has type {found}, expected {expected}",
        [type_label(node.left.span, "this has type {}", left)],
        [] if is_list else [f"the right operand of `::` must be a list: `{first} :: [{rest}]`"],
    )
    return ERROR


def _help_lines(cx: Context, node: tree.Binary, left: Type, right: Type) -> list[str]:
    """Return help for operands of different types."""
    op = node.op
    if op == "<>" and isinstance(node.right, tree.Binary) and node.right.op == "::":
        return ['`::` binds tighter than `<>`: write `("a" <> s) :: rest`']
    if (
        op in ("<", "<=", ">", ">=")
        and isinstance(node.left, tree.Binary)
        and node.left.op in ("<", "<=", ">", ">=")
    ):
        return ["comparisons cannot be chained; write `a < b and b < c`"]
    types = [prune(left), prune(right)]
    names = {type_.built_in for type_ in types if isinstance(type_, TCon)}
    if "Watch" in names and len(names) == 2:
        return [WATCH_HELP]
    if names == {"Int", "Float"}:
        for operand in (node.left, node.right):
            advice = number_help(FLOAT, cx.source.text[operand.span.start : operand.span.end])
            if advice:
                return advice
        return ["convert the Int: `Int.to_float(n)`"]
    if names == {"Int", "Decimal"}:
        return ["convert the Int: `Decimal.from(n)`"]
    if names == {"Float", "Decimal"}:
        return [READ_DECIMAL]
    for type_, other in (types, reversed(types)):
        if isinstance(type_, TCon) and type_.built_in in ("Option", "Result") and type_.args:
            inner = prune(type_.args[0])
            if isinstance(inner, TCon) and isinstance(other, TCon) and inner.name == other.name:
                return [UNWRAP]
    if op == "+" and "String" in names:
        return ['use `<>` to concatenate strings, and `"${…}"` to convert a value to a string']
    if op == "<>" and "String" in names:
        return [
            change('use interpolation to convert a value to a string: `"${…}"`', "({}).to_string()")
        ]
    return []


def _error_span(node: tree.Binary) -> tree.Span:
    """Return the span at which to report a missing trait.

    This is the whole expression, or only the last operator and operand of a chain.
    """
    if isinstance(node.left, tree.Binary):
        return tree.Span(node.op_span.start, node.right.span.end)
    return node.span


def expect_bool(cx: Context, node: tree.Expr, actual: Type, role: str) -> None:
    """Require the condition, guard or operand `node` to be a Bool."""
    cx.expect(BOOL, actual, node.span, f"this {role} has type {{found}}")


def infer_unary(cx: Context, env: Env, node: tree.Unary, hint: Type | None) -> Type:
    # Walk chains such as `not not not … x` iteratively.
    chain = [node]
    operand = node.operand
    while isinstance(operand, tree.Unary):
        chain.append(operand)
        operand = operand.operand
    type_ = infer(cx, env, operand)
    for unary in reversed(chain):
        if unary.op == "not" and calls_not(cx, env, unary, type_):
            type_ = ERROR
        elif unary.op == "not":
            expect_bool(cx, unary.operand, type_, "operand of `not`")
            type_ = BOOL
        else:
            note_operator(cx, unary, "Neg")
            type_ = outcome(cx, "Neg", type_, unary.span)
        cx.types[unary] = type_
    return type_
