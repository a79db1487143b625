"""Fast traversal of Python ASTs, which dominates the cost of lowering.

The equivalents in `ast` take three times as long, because they inspect every field and also visit
`Load` and `Store`.
"""

import ast

_WITHOUT_NODES = frozenset({"arg", "attr", "conversion", "ctx", "id", "name", "type_comment"})


class _Fields(dict[type[ast.AST], tuple[str, ...]]):
    def __missing__(self, cls: type[ast.AST]) -> tuple[str, ...]:
        fields = self[cls] = tuple(name for name in cls._fields if name not in _WITHOUT_NODES)
        return fields


FIELDS = _Fields({ast.Constant: ()})
"""The fields of each node class that may contain child nodes."""


def parts_of(node: ast.AST) -> list[ast.AST]:
    """Return the direct children of a node, in order."""
    parts: list[ast.AST] = []
    _add_parts(node, parts)
    return parts


def walk(node: ast.AST) -> list[ast.AST]:
    """Return a node and all its descendants, in breadth-first order."""
    nodes = [node]
    for parent in nodes:
        if FIELDS[parent.__class__]:
            _add_parts(parent, nodes)
    return nodes


def _add_parts(node: ast.AST, parts: list[ast.AST]) -> None:
    for name in FIELDS[node.__class__]:
        value = getattr(node, name, None)
        if isinstance(value, ast.AST):
            parts.append(value)
        elif isinstance(value, list):
            for item in value:
                if isinstance(item, ast.AST):
                    parts.append(item)
