"""Lowering of control flow: `if`, `case`, loops, `break`, `continue` and `?`."""

import ast
from collections.abc import Sequence

from meshc.lower.core import (
    DISCARD,
    RETURN,
    Assign,
    Destination,
    Lowerer,
    Statements,
)
from meshc.lower.dictionaries.references import call_function, method_of, target, typed_operand
from meshc.lower.expressions.case_of_known import lower_known_case
from meshc.lower.matching.decision_tree import Arm
from meshc.lower.matching.sequential import destructure
from meshc.lower.matching.strategy import choose
from meshc.lower.matching.unpacking import declare_targets, is_irrefutable
from meshc.lower.pyast.builder import Names
from meshc.lower.pyast.facts import Changing
from meshc.lower.pyast.option_result import ERR, NONE, OK, SOME
from meshc.lower.pyast.queries import contains_walrus, contains_yield
from meshc.lower.pyast.rewriting import as_assignment
from meshc.lower.stdlib_inliner import (
    KnownVariant,
    as_eager_iterable,
    as_iterable,
    construct_variant,
    known_variant,
)
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements
from meshc.syntax.walk import descendants
from meshc.types.environment.refs import TraitRef
from meshc.types.terms.term import ERROR_TEXT, NEVER, UNIT, TVar

# ---------------------------------------------------------------- if


def if_(f: Lowerer, node: tree.If, dest: Destination, out: Statements) -> None:
    condition = f.value(node.condition, out)
    if dest is not DISCARD and not node.has_else():
        # The value is `()`. Statements that already have that type keep their tail calls.
        f.discarded.update(last for last in final_statements(node.then) if _has_value(f, last))
    then = f.block_statements(node.then, dest)
    if node.orelse is not None:
        orelse = f.block_statements(node.orelse, dest)
    else:
        orelse = []
        f.enter(tree.Span(node.span.end, node.span.end), orelse)
        if dest is not DISCARD:
            f.finish_unit(dest, orelse)
    if dest is RETURN and then and isinstance(then[-1], ast.Return | ast.Continue) and orelse:
        # The first branch never falls through, so no `else` is needed.
        out.append(f.py.if_(condition, then))
        out.extend(orelse)
    else:
        out.append(f.py.if_(condition, then, orelse))


def _has_value(f: Lowerer, statement: tree.Node) -> bool:
    """Return whether a statement can produce a value other than `()`."""
    if isinstance(statement, tree.Return | tree.FunctionDef):
        return False
    return isinstance(statement, tree.Let) or f.types.get(statement) not in (UNIT, NEVER)


def if_value(f: Lowerer, node: tree.If, out: Statements) -> ast.expr:
    then, orelse = _only_expression(node.then), _only_expression(node.orelse)
    is_measured = node.then.span in f.module.entries
    if (
        not is_measured
        and then is not None
        and orelse is not None
        and is_simple_expression(then)
        and is_simple_expression(orelse)
    ):
        condition = f.value(node.condition, out)
        more: Statements = []
        first = f.value(then, more)
        second = f.value(orelse, more)
        if not more:
            return f.py.choose(condition, first, second)
        name = f.temporary("value")
        dest = Assign(name)
        then_ = f.block_statements(node.then, dest)
        assert node.orelse is not None
        out.append(f.py.if_(condition, then_, f.block_statements(node.orelse, dest)))
        return f.py.name(name)
    name = f.temporary("value")
    if_(f, node, Assign(name), out)
    return f.py.name(name)


def _only_expression(block: tree.Block | None) -> tree.Expr | None:
    """Return the only statement of a block if it is an expression, otherwise None."""
    if block is None or len(block.statements) != 1:
        return None
    statement = block.statements[0]
    return statement if isinstance(statement, tree.Expr) else None


_MAX_SIMPLE_NODES = 23

# A class that is missing here is lowered with statements, which is always correct.
_SIMPLE_NODES = frozenset(
    {
        tree.Int,
        tree.Float,
        tree.String,
        tree.Bool,
        tree.Unit,
        tree.Atom,
        tree.Name,
        tree.Field,
        tree.Call,
        tree.Binary,
        tree.Unary,
        tree.Interpolation,
        tree.Tuple,
        tree.List,
        tree.SelfPid,
        tree.Block,
        tree.If,
    }
)


def is_simple_expression(node: tree.Node) -> bool:
    """Return whether an expression is small and very likely to lower without statements."""
    for count, at in enumerate(descendants(node), 1):
        if type(at) not in _SIMPLE_NODES or count > _MAX_SIMPLE_NODES:
            return False
        if isinstance(at, tree.If) and (
            _only_expression(at.then) is None or _only_expression(at.orelse) is None
        ):
            return False
    return True


