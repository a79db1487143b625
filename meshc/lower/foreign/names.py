"""Names for Python packages in generated foreign calls.

Conversion code is assembled as Python source from these names and then parsed.
"""

from __future__ import annotations

import ast
import builtins

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer
from meshc.lower.pyast.walking import walk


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


def resolve_dotted(f: Lowerer, dotted: str) -> str:
    """Return source that evaluates a dotted Python name.

    The name is a built-in or belongs to a package, which is imported when the module is loaded, or
    on first use in a build with lazy globals. As in Python, the last component is looked up on each
    use.
    """
    if hasattr(builtins, dotted.partition(".")[0]):
        return dotted
    before, _, last = dotted.rpartition(".")
    package = before or dotted
    is_lazy = f.module.effects.has_lazy_globals
    finder = "package" if f.module.effects.replayed_lets is None else "placeholder"
    find = f.runtime("meshrt.python.name_lookup", "lazy_package" if is_lazy else finder)
    lookup = parse_expression(f, f"{find}({package!r})")
    constant = module_constant(f, f"Python {package}", package.replace(".", "_"), lookup)
    alias = ast.unparse(constant) + "()" * is_lazy
    return f"{alias}.{last}" if before else alias
