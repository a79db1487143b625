"""Lowering of blocks: `let`, `return`, nested functions and expression statements."""

import ast

from meshc.lower.core import (
    BLOCK_RULE,
    DISCARD,
    RETURN,
    Assign,
    Destination,
    Local,
    Lowerer,
    Statements,
)
from meshc.lower.expressions.function_values import alias, closure, nested_functions
from meshc.lower.matching.sequential import destructure
from meshc.lower.matching.unpacking import can_unpack, declare_targets
from meshc.lower.pyast.global_names import bound_names
from meshc.lower.pyast.queries import is_stable
from meshc.syntax import tree
from meshc.syntax.tree import Span


def block(f: Lowerer, node: tree.Block, dest: Destination, out: Statements) -> None:
    """Lower the statements of a block and deliver the value of the last statement to `dest`."""
    if dest is RETURN and node in f.module.typed.endings:
        _statements(f, node, RETURN if f.void and f.tail is None else DISCARD, out)
        if not (out and isinstance(out[-1], ast.Return | ast.Raise | ast.Continue)):
            out.append(f.py.return_(_success(f, node)))
    else:
        _statements(f, node, dest, out)


def _success(f: Lowerer, end: tree.Block | tree.Return) -> ast.expr:
    """Return the `Ok(())` or `Some(())` that a `()` result is implicitly converted to.

    A function that is declared not to return panics instead.
    """
    if f.module.typed.endings[end] == "Never":
        message = f.py.constant("a function with the result type Never returned")
        return f.py.call(f.runtime("meshrt.std.prelude", "panic"), [message])
    variant = f.runtime("meshrt.values", f.module.typed.endings[end])
    return f.py.call(variant, [f.py.constant(None)])


def _statements(f: Lowerer, node: tree.Block, dest: Destination, out: Statements) -> None:
    statements = node.statements
    if not statements:
        f.finish_unit(dest, out)
        return
    lowered: set[tree.FunctionDef] = set()
    last = statements[-1]
    keeps_value = last not in f.discarded
    for at, statement in enumerate(statements):
        statement_dest = dest if statement is last and keeps_value else DISCARD
        before = f.py.at(statement.span)
        if isinstance(statement, tree.Let):
            let(f, statement, statement_dest, out)
            f.note_scope(Span(statement.span.end, node.span.end), bound_names(statement.pattern))
        elif isinstance(statement, tree.Return):
            return_(f, statement, dest, out)
            f.py.back(before)
            return
        elif isinstance(statement, tree.FunctionDef):
            if statement not in lowered:
                run = _functions_at(statements, at)
                lowered.update(run)
                nested = f.module.typed.nested
                nested_functions(f, [nested[s] for s in run if s in nested], out)
                f.note_scope(Span(statement.span.end, node.span.end), [s.name for s in run])
            if statement is last:
                f.finish_unit(dest, out)
        else:
            assert not isinstance(statement, tree.Definition)
            f.into(statement, statement_dest, out)
        f.py.back(before)
        if out and isinstance(out[-1], ast.Return | ast.Break | ast.Continue):
            return
    if not keeps_value:
        f.finish_unit(dest, out)


BLOCK_RULE.append(block)


def _functions_at(statements: tuple[tree.Statement, ...], at: int) -> list[tree.FunctionDef]:
    """Return the run of consecutive function definitions that starts at index `at`."""
    functions: list[tree.FunctionDef] = []
    for statement in statements[at:]:
        if not isinstance(statement, tree.FunctionDef):
            break
        functions.append(statement)
    return functions


def let(f: Lowerer, node: tree.Let, dest: Destination, out: Statements) -> None:
    """Bind the names of a `let` in the current scope."""
    pattern = node.pattern
    if isinstance(pattern, tree.PName) and f.ref(pattern) is None:
        # The name is not in scope in its own initializer, so reserve it now and bind it afterwards.
        local = f.names.claim(pattern.name)
        generic = f.module.typed.generic_lets.get(pattern)
        if isinstance(node.value, tree.Call | tree.Pipe) and generic is None:
            value = f.value(node.value, out)
            if isinstance(value, ast.Name) and value.id in f.names.used and dest is DISCARD:
                # The result is the variable of an inlined loop that has finished, so alias it.
                f.env[pattern.name] = Local(value)
                return
            out.append(f.py.assign(local, value))
        elif generic is None:
            f.into(node.value, Assign(local), out)
        else:
            value = f.apply_coercion(node.value, _generic(f, node.value, pattern, out))
            out.append(f.py.assign(local, value))
        value = f.py.name(local)
        f.env[pattern.name] = Local(value)
    elif dest is DISCARD and can_unpack(f, pattern):
        value = f.value(node.value, out)
        if isinstance(value, ast.Tuple) and all(map(is_stable, value.elts)):
            destructure(f, pattern, value, out)
        else:
            out.append(f.py.unpack(declare_targets(f, pattern), value))
    else:
        value = f.value(node.value, out)
        if not isinstance(value, ast.Name | ast.Constant):
            name = f.temporary("value")
            out.append(f.py.assign(name, value))
            value = f.py.name(name)
        destructure(f, pattern, value, out)
    f.assert_bindings(node, out)
    if dest is not DISCARD:
        f.finish(f.apply_coercion(node, value), dest, out)


def _generic(f: Lowerer, node: tree.Expr, bound: tree.PName, out: Statements) -> ast.expr:
    """Lower a let-bound generic function that takes dictionary parameters."""
    if isinstance(node, tree.Closure):
        return closure(f, node, out, bound)
    assert isinstance(node, tree.Name | tree.Field)
    return alias(f, bound, node)


def return_(f: Lowerer, node: tree.Return, dest: Destination, out: Statements) -> None:
    """Lower a `return`, which delivers no value to `dest`."""
    if node in f.module.typed.endings:
        if node.value is not None:
            f.into(node.value, DISCARD, out)
        out.append(f.py.return_(_success(f, node)))
    elif node.value is None:
        out.append(f.py.return_(None))
    else:
        f.into(node.value, RETURN, out)
        if f.void and not (out and isinstance(out[-1], ast.Return | ast.Continue)):
            out.append(f.py.return_(None))
