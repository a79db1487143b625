"""Lowering of binary operators.

An operator chain may have thousands of operands, so it is folded from the left with a loop instead
of recursion. Python's parser and compiler recurse on such chains, so long chains are split with
temporaries.

Equality and ordering use Python's operators for scalars, and otherwise `equal(a, b)` and
`less(a, b)`, which work on values of any type and depth. The pass `typed-operations` also uses
Python's operators for the composite types whose contents compare natively
(`meshc.lower.pyast.native_types`). An operator that resolves to an impl of the program calls its
method directly. Operands of a generic type use `meshrt.values.generic_operators`.
"""

import ast
from functools import partial

from meshc.lower.checks.overflow import compare_ints
from meshc.lower.core import (
    RETURN,
    Assign,
    Destination,
    Lowerer,
    Statements,
)
from meshc.lower.dictionaries.references import call_function, typed_operand
from meshc.lower.expressions.arithmetic import (
    ARITHMETIC,
    MAX_CHAIN_LENGTH,
    arithmetic,
    generic,
    is_generic,
    is_zero_remainder,
)
from meshc.lower.expressions.functions import refers_to
from meshc.lower.loops.tail_modulo_cons import add_front, is_cons_step
from meshc.lower.pyast.native_types import has_python_equality, is_plain_key, is_plain_type
from meshc.lower.pyast.option_result import SOME
from meshc.lower.pyast.queries import is_pure, is_stable, is_unobservable
from meshc.lower.pyast.rewriting import as_python, is_empty_list, only_item
from meshc.lower.stdlib_inliner import known_variant, python_list
from meshc.syntax import tree
from meshc.syntax.tail_calls import tail_callees
from meshc.types.environment.refs import FunctionRef, VariantRef
from meshc.types.terms.term import TCon
from meshrt.library.types import LIBRARY_TYPES

_EQUALITY = frozenset({"==", "!="})
_PYTHON_EQUAL = {name for name, type_ in LIBRARY_TYPES.items() if type_.is_scalar} | {"Ordering"}
_PYTHON_ORDER = {name for name in _PYTHON_EQUAL if "Ord" in LIBRARY_TYPES[name].traits} - {
    "Ordering"
}

# The functions in `meshrt.values.generic_operators` that compare values of a type parameter.
_GENERIC_COMPARISON = {"<=": "at_most", ">=": "at_least"}


def binary(f: Lowerer, node: tree.Binary, out: Statements) -> ast.expr:
    op = node.op
    if op in ARITHMETIC:
        return arithmetic(f, node, out)
    if op == "<>":
        return _concatenation(f, node, out)
    if op in ("and", "or"):
        return _logic(f, node, out)
    is_typed = f.module.is_enabled("typed-operations")
    if op in _EQUALITY and is_typed:
        remainder_test = is_zero_remainder(f, node, out)
        if remainder_test is not None:
            return remainder_test
    left, right = f.values([node.left, node.right], out)
    if op == "::":
        if not (is_stable(right) or is_pure(left)):
            left = f.spill(left, out, "item")
        return f.py.operation(right, "prepend", [left])
    ref = f.ref(node)
    if isinstance(ref, FunctionRef):
        return _user_comparison(f, node, ref, left, right, out)
    if op == "..":
        return f.py.call(f.runtime("meshrt.values.collections.range", "Range"), [left, right])
    if op in _EQUALITY and is_typed and _is_singleton(f, node.right):
        return f.py.compare(left, "is" if op == "==" else "is not", right)
    operands = [typed_operand(f, node, ("Eq", "Ord"), value) or value for value in (left, right)]
    if operands[0] is not left or is_generic(f, node.left):
        if op in _GENERIC_COMPARISON:
            return generic(f, _GENERIC_COMPARISON[op], operands)
        return _comparison(f, op, operands[0], operands[1], None, out)
    return _comparison(f, op, left, right, f.type_name(node.left), out)


