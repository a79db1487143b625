"""Parsing of the dotted names and Python expressions in `@python` declarations."""

import ast
import builtins

from meshc.syntax import tree

# Constructs that bind a name or have a body are excluded.
_ALLOWED = (
    *(ast.Name, ast.Attribute, ast.Call, ast.keyword, ast.Subscript, ast.Slice, ast.Constant),
    *(ast.Tuple, ast.List, ast.Set, ast.Dict, ast.Starred, ast.BinOp, ast.UnaryOp, ast.Compare),
    *(ast.BoolOp, ast.expr_context, ast.operator, ast.unaryop, ast.cmpop, ast.boolop),
)


class NotAllowed(Exception):
    """The string is not a Python expression, or contains the forbidden subexpression `part`."""

    def __init__(self, reason: str, part: str = "") -> None:
        super().__init__(reason)
        self.reason = reason
        self.part = part


def parse_python_expression(text: str) -> ast.expr:
    """Parse `text` as a Python expression. Raise `NotAllowed` if it is invalid."""
    try:
        expression = ast.parse(text.strip(), mode="eval").body
    except SyntaxError as error:
        raise NotAllowed(error.msg) from None
    except (ValueError, RecursionError, MemoryError) as error:
        raise NotAllowed(str(error) or "too deeply nested") from None
    for part in ast.walk(expression):
        if not isinstance(part, _ALLOWED):
            raise NotAllowed("not allowed", ast.unparse(part))
    return expression


def first_name(expression: ast.expr) -> str | None:
    """Return the first component of a dotted name, or None for any other expression."""
    while isinstance(expression, ast.Attribute):
        expression = expression.value
    return expression.id if isinstance(expression, ast.Name) else None


def is_called(code: tree.PythonCode, expression: ast.expr) -> bool:
    """Return whether `expression` names a function to call with all parameters in order."""
    if code.parameters is None:
        return False
    first = first_name(expression)
    return first is not None and first not in code.parameters


def expression_of(code: tree.PythonCode) -> ast.expr:
    """Return the Python expression that an already validated declaration evaluates.

    The expression refers to the parameters by name.
    """
    expression = parse_python_expression(code.text)
    if not is_called(code, expression):
        return expression
    arguments = code.parameters or ()
    if "with" in code.options:
        # The last parameter is the callback, which is not passed to the context manager.
        arguments = arguments[:-1]
    return ast.Call(expression, [ast.Name(name, ast.Load()) for name in arguments], [])


def free_names(code: tree.PythonCode) -> tuple[str, ...]:
    """Return the dotted names in a valid declaration that do not start with a parameter."""
    names: set[str] = set()
    stack: list[ast.AST] = [parse_python_expression(code.text)]
    while stack:
        part = stack.pop()
        first = first_name(part) if isinstance(part, ast.expr) else None
        if first is None:
            stack += ast.iter_child_nodes(part)
        elif first not in (code.parameters or ()):
            names.add(ast.unparse(part))
    return tuple(sorted(names))


def imported_part(dotted: str) -> str:
    """Return a dotted name without its last attribute, or "" for a built-in."""
    if hasattr(builtins, dotted.partition(".")[0]):
        return ""
    return dotted.rpartition(".")[0] or dotted