# ---------------------------------------------------------------- case


def case(f: Lowerer, node: tree.Case, dest: Destination, out: Statements) -> None:
    subject = f.value(node.subject, out)
    if lower_known_case(f, node, subject, dest, out):
        return
    if isinstance(subject, ast.Tuple):
        # Match the elements individually, so that the tuple need not be allocated.
        parts = list(subject.elts)
        f.save(parts, out)
        subject = f.py.tuple_(parts)
    elif not isinstance(subject, ast.Name | ast.Constant):
        subject = _assign_temporary(f, subject, out, "subject")
    panic = f.py.call(f.runtime("meshrt.values", "Panic"), [f.py.constant("non-exhaustive match")])
    rows = [[arm.pattern] for arm in node.arms]
    arms = [Arm(arm.guard, arm.body) for arm in node.arms]
    choose(f, subject, rows, arms, dest, out, [f.py.raise_(panic)])


def _assign_temporary(f: Lowerer, value: ast.expr, out: Statements, hint: str) -> ast.expr:
    name = f.temporary(hint)
    out.append(f.py.assign(name, value))
    return f.py.name(name)


# ---------------------------------------------------------------- loops


def while_(f: Lowerer, node: tree.While, dest: Destination, out: Statements) -> None:
    body: Statements = []
    saved = _enter_loop(f)
    condition = f.value(node.condition, body)
    if not (isinstance(condition, ast.Constant) and condition.value):
        body.append(f.py.if_(f.py.negate(condition), [f.py.break_()]))
    f.block(node.body, DISCARD, body)
    _leave_loop(f, saved)
    out.append(f.py.forever(body))
    if dest is not DISCARD:
        f.finish_unit(dest, out)


def _enter_loop(f: Lowerer) -> tuple[bool, bool]:
    saved = f.in_python_loop, f.rebinds
    f.in_python_loop = f.rebinds = True
    return saved


def _leave_loop(f: Lowerer, saved: tuple[bool, bool]) -> None:
    f.in_python_loop, f.rebinds = saved


def for_(f: Lowerer, node: tree.For, dest: Destination, out: Statements) -> None:
    if dest is not DISCARD and f.type_of(node) == UNIT:
        for_(f, node, DISCARD, out)
        f.finish_unit(dest, out)
        return
    iterable = _iterable(f, node, out)
    saved_env = f.env
    f.env = dict(saved_env)
    targets: Sequence[Names] = [f.declare(name) for name in node.names]
    saved = _enter_loop(f)
    acc = None if dest is DISCARD else f.temporary("items")
    body: Statements = []
    if node.pattern is not None:
        targets = _targets(f, node.pattern, body)
    skip = f.guard(node.guard, body) if node.guard is not None else None
    if acc is None:
        inner = f.block_statements(node.body, DISCARD)
    else:
        item = f.temporary("item")
        inner = f.block_statements(node.body, Assign(item))
        last = as_assignment(inner[-1]) if inner else None
        if last is not None and last[0] == item:
            inner[-1] = f.py.change(f.py.name(acc), "append", [last[1]])
        elif not inner or not isinstance(inner[-1], ast.Break | ast.Continue | ast.Return):
            inner.append(f.py.change(f.py.name(acc), "append", [f.py.name(item)]))
    body = [*body, f.py.if_(skip, inner)] if skip is not None else [*body, *inner]
    _leave_loop(f, saved)
    f.env = saved_env
    if acc is None:
        out.append(f.py.for_(targets, iterable, body))
        return
    simple = _comprehension(f, acc, targets, iterable, body)
    if simple is not None:
        f.finish(f.adopt_list(simple), dest, out)
        return
    out.append(f.py.assign(acc, f.py.list_([])))
    out.append(f.py.for_(targets, iterable, body))
    f.finish(f.adopt_list(f.py.name(acc)), dest, out)


def _targets(f: Lowerer, pattern: tree.Pattern, body: Statements) -> Sequence[Names]:
    """Return the targets of a `for` loop over `pattern`.

    A simple tuple pattern uses Python's unpacking. For any other pattern, the destructuring code is
    appended to `body`.
    """
    if (
        isinstance(pattern, tree.PTuple)
        and len(pattern.items) > 1
        and is_irrefutable(f, pattern, [])
    ):
        return [declare_targets(f, part, "unused") for part in pattern.items]
    name = f.temporary("item")
    destructure(f, pattern, f.py.name(name), body)
    return [name]


