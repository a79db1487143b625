"""AST equivalence, the safety check that formatting preserves a program."""

from dataclasses import fields
from typing import Any

from meshc.syntax import tree
from meshc.syntax.soft_keywords import RECEIVE_MISSED

_FIELDS: dict[type, tuple[str, ...]] = {}


def same(first: Any, other: Any) -> bool:
    """Return whether two ASTs, or two field values, are equal apart from their spans."""
    todo = [(first, other)]
    while todo:
        first, other = todo.pop()
        class_ = first.__class__
        if class_ is not other.__class__:
            return False
        if class_ is tree.Span:
            continue
        if class_ is tuple:
            if len(first) != len(other):
                return False
            todo.extend(zip(first, other, strict=True))
        elif isinstance(first, tree.Node):
            if _quotes_source(first):
                continue
            names = _FIELDS.get(class_)
            if names is None:
                names = _FIELDS[class_] = tuple(
                    field.name for field in fields(class_) if "span" not in field.name
                )
            todo += [(getattr(first, name), getattr(other, name)) for name in names]
        elif first != other and not (first != first and other != other):
            return False
    return True


def _quotes_source(node: tree.Node) -> bool:
    """Return whether a node is the `assert_receive` failure call, which quotes source text."""
    if not isinstance(node, tree.Call) or not isinstance(node.callee, tree.Name):
        return False
    return node.callee.name == RECEIVE_MISSED
