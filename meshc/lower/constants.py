"""Constants of an emitted module: values that are made once, when it is loaded."""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer
from meshc.lower.pyast.names import mangle


def module_constant(f: Lowerer, key: str, wanted: str, value: ast.expr) -> ast.expr:
    """The constant known as `key`. If there is none yet it gets `value`, and a name like `wanted`
    that no local of the function has."""
    constants = f.module.constants
    if key not in constants:
        name, n = wanted, 1
        while f.names.is_taken(name):
            n += 1
            name = f"{wanted}_{n}"
        constants[key] = f.module.names.claim(name), value
    return f.py.name(constants[key][0])


def atom_constant(f: Lowerer, name: str) -> ast.expr:
    """The constant that holds an atom."""
    value = f.py.call(f.runtime("meshrt.values", "Atom"), [f.py.constant(name)])
    return module_constant(f, ":" + name, f"atom_{mangle(name)}", value)
