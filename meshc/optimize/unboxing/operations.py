"""Shape constraints for the collection methods and functions that generated code calls."""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.core import ModuleContext
from meshc.lower.pyast.facts import Changing, Inspecting, Method, Operation
from meshc.lower.pyast.queries import is_small_count
from meshc.lower.pyast.rewriting import is_name
from meshc.optimize.unboxing.shapes import (
    ANY_SIZE,
    AT,
    BOXED,
    CHANGED,
    EACH,
    ESCAPED,
    ITERATED,
    LIST,
    MAP,
    QUEUE,
    SET,
    UNKNOWN,
    Shape,
    Site,
    Sites,
    add_flags,
    bare_kind,
    escape,
    has,
    on_cycles,
    part,
    sequence,
    shape_with_parts,
    table,
    unify,
    with_all_parts,
)
from meshc.optimize.unboxing.stdlib_summaries import library_call, library_functions

ITEM_ACCESSORS = ("List.get", "List.head", "List.last")

SHARING = frozenset({"append", "between", "concat", "drop", "prepend", "tail"})
"""List methods whose result shares the receiver's buffer. Their `_in_place` forms do too."""

IN_PLACE = {
    "append_in_place": "item_appended",
    "concat_in_place": "items_appended",
    "push_in_place": "item_appended",
    "replaced_in_place": "item_set",
    "rest_in_place": "front_dropped",
}
"""Methods that mutate a list or queue, with the equivalent helpers for a Python list or deque."""

CONSUMING = frozenset({"drop_in_place", "prepend_in_place", "tail_in_place"})
"""Methods that mutate the front of a list, which for a Python list costs as much as a copy."""

_TABLES = {"Map": MAP, "Set": SET}


def plain_name(method: str) -> str:
    return method.removesuffix("_in_place")


