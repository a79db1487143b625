"""The names that emitted code has for Python's packages and for functions of the runtime.

Texts of Python are put together from these names and parsed (`placed`).
"""

from __future__ import annotations

import ast
import builtins

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer
from meshc.lower.pyast.walking import walk


def placed(f: Lowerer, text: str) -> ast.expr:
    """The expression of a text, at the current place."""
    return put(f, ast.parse(text, mode="eval").body)


def put(f: Lowerer, expression: ast.expr) -> ast.expr:
    """An expression from elsewhere, moved to the current place."""
    for node in walk(expression):
        if isinstance(node, ast.expr | ast.arg | ast.keyword):
            node.lineno, node.col_offset = f.py.place["lineno"], f.py.place["col_offset"]
            node.end_lineno = node.end_col_offset = None
    return expression


def runtime(f: Lowerer, module: str, name: str) -> str:
    """The global under which a name of the runtime is imported; no local of the function has it."""
    names = f.module.names
    found = names.imports.get((module, name))
    if found is not None:
        return found
    wanted, n = name, 1
    while f.names.is_taken(wanted):
        n += 1
        wanted = f"{name}_{n}"
    return names.import_name(module, name, wanted)


def meaning(f: Lowerer, dotted: str) -> str:
    """What a dotted name of Python means, as a text: a built-in name, or something of a package,
    which is imported when the module is loaded. The last part is looked up at each use, as Python
    does it."""
    if hasattr(builtins, dotted.partition(".")[0]):
        return dotted
    before, _, last = dotted.rpartition(".")
    whole = before or dotted
    find = runtime(f, "meshrt.python.name_lookup", "package")
    made = placed(f, f"{find}({whole!r})")
    constant = module_constant(f, f"Python {whole}", whole.replace(".", "_"), made)
    found = ast.unparse(constant)
    return f"{found}.{last}" if before else found
