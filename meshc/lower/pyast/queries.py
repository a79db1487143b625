"""What can be said of emitted expressions: whether they may be evaluated later, twice, or not at
all, and what they read and bind."""

from __future__ import annotations

import ast
from collections.abc import Iterable

from meshc.lower.pyast.facts import Method, Operation
from meshc.lower.pyast.walking import parts_of, walk
from meshrt.values.collections.list import FEW


def contains_yield(node: ast.AST) -> bool:
    """Whether evaluating `node` would suspend (functions inside it do not count)."""
    stack = [node]
    while stack:
        at = stack.pop()
        if isinstance(at, ast.Yield | ast.YieldFrom):
            return True
        if isinstance(at, ast.Lambda | ast.FunctionDef):
            continue
        stack.extend(parts_of(at))
    return False


def contains_walrus(node: ast.AST) -> bool:
    """Whether evaluating `node` binds a name: such an expression cannot move into a
    comprehension or a lambda, where the name would live elsewhere."""
    return any(isinstance(n, ast.NamedExpr) for n in walk(node))


def is_stable(value: ast.expr) -> bool:
    """Whether evaluating `value` later, or twice, gives the same without side effects."""
    if isinstance(value, ast.Constant | ast.Name):
        return True
    return isinstance(value, ast.Attribute) and is_stable(value.value)


def all_names(node: ast.AST) -> set[str]:
    """The names of variables, parameters and functions in a piece of code."""
    return {getattr(n, _NAMED[type(n)]) for n in walk(node) if type(n) in _NAMED}


_NAMED: dict[type, str] = {ast.Name: "id", ast.arg: "arg", ast.FunctionDef: "name"}


def loaded_names(node: ast.AST) -> set[str]:
    """The names that a piece of code reads, without those that lambdas and comprehensions in it
    bind for themselves, and the parameters of methods."""
    found: set[str] = set()
    stack: list[tuple[ast.AST, frozenset[str]]] = [(node, frozenset())]
    while stack:
        at, bound = stack.pop()
        if isinstance(at, ast.Name):
            if isinstance(at.ctx, ast.Load) and at.id not in bound:
                found.add(at.id)
        elif isinstance(at, ast.Lambda):
            arguments = (*at.args.args, *at.args.kwonlyargs)
            defaults = (*at.args.defaults, *at.args.kw_defaults)
            stack.extend((default, bound) for default in defaults if default is not None)
            stack.append((at.body, bound.union(argument.arg for argument in arguments)))
        elif isinstance(at, ast.ClassDef):
            for part in parts_of(at):
                arguments = (*part.args.args,) if isinstance(part, ast.FunctionDef) else ()
                stack.append((part, bound.union(argument.arg for argument in arguments)))
        elif isinstance(at, _COMPREHENSIONS):
            first = at.generators[0].iter
            stack.append((first, bound))
            inner = bound.union(
                name.id
                for generator in at.generators
                for name in walk(generator.target)
                if isinstance(name, ast.Name)
            )
            parts = [part for each in at.generators for part in parts_of(each)]
            parts += [part for part in parts_of(at) if part not in at.generators]
            stack.extend((part, inner) for part in parts if part is not first)
        else:
            stack.extend((part, bound) for part in parts_of(at))
    return found


_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.GeneratorExp, ast.DictComp)


def is_pure(value: ast.expr) -> bool:
    """Whether evaluating a value, now or later, can neither fail nor be noticed."""
    stack: list[ast.AST] = [value]
    while stack:
        node = stack.pop()
        if isinstance(node, ast.Call):
            if _called(node) in (None, "len"):
                return False
        elif not isinstance(node, _QUIET):
            return False
        stack.extend(_operands(node))
    return True


def _operands(node: ast.AST) -> Iterable[ast.AST]:
    """What is below a node, without what cannot fail with an Int: a shift or a division by a
    positive constant, and the count of its bits."""
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.RShift | ast.FloorDiv | ast.Mod):
        return [node.left] if is_positive(node.right) else [node.op]
    if isinstance(node, ast.Compare) and (number := measured(node.left)) is not None:
        return [number]
    return parts_of(node)


def measured(value: ast.AST) -> ast.expr | None:
    """The Int whose bits a value counts (`AstBuilder.fits`)."""
    match value:
        case ast.Call(ast.Attribute(number, "bit_length") as method) if (
            type(method) is ast.Attribute
        ):
            return number
    return None


def is_positive(node: ast.expr) -> bool:
    """Whether it is an Int above 0 that is written out."""
    return isinstance(node, ast.Constant) and isinstance(node.value, int) and node.value > 0


def is_few(count: ast.expr) -> bool:
    """Whether so many items are copied in about the time of a call."""
    return isinstance(count, ast.Constant) and isinstance(count.value, int) and count.value <= FEW


def _called(call: ast.Call) -> str | None:
    """The name of the function that a call calls, if it cannot fail with Ints; `len` is one."""
    name = call.func.id if isinstance(call.func, ast.Name) else None
    if name in ("divide", "remainder"):
        return name if is_positive(call.args[1]) else None
    return name if name in ("len", "wrap") else None


def is_unnoticed(value: ast.expr) -> bool:
    """Whether nobody can notice when a value is computed, or whether it is: besides what is quiet,
    methods of the runtime's values that only look at them."""
    stack: list[ast.AST] = [value]
    while stack:
        node = stack.pop()
        if isinstance(node, ast.Call):
            function = node.func
            if isinstance(function, Method):
                pure = _PURE_OPERATIONS if isinstance(function, Operation) else _PURE_STRING_METHODS
                if function.attr not in pure:
                    return False
            elif _called(node) is None:
                return False
        elif not isinstance(node, _UNNOTICED):
            return False
        stack.extend(_operands(node))
    return True


_PURE_OPERATIONS = frozenset({"append", "prepend", "to_python"})
_PURE_STRING_METHODS = frozenset({"endswith", "isascii", "isdigit", "lower", "startswith", "upper"})

_QUIET = (
    ast.Name,
    ast.Constant,
    ast.BinOp,
    ast.Add,
    ast.Sub,
    ast.Mult,
    ast.IfExp,
    ast.NamedExpr,
    ast.JoinedStr,
    ast.FormattedValue,
    ast.BoolOp,
    ast.boolop,
    ast.Compare,
    # Not `in`: the program's own `hash` and `eq` may look for a key.
    *(ast.Eq, ast.NotEq, ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Is, ast.IsNot),
    ast.expr_context,
)

_UNNOTICED = (
    *_QUIET,
    ast.Attribute,
    ast.UnaryOp,
    ast.unaryop,
    ast.Tuple,
    ast.List,
)
