"""Names for Python packages in generated foreign calls.

Conversion code is assembled as Python source from these names and then parsed.
"""

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer
from meshc.lower.pyast.walking import walk
from meshc.types.foreign.expressions import imported_part


def parse_expression(f: Lowerer, text: str) -> ast.expr:
    """Parse a Python expression at the current source position."""
    return relocate(f, ast.parse(text, mode="eval").body)


def relocate(f: Lowerer, expression: ast.expr) -> ast.expr:
    """Set every node of an expression to the current source position, in place."""
    for node in walk(expression):
        if isinstance(node, ast.expr | ast.arg | ast.keyword):
            node.lineno, node.col_offset = f.py.place["lineno"], f.py.place["col_offset"]
            node.end_lineno = node.end_col_offset = None
    return expression


def resolve_dotted(f: Lowerer, dotted: str, *, is_deferred: bool | None = None) -> str:
    """Return source that evaluates a dotted Python name.

    The name is a built-in or belongs to a package, which is imported when the module is loaded. If
    `is_deferred`, which defaults to `Effects.defers_imports`, or in a build with lazy globals, it
    is imported on first use. As in Python, the last component is looked up on each use.
    """
    if not (package := imported_part(dotted)):
        return dotted
    if is_deferred is None:
        is_deferred = f.module.effects.defers_imports
    if f.module.effects.has_lazy_globals:
        finder = "lazy_package"
    elif f.module.effects.replayed_lets is not None:
        finder = "placeholder"
    else:
        finder = "deferred_package" if is_deferred else "package"
    lookup = parse_expression(
        f, f"{f.runtime('meshrt.python.imports.name_lookup', finder)}({package!r})"
    )
    constant = module_constant(f, f"Python {finder} {package}", package.replace(".", "_"), lookup)
    is_function = finder in ("lazy_package", "deferred_package")
    return ast.unparse(constant) + ("()" if is_function else "") + dotted.removeprefix(package)
