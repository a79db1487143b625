"""The constant pool: values that are created once, when a generated module is loaded."""

import ast

from meshc.lower.core import Lowerer
from meshc.lower.pyast.names import mangle


def module_constant(f: Lowerer, key: str, base_name: str, value: ast.expr) -> ast.expr:
    """Return a reference to the constant identified by `key`, adding it to the pool if necessary.

    A new constant is initialized with `value`. Its name is based on `base_name`.
    """
    constants = f.module.constants
    if key not in constants:
        constants[key] = f.module.names.claim(base_name), value
    return f.py.name(constants[key][0])


def atom_constant(f: Lowerer, name: str) -> ast.expr:
    """Return a reference to the pooled constant for an atom."""
    value = f.py.call(f.runtime("meshrt.values", "Atom"), [f.py.constant(name)])
    return module_constant(f, ":" + name, f"atom_{mangle(name)}", value)