class Operations:
    """The part of shape inference that models the runtime's operations."""

    def __init__(self, module: ModuleContext) -> None:
        self._module = module
        self._library = library_functions(module)
        # With a user-defined iterator, a loop may pass its iterable to an impl.
        self._loops_call = module.has_impl("Iterable") or module.has_impl("Iterator")
        self._sites: Sites = {}
        self._following: list[tuple[Shape | None, Shape | None]] = []
        """Pairs in which the second shape must be boxed unless the first is unboxed."""
        self._copied: list[tuple[Shape | None, Shape]] = []
        """Pairs in which the second shape is a new version that consumes the first.

        A box would avoid only one copy here, so copying is acceptable unless the second shape flows
        back into the first.
        """
        self._compared: list[Shape | None] = []
        """Shapes that are compared with `==`, which iterates over them and all their parts."""

    def value(self, node: ast.expr) -> Shape | None:
        """Infer the shape of an expression."""
        raise NotImplementedError

    def site(
        self, node: ast.AST, operands: Sequence[Shape | None], result: Shape | None
    ) -> Shape | None:
        """Record the shapes at a node, unifying repeated occurrences. Return `result`."""
        known = self._sites.get(node)
        if known is not None:
            operands = [unify(*pair) for pair in zip(known.operands, operands, strict=True)]
            result = unify(known.result, result)
        self._sites[node] = Site(operands, result)
        return result

    def settled(self) -> Sites:
        """Solve the deferred constraints after all unification is done, and return the sites."""
        for shape in with_all_parts(self._compared):
            add_flags(shape, ITERATED)
        for shape in on_cycles(self._copied):
            add_flags(shape, BOXED)
        while True:
            boxed = [made for of, made in self._following if not bare_kind(of)]
            boxed = [shape for shape in boxed if shape and not has(shape, BOXED)]
            if not boxed:
                return self._sites
            for each in boxed:
                add_flags(each, BOXED)

    def items(self, node: ast.expr) -> Shape | None:
        """Return the shape of the items that iterating over an expression yields."""
        whole = self.value(node)
        if self._loops_call and not _is_python_list(node):
            return escape(whole)
        add_flags(whole, ITERATED)
        return part(whole, EACH)

    # ------------------------------------------------------------ functions

    def function(self, node: ast.Call, name: str) -> Shape | None:
        """Infer a call to a global that is neither a private function nor a constructor."""
        match name, node.args:
            case (("len" | "no_item"), [whole, *index]):
                self.value(whole)
                escape(*map(self.value, index))
                return None
            case "index_in", [whole, item]:
                return escape(part(self.value(whole), EACH), self.value(item))
            case "panic", [text]:
                escape(self.value(text))
                return None
            case (("list" | "listed" | "reversed"), [items, *length]):
                escape(*map(self.value, length))
                return sequence(self.items(items))
            case "enumerate", [items]:
                return sequence(shape_with_parts({1: self.items(items)}))
            case "zip", lists:
                return sequence(shape_with_parts(dict(enumerate(map(self.items, lists)))))
            case (
                (
                    (
                        "sum"
                        | "float_sum"
                        | "min"
                        | "max"
                        | "ascending"
                        | "sorted"
                        | "frequencies_of"
                    ),
                    [items],
                )
                | ("index_of_extreme", [_, items])
                | ("text_of_codes", [items])
            ):
                escape(self.items(items))
                return table(UNKNOWN) if name == "frequencies_of" else UNKNOWN
            case (("by_keys" | "by_plain_keys"), [values, keys]):
                escape(self.items(keys))
                return sequence(self.items(values))
            case "grouped", [values, keys]:
                escape(self.items(keys))
                group = sequence(self.items(values), LIST)
                groups = self._constructor(node, table(group, MAP))
                self._following += [(group, groups), (groups, group)]
                return groups
            case (("Map" | "Set"), []):
                return self._constructor(node, table(None, _TABLES[name]))
            case (("Map" | "Set"), [entries]):
                return self._boxed_dict(node, name, entries)
        return self._of_library(node, name)

    def _of_library(self, node: ast.Call, name: str) -> Shape | None:
        operands = [self.value(each) for each in node.args]
        function = self._library.get(name)
        if function is not None and function.name in ITEM_ACCESSORS:
            escape(*operands[1:])
            return self.site(node, operands, part(operands[0], AT))
        if function is not None and function.name == "Queue.new":
            return self.site(node, [], sequence(None, QUEUE))
        if isinstance(node.func, Inspecting):
            for operand in operands:
                add_flags(operand, ESCAPED)
            return self.site(node, operands, UNKNOWN)
        found = None if function is None else library_call(function, operands)
        if found is None:
            return escape(*operands)
        site, result = found
        self._constructor(node, site.result, site.operands)
        return result

    def _constructor(
        self, node: ast.Call, made: Shape | None, operands: Sequence[Shape | None] = ()
    ) -> Shape | None:
        """Record a call that creates a new value. A table stays boxed unless it has native keys."""
        if has(made, MAP | SET) and node.func not in self._module.native_constructors:
            add_flags(made, BOXED)
        return self.site(node, operands, made)

    def _boxed_dict(self, node: ast.Call, kind: str, entries: ast.expr) -> Shape | None:
        own = self.value(entries)
        add_flags(own, _TABLES[kind])
        return self.site(node, [own], own)

    # ------------------------------------------------------------ methods

    def method(self, node: ast.Call, method: ast.Attribute) -> Shape | None:
        """Infer a method call."""
        name, args = method.attr, node.args
        if not isinstance(method, Operation):
            return self._python_method(node, method)
        if is_name(method.value, "List"):
            return self._new_list(node, name)
        if isinstance(method.value, ast.Name) and method.value.id in _TABLES:
            return self._new_table(node, method.value.id, name)
        if name == "to_python":
            return self._copy(node, method.value)
        own = self.value(method.value)
        operands = [own, *map(self.value, args)]
        if name == "take" and len(args) == 1 and not is_small_count(args[0]):
            # The result may be the list itself, returned in constant time, so the two share a
            # shape.
            escape(operands[1])
            return self.site(node, operands, unify(own, sequence(None, LIST)))
        for rules in (self._of_list, self._of_table):
            result = rules(name, operands)
            if result is not None:
                return self.site(node, operands, result)
        return escape(*operands)

    def _python_method(self, node: ast.Call, method: ast.Attribute) -> Shape | None:
        """Return the shape of a method call on a Python object."""
        own = self.value(method.value)
        match method, node.args:
            case Changing(_, "append"), [item]:
                unify(part(own, EACH), self.value(item))
            case Changing(_, "extend"), [items]:
                unify(part(own, EACH), self.items(items))
            case Changing(_, "pop"), [key, _]:
                escape(self.value(key))
            case Method(_, "fromkeys" | "join"), [items]:
                return escape(own, self.items(items))
            case _:
                return escape(own, *map(self.value, node.args))
        add_flags(own, CHANGED)
        return self.site(node, [own], None)

    def _new_list(self, node: ast.Call, name: str) -> Shape | None:
        if name != "adopt":
            return escape(*map(self.value, node.args))
        (items,) = node.args
        given = self.value(items)
        add_flags(given, CHANGED)
        made = sequence(part(given, EACH), LIST)
        if isinstance(items, ast.List):
            is_known = not any(isinstance(item, ast.Starred) for item in items.elts)
            made.size = len(items.elts) if is_known else ANY_SIZE
        return self.site(node, [given], made)

    def _new_table(self, node: ast.Call, kind: str, name: str) -> Shape | None:
        if name not in ("of_list", "from_pairs"):
            return escape(*map(self.value, node.args))
        item = self.items(node.args[0])
        escape(part(item, 0) if kind == "Map" else item)
        return self._constructor(
            node, table(part(item, 1) if kind == "Map" else None, _TABLES[kind])
        )

    def _copy(self, node: ast.Call, items: ast.expr) -> Shape | None:
        """Infer `items.to_python()`. A version created only for this call needs no box."""
        match items:
            case ast.Call(Operation(of, name), args) if plain_name(name) in SHARING:
                operands = [self.value(of), *map(self.value, args)]
                self._put_into(plain_name(name), operands)
                self.site(items, operands, None)
                return sequence(part(operands[0], EACH))
        own = self.value(items)
        return self.site(node, [own], sequence(part(own, EACH)))

    @staticmethod
    def _put_into(name: str, operands: list[Shape | None]) -> None:
        """Constrain the arguments of a method that returns a new version of a list."""
        own, *args = operands
        if name == "concat":
            unify(own, *args)
        elif name in ("append", "prepend", "push", "replaced"):
            escape(*args[:-1])
            unify(part(own, EACH), args[-1])
        else:
            escape(*args)

    def _of_list(self, name: str, operands: list[Shape | None]) -> Shape | None:
        own = operands[0]
        if name in IN_PLACE:
            self._put_into(plain_name(name), operands)
            add_flags(own, CHANGED)
            return own
        if name in CONSUMING:
            self._put_into(plain_name(name), operands)
            add_flags(own, CHANGED)
            made = sequence(part(own, EACH), LIST)
            self._following.append((own, made))
            self._copied.append((own, made))
            return made
        if name == "front":
            return part(own, EACH)
        if plain_name(name) in SHARING or name in ("push", "replaced", "rest"):
            self._put_into(plain_name(name), operands)
            add_flags(own, BOXED)
            return own
        if name == "take":
            self._put_into(name, operands)
            made = sequence(part(own, EACH), LIST)
            self._following.append((own, made))
            return made
        return None

    def _of_table(self, name: str, operands: list[Shape | None]) -> Shape | None:
        own, *args = operands
        match plain_name(name), args:
            case "get", [key, default]:
                escape(key)
                return unify(part(own, AT), default)
            case (("keys" | "values" | "pairs"), []):
                add_flags(own, ITERATED)
                value = part(own, AT)
                pair = shape_with_parts({0: UNKNOWN, 1: value})
                return sequence({"keys": UNKNOWN, "values": value, "pairs": pair}[name])
            case "with_values", [values]:
                add_flags(own, ITERATED)
                made = table(part(values, EACH), MAP)
                self._following.append((own, made))
                return made
            case (("intersection" | "difference"), [other]):
                add_flags(unify(own, other), ITERATED)
                made = table(None, SET)
                self._following.append((own, made))
                return made
            case (("put" | "add" | "delete" | "remove"), [key, *value]):
                escape(key)
                unify(part(own, AT), *value)
            case (("merge" | "union"), [other]):
                add_flags(unify(own, other), ITERATED)
            case _:
                return None
        add_flags(own, CHANGED if name.endswith("_in_place") else BOXED)
        return own


def _is_python_list(node: ast.expr) -> bool:
    """Return whether iterating over `node` is certain not to call user code."""
    if isinstance(node, ast.Call):
        return isinstance(node.func, Operation) and node.func.attr in (
            "pairs",
            "to_python",
            "values",
        )
    return isinstance(node, ast.List | ast.ListComp)