def binary_into(f: Lowerer, node: tree.Binary, dest: Destination, out: Statements) -> None:
    if dest is RETURN and node.op in ("and", "or") and _ends_in_jump(f, node.right):
        left = f.value(node.left, out)
        decided: Statements = []
        f.finish(f.py.constant(node.op == "or"), dest, decided)
        out.append(f.py.if_(f.py.negate(left) if node.op == "and" else left, decided))
        f.into(node.right, dest, out)
    elif (
        dest is RETURN
        and f.tail
        and f.tail.front
        and is_cons_step(f, node)
        and _ends_in_jump(f, node.right)
    ):
        add_front(f, node, f.tail.front, out)
        f.into(node.right, dest, out)
    else:
        f.finish(binary(f, node, out), dest, out)


def _chained_operands(node: tree.Binary) -> list[tree.Expr]:
    """Return the operands of a left-associative chain of one operator, from left to right."""
    operands: list[tree.Expr] = []
    at: tree.Expr = node
    while isinstance(at, tree.Binary) and at.op == node.op:
        operands.append(at.right)
        at = at.left
    return [at, *reversed(operands)]


def _ends_in_jump(f: Lowerer, node: tree.Expr) -> bool:
    """Return whether `node` has a tail call to the current function or to a member of a cycle."""
    if f.in_python_loop:
        return False
    is_cons = partial(is_cons_step, f) if f.tail and f.tail.front else None
    for callee in tail_callees(tree.Block(node.span, (node,)), is_cons):
        if f.module.in_cycle(f.module.typed.name_target(callee)) or (
            f.tail and refers_to(f, callee, f.tail.ref)
        ):
            return True
    return False


# ---------------------------------------------------------------- concatenation


def _concatenation(f: Lowerer, node: tree.Binary, out: Statements) -> ast.expr:
    values = f.values(_chained_operands(node), out)
    kind = f.type_name(node)
    open_ = is_generic(f, node)
    if kind == "String" and (len(values) > 2 or isinstance(values[0], ast.JoinedStr)):
        return f.py.f_string([_text(v) for v in values])
    result = values[0]
    for i, value in enumerate(values[1:], 1):
        if kind == "List":
            result = _joined_lists(f, result, value)
        elif open_:
            result = generic(f, "concatenate", [result, value])
        else:
            result = f.py.binary(result, "+", value)
        if i % MAX_CHAIN_LENGTH == 0:
            result = f.spill(result, out)
    return result


def _joined_lists(f: Lowerer, left: ast.expr, right: ast.expr) -> ast.expr:
    """Return `left ++ right`, without allocating a Mesh list for a freshly built operand."""
    if f.module.is_enabled("typed-operations"):
        if as_python(left) is not left and as_python(right) is not right:
            return f.adopt_list(f.py.binary(as_python(left), "+", as_python(right)))
        if (item := only_item(right)) is not None:
            return f.py.operation(left, "append", [item])
    return f.py.operation(left, "concat", [right])


def _text(value: ast.expr) -> str | ast.expr:
    if isinstance(value, ast.Constant) and isinstance(value.value, str):
        return value.value
    return value


# ---------------------------------------------------------------- comparison and logic


def _is_singleton(f: Lowerer, node: tree.Expr) -> bool:
    """Return whether `node` is a variant without a payload that can be compared by identity."""
    ref = f.ref(node)
    if not isinstance(ref, VariantRef) or ref.arity:
        return False
    return ("Eq", (ref.module, ref.type_name)) not in f.module.effects.implemented


def _comparison(
    f: Lowerer, op: str, left: ast.expr, right: ast.expr, kind: str | None, out: Statements
) -> ast.expr:
    py = f.py
    if f.module.is_enabled("typed-operations") and (typed := _native(f, op, left, right, kind)):
        return typed
    if op in _EQUALITY:
        if kind in _PYTHON_EQUAL:
            return py.compare(left, op, right)
        same = f.inspecting_call("equal", [left, right], kind)
        return same if op == "==" else py.not_(same)
    if kind == "Float":
        return py.compare_floats(left, op, right)
    if kind in _PYTHON_ORDER:
        return py.compare(left, op, right)
    if op in (">", "<="):
        pair = [left, right]
        f.save(pair, out)
        left, right = pair[1], pair[0]
    return f.inspecting_call("less" if op in ("<", ">") else "at_least", [left, right], kind)


