"""The typing rule of each class of expression."""

from typing import assert_never

from meshc.syntax import tree
from meshc.syntax.walk import rules_by_class
from meshc.types.constraints.rule_table import RULES, Inferred, Rule
from meshc.types.expressions import (
    actors,
    blocks,
    calls,
    control,
    interpolation,
    literals,
    local_functions,
    loops,
    operators,
    regex,
    structs,
    try_operator,
)
from meshc.types.foreign import declarations as foreign_declarations


def _rule_of(node: Inferred) -> Rule:
    match node:
        case tree.Int() | tree.Float() | tree.String() | tree.Atom():
            return literals.infer_fixed
        case tree.Interpolation():
            return interpolation.infer_interpolation
        case tree.Bool() | tree.Unit():
            return literals.infer_constant
        case tree.Regex():
            return regex.infer_regex
        case tree.Name():
            return literals.infer_name
        case tree.SelfValue():
            return literals.infer_self_value
        case tree.SelfPid():
            return actors.infer_self_pid
        case tree.Tuple():
            return literals.infer_tuple
        case tree.List():
            return literals.infer_list
        case tree.Map():
            return literals.infer_map
        case tree.StructLiteral():
            return structs.infer_struct_literal
        case tree.StructUpdate():
            return structs.infer_struct_update
        case tree.Json():
            return literals.infer_json
        case tree.Call():
            return calls.infer_call
        case tree.Spawn():
            return actors.infer_spawn
        case tree.Send():
            return actors.infer_send
        case tree.Field():
            return calls.infer_field
        case tree.Index():
            return literals.infer_index
        case tree.Try():
            return try_operator.infer_try
        case tree.Return():
            return blocks.infer_return_operand
        case tree.Unary():
            return operators.infer_unary
        case tree.Binary():
            return operators.infer_binary
        case tree.Pipe():
            return calls.infer_pipe
        case tree.If():
            return control.infer_if
        case tree.Case():
            return control.infer_case
        case tree.Receive():
            return control.infer_receive
        case tree.While():
            return loops.infer_while
        case tree.For():
            return loops.infer_for
        case tree.Break() | tree.Continue():
            return loops.infer_jump
        case tree.Closure():
            return control.infer_closure
        case tree.PythonCode():
            return foreign_declarations.infer_python_code
        case tree.FunctionDef():
            return local_functions.infer_local_run
    # Any other definition inside a function is already reported.
    if isinstance(node, tree.ErrorExpr | tree.Definition):
        return literals.infer_error
    assert_never(node)


RULES.update(rules_by_class(Inferred, _rule_of))
