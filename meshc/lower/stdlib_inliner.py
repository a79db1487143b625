"""Inlining of standard library functions whose body is a single expression.

For example, `String.contains(text, part)` becomes `part in text`. A few functions, such as
`Map.get_or`, have their own rules in `meshc.lower.expressions.calls`.

The expression is parsed from the function's own source, and the arguments are substituted for its
parameters. If the substitution would not evaluate the arguments exactly once and in order, the call
is not inlined.
"""

import ast
import linecache
from collections import Counter
from collections.abc import Callable, Sequence
from functools import cache
from operator import eq, gt, lt
from types import FunctionType
from typing import Any, NamedTuple

from meshc.lower.core import Lowerer
from meshc.lower.pyast.builder import FLOAT_COMPARISONS
from meshc.lower.pyast.facts import BytesConcat, Method, Operation, Storage
from meshc.lower.pyast.global_names import RUNTIME_NAMES
from meshc.lower.pyast.option_result import EITHER, OK, SOME
from meshc.lower.pyast.queries import is_pure, is_stable, is_unobservable
from meshc.lower.pyast.rewriting import as_python, is_name, replace, rewritten
from meshc.lower.pyast.walking import parts_of, walk
from meshc.ranges.intervals import FULL
from meshrt.library.functions import LibraryFunction

_BUILTINS = frozenset(
    {
        "abs",
        "bool",
        "chr",
        "enumerate",
        "float",
        "format",
        "int",
        "len",
        "list",
        "map",
        "max",
        "ord",
        "range",
        "str",
        "zip",
    }
)

_EXPRESSIONS = (
    *(ast.Name, ast.Constant, ast.Attribute, ast.Call, ast.Subscript, ast.Slice, ast.Compare),
    *(ast.BinOp, ast.BoolOp, ast.UnaryOp, ast.IfExp, ast.Tuple, ast.List, ast.NamedExpr),
    *(ast.operator, ast.boolop, ast.unaryop, ast.cmpop, ast.expr_context),
)
"""The node classes allowed in an inlined expression."""

_COLLECTIONS = frozenset({"List", "Map", "Queue", "Set"})

_ALLOWED_PRIVATE = ("__class__", "_0")
"""Attributes that inlined code may use even though they start with `_`."""

_MAX_NODES = 26
"""The maximum size of an inlined expression in nodes, excluding contexts and operators. A longer
expression is harder to read than the call.
"""

_ORDERS = {type_: FLOAT_COMPARISONS[op] for op, type_ in (
    ("<", ast.Lt), ("<=", ast.LtE), (">", ast.Gt), (">=", ast.GtE)
)}  # fmt: skip

_FOLDABLE_COMPARISONS: dict[type, Callable[[int, int], bool]] = {ast.Eq: eq, ast.Gt: gt, ast.Lt: lt}


class _NotInlinable(Exception):
    """The expression uses a name that is available only in the function's own module."""


class Use(NamedTuple):
    """A use of a parameter. `certain` is true if the use is evaluated unconditionally."""

    name: str
    certain: bool


class Body(NamedTuple):
    """The expression that a function returns. `locals` are the names that it binds with `:=`."""

    parameters: tuple[str, ...]
    locals: frozenset[str]
    expression: ast.expr


class Variant(NamedTuple):
    """An Option or Result with a known constructor: the constructor's name and its payload."""

    name: str
    payload: ast.expr | None


def has_effects(value: ast.expr | None) -> bool:
    """Return whether a payload must be evaluated even if it is unused.

    This is the case if it may call user code, as in `Option.map`.
    """
    return value is not None and any(
        isinstance(node, ast.Call) and not isinstance(node.func, Method) for node in walk(value)
    )


class KnownVariant(NamedTuple):
    """An Option or Result that is the variant `then` if `test` is true, and `orelse` otherwise."""

    test: ast.expr
    then: Variant
    orelse: Variant


Substitution = dict[str, "ast.expr | Variant"]


