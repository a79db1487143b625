"""Names for Python packages and runtime functions in generated foreign calls.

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


def runtime(f: Lowerer, module: str, name: str) -> str:
    """Import a name from the runtime under a global name that no local shadows, and return it."""
    names = f.module.names
    found = names.imports.get((module, name))
    if found is not None:
        return found
    wanted, n = name, 1
    while f.names.is_taken(wanted):
        n += 1
        wanted = f"{name}_{n}"
    return names.import_name(module, name, wanted)


def resolve_dotted(f: Lowerer, dotted: str) -> str:
    """Return source that evaluates a dotted Python name.

    The name is a built-in or belongs to a package, which is imported when the module is loaded. As
    in Python, the last component is looked up on each use.
    """
    if hasattr(builtins, dotted.partition(".")[0]):
        return dotted
    before, _, last = dotted.rpartition(".")
    whole = before or dotted
    find = runtime(f, "meshrt.python.name_lookup", "package")
    made = parse_expression(f, f"{find}({whole!r})")
    constant = module_constant(f, f"Python {whole}", whole.replace(".", "_"), made)
    found = ast.unparse(constant)
    return f"{found}.{last}" if before else found
