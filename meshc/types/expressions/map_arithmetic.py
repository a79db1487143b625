"""The warning about arithmetic on the result of `Map.get` or `m[k]` (W0027).

`counts.get(word) + 1` looks like a counter, but panics for a new word. There is no warning if
earlier code of the same definition shows that the key is present. That test compares source text,
so it can miss a fault, but it needs no analysis of the control flow.
"""

from functools import lru_cache

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import library_name
from meshc.types.terms.term import FLOAT, INT, TVar, Type, built_in_name, prune

# The source text of a map and of a key that it has. "" represents any map or any key.
type _Fact = tuple[str, str]

_LITERALS = (tree.String, tree.Int, tree.Atom, tree.Bool)


def check_lookups(cx: Context, node: tree.Binary, type_: Type) -> None:
    """Report the operands of an arithmetic operator that look a number up in a map."""
    for operand in node.left, node.right:
        if not isinstance(operand, tree.Call | tree.Pipe | tree.Index):
            continue
        lookup = _lookup(cx, operand)
        if lookup is None or not (prune(type_) in (INT, FLOAT) or isinstance(prune(type_), TVar)):
            continue
        table, key = (_text(cx.source.text, part) for part in lookup)
        if not _is_present(cx, table, key, operand.span.start):
            zero = "0.0" if prune(type_) == FLOAT else "0"
            cx.error(
                "W0027",
                "arithmetic on a map lookup that panics if the key is missing",
                operand.span,
                label="a missing key does not count as zero",
                helps=[
                    f"give a default: `Map.get_or({table}, {key}, {zero})`",
                    "if the key must be present, bind the value with `let` first",
                ],
                warning=True,
            )


def _lookup(cx: Context, node: tree.Call | tree.Pipe | tree.Index) -> list[tree.Expr] | None:
    """Return the map and the key of a lookup, or None for another expression."""
    if isinstance(node, tree.Index):
        is_map = built_in_name(cx.types[node.object]) == "Map"
        return [node.object, node.index] if is_map else None
    ref, arguments = cx.typed.application(node)
    return arguments if library_name(ref) == "Map.get" and len(arguments) == 2 else None


def _is_present(cx: Context, table: str, key: str, at: int) -> bool:
    for item in cx.scope.tree.items:
        if item.span.start <= at < item.span.end:
            known = _facts(item, cx.source.text)
            if any(known.get(fact, at) < at for fact in ((table, key), (table, ""), ("", key))):
                return True
    return False


@lru_cache(1)
def _facts(item: tree.Node, source: str) -> dict[_Fact, int]:
    """Return the facts in a definition, each with the first position from which it is known."""
    found: list[tuple[int, _Fact]] = []
    for node in descendants(item):
        keys: list[tree.Expr] = []
        if isinstance(node, tree.Map):
            keys = [key for key, _ in node.entries]
        elif isinstance(node, tree.For):
            found.append((node.iterable.span.end, (_text(source, node.iterable), "")))
        elif isinstance(node, tree.Call | tree.Pipe) and isinstance(node.callee, tree.Field):
            receiver = node.callee.object
            operands = [*node.args] if _text(source, receiver) == "Map" else [receiver, *node.args]
            match node.callee.name, operands:
                case "has_key" | "contains", [table, key]:
                    found.append((node.span.end, (_text(source, table), _text(source, key))))
                case "keys", [table]:
                    found.append((node.span.end, (_text(source, table), "")))
                case "put", [_, key, _]:
                    keys = [key]
        found += (
            (node.span.end, ("", _text(source, key))) for key in keys if isinstance(key, _LITERALS)
        )
    return {fact: at for at, fact in sorted(found, reverse=True)}


def _text(source: str, node: tree.Node) -> str:
    return source[node.span.start : node.span.end]