def inline_stdlib_call(
    f: Lowerer, function: LibraryFunction, values: Sequence[ast.expr]
) -> ast.expr | None:
    """Return the inlined form of a standard library call, or None if it cannot be inlined."""
    body = _body_of(function, values)
    if body is None or not f.module.is_enabled("inline-stdlib"):
        return None
    try:
        value = _tag_variants(f, _expression(f, body, values))
    except _NotInlinable:
        return None
    if function.name == "Bytes.concat" and isinstance(value, ast.BinOp):
        return BytesConcat(**vars(value))
    if value is not None and _source(body) is not None:
        f.module.library_calls[value] = (function, [*values])
    return value


def _tag_variants(f: Lowerer, value: ast.expr | None) -> ast.expr | None:
    """Tag a choice between two variants as `EITHER`, and a payload read as a field."""
    match value:
        case ast.IfExp(_, then, orelse) if _variant(then) and _variant(orelse):
            return EITHER(**vars(value))
        case ast.IfExp(
            ast.Compare(_, [ast.Is()], [ast.Name("Ok" | "Some" as name)]),
            ast.Attribute(subject, "_0") as payload,
        ) if isinstance(payload, Method):
            return replace(value, body=f.py.field(subject, "_0", OK if name == "Ok" else SOME))
    return value


def as_iterable(f: Lowerer, items: ast.expr) -> ast.expr:
    """Return an iterable that avoids building a temporary list or range for a loop.

    For example, `List.enumerate(xs)` becomes `enumerate(xs)`.
    """
    if not f.module.is_enabled("inline-stdlib"):
        return as_python(items)
    if isinstance(items, ast.Call) and is_name(items.func, "Range"):
        start, stop = items.args
        from_zero = isinstance(start, ast.Constant) and start.value == 0
        return f.py.call("range", [stop] if from_zero else [start, stop])
    if isinstance(items, ast.Name) and f.type_name(items) == "Range":
        return f.py.call("range", [f.py.attribute(items, end) for end in ("start", "stop")])
    match as_python(items):
        case ast.Call(ast.Name("list"), [ast.Call(ast.Name("range")) as numbers]):
            return numbers
    call = f.module.library_calls.get(items)
    body = _body_of(*call) if call is not None else None
    source = _source(body) if body is not None else None
    if call is None or body is None or source is None:
        return as_python(items)
    try:
        iterable = _expression(f, body._replace(expression=source), call[1]) or items
    except _NotInlinable:
        return items
    match iterable:
        case ast.Call(
            ast.Name("lazy_step"),
            [ast.Call(ast.Name("Range"), bounds) as range_call, ast.Constant(int(by)) as step],
        ):
            if by > 0:
                return f.py.call("range", [*bounds, step])
            if by == -1:
                return f.py.call("reversed", [as_iterable(f, range_call)])
    return iterable


def as_eager_iterable(f: Lowerer, items: ast.expr) -> ast.expr:
    """Like `as_iterable`, for a loop that never exits early and so may copy the list first."""
    source = as_iterable(f, items)
    match source:
        case ast.Call(ast.Name("enumerate"), [numbered]):
            return replace(source, args=[as_eager_iterable(f, numbered)])
        case ast.Call(ast.Name("zip"), [first, second] as lists) if _is_suffix(second, first):
            # The loop pairs adjacent items, so neither copy is much longer than the loop.
            return replace(
                source, args=[f.py.operation(operand, "to_python", []) for operand in lists]
            )
    if source is items and f.type_name(items) == "List":
        return f.py.operation(items, "to_python", [])
    return source


def _is_suffix(rest: ast.expr, items: ast.expr) -> bool:
    """Return whether `rest` is `items` without a constant number of leading items."""
    match rest:
        case ast.Call(Operation(receiver, "tail" | "drop"), [] | [ast.Constant()]):
            return is_stable(items) and ast.dump(receiver) == ast.dump(items)
    return False


def python_list(f: Lowerer, items: ast.expr) -> ast.expr:
    """Return a new Python list of a Mesh list's items, bypassing a temporary Mesh list."""
    unwrapped = as_python(items)
    return f.py.operation(items, "to_python", []) if unwrapped is items else unwrapped


def _source(body: Body) -> ast.expr | None:
    """Return the source iterable if a function only converts it to a list, otherwise None."""
    match body.expression:
        case ast.Call(
            Operation(_, "adopt"),
            [ast.Call(ast.Name("list" | "list_in_chunks"), [source, *_])],
        ):
            return source
    return None


