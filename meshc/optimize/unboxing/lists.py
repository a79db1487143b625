"""Rewrite rules that unbox a `List` to a Python list and a `Queue` to a deque."""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.checks.bounds import item_at
from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.facts import Method, Operation, Storage
from meshc.lower.pyast.queries import is_small_count, is_stable, is_unobservable, loaded_names
from meshc.lower.pyast.rewriting import as_python, contains, is_name, mentions, replace
from meshc.optimize.unboxing.operations import CONSUMING, IN_PLACE, SHARING, plain_name
from meshc.optimize.unboxing.shapes import LIST, Shape, Site, Sites, bare_kind, is_changed, size_of
from meshc.ranges.intervals import FULL

_COPIES = ("keys", "pairs", "to_python", "values")


class Lists:
    """The list rules of the unboxing rewriter, which map original nodes to new nodes."""

    def __init__(self, f: Lowerer, sites: Sites) -> None:
        self.f = f
        self.py = f.py
        self.sites = sites
        self.allows_walrus = True
        """Whether `:=` is allowed at the current position."""
        imports = f.module.names.imports
        self._accessors = {imports.get(("meshrt.std.list", n)): n for n in ("get", "head", "last")}

    def expression(self, node: ast.expr) -> ast.expr:
        """Rewrite an expression."""
        raise NotImplementedError

    def call_helper(self, name: str, args: Sequence[ast.expr]) -> ast.expr:
        """Return a call to a helper in `meshrt.values.collections.unboxed`."""
        return self.py.call(self.f.runtime("meshrt.values.collections.unboxed", name), [*args])

    def _sliced(self, items: ast.expr, first: ast.expr | None, last: ast.expr | None) -> ast.expr:
        if all(bound is None or _is_count(bound) for bound in (first, last)):
            return self.py.subscript(items, ast.Slice(first, last, None, **self.py.place))
        assert last is not None
        return self.call_helper("items_between", [items, first or self.py.constant(0), last])

    # ------------------------------------------------------------ the attributes of a box

    def attribute(self, whole: ast.expr, name: str) -> ast.expr:
        py, own = self.py, self.expression(whole)
        if name == "stop":
            return py.call("len", [own])
        if name != "start":
            return own
        if contains([whole], (ast.Call, ast.NamedExpr, ast.YieldFrom)):
            return py.binary(py.call("len", [own]), "*", py.constant(0))
        return py.constant(0)

    def emptiness(self, node: ast.Compare) -> ast.expr | None:
        """Rewrite `items.start == items.stop` or its negation, or return None."""
        match node:
            case ast.Compare(Storage(items, "start") as start, [op], [Storage(_, "stop")]) if (
                start in self.sites and bare_kind(self.sites[start].operands[0])
            ):
                py, own = self.py, self.expression(items)
                if isinstance(op, ast.Eq):
                    return py.not_(own)
                return py.compare(py.call("len", [own]), ">", py.constant(0))
        return None

    def simplified(self, node: ast.expr) -> ast.expr:
        """Simplify index arithmetic, given that unboxed lists start at index 0."""
        match node:
            case ast.BinOp(other, ast.Sub(), ast.Constant(0)) if _is_length(other):
                return other
            case ast.Subscript(_, ast.BinOp(ast.Constant(0), ast.Add(), index)):
                return replace(node, slice=index)
            case ast.Subscript(
                ast.Name(name),
                ast.BinOp(ast.Call(ast.Name("len"), [of]), ast.Sub(), ast.Constant(1)),
            ) if is_name(of, name):
                return replace(node, slice=self.py.constant(-1))
        return node

    # ------------------------------------------------------------ copy elimination

    def is_copy(self, node: ast.expr) -> int:
        """Return the kind of the unboxed collection that `node` copies to a Python list, or 0."""
        match node:
            case ast.Call(Operation(_, name)) if name in _COPIES and node in self.sites:
                return bare_kind(self.sites[node].operands[0])
        return 0

    def iterable(self, items: ast.expr, during: Sequence[ast.AST] = ()) -> ast.expr:
        """Rewrite an iterable whose consumer retains only its items, avoiding a copy.

        `during` is the code that runs during the iteration. It can mutate the collection only
        through the variable that owns it.
        """
        match items:
            case ast.Call(ast.Name("enumerate" | "reversed"), [inner]):
                return replace(items, args=[self.iterable(inner, during)])
            case ast.Call(Operation(whole, name)) if self.is_copy(items):
                shape = self.sites[items].operands[0]
                if not (is_changed(shape) and mentions(during, *_owners(whole))):
                    return self.contents(name, self.expression(whole))
        return self.expression(items)

    def contents(self, copying: str, own: ast.expr) -> ast.expr:
        """Return a view of `own` with the items that the boxed method `copying` would return."""
        name = {"values": "values", "pairs": "items"}.get(copying)
        return own if name is None else self.py.method(own, name, [])

    def version(self, items: ast.expr) -> ast.expr | None:
        """Return a Python list for a derived list that exists only to be copied, or None."""
        match items:
            case ast.Call(Operation(whole, name), args) if (
                plain_name(name) in SHARING and items in self.sites
            ):
                if bare_kind(self.sites[items].operands[0]) != LIST:
                    return None
            case _:
                return None
        py, own, values = self.py, self.expression(whole), [*map(self.expression, args)]
        match plain_name(name), values:
            case "append", _:
                return py.binary(own, "+", py.list_(values))
            case "concat", [other]:
                return py.binary(own, "+", other)
            case "between", [first, last]:
                return self._sliced(own, first, last)
            case "drop", [count] if _is_count(count):
                return self._sliced(own, count, None)
            case "drop", _:
                return self.call_helper("items_after", [own, *values])
            case "tail", _:
                return self.call_helper("without_head", [own])
        return self.call_helper("item_prepended", [own, *values])

    # ------------------------------------------------------------ methods

    def of_list(self, name: str, whole: ast.expr, args: list[ast.expr], site: Site) -> ast.expr:
        own, values = self.expression(whole), [*map(self.expression, args)]
        match name:
            case "to_python":
                is_kept = is_changed(site.operands[0]) or is_changed(site.result)
                is_new = isinstance(own, ast.List | ast.ListComp)
                return self.py.method(own, "copy", []) if is_kept and not is_new else own
            case "front":
                return self.py.subscript(own, self.py.constant(0))
            case _ if name in IN_PLACE:
                return self.call_helper(IN_PLACE[name], [own, *values])
            case _ if name in CONSUMING and not bare_kind(site.result):
                return self.py.operation(self.f.adopted(own), name, values)
            case "prepend_in_place":
                made = self.call_helper("item_prepended", [own, *values])
            case "tail_in_place":
                made = self.call_helper("without_head", [own])
            case "drop_in_place":
                made = self.call_helper("items_after", [own, *values])
            case "take" if is_small_count(args[0]):
                made = self._sliced(own, None, values[0])
            case _:
                made = self.call_helper("first_items", [own, *values])
        return made if bare_kind(site.result) else self.f.adopted(made)

    def popped(self, pair: ast.Tuple) -> ast.expr | None:
        """Rewrite a tuple of a queue's front and rest to use `popleft`, or return None."""
        match pair.elts:
            case [
                ast.Call(Operation(ast.Name(name), "front")),
                ast.Call(Operation(queue, "rest_in_place")) as rest,
            ] if is_name(queue, name) and rest in self.sites and bare_kind(self.sites[rest].result):
                return replace(pair, elts=[self.py.method(queue, "popleft", []), queue])
        return None

    def hoisted(self, node: ast.expr, out: Statements) -> ast.expr:
        """Rewrite the value of a statement. If it is an in-place update, hoist that into `out`."""
        site = self.sites.get(node)
        match node:
            case ast.Call(Operation(ast.Name("EMPTY_LIST"))):
                # This is not a variable: each occurrence becomes a new list.
                pass
            case ast.Call(Operation(whole, "rest_in_place")) if (
                site is not None and bare_kind(site.result) and is_stable(whole)
            ):
                out.append(self.py.change(whole, "popleft", []))
                return whole
            case ast.Call(Operation(whole, name), [*index, item]) if (
                name in IN_PLACE
                and site is not None
                and bare_kind(site.result)
                and is_stable(whole)
            ):
                if isinstance(whole, ast.Name) or not contains([item], (ast.Call,)):
                    # A panic must name the line of the call, not that of the statement.
                    before = self.py.move_to(node)
                    change = self._change(name, whole, index, item)
                    self.py.back(before)
                    if change is not None:
                        out.append(change)
                        return whole
        return self.expression(node)

    def _change(
        self, name: str, own: ast.expr, index: list[ast.expr], item: ast.expr
    ) -> ast.stmt | None:
        py = self.py
        if not index:
            method = "append" if IN_PLACE[name] == "item_appended" else "extend"
            return py.change(own, method, [self.expression(item)])
        # Python evaluates the assigned value before the index.
        if not is_stable(index[0]) or (
            isinstance(index[0], ast.Attribute) and not is_unobservable(item)
        ):
            return None
        place = item_at(
            self.f,
            py.call("len", [own]),
            index[0],
            lambda at: at,
            lambda at: self.call_helper("no_item", [own, at]),
        )
        return py.assign_item(own, place, self.expression(item))

    # ------------------------------------------------------------ items

    def item_access(self, node: ast.Call, site: Site) -> ast.expr | None:
        """Rewrite `List.get`, `List.head` or `List.last`. Return None for any other call."""
        which = self._accessors.get(getattr(node.func, "id", ""))
        if which is None:
            return None
        items, shape = node.args[0], site.operands[0]
        if not bare_kind(shape) or is_name(items, "EMPTY_LIST"):
            first = items if is_name(items, "EMPTY_LIST") else self.expression(items)
            return replace(node, args=[first, *map(self.expression, node.args[1:])])
        own = self.expression(items)
        if which == "get":
            index = self.expression(node.args[1])
            if isinstance(as_python(items), ast.List):
                # A call on a literal is the fallback of an inlined lookup, and reports the missing
                # item.
                return self.call_helper("item_of", [own, index])
            return self._item(own, shape, index)
        py = self.py
        at = py.constant(0 if which == "head" else -1)
        nothing = py.name(self.f.runtime("meshrt.values", "EMPTY_LIST"))
        match own:
            case ast.Call(ast.Name("list"), [keys]) if (
                which == "head" and self.is_copy(as_python(items)) and is_stable(keys)
            ):
                first = py.call("next", [py.call("iter", [keys])])
                return py.choose(keys, first, replace(node, args=[nothing]))
        if size_of(shape):
            return py.subscript(own, at)
        if not (self.allows_walrus or is_stable(own)):
            return replace(node, args=[self.f.adopted(own)])
        first, again = self.f.named(own, "items")
        return py.choose(first, py.subscript(again, at), replace(node, args=[nothing]))

    def _item(self, own: ast.expr, shape: Shape | None, index: ast.expr) -> ast.expr:
        f, py = self.f, self.py
        size = size_of(shape)
        low, high = f.module.positions.get(index, FULL)
        if size is not None and low >= 0 and high < size:
            return py.subscript(own, index)
        if not (self.allows_walrus or (is_stable(own) and is_stable(index))):
            return self.call_helper("item_of", [own, index])
        if is_stable(own):
            return item_at(
                f,
                py.call("len", [own]) if size is None else py.constant(size),
                index,
                lambda at: py.subscript(own, at),
                lambda at: self.call_helper("item_of", [own, at]),
            )
        (first, items), (place, at) = f.named(own, "items"), f.named(index, "at")
        tests = [py.compare(py.call("len", [first]), ">", place)]
        tests += [py.compare(at, ">=", py.constant(0))] if low < 0 else []
        return py.choose(
            py.all_of(tests), py.subscript(items, at), self.call_helper("item_of", [items, at])
        )


def _owners(value: ast.expr) -> set[str]:
    """Return the variables that a value may be a part of."""
    match value:
        case ast.Attribute(whole) | ast.Subscript(whole):
            return _owners(whole)
        case ast.Call(Method(whole, "get"), [_, default]):
            return _owners(whole) | _owners(default)
    return loaded_names(value)


def _is_count(value: ast.expr) -> bool:
    return isinstance(value, ast.Constant) and isinstance(value.value, int) and value.value >= 0


def _is_length(value: ast.expr) -> bool:
    return isinstance(value, ast.Call) and is_name(value.func, "len")
