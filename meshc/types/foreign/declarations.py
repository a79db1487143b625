"""Validation of `@python` functions, types and structs (E0052, E0053)."""

import ast
from itertools import combinations

from meshc.diagnostics.suggest import suggest
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import require
from meshc.types.constraints.value_restriction import mark_stateful
from meshc.types.environment.declarations import DATA_CODECS
from meshc.types.environment.scopes import Env
from meshc.types.foreign.expressions import (
    NotAllowed,
    first_name,
    is_called,
    parse_python_expression,
)
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ANYTHING,
    DESCRIPTOR,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    built_in_name,
    free_variables,
    prune,
    resolve,
    substitute,
    type_argument,
)
lazy from meshc.types.foreign.marshalling import (
    ERROR_TYPE,
    Marshalling,
    Unmarshallable,
    given_variables,
)

FUNCTION_OPTIONS = {
    "here": "Runs a short call directly, while the node's other processes wait.",
    "thread": "Runs the call in a thread of the node, also in a step.",
    "worker": "Runs a step's call in a worker process, even if the node uses the same package.",
    "process": "Runs the call in a worker process of its own, which a timeout kills.",
    "trio": "Awaits the call on the node's Trio loop.",
    "asyncio": "Evaluates the expression on an asyncio loop, and awaits its value.",
    "with": "Enters a context manager, and calls the last parameter with its value.",
}
"""The options of a `@python` function, with their documentation."""

TYPE_OPTIONS = ("shared", "data")

_COMPATIBLE_OPTIONS = (
    *({"with", place} for place in ("here", "thread", "asyncio")),
    *({"asyncio", place} for place in ("thread", "worker", "process")),
)

_CLASSES: dict[str, type] = {
    "Int": int,
    "Float": float,
    "Bool": bool,
    "String": str,
    "List": list,
    "Map": dict,
}


def infer_python_code(cx: Context, env: Env, node: tree.PythonCode, hint: Type | None) -> Type:
    """Check the body of a `@python` function, and return the function's declared result type."""
    result = env.frame.result
    params = [_parameter(env, name) for name in node.parameters or ()]
    cx.typed.foreign[node] = TFun(tuple(params), result)
    # A Python function can return a mutable object.
    mark_stateful(cx, result)
    check_options(cx, node, tuple(FUNCTION_OPTIONS))
    _check_text(cx, node, dict(zip(node.parameters or (), params, strict=True)))
    if "with" in node.options and not _takes_body(params, result):
        cx.error(
            "E0052",
            "the last parameter of a `:with` function must be a callback",
            node.span,
            label=(
                "the callback must take the context manager's value and return the function's "
                "result"
            ),
            helps=["for example: `fn reading<T>(path :: String, body :: Fun(File) -> T) -> T`"],
        )
    _check_types(cx, env, node, params, result)
    converted = [*params, result]
    if "with" in node.options and params and isinstance(body := prune(params[-1]), TFun):
        # The result of the body never reaches Python.
        converted = [*params[:-1], *body.params]
    for variable in free_variables(converted):
        require(cx, variable, DESCRIPTOR, node.span)
    return result


def _takes_body(params: list[Type], result: Type) -> bool:
    """Return whether the last parameter is a valid callback for the context manager's value."""
    body = resolve(params[-1]) if params else None
    if not isinstance(body, TFun) or len(body.params) != 1:
        return False
    result = resolve(result)
    return body.result in (result, type_argument(result, "Result", 0))


def _parameter(env: Env, name: str) -> Type:
    type_ = env.lookup(name)
    return type_ if isinstance(type_, TCon | TFun | TTuple | TVar) else TVar(env.frame.level)


def check_options(cx: Context, node: tree.PythonCode, valid_options: tuple[str, ...]) -> None:
    """Report unknown options and mutually exclusive options."""
    for option in node.options:
        if option not in valid_options:
            listing = ", ".join(f"`:{name}`" for name in valid_options)
            help_ = f"the valid options are {listing}"
            if not valid_options:
                help_ = "remove it, because a bound struct has no options"
            _report_invalid(cx, node, f"unknown option `:{option}` of `@python`", help_)
    if node.codec is not None and "data" not in node.options:
        help_ = 'write `@python("…", :data, codec: "module") type …`, or remove `codec:`'
        _report_invalid(cx, node, "only a `:data` type has a codec", help_)
    known = [option for option in dict.fromkeys(node.options) if option in valid_options]
    for first, second in combinations(known, 2):
        if {first, second} not in _COMPATIBLE_OPTIONS:
            message = f"`:{first}` and `:{second}` cannot be used together"
            _report_invalid(cx, node, message, "remove one of the two options")
            return