def known_variant(value: ast.expr) -> KnownVariant | None:
    """Decompose an inlined call into its test and two variants, or return None.

    A consumer that destructures the result immediately can then skip allocating it.
    """
    if not isinstance(value, EITHER):
        return None
    then, orelse = _variant(value.body), _variant(value.orelse)
    return None if then is None or orelse is None else KnownVariant(value.test, then, orelse)


def construct_variant(f: Lowerer, variant: Variant) -> ast.expr:
    """Return an expression that constructs `variant`."""
    name = f.py.name(f.runtime("meshrt.values", variant.name))
    return name if variant.payload is None else f.py.call(name, [variant.payload])


def _variant(value: ast.expr) -> Variant | None:
    """Return the Option or Result variant that an expression constructs, or None."""
    if is_name(value, "NONE"):
        return Variant("NONE", None)
    if not (isinstance(value, ast.Call) and isinstance(value.func, ast.Name)):
        return None
    name = value.func.id
    return Variant(name, value.args[0]) if name in ("Some", "Ok", "Err") else None


def _body_of(function: LibraryFunction, values: Sequence[ast.expr]) -> Body | None:
    if function.suspends or function.process or (function.parks and not function.total):
        return None
    body = _body(function.function)
    return None if body is None or len(body.parameters) != len(values) else body


def _expression(f: Lowerer, body: Body, values: Sequence[ast.expr]) -> ast.expr | None:
    """Substitute arguments into a body, or return None if that would change its meaning."""
    substitution: Substitution = dict(zip(body.parameters, values, strict=True))
    expression = rewritten(body.expression, lambda node: _not_negative(f, node, substitution))
    uses = tuple(_uses(expression, set(body.parameters), True))
    while (
        isinstance(expression, ast.IfExp)
        and (holds := _fold_condition(expression.test, substitution)) is not None
    ):
        expression = expression.body if holds else expression.orelse
        uses = tuple(_uses(expression, set(body.parameters), True))
    for local in body.locals:
        substitution[local] = f.py.name(f.temporary(local))
    first = known_variant(values[0]) if values and _tests_variant(expression, body) else None
    if first is not None and all(map(is_unobservable, values[1:])):
        branches = [
            _substitute(f, expression, {**substitution, body.parameters[0]: variant})
            for variant in (first.then, first.orelse)
        ]
        payloads = [first.then.payload, first.orelse.payload]
        if all(map(_evaluates_once, branches, payloads, strict=False)):
            return f.py.choose(first.test, *branches)
    moving = {name: v for name, v in zip(body.parameters, values, strict=True) if not is_stable(v)}
    used = [use for use in uses if use.name in moving]
    firsts = {use.name: use for use in reversed(used)}
    if len(firsts) != len(moving):
        return None
    if len(used) != len(moving):
        # Bind each argument that is used more than once with `:=` at its first use.
        if not all(use.certain for use in firsts.values()):
            return None
        for name, count in Counter(use.name for use in used).items():
            if count > 1:
                substitution[name] = f.py.walrus(f.temporary(name), moving[name])
        used = [firsts[name] for name in dict.fromkeys(use.name for use in used)]
    if not all(use.certain or is_pure(moving[use.name]) for use in used):
        return None
    if [use.name for use in used] != list(moving) and not all(map(is_pure, moving.values())):
        return None
    return _substitute(f, expression, substitution)  # type: ignore[no-any-return]


def _not_negative(f: Lowerer, node: ast.AST, substitution: Substitution) -> ast.expr | None:
    """Fold `a if position >= 0 else b` to `a` if interval analysis proves the condition."""
    match node:
        case ast.IfExp(ast.Compare(ast.Name(name), [ast.GtE()], [ast.Constant(0)]), then):
            position = substitution.get(name)
            if isinstance(position, ast.expr) and f.module.positions.get(position, FULL)[0] >= 0:
                return then
    return None


def _tests_variant(expression: ast.expr, body: Body) -> bool:
    """Return whether an expression tests the variant of the first parameter."""
    return any(
        isinstance(node, ast.Attribute)
        and node.attr == "__class__"
        and is_name(node.value, body.parameters[0])
        for node in walk(expression)
    )


