"""Updates of a map or set as statements on a Python dict."""

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.queries import contains_walrus, is_unobservable
from meshc.lower.pyast.rewriting import contains


def dict_update(f: Lowerer, operation: str, entries: ast.expr, args: list[ast.expr]) -> Statements:
    """Return statements that apply `put`, `add`, `delete` or `remove` to the dict `entries`."""
    py = f.py
    key = args[0]
    if operation == "add":
        return [py.assign_item(entries, key, py.constant(None))]
    if operation != "put":
        return [py.change(entries, "pop", [key, py.constant(None)])]
    # Python evaluates the assigned value before the key, and a call there may update fields in
    # place.
    out: Statements = []
    is_fixed = is_unobservable(key) and not contains([key], (ast.Attribute, ast.Call, ast.UnaryOp))
    if contains_walrus(key) or not (is_fixed or isinstance(args[1], ast.Name | ast.Constant)):
        key = f.spill(key, out, "key")
    return [*out, py.assign_item(entries, key, args[1])]
