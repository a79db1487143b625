"""Queries on generated expressions: purity, and the names that they read and bind.

The purity tests decide whether an expression may be delayed, duplicated or dropped.
"""

import ast
from collections.abc import Iterable

from meshc.lower.pyast.facts import Method, Operation
from meshc.lower.pyast.walking import parts_of, walk
from meshrt.values.collections.list import FEW


def contains_yield(node: ast.AST) -> bool:
    """Return whether evaluating `node` may suspend, ignoring nested functions."""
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
    """Return whether `node` contains `:=`.

    Moving such an expression into a comprehension or lambda could change the scope of the name.
    """
    return any(isinstance(n, ast.NamedExpr) for n in walk(node))


def is_stable(value: ast.expr) -> bool:
    """Return whether `value` can be evaluated later or repeatedly with no difference."""
    if isinstance(value, ast.Constant | ast.Name):
        return True
    return isinstance(value, ast.Attribute) and is_stable(value.value)


def all_names(node: ast.AST) -> set[str]:
    """Return the names of all variables, parameters and functions in `node`."""
    return {getattr(n, _NAMED[type(n)]) for n in walk(node) if type(n) in _NAMED}


_NAMED: dict[type, str] = {ast.Name: "id", ast.arg: "arg", ast.FunctionDef: "name"}


def loaded_names(node: ast.AST) -> set[str]:
    """Return the names that `node` reads.

    Names bound by its lambdas and comprehensions, and the parameters of its methods, are excluded.
    """
    names: set[str] = set()
    stack: list[tuple[ast.AST, frozenset[str]]] = [(node, frozenset())]
    while stack:
        at, bound = stack.pop()
        if isinstance(at, ast.Name):
            if isinstance(at.ctx, ast.Load) and at.id not in bound:
                names.add(at.id)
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
            parts = [part for clause in at.generators for part in parts_of(clause)]
            parts += [part for part in parts_of(at) if part not in at.generators]
            stack.extend((part, inner) for part in parts if part is not first)
        else:
            stack.extend((part, bound) for part in parts_of(at))
    return names


_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.GeneratorExp, ast.DictComp)


def is_pure(value: ast.expr) -> bool:
    """Return whether evaluating a value, now or later, can neither fail nor have a side effect."""
    stack: list[ast.AST] = [value]
    while stack:
        node = stack.pop()
        if isinstance(node, ast.Call):
            if _safe_callee_name(node) in (None, "len"):
                return False
        elif not isinstance(node, _PURE_NODES):
            return False
        stack.extend(_operands(node))
    return True


def _operands(node: ast.AST) -> Iterable[ast.AST]:
    """Return the children of a node that a purity check must visit.

    Int operations that cannot fail are skipped: `bit_length`, and shifts and divisions by a
    positive constant.
    """
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.RShift | ast.FloorDiv | ast.Mod):
        return [node.left] if is_positive(node.right) else [node.op]
    if isinstance(node, ast.Compare) and (number := bit_length_operand(node.left)) is not None:
        return [number]
    return parts_of(node)


def bit_length_operand(value: ast.AST) -> ast.expr | None:
    """Return `n` if `value` is the call `n.bit_length()` from `AstBuilder.fits`, otherwise None."""
    match value:
        case ast.Call(ast.Attribute(number, "bit_length") as method) if (
            type(method) is ast.Attribute
        ):
            return number
    return None


def is_positive(node: ast.expr) -> bool:
    """Return whether a node is a positive Int literal."""
    return isinstance(node, ast.Constant) and isinstance(node.value, int) and node.value > 0


def is_small_count(count: ast.expr) -> bool:
    """Return whether `count` is a constant number of items that is as cheap to copy as a call."""
    return isinstance(count, ast.Constant) and isinstance(count.value, int) and count.value <= FEW


def _safe_callee_name(call: ast.Call) -> str | None:
    """Return the callee's name if it is `len` or an Int helper that cannot fail."""
    name = call.func.id if isinstance(call.func, ast.Name) else None
    if name in ("divide", "remainder"):
        return name if is_positive(call.args[1]) else None
    return name if name in ("len", "wrap") else None


def is_unobservable(value: ast.expr) -> bool:
    """Return whether a value can be delayed or dropped without any observable difference.

    In addition to what `is_pure` accepts, this allows attribute reads, unary operators, tuple and
    list displays, `len`, and non-mutating methods of runtime values.
    """
    stack: list[ast.AST] = [value]
    while stack:
        node = stack.pop()
        if isinstance(node, ast.Call):
            function = node.func
            if isinstance(function, Method):
                pure = _PURE_OPERATIONS if isinstance(function, Operation) else _PURE_STRING_METHODS
                if function.attr not in pure:
                    return False
            elif _safe_callee_name(node) is None:
                return False
        elif not isinstance(node, _UNOBSERVABLE_NODES):
            return False
        stack.extend(_operands(node))
    return True


_PURE_OPERATIONS = frozenset({"append", "prepend", "to_python"})
_PURE_STRING_METHODS = frozenset({"endswith", "isascii", "isdigit", "lower", "startswith", "upper"})

_PURE_NODES = (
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
    # `in` is excluded, because a key lookup may call a user-defined `hash` or `eq`.
    *(ast.Eq, ast.NotEq, ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Is, ast.IsNot),
    ast.expr_context,
)

_UNOBSERVABLE_NODES = (
    *_PURE_NODES,
    ast.Attribute,
    ast.UnaryOp,
    ast.unaryop,
    ast.Tuple,
    ast.List,
)