def check_class(cx: Context, node: tree.PythonCode, valid_options: tuple[str, ...]) -> None:
    """Check the options of a `@python` type or struct, and that its string is a dotted name."""
    check_options(cx, node, valid_options)
    expression = _parse_or_report(cx, node)
    if expression is not None and first_name(expression) is None:
        help_ = 'use a qualified class name, as in `@python("sqlite3.Connection") type Db`'
        _report_invalid(cx, node, f"`{node.text}` is not a class name", help_)
    elif "data" in node.options and "data" in valid_options:
        _check_codec(cx, node)


def _check_codec(cx: Context, node: tree.PythonCode) -> None:
    help_ = 'name a Python module that defines `encode` and `decode`: `codec: "my_codec"`'
    if node.codec is None and node.text.strip() not in DATA_CODECS:
        built_in = f"these classes have a built-in codec: {', '.join(DATA_CODECS)}"
        _report_invalid(cx, node, f"`{node.text}` has no codec for `:data`", help_, built_in)
    elif node.codec is not None and not all(map(str.isidentifier, node.codec.split("."))):
        _report_invalid(cx, node, f"the codec `{node.codec}` is not a module name", help_)


def _parse_or_report(cx: Context, node: tree.PythonCode) -> ast.expr | None:
    try:
        return parse_python_expression(node.text)
    except NotAllowed as error:
        if error.part:
            message = f"`{error.part}` is not allowed in a `@python` declaration"
            help_ = "move it into a function in a Python file, and declare that function"
            _report_invalid(cx, node, message, help_)
        else:
            _report_invalid(cx, node, f"not a Python expression: {error.reason}")
        return None


def _check_text(cx: Context, node: tree.PythonCode, params: dict[str, Type]) -> None:
    expression = _parse_or_report(cx, node)
    if expression is None or is_called(node, expression):
        return
    for part in ast.walk(expression):
        if isinstance(part, ast.Attribute) and isinstance(part.value, ast.Name):
            name = part.value.id
            cls = _class_of(params.get(name))
            if cls is not None and not hasattr(cls, part.attr):
                message = (
                    f"`{name}` refers to the parameter here, not the module; rename the parameter"
                )
                helps = []
                if (closest := suggest(part.attr, dir(cls))) is not None:
                    message = f"Python type `{cls.__name__}` has no attribute `{part.attr}`"
                    helps = [f"did you mean `{closest}`?"]
                _report_invalid(cx, node, message, *helps)
                return


def _class_of(type_: Type | None) -> type | None:
    """Return the built-in Python class that values of a Mesh type convert to, or None."""
    type_ = prune(type_) if type_ is not None else None
    if isinstance(type_, TTuple):
        return tuple if type_.items else None
    return _CLASSES.get(built_in_name(type_))


def _check_types(
    cx: Context, env: Env, node: tree.PythonCode, params: list[Type], result: Type
) -> None:
    declared = set(free_variables(env.frame.type_params.values()))
    input_variables = {variable for type_ in params for variable in given_variables(type_)}
    crossing = Marshalling(
        declared, not {"trio", "asyncio"}.isdisjoint(node.options), input_variables
    )
    value_type = prune(result)
    if isinstance(value_type, TCon) and value_type.built_in == "Result":
        value_type, error = value_type.args
        if not _is_caught(cx, error):
            _report(cx, node, Unmarshallable(error, ERROR_TYPE))
    names: dict[TVar, Type] = {
        variable: TCon(name)
        for name, type_ in env.frame.type_params.items()
        if isinstance(variable := prune(type_), TVar)
    }
    for type_, to_python in (*((param, True) for param in params), (value_type, False)):
        # The process runs the body of `:with`, and its thread advances an iterator.
        if "trio" not in node.options and ("with" in node.options or not to_python):
            crossing.is_async = False
        problem = crossing.find_unmarshallable(type_, to_python=to_python)
        if problem is not None:
            _report(cx, node, Unmarshallable(substitute(problem.type, names), problem.reason))


def _is_caught(cx: Context, error: Type) -> bool:
    """Return whether Python exceptions can be converted to the error type `error`."""
    info = cx.world.sum(error)
    is_exception = info is not None and info.python is not None
    return is_exception or built_in_name(error) in ("String", "Python", *ANYTHING)


def _report(cx: Context, node: tree.PythonCode, find_unmarshallable: Unmarshallable) -> None:
    cx.error(
        "E0053",
        f"type {show(find_unmarshallable.type)} cannot be converted between Mesh and Python",
        node.span,
        label=find_unmarshallable.reason,
    )


def _report_invalid(cx: Context, node: tree.PythonCode, message: str, *helps: str) -> None:
    cx.error("E0052", message, node.span, helps=helps)