def _iterable(f: Lowerer, node: tree.For, out: Statements) -> ast.expr:
    """Return the Python iterable for a `for` loop."""
    source = node.iterable
    if isinstance(source, tree.Binary) and source.op == "..":
        start, stop = f.values([source.left, source.right], out)
        zero = isinstance(start, ast.Constant) and start.value == 0
        args = [stop] if zero else [start, stop]
        return f.py.call("range", args)
    value = f.value(source, out)
    if operand := typed_operand(f, node, ["Iterable"], value):
        value = operand
    elif f.type_name(source) == "Map":
        return f.py.operation(value, "keys" if len(node.names) == 1 else "pairs", [])
    if operand or isinstance(f.type_of(source), TVar):
        cursor_of = f.module.names.import_name("meshrt.values.collections.iter", "cursor_of")
        return f.py.call(cursor_of, [value])
    leaves = any(
        isinstance(part, tree.FunctionExit | tree.LoopExit) and not isinstance(part, tree.Continue)
        for part in descendants(node)
    )
    return as_iterable(f, value) if leaves else as_eager_iterable(f, value)


def _comprehension(
    f: Lowerer, acc: str, targets: Sequence[Names], iterable: ast.expr, body: Statements
) -> ast.expr | None:
    """Convert a loop that only appends one value to a list comprehension, or return None."""
    if len(body) != 1 or contains_walrus(iterable):
        return None
    conditions: list[ast.expr] = []
    statement = body[0]
    if isinstance(statement, ast.If) and not statement.orelse and len(statement.body) == 1:
        conditions.append(statement.test)
        statement = statement.body[0]
    match statement:
        case ast.Expr(ast.Call(Changing(ast.Name(name), "append"), [item])) if name == acc:
            if not any(contains_yield(e) for e in (item, iterable, *conditions)):
                return f.py.comprehension(item, targets, iterable, conditions)
    return None


def break_(f: Lowerer, node: tree.Break, dest: Destination, out: Statements) -> None:
    out.append(f.py.break_())


def continue_(f: Lowerer, node: tree.Continue, dest: Destination, out: Statements) -> None:
    out.append(f.py.continue_())


# ---------------------------------------------------------------- the try operator


def try_(f: Lowerer, node: tree.Try, out: Statements) -> ast.expr:
    py = f.py
    result = f.value(node.operand, out)
    taken = known_variant(result)
    if taken is not None:
        return _known_try(f, node, taken, out)
    if not isinstance(result, ast.Name):
        result = _assign_temporary(f, result, out, "result")
    is_option = f.type_name(node.operand) == "Option"
    if is_option:
        failed = py.compare(result, "is", target(f, NONE))
    else:
        failed = py.class_is(result, f.runtime("meshrt.values", "Err"))
    _return_early(f, node, failed, result, py.field(result, "_0", ERR), out)
    return py.field(result, "_0", SOME if is_option else OK)


def _known_try(f: Lowerer, node: tree.Try, taken: KnownVariant, out: Statements) -> ast.expr:
    """Lower `?` on an inlined standard library call without allocating the successful result."""
    failed, failure, success = taken
    if failure.name in ("Some", "Ok"):
        failed, failure, success = f.py.negate(failed), success, failure
    _return_early(f, node, failed, construct_variant(f, failure), failure.payload, out)
    assert success.payload is not None
    return success.payload


def _return_early(
    f: Lowerer,
    node: tree.Try,
    failed: ast.expr,
    early: ast.expr,
    error: ast.expr | None,
    out: Statements,
) -> None:
    """Emit a return of `early`, whose payload is `error`, under the condition `failed`."""
    py = f.py
    conversion = f.module.typed.conversions.get(node)
    if conversion is not None:
        assert error is not None
        if isinstance(conversion, TraitRef):
            converted = py.call(method_of(f, node, conversion), [error])
        else:
            converted = call_function(f, conversion, [error], f.dictionary_arguments(node))
        early = py.call(f.runtime("meshrt.values", "Err"), [converted])
    before = py.place
    if f.try_failure_handler is not None:
        py.at(tree.Span(node.span.end - 1, node.span.end))
        early = typed_operand(f, node, [ERROR_TEXT], early, "typed_error") or early
        early = py.call(f.runtime(*f.try_failure_handler), [early])
    out.append(py.if_(failed, [py.return_(early)]))
    py.back(before)
