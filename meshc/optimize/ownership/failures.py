"""Failure analysis: finds the steps after which a function or its callers may still panic.

The crash report of a service or an actor shows the state from before the current turn. A turn may
therefore change that state in place only when it is certain to finish. Any code that is not listed
here may fail. A stack overflow is not considered.
"""

import ast
from collections.abc import Mapping

from meshc.lower.constructors import constructed_class
from meshc.lower.pyast.facts import Component, KeyedOperation, Operation, Storage
from meshc.lower.pyast.queries import bit_length_operand
from meshc.optimize.ownership.known_calls import KnownCalls
from meshc.optimize.ownership.ops import Call, Flow, MayFail, NextTurn, Return, Step

_TOTAL_FUNCTIONS = frozenset({"Map", "Set", "len", "range", "wrap"})
_TOTAL_OPERATIONS = frozenset(
    {"adopt", "append", "concat", "drop", "keys", "pairs", "prepend", "push", "take", "to_python"}
)
_TOTAL_NODES = (
    *(ast.Attribute, ast.BoolOp, ast.Constant, ast.FormattedValue, ast.IfExp, ast.JoinedStr),
    *(ast.Lambda, ast.List, ast.ListComp, ast.Name, ast.NamedExpr, ast.Tuple, ast.UnaryOp),
    Component,
)


def may_fail(node: ast.AST, calls: KnownCalls) -> bool:
    """Return whether a node may raise an exception once its operands are evaluated.

    A call of a known function does not count, because its own steps decide that.
    """
    match node:
        case ast.BinOp(_, op, right) | ast.AugAssign(_, op, right):
            is_nonzero = isinstance(right, ast.Constant) and bool(right.value)
            return not (is_nonzero or isinstance(op, ast.Add | ast.Sub | ast.Mult))
        case ast.Compare(_, ops):
            # A subclass is a test for a native key. Other searches may call an `impl Eq`.
            return any(type(op) in (ast.In, ast.NotIn) for op in ops)
        case ast.Subscript(Storage()):
            return False
        case ast.YieldFrom(ast.Call() as call):
            return may_fail(call, calls)
        case ast.Call(ast.Name(name), _, []) if name in _TOTAL_FUNCTIONS or name in calls.functions:
            return False
        case ast.Call(KeyedOperation()):
            return False
        case ast.Call(Operation(_, name)):
            return name not in _TOTAL_OPERATIONS
        case ast.Call():
            return not (constructed_class(node, calls.classes) or bit_length_operand(node))
    return not isinstance(node, _TOTAL_NODES)


def may_fail_to_iterate(items: ast.expr) -> bool:
    """Return whether taking the next item may run code of the program, as an iterator does."""
    match items:
        case ast.Call(ast.Name("range") | Operation(_, "keys" | "pairs" | "to_python" | "values")):
            return False
    return True


def steps_before_failure(flows: Mapping[str, Flow]) -> set[Step]:
    """Return the steps from which a `MayFail` can be reached in the same turn, across calls."""
    before: dict[Step, list[Step]] = {}
    callers: dict[str, list[tuple[str, Call]]] = {}
    failures: list[tuple[str, Step]] = []
    for name, flow in flows.items():
        for step in flow.steps:
            for following in () if isinstance(step, NextTurn) else step.after:
                before.setdefault(following, []).append(step)
            if isinstance(step, Call) and step.function in flows:
                callers.setdefault(step.function, []).append((name, step))
            elif isinstance(step, Call | MayFail):
                failures.append((name, step))
    for name, calls in callers.items():
        returns = [step for step in flows[name].steps if isinstance(step, Return)]
        for following in (following for _, call in calls for following in call.after):
            before[following] += returns
    for name, _ in failures:
        failures += callers.pop(name, ())
    found: set[Step] = set()
    waiting = [step for _, step in failures]
    while waiting:
        new = set(before.get(waiting.pop(), ())) - found
        found |= new
        waiting += new
    return found