def _evaluates_once(branch: ast.expr, payload: ast.expr | None) -> bool:
    """Return whether a branch evaluates the payload exactly once, or the payload has no effects."""
    return not has_effects(payload) or sum(node is payload for node in walk(branch)) == 1


def _substitute(f: Lowerer, node: Any, substitution: Substitution) -> Any:
    """Copy `node` to the current source position, substituting arguments and folding constants."""
    if isinstance(node, ast.Name):
        argument = substitution.get(node.id)
        if isinstance(argument, Variant):
            return construct_variant(f, argument)
        if argument is not None:
            if isinstance(argument, ast.NamedExpr):
                substitution[node.id] = f.py.name(argument.target.id)
            return argument
        if node.id in _BUILTINS:
            return f.py.name(node.id)
        if node.id not in _MODULES:
            raise _NotInlinable
        return f.py.name(f.runtime(_MODULES[node.id], node.id))
    if isinstance(node, ast.NamedExpr):
        target = substitution[node.target.id].id  # type: ignore[union-attr]
        return f.py.walrus(target, _substitute(f, node.value, substitution))
    if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
        owner = substitution.get(node.value.id)
        if isinstance(owner, Variant) and node.attr == "_0":
            if owner.payload is None:
                raise _NotInlinable
            return owner.payload
    if (
        isinstance(node, ast.IfExp)
        and (folded := _fold_condition(node.test, substitution)) is not None
    ):
        return _substitute(f, node.body if folded else node.orelse, substitution)
    if (folded := _fold_condition(node, substitution)) is not None:
        return f.py.constant(folded)
    if (number := _number(node, substitution)) is not None:
        return f.py.constant(number)
    kind = type(node)
    if kind is ast.Attribute:
        kind = Method
    fields: dict[str, Any] = {}
    for name, value in ast.iter_fields(node):
        if isinstance(value, list):
            fields[name] = [_substitute(f, item, substitution) for item in value]
        elif isinstance(value, ast.AST):
            fields[name] = _substitute(f, value, substitution)
        else:
            fields[name] = value
    if kind is ast.Call and is_name(fields["func"], "max"):
        limits: list[Any] = [v.value for v in fields["args"] if isinstance(v, ast.Constant)]
        if len(limits) == len(fields["args"]):
            return f.py.constant(max(limits))
    function = fields.get("func")
    if kind is ast.Call and isinstance(function, Operation) and function.attr == "to_python":
        # If the Mesh list has just adopted a Python list, use that list directly.
        items = as_python(function.value)
        if items is not function.value:
            return items
    if isinstance(node, ast.expr):
        fields |= f.py.place
    # The operands may be Floats, whose ordering comparisons cannot be inverted because of NaN.
    placed: Any = _ORDERS.get(kind, kind)(**fields)
    return f.tag_native_keys(placed)


def _fold_condition(test: ast.AST, substitution: Substitution) -> bool | None:
    """Evaluate a condition at compile time, or return None.

    This handles constant arguments, comparisons of constant Ints, and tests such as
    `option.__class__ is Some` on a known variant.
    """
    if isinstance(test, ast.Name):
        argument = substitution.get(test.id)
        return bool(argument.value) if isinstance(argument, ast.Constant) else None
    if (
        isinstance(test, ast.Compare)
        and len(test.ops) == 1
        and type(test.ops[0]) in _FOLDABLE_COMPARISONS
    ):
        left, right = _number(test.left, substitution), _number(test.comparators[0], substitution)
        if left is None or right is None:
            return None
        return _FOLDABLE_COMPARISONS[type(test.ops[0])](left, right)
    if not (isinstance(test, ast.Compare) and isinstance(test.left, ast.Attribute)):
        return None
    owner, cls = test.left.value, test.comparators[0]
    value = substitution.get(owner.id) if isinstance(owner, ast.Name) else None
    if not isinstance(value, Variant) or test.left.attr != "__class__":
        return None
    return is_name(cls, value.name) == isinstance(test.ops[0], ast.Is)


