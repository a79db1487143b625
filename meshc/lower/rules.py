"""The lowering rules of each class of expression."""

from typing import assert_never

from meshc.lower.core import RULES, Rules
from meshc.lower.expressions import (
    arithmetic,
    blocks,
    calls,
    control,
    function_values,
    literals,
    operators,
    receive,
)
from meshc.lower.foreign import calls as foreign_calls
from meshc.lower.json import encoders
from meshc.syntax import tree
from meshc.syntax.walk import rules_by_class


def _rules_of(node: tree.Expr) -> Rules:
    match node:
        case tree.Int() | tree.Float() | tree.String() | tree.Bool():
            return Rules(value=literals.constant)
        case tree.Interpolation():
            return Rules(value=literals.interpolation)
        case tree.Unit():
            return Rules(value=literals.unit)
        case tree.Atom():
            return Rules(value=literals.atom)
        case tree.Regex():
            return Rules(value=literals.regex)
        case tree.Name() | tree.Field():
            return Rules(value=function_values.name)
        case tree.SelfValue():
            return Rules(value=calls.self_value)
        case tree.SelfPid():
            return Rules(value=calls.self_pid)
        case tree.Tuple():
            return Rules(value=literals.tuple_)
        case tree.List():
            return Rules(value=literals.list_)
        case tree.Map():
            return Rules(value=literals.map_)
        case tree.StructLiteral():
            return Rules(value=literals.struct_literal)
        case tree.StructUpdate():
            return Rules(value=literals.struct_update)
        case tree.Json():
            return Rules(value=encoders.json_literal)
        case tree.Call():
            return Rules(value=calls.call, into=calls.call_into)
        case tree.Spawn():
            return Rules(value=calls.spawn)
        case tree.Send():
            return Rules(value=calls.send)
        case tree.Index():
            return Rules(value=literals.index)
        case tree.Try():
            return Rules(value=control.try_)
        case tree.Return():
            return Rules(into=blocks.return_)
        case tree.Unary():
            return Rules(value=arithmetic.unary)
        case tree.Binary():
            return Rules(value=operators.binary, into=operators.binary_into)
        case tree.Pipe():
            return Rules(value=calls.pipe, into=calls.pipe_into)
        case tree.If():
            return Rules(value=control.if_value, into=control.if_)
        case tree.Case():
            return Rules(into=control.case)
        case tree.Receive():
            return Rules(into=receive.receive)
        case tree.While():
            return Rules(into=control.while_)
        case tree.For():
            return Rules(into=control.for_)
        case tree.Break():
            return Rules(into=control.break_)
        case tree.Continue():
            return Rules(into=control.continue_)
        case tree.Closure():
            return Rules(value=function_values.closure)
        case tree.PythonCode():
            return Rules(into=foreign_calls.python_code)
        case tree.ErrorExpr():
            # A program with errors is never lowered.
            return Rules()
        case _:
            assert_never(node)


RULES.update(rules_by_class(tree.Expr, _rules_of))
