"""Dynamic dispatch of method names shared by several traits or standard library modules."""

from __future__ import annotations

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.dispatch_tables import library_classes
from meshc.lower.dictionaries.references import library_name, method_value, table
from meshc.types.environment.refs import DynamicMethodRef


def methods_table(f: Lowerer, ref: DynamicMethodRef) -> ast.expr:
    """Return the module-level table that maps receiver classes to implementations."""
    py, names = f.py, f.module.names
    keys: list[ast.expr | None] = []
    values: list[ast.expr] = []
    for owner, function in ref.functions:
        for cls in library_classes(f, owner):
            keys.append(cls)
            values.append(py.name(library_name(f, function)))
    maker = names.import_name("meshrt.values.generic_operators", "MethodTable")
    arguments = [py.constant(ref.name), ast.Dict(keys, values, **py.place)]
    if ref.traits:
        # Trait tables are defined after the module's constants, so refer to them lazily.
        trait_entries = [
            py.tuple_([table(f, trait), method_value(f, trait)]) for trait in ref.traits
        ]
        arguments.append(py.lambda_(py.arguments([]), py.tuple_(trait_entries)))
    if ref.otherwise is not None:
        arguments += [] if ref.traits else [py.constant(None)]
        arguments.append(py.name(library_name(f, ref.otherwise)))
    content = py.call(maker, arguments)
    key = f"methods {ref}"
    return module_constant(f, key, f"{ref.name}_methods", content)
