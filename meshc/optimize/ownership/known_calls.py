"""Ownership semantics of the runtime functions and methods that generated code calls."""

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
SEQUENCE_CHANGES = frozenset({"append", "drop", "prepend", "push", "with_item", "rest", "tail"})
"""Operations that return a new version of a collection."""

# These retain only the keys of a table or the items of a list, not the collection itself.
READING_METHODS = frozenset({"front", "keys", "to_python"})
_READING_FUNCTIONS = [("meshrt.std.list", name) for name in ("get", "head", "last")]

# These return a fresh collection that shares only items with their arguments.
CONSTRUCTOR_METHODS = frozenset({"adopt", "from_pairs", "of_list"})
_CONSTRUCTOR_FUNCTIONS = [
    *(("meshrt.std.list", name) for name in ("collect", "flatten", "map_items", "sort_by")),
    *(("meshrt.std.list_groups", name) for name in ("frequencies", "group_by", "group_by_keys")),
    *(("meshrt.std.map", name) for name in ("collect", "map_values")),
    ("meshrt.std.set", "collect"),
    ("meshrt.std.queue", "new"),
    ("meshrt.std.regex", "find_all"),
    ("meshrt.std.string", "chars"),
]


class KnownCalls:
    """The ownership semantics of a module's global names."""

    def __init__(
        self, module: ModuleContext, classes: Mapping[str, Constructor], functions: Collection[str]
    ) -> None:
        imports = module.names.imports
        self.functions = functions
        self.classes = classes
        self.labels = {constructor.owner: constructor.labels for constructor in classes.values()}
        self.readers = {"len", "no_item", "index_in", "sum", *map(imports.get, _READING_FUNCTIONS)}
        self.constructors = set(map(imports.get, _CONSTRUCTOR_FUNCTIONS))
        self.unchanging = {"ABSENT", "EMPTY_LIST", "NONE"}
        self.unchanging.update(
            name for name, constructor in classes.items() if not constructor.labels
        )
        # With a user-defined iterator, a loop may pass its iterable to an impl that retains it.
        self.loops_only_read = not (module.has_impl("Iterable") or module.has_impl("Iterator"))
        # Failures matter only for the state of a service.
        self.marks_failures = module.effects.uses_processes
        self._types = module.value_types

    def is_scalar(self, node: ast.expr) -> bool:
        """Return whether a value is known to be a scalar, whose ownership does not matter."""
        type_ = self._types.get(node)
        return type_ is not None and not has_parts(type_)


def is_worth_adding(more: ast.expr) -> bool:
    """Return whether the second list of a `concat` is freshly built and so cheap to copy."""
    return as_python(more) is not more


def key_of(node: ast.expr) -> Key | None:
    """Return the syntactic form of a map key, or None if its form does not determine its value."""
    if isinstance(node, Field):
        base_key = key_of(node.value)
        return base_key and (*base_key, f".{node.attr}")
    if isinstance(node, ast.Tuple):
        parts = [key for key in map(key_of, node.elts) if key is not None]
        return ("(", *chain(*parts), ")") if len(parts) == len(node.elts) else None
    if isinstance(node, ast.BinOp):
        operands = key_of(ast.Tuple([node.left, node.right]))
        return operands and (*operands, f"+{type(node.op).__name__}")
    if isinstance(node, ast.Constant):
        return (f"={node.value!r}",)
    return (node.id,) if isinstance(node, ast.Name) else None


def certain_fields(node: ast.AST) -> Iterator[Field]:
    """Yield the field reads that an expression evaluates unconditionally."""
    if isinstance(node, Field):
        yield node
    if isinstance(node, ast.IfExp):
        yield from certain_fields(node.test)
    elif not isinstance(node, ast.BoolOp | ast.Lambda | ast.ListComp):
        for part in parts_of(node):
            yield from certain_fields(part)


def variables(function: ast.FunctionDef) -> tuple[set[str], set[str]]:
    """Return the variables that a function assigns, and the variables that are not worth tracking.

    Numbers, strings and loop items are not tracked.
    """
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
