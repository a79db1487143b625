"""Specialization of generic standard library calls for types that Python handles natively."""

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer
from meshc.lower.expressions.table_ends import table_end, table_listing
from meshc.lower.pyast.facts import Method, Operation
from meshc.lower.pyast.native_types import is_plain_key, is_plain_type
from meshc.lower.pyast.queries import is_stable, is_unobservable
from meshc.lower.pyast.rewriting import as_python, only_item
from meshc.lower.stdlib_inliner import as_eager_iterable, python_list
from meshc.types.terms.term import TCon, TTuple, Type

# The first surrogate code point. All lower code points are valid characters.
_SURROGATES = 0xD800

_STRING_METHODS = {
    "String.replace": "replace",
    "String.to_lower": "lower",
    "String.to_upper": "upper",
}


def simpler_call(f: Lowerer, name: str, values: list[ast.expr]) -> ast.expr | None:
    """Return a specialized form of a call to the standard library function `name`, or None."""
    py = f.py
    # The runtime splits long operations into chunks so that other processes can run. Python's
    # built-ins do not, so some of them are used only in programs without processes.
    is_alone = not f.module.effects.uses_processes
    match name, values:
        case "compare", [a, b] if is_plain_type(f.type_of(a), ordered=True):
            (a, left), (b, right) = f.bind_for_reuse(a, "left"), f.bind_for_reuse(b, "right")
            less, equal, greater = (
                py.name(f.runtime("meshrt.values", ordering))
                for ordering in ("LESS", "EQUAL", "GREATER")
            )
            otherwise = py.choose(py.compare(left, ">", right), greater, equal)
            return py.choose(py.compare(a, "<", b), less, otherwise)
        case "List.contains", [items, item] if is_plain_type(f.type_of(item)) and (
            is_stable(item) or is_stable(items) or is_unobservable(as_python(items))
        ):
            return py.compare(item, "in", python_list(f, items))
        case "List.frequencies", [items] if is_plain_key(_item(f, items), f.module.effects):
            counted = f.runtime("meshrt.std.list_groups", "frequencies_of")
            entries = py.call(counted, [python_list(f, items)])
            return py.call(f.runtime("meshrt.values.collections.map", "Map"), [entries])
        case "List.sort/1", [items] if is_alone and is_plain_type(_item(f, items), ordered=True):
            return f.adopt_list(py.call("sorted", [as_eager_iterable(f, items)]))
        case "List.uniq", [items] if is_alone and is_plain_type(_item(f, items)):
            keys = py.method(py.name("dict"), "fromkeys", [as_eager_iterable(f, items)])
            return f.adopt_list(py.call("list", [keys]))
        case _, [text, *arguments] if is_alone and name in _STRING_METHODS:
            return py.method(text, _STRING_METHODS[name], arguments)
        case "String.split", [text, ast.Constant(str(separator))] if is_alone and separator:
            return f.adopt_list(py.method(text, "split", values[1:]))
        case "String.join", [pieces, separator] if is_alone and is_stable(separator):
            return py.method(separator, "join", [python_list(f, pieces)])
        case "String.from_codes", [codes] if (code := only_item(codes)) is not None:
            first, code = f.bind_for_reuse(code, "code")
            is_scalar = ast.Compare(
                py.constant(0), [ast.LtE(), ast.Lt()], [first, py.constant(_SURROGATES)], **py.place
            )
            from_codes = f.module.names.imports["meshrt.std.string", "from_codes"]
            other = py.call(from_codes, [f.adopt_list(py.list_([code]))])
            return py.choose(is_scalar, py.call("chr", [code]), other)
        case "Tuple.first" | "Tuple.second", [value] if isinstance(f.type_of(value), TTuple):
            # Ownership analysis follows a component, but not a plain subscript.
            return py.component(value, 0 if name == "Tuple.first" else 1)
        case "Decimal.from", [ast.Constant(int(number)) as literal]:
            created = py.call(f.runtime("meshrt.values.decimal", "decimal_of"), [literal])
            return module_constant(f, f"Decimal {number}", "decimal", created)
        case "List.length" | "List.is_empty", [items] if listing := table_listing(items):
            size = py.call("len", [listing.value])
            return size if name == "List.length" else py.compare(size, "==", py.constant(0))
        case "List.take", [items, count] if part := table_end(f, items, count):
            return part
        case "List.take", [items, count] if original := _reversed_list(items):
            return py.call(f.runtime("meshrt.std.list", "take_reversed"), [original, count])
        case "List.head" | "List.last", [items] if _is_split(as_python(items)):
            return py.subscript(as_python(items), py.constant(0 if name == "List.head" else -1))
    return None


def _item(f: Lowerer, items: ast.expr) -> Type | None:
    type_ = f.type_of(items)
    return type_.args[0] if isinstance(type_, TCon) and type_.args else None


def _reversed_list(items: ast.expr) -> ast.expr | None:
    """Return the argument if `items` is an inlined call of `List.reverse`."""
    match as_python(items):
        case ast.Subscript(
            ast.Call(Operation(original, "to_python")),
            ast.Slice(None, None, ast.Constant(-1) | ast.UnaryOp(ast.USub(), ast.Constant(1))),
        ):
            return original
    return None


def _is_split(items: ast.expr) -> bool:
    """Return whether a Python list is the result of splitting a string, and therefore not empty."""
    match items:
        case ast.Call(Method(_, "split") | ast.Name("split_at")):
            return True
    return False