def _native(
    f: Lowerer, op: str, left: ast.expr, right: ast.expr, kind: str | None
) -> ast.expr | None:
    """Return a comparison with Python's own operators, if the operands' type allows that."""
    py, type_ = f.py, f.type_of(left)
    if kind == "Float":
        return None
    if op in _EQUALITY:
        if is_empty_list(right) and isinstance(left, ast.Name):
            return py.compare(py.storage(left, "start"), op, py.storage(left, "stop"))
        if has_python_equality(type_, f.module.effects):
            return py.compare(left, op, right)
        if kind in ("Option", "Result") and _has_plain_payloads(f, left):
            return _equal_outcomes(f, op, left, right)
        return None
    if kind == "Int":
        return compare_ints(py, left, op, right)
    match type_:
        case TCon("List", [item], None) if is_plain_type(item, ordered=True):
            return py.compare(python_list(f, left), op, python_list(f, right))
    return py.compare(left, op, right) if is_plain_type(type_, ordered=True) else None


def _has_plain_payloads(f: Lowerer, outcome: ast.expr) -> bool:
    """Return whether comparing an Option or Result is free of side effects."""
    type_ = f.type_of(outcome)
    effects = f.module.effects
    return isinstance(type_, TCon) and all(is_plain_key(part, effects) for part in type_.args)


def _equal_outcomes(f: Lowerer, op: str, left: ast.expr, right: ast.expr) -> ast.expr:
    """Compare two Options or Results for equality, without allocating a `Some(x)` operand."""
    py = f.py
    match right:
        case ast.Call(ast.Name("Some"), [part]) if is_plain_type(
            f.type_of(part)
        ) and is_unobservable(part):
            either = known_variant(left)
            payload: ast.expr | None
            # Only a comparison is guaranteed to produce a Bool.
            if either is None or not isinstance(either.test, ast.Compare):
                first, left = f.bind_for_reuse(left, "option")
                test, payload = py.class_is(first, "Some"), py.field(left, "_0", SOME)
            elif either.then.payload is None:
                test, payload = py.negate(either.test), either.orelse.payload
            else:
                test, payload = either.test, either.then.payload
            assert payload is not None
            same = py.all_of([test, py.compare(payload, "==", part)])
            return same if op == "==" else py.not_(same)
    return py.compare(left, op, right)


def _user_comparison(
    f: Lowerer,
    node: tree.Binary,
    ref: FunctionRef,
    left: ast.expr,
    right: ast.expr,
    out: Statements,
) -> ast.expr:
    """Lower a comparison of two values of one type that has a user-defined `eq` or `lt`."""
    op = node.op
    pair = [left, right]
    if op in (">", "<="):
        f.save(pair, out)
        pair.reverse()
    result = call_function(f, ref, pair, f.dictionary_arguments(node))
    return result if op in ("==", "<", ">") else f.py.not_(result)


def _logic(f: Lowerer, node: tree.Binary, out: Statements) -> ast.expr:
    op, operands = node.op, _chained_operands(node)
    join = f.py.all_of if op == "and" else f.py.any_of
    done: list[ast.expr] = []
    for i, operand in enumerate(operands):
        more: Statements = []
        value = f.value(operand, more)
        if more:
            # This operand needs statements, which must not run if the operator short-circuits.
            name = f.temporary("value")
            out.append(f.py.assign(name, join(done)))
            test = f.py.name(name) if op == "and" else f.py.not_(f.py.name(name))
            inner = [*more, f.py.assign(name, value)]
            for later in operands[i + 1 :]:
                nested: Statements = []
                f.into(later, Assign(name), nested)
                inner.append(f.py.if_(test, nested))
            out.append(f.py.if_(test, inner))
            return f.py.name(name)
        done.append(value)
    return join(done)
