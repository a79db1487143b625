"""What the names and forms of emitted code mean, as far as that bears on who has a value."""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterator, Mapping
from itertools import chain

from meshc.lower.constructors import Constructor, has_parts
from meshc.lower.core import ModuleContext
from meshc.lower.pyast.facts import Field
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import as_python, is_name, stored_names
from meshc.lower.pyast.walking import parts_of, walk
from meshc.optimize.ownership.ops import Key

TABLE_CHANGES = frozenset({"add", "delete", "put", "remove"})
MERGES = frozenset({"merge", "union"})
SEQUENCE_CHANGES = frozenset({"append", "drop", "prepend", "push", "replaced", "rest", "tail"})
"""Operations that return another version of a collection."""

# These keep nothing of a collection but its keys, or the items of a list.
READING_METHODS = frozenset({"front", "keys", "to_python"})
_READING_FUNCTIONS = [("meshrt.std.list", name) for name in ("get", "head", "last")]

# What gives a collection that shares nothing with its arguments but the items.
MAKING_METHODS = frozenset({"adopt", "from_pairs", "of_list"})
_MAKING_FUNCTIONS = [
    *(("meshrt.std.list", name) for name in ("collect", "flatten", "map_items", "sort_by")),
    *(("meshrt.std.list_groups", name) for name in ("frequencies", "group_by", "grouped")),
    *(("meshrt.std.map", name) for name in ("collect", "map_values")),
    ("meshrt.std.set", "collect"),
    ("meshrt.std.queue", "new"),
    ("meshrt.std.regex", "find_all"),
    ("meshrt.std.string", "chars"),
]


class KnownCalls:
    """What the globals of a module mean."""

    def __init__(
        self, module: ModuleContext, classes: Mapping[str, Constructor], functions: Collection[str]
    ) -> None:
        imports = module.names.imports
        self.functions = functions
        self.classes = classes
        self.labels = {made.owner: made.labels for made in classes.values()}
        self.readers = {"len", "no_item", "place_in", "sum", *map(imports.get, _READING_FUNCTIONS)}
        self.makers = set(map(imports.get, _MAKING_FUNCTIONS))
        self.unchanging = {"ABSENT", "EMPTY_LIST", "NONE"}
        self.unchanging.update(name for name, made in classes.items() if not made.labels)
        # A loop over a value of the program's own type hands it to an impl.
        self.loops_only_read = not (module.has_impl("Iterable") or module.has_impl("Iterator"))
        self._types = module.value_types

    def is_scalar(self, node: ast.expr) -> bool:
        """Whether a value is known to have no parts, so that it does not matter who else has it."""
        type_ = self._types.get(node)
        return type_ is not None and not has_parts(type_)


def is_worth_adding(more: ast.expr) -> bool:
    """Return whether `concat` loses nothing by copying its second list, which has just been
    made."""
    return as_python(more) is not more


def key_of(node: ast.expr) -> Key | None:
    """How a key is written, if that tells whether it is the same as another."""
    if isinstance(node, Field):
        whole = key_of(node.value)
        return whole and (*whole, f".{node.attr}")
    if isinstance(node, ast.Tuple):
        parts = [key for key in map(key_of, node.elts) if key is not None]
        return ("(", *chain(*parts), ")") if len(parts) == len(node.elts) else None
    if isinstance(node, ast.Constant):
        return (f"={node.value!r}",)
    return (node.id,) if isinstance(node, ast.Name) else None


def certain_fields(node: ast.AST) -> Iterator[Field]:
    """The fields that are read whenever an expression is evaluated."""
    if isinstance(node, Field):
        yield node
    if isinstance(node, ast.IfExp):
        yield from certain_fields(node.test)
    elif not isinstance(node, ast.BoolOp | ast.Lambda | ast.ListComp):
        for part in parts_of(node):
            yield from certain_fields(part)


def variables(function: ast.FunctionDef) -> tuple[set[str], set[str]]:
    """The variables that a function assigns; and those that are not worth following: numbers,
    texts, and the items of collections."""
    stored: set[str] = set()
    plain: set[str] = set()
    for node in walk(function):
        if isinstance(node, ast.Name):
            if not isinstance(node.ctx, ast.Load):
                stored.add(node.id)
        elif isinstance(node, ast.BinOp | ast.FormattedValue | ast.AugAssign):
            plain.update(n.id for n in parts_of(node) if isinstance(n, ast.Name))
        elif isinstance(node, ast.Call) and is_name(node.func, "wrap"):
            plain |= loaded_names(node)
        elif isinstance(node, ast.For | ast.comprehension):
            plain |= stored_names(node.target)
    return stored, plain