def _number(node: ast.AST, substitution: Substitution) -> int | None:
    """Evaluate an Int literal or the length of a string literal, or return None."""
    if isinstance(node, ast.Call) and is_name(node.func, "len"):
        text = substitution.get(node.args[0].id) if isinstance(node.args[0], ast.Name) else None
        is_literal = isinstance(text, ast.Constant) and isinstance(text.value, str)
        return len(text.value) if is_literal else None  # type: ignore[union-attr]
    value = substitution.get(node.id) if isinstance(node, ast.Name) else node
    return value.value if isinstance(value, ast.Constant) and type(value.value) is int else None


_MODULES = {name: module for module, names in RUNTIME_NAMES.items() for name in names}


@cache
def _body(function: Any) -> Body | None:
    """Parse the body of a function that only returns an expression, or return None."""
    if not isinstance(function, FunctionType) or function.__defaults__:
        return None
    if not function.__globals__.get("__mesh_preemptible__"):
        return None
    code = function.__code__
    last = max((end or 0 for _, end, _, _ in code.co_positions()), default=0)
    lines = linecache.getlines(code.co_filename)[code.co_firstlineno - 1 : last]
    try:
        (definition,) = ast.parse("".join(lines)).body
    except SyntaxError, ValueError:  # No source, or an expression that ends on a later line.
        return None
    assert isinstance(definition, ast.FunctionDef)
    statements = definition.body
    if ast.get_docstring(definition) is not None:
        statements = statements[1:]
    if len(statements) != 1 or not isinstance(statements[0], ast.Return):
        return None
    expression = statements[0].value
    parameters = tuple(arg.arg for arg in definition.args.args)
    if expression is None:
        return None
    bound = frozenset(
        node.target.id for node in walk(expression) if isinstance(node, ast.NamedExpr)
    )
    if not _is_inlinable(expression):
        return None
    collections = _COLLECTIONS.union(
        arg.arg
        for arg in definition.args.args
        if isinstance(arg.annotation, ast.Name) and arg.annotation.id in _COLLECTIONS
    )
    expression = rewritten(expression, lambda node: _with_fact(node, collections))
    available_names = _BUILTINS.union(parameters, bound)
    expression = rewritten(
        expression, lambda node: _mask_unavailable(node, function, available_names)
    )
    return Body(parameters, bound, expression)


def _with_fact(node: ast.AST, collections: frozenset[str]) -> ast.AST | None:
    """Tag `node` if it accesses an operation or the storage of a name in `collections`."""
    match node:
        case ast.Attribute(ast.Name(name), attribute) if name in collections:
            return (Storage if attribute in ("items", "start", "stop") else Operation)(**vars(node))
    return None


def _mask_unavailable(
    node: ast.AST, function: FunctionType, available_names: frozenset[str]
) -> ast.AST | None:
    """Replace a name that is available only in the function's own module with an invalid name.

    Inlining fails on that name later, unless constant folding removes its branch first.
    """
    if not isinstance(node, ast.Name) or node.id in available_names:
        return None
    module = _MODULES.get(node.id)
    if module is not None:
        imported = getattr(__import__(module, fromlist=[""]), node.id)
        if imported is function.__globals__[node.id]:
            return None
    return ast.Name("", ast.Load())


def _is_inlinable(expression: ast.expr) -> bool:
    nodes = walk(expression)
    if not all(isinstance(node, _EXPRESSIONS) for node in nodes):
        return False
    if sum(isinstance(node, ast.expr) for node in nodes) > _MAX_NODES:
        return False
    attributes = (node.attr for node in nodes if isinstance(node, ast.Attribute))
    return all(name[0] != "_" or name in _ALLOWED_PRIVATE for name in attributes)


def _uses(node: ast.AST, parameters: set[str], certain: bool) -> list[Use]:
    """Return the uses of parameters in `node`, in evaluation order."""
    if isinstance(node, ast.Name):
        return [Use(node.id, certain)] if node.id in parameters else []
    parts = parts_of(node)
    first = 1
    if isinstance(node, ast.IfExp):
        parts = [node.test, node.body, node.orelse]
    elif isinstance(node, ast.BoolOp):
        parts = list(node.values)
    elif isinstance(node, ast.Compare):
        first = 2
        parts = [node.left, *node.comparators]
    else:
        first = len(parts)
    return [
        use
        for at, part in enumerate(parts)
        for use in _uses(part, parameters, certain and at < first)
    ]
