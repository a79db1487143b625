"""Standard library calls whose code depends on their static result type.

The sum of an empty collection is the zero of that type, which a generic function receives from its
callers (`meshc.lower.dictionaries.parameters`). `Map.get` checks a value of type Any against it.
`Random.seed` returns nothing where `()` is expected.
"""

import ast

from meshc.lower.core import Lowerer
from meshc.lower.dictionaries.parameters import zero
from meshc.lower.stdlib_inliner import python_list
from meshc.syntax import tree
from meshc.types.constraints.preload_columns import ANY, shape
from meshc.types.constraints.traits import SUMS
from meshc.types.terms.term import UNIT, TFun, Type


def by_result_type(
    f: Lowerer, name: str, values: list[ast.expr], type_: Type | None, function: Type | None = None
) -> ast.expr | None:
    """Lower a standard library call that depends on its static result type, or return None.

    `function` is the type of the callee.
    """
    if name == "Map.get":
        return map_get(f, values, type_, function.result if isinstance(function, TFun) else None)
    if name == "Random.seed" and type_ == UNIT:
        return f.py.call(f.runtime("meshrt.std.random", "seed_process"), values)
    return _sum(f, values, type_) if name in SUMS else None


def by_result_value(f: Lowerer, name: str, node: tree.Expr) -> ast.expr | None:
    """Apply `by_result_type` to a function that is used as a value."""
    type_ = f.type_of(node)
    if name not in SUMS or not isinstance(type_, TFun):
        return None
    names = [f.names.claim(f"arg{at + 1}") for at in range(len(type_.params))]
    values = [f.py.name(parameter) for parameter in names]
    f.module.value_types.update(zip(values, type_.params, strict=True))
    call = by_result_type(f, name, values, type_.result)
    return f.py.lambda_(f.py.arguments(names), call) if call is not None else None


def map_get(
    f: Lowerer, values: list[ast.expr], type_: Type | None, declared: Type | None = None
) -> ast.expr:
    """Lower `Map.get`. If the `declared` value type is Any, check the value against `type_`."""
    expected = shape(type_) if declared == ANY else None
    if expected is not None and expected != ("Any",):
        get = f.module.names.import_name(
            "meshrt.sql.row_decoding", "loaded_column", "Map_get_column"
        )
        return f.py.call(get, [*values, f.py.tuple_([f.py.constant(part) for part in expected])])
    return f.tag_native_keys(f.py.entry(*values))


def _sum(f: Lowerer, values: list[ast.expr], type_: Type | None) -> ast.expr | None:
    start = zero(f, type_)
    if isinstance(start, ast.Name | ast.Call):
        total = f.module.names.import_name("meshrt.std.iter", "total_of", "Iter_sum_of")
        return f.py.call(total, [*values, start])
    if start is None or not isinstance(start.value, float):  # type: ignore[attr-defined]
        return None
    if f.type_name(values[0]) == "List":
        return f.py.call(
            f.runtime("meshrt.values.collections.unboxed", "float_sum"), [python_list(f, values[0])]
        )
    total = f.module.names.import_name("meshrt.std.iter", "total_float", "Iter_sum_float")
    return f.py.call(total, values)
