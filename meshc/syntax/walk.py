"""Generic AST traversal and rewriting."""

from collections.abc import Callable, Iterator
from dataclasses import fields, replace
from operator import is_
from types import NoneType, UnionType
from typing import Any, get_args

from meshc.source import Span
from meshc.syntax import tree

_WITHOUT_NODES = (str, bool, int, float, NoneType, Span, ...)


def _may_hold_nodes(annotation: object) -> bool:
    arguments = get_args(annotation)
    return any(map(_may_hold_nodes, arguments)) if arguments else annotation not in _WITHOUT_NODES


class _FieldNames(dict[type, tuple[str, ...]]):
    """For each class, the names of the fields whose annotations allow them to contain nodes."""

    def __missing__(self, cls: type) -> tuple[str, ...]:
        names = self[cls] = tuple(f.name for f in fields(cls) if _may_hold_nodes(f.type))
        return names


_FIELDS = _FieldNames()


def children(node: tree.Node) -> list[tree.Node]:
    """Return the direct children of `node`, in source order."""
    nodes: list[tree.Node] = []
    for name in _FIELDS[node.__class__]:
        value = getattr(node, name)
        if value.__class__ is tuple:
            if value:
                _add(value, nodes)
        elif isinstance(value, tree.Node):
            nodes.append(value)
    return nodes


def descendants(node: tree.Node) -> Iterator[tree.Node]:
    """Yield `node` and all its descendants."""
    stack = [node]
    while stack:
        at = stack.pop()
        yield at
        stack += children(at)


def preorder(*roots: tree.Node) -> Iterator[tree.Node]:
    """Yield `roots` and their descendants in source order, each node before its children."""
    stack = list(reversed(roots))
    while stack:
        node = stack.pop()
        yield node
        stack.extend(reversed(children(node)))


def _add(items: tuple[object, ...], nodes: list[tree.Node]) -> None:
    for item in items:
        if isinstance(item, tree.Node):
            nodes.append(item)
        elif item.__class__ is tuple:
            _add(item, nodes)


def rules_by_class[R](classes: UnionType, rule_of: Callable[[Any], R]) -> dict[type, R]:
    """Tabulate `rule_of`, which may look only at the class of a node, for a union of node classes.

    mypy can check that a `match` covers every class, but a dict finds the rule faster.
    """
    return {cls: rule_of(object.__new__(cls)) for cls in get_args(classes)}


def rebuilt[N: tree.Node](node: N, change: Callable[[Any], Any]) -> N:
    """Return a copy of `node` with `change` applied to each child, or `node` if none changed."""
    facts: dict[str, Any] = {}
    for spec in fields(node):
        value = getattr(node, spec.name)
        new = _map_nodes(value, change)
        if new is not value:
            facts[spec.name] = new
    return replace(node, **facts) if facts else node


def _map_nodes(value: Any, change: Callable[[Any], Any]) -> Any:
    """Apply `change` to the nodes in a field value, including those in nested tuples."""
    if isinstance(value, tree.Node):
        return change(value)
    if value.__class__ is tuple:
        new = tuple([_map_nodes(part, change) for part in value])
        return value if all(map(is_, value, new, strict=False)) else new
    return value
