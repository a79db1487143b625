"""Reads of the first or last entries of a map or set, without a list of all entries.

For example, `m.keys().head()` becomes `List_head(List.adopt(m.keys(1)))`.
"""

import ast

from meshc.lower.core import Lowerer
from meshc.lower.pyast.facts import Operation
from meshc.lower.pyast.rewriting import as_python


def shortened_arguments(f: Lowerer, name: str, values: list[ast.expr]) -> list[ast.expr]:
    """Return the arguments of the library function `name`, with only the entries that it reads.

    An index that is out of bounds leaves the list whole, so the panic reports the same length.
    """
    match name, values:
        case "List.head" | "List.last", [items]:
            count = 1
        case "List.get" | "List.nth" | "List.at", [items, ast.Constant(int(index))] if (
            0 <= index < 1 << 32
        ):
            count = index + 1
        case _:
            return values
    part = table_end(f, items, f.py.constant(count), from_end=name == "List.last")
    if part is None:
        return values
    f.module.value_types[part] = f.type_of(items)
    return [part, *values[1:]]


def table_end(
    f: Lowerer, items: ast.expr, count: ast.expr, *, from_end: bool = False
) -> ast.expr | None:
    """Return the first `count` of `items` if that lists a table, possibly reversed, or else None.

    With `from_end`, return the first `count` of the reversed `items`.
    """
    listed = as_python(items)
    match listed:
        case ast.Subscript(
            original,
            ast.Slice(None, None, ast.Constant(-1) | ast.UnaryOp(ast.USub(), ast.Constant(1))),
        ):
            listed, from_end = original, not from_end
    if (listing := table_listing(listed)) is None:
        return None
    args = [count, f.py.constant(True)] if from_end else [count]
    return f.adopt_list(f.py.operation(listing.value, listing.attr, args))


def table_listing(items: ast.expr) -> Operation | None:
    """Return the operation if `items` lists all keys, values or pairs of a table."""
    match as_python(items):
        case ast.Call(Operation(_, "keys" | "values" | "pairs") as listing, []):
            return listing
    return None
