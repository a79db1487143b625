"""The unboxing rewriter, which removes the boxes that shape inference found unnecessary.

A `List` becomes a Python list, a `Queue` becomes a deque, and a `Map` or `Set` becomes a dict.
"""

import ast
from collections.abc import Sequence

from meshc.lower.checks.bounds import item_at
from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import Changing, Method, Operation, Storage
from meshc.lower.pyast.queries import (
    contains_walrus,
    is_small_count,
    is_stable,
    is_unobservable,
    loaded_names,
)
from meshc.lower.pyast.rewriting import as_python, contains, is_name, mentions, replace, with_parts
from meshc.lower.pyast.walking import parts_of, walk
from meshc.optimize.linking import Linking
from meshc.optimize.unboxing.inference import CONSUMING, IN_PLACE, SHARING, infer_shapes, plain_name
from meshc.optimize.unboxing.shapes import (
    ITERATED,
    LIST,
    MAP,
    QUEUE,
    TABLE,
    Shape,
    Site,
    Sites,
    bare_kind,
    has,
    is_changed,
    size_of,
)
from meshc.ranges.intervals import FULL

# Functions and methods that consume their only argument eagerly and never call user code.
_CONSUMERS = frozenset(
    {"extend", "fromkeys", "join", "max", "min", "sorted", "sum", "text_of_codes"}
)

# Building a collection of up to this many items is as fast as loading a constant.
_MAX_UNHOISTED_ITEMS = 3
# Nested lists are excluded, because they might be mutated.
_LITERAL = (ast.Constant, ast.Tuple, ast.UnaryOp, ast.USub)

_COPIES = ("keys", "pairs", "to_python", "values")

_HELPERS = {
    "put_in_place": "entry_put",
    "delete_in_place": "entry_deleted",
    "merge_in_place": "entries_merged",
    "intersection": "keys_in",
    "difference_in_place": "keys_deleted",
}


def unbox(module: ModuleContext, body: Statements) -> Linking[None]:
    """Unbox the collections in a module's functions."""
    sites = yield from infer_shapes(module, body)
    for node in body:
        if isinstance(node, ast.FunctionDef):
            node.body = _Rewriter(module.reopen_function(node), sites, node.name).block(node.body)


class _Rewriter:
    """A rewriter for one function. Its rules map original nodes to new nodes."""

    def __init__(self, f: Lowerer, sites: Sites, name: str) -> None:
        self.f = f
        self.py = f.py
        self.sites = sites
        self.allows_walrus = True
        """Whether `:=` is allowed at the current position."""
        imports = f.module.names.imports
        self._accessors = {imports.get(("meshrt.std.list", n)): n for n in ("get", "head", "last")}
        self._name = name

    def call_helper(self, name: str, args: Sequence[ast.expr]) -> ast.expr:
        """Return a call to a helper in `meshrt.values.collections.unboxed`."""
        return self.py.call(self.f.runtime("meshrt.values.collections.unboxed", name), [*args])

    # ------------------------------------------------------------ statements and expressions

    def block(self, body: Statements) -> Statements:
        out: Statements = []
        for node in body:
            before = self.py.move_to(node)
            self._statement(node, out)
            if node is body[-1] and not out:
                out.append(self.py.pass_())
            self.py.back(before)
        return out

    def _statement(self, node: ast.stmt, out: Statements) -> None:
        match node:
            case ast.Assign([target], value):
                value = self._once(
                    value, self.hoist_update(value, out), getattr(target, "id", "items")
                )
                target = self.expression(target)
                if not _is_same(target, value):
                    assignment = replace(node, targets=[target], value=value)
                    out.append(self.added_to_group(target, value) or assignment)
            case ast.Return(ast.expr() as value):
                out.append(
                    replace(
                        node, value=self._once(value, self.hoist_update(value, out), self._name)
                    )
                )
            case ast.If(test, then, orelse):
                out.append(self.py.if_(self.test(test), self.block(then), self.block(orelse)))
            case ast.For(_, items, body, _):
                loop = replace(node, iter=self.iterable(items, body), body=self.block(body))
                out.append(_as_extension(self.py, loop) or loop)
            case ast.FunctionDef():
                # Mutate the node, because portable functions are recorded by node identity.
                node.body = self.block(node.body)
                out.append(node)
            case _:
                out.append(self._other(node))  # type: ignore[arg-type]

    def _other(self, node: ast.AST) -> ast.AST:
        if isinstance(node, ast.expr):
            return self.expression(node)
        blocks = {
            name: self.block(statements)
            for name in ("body", "orelse", "finalbody")
            if (statements := getattr(node, name, None))
        }
        new_node = with_parts(replace(node, **dict.fromkeys(blocks, ())), self._other)
        return replace(new_node, **blocks)

    def expression(self, node: ast.expr) -> ast.expr:
        """Rewrite an expression."""
        if isinstance(node, ast.Constant):
            return node
        site = self.sites.get(node)
        if isinstance(node, ast.Name) and site is None:
            return node
        before = self.py.move_to(node)
        new_node = (site and self._at_site(node, site)) or self._rewrite_children(node)
        self.py.back(before)
        if new_node is not node and node in self.f.module.positions:
            self.f.module.positions[new_node] = self.f.module.positions[node]
        return new_node

    def _at_site(self, node: ast.expr, site: Site) -> ast.expr | None:
        """Rewrite a collection site, or return None if it needs no change."""
        receiver_kind = bare_kind(site.operands[0]) if site.operands else 0
        match node:
            case ast.Name():
                return self.py.list_([]) if bare_kind(site.result) else None
            case Storage(receiver, name):
                return self.attribute(receiver, name) if receiver_kind else None
            case ast.Call(Operation(ast.Name("List")), [items]):
                return self.expression(items) if bare_kind(site.result) else None
            case ast.Call(
                ast.Name("Map" | "Set" | "group_by_keys") | Operation(ast.Name("Map" | "Set"))
            ):
                return self.new_table(node, site)
            case ast.Call(Changing(receiver, "pop"), [key, _]) if receiver_kind and has(
                site.operands[0], ITERATED
            ):
                return self.call_helper("entry_deleted", [*map(self.expression, (receiver, key))])
            case ast.Call(Operation(receiver, name)) if receiver_kind:
                rule = self.of_table if receiver_kind & TABLE else self.of_list
                return rule(name, receiver, node.args, site)
            case ast.Call(ast.Name(), []) if bare_kind(site.result) == QUEUE:
                return self.call_helper("new_deque", [])
            case ast.Call(ast.Name()):
                return self.item_access(node, site) or self._of_library(node, site)
        return None

    def _once(self, node: ast.expr, new_node: ast.expr, base_name: str) -> ast.expr:
        """Hoist the rewritten `node` to a module constant if it is a never-mutated literal."""
        site = self.sites.get(node)
        is_once = self._name == "__mesh_init__"
        if is_once or site is None or is_changed(site.result) or not _is_long_literal(new_node):
            return new_node
        return module_constant(
            self.f, f"{self._name} {ast.dump(new_node)}", base_name.upper(), new_node
        )

    def _of_library(self, node: ast.Call, site: Site) -> ast.expr:
        """Rewrite a standard library call to box its arguments and unbox its result."""
        pairs = zip(node.args, site.operands, strict=True)
        call = replace(node, args=[self._box_value(arg, bare_kind(shape)) for arg, shape in pairs])
        kind = bare_kind(site.result)
        return self.py.storage(call, "items" if kind == LIST else "entries") if kind else call

    def _box_value(self, node: ast.expr, kind: int) -> ast.expr:
        value = self.expression(node)
        if not kind:
            return value
        match node, value:
            case ast.Call(ast.Name()), Storage(ast.Call() as call) if node in self.sites:
                return call
        return (
            self.f.adopt_list(value) if kind == LIST else self.table_of(value, is_map=kind == MAP)
        )

    def _rewrite_children(self, node: ast.expr) -> ast.expr:
        """Rewrite the children of a node, applying peephole rules where they match."""
        match node:
            case ast.Lambda():
                node.body = self.expression(node.body)
                return node
            case ast.IfExp(test, then, orelse):
                parts = self.test(test), self.expression(then), self.expression(orelse)
                return _with(node, test=parts[0], body=parts[1], orelse=parts[2])
            case ast.UnaryOp(ast.Not(), operand):
                return _with(node, operand=self.test(operand))
            case ast.Tuple() if (taken := self.rewrite_pop(node)) is not None:
                return taken
            case ast.ListComp():
                return self._comprehension(node)
            case ast.Call(Operation(items, "to_python"), []) if part := self.version(items):
                return part
            case ast.Call(ast.Name(name) | Method(_, name), [items]) if (
                name in _CONSUMERS and self.is_copy(items)
            ):
                return replace(node, func=self.expression(node.func), args=[self.iterable(items)])
            case ast.Subscript(items, ast.Slice() as bounds) if self.is_copy(items) == LIST:
                return replace(node, value=self.iterable(items), slice=self.expression(bounds))
            case ast.Compare(item, [ast.In() | ast.NotIn()], [items]) if self.is_copy(items):
                return replace(node, left=self.expression(item), comparators=[self.iterable(items)])
            case ast.Call(ast.Name("len"), [items]) if (common := self.common(items)) is not None:
                return replace(node, args=[common])
            case ast.Compare() if (emptiness_test := self.emptiness(node)) is not None:
                return emptiness_test
            case ast.BoolOp(ast.Or(), [Storage(table, "entries") as entries, _]) if (
                entries in self.sites and bare_kind(self.sites[entries].result)
            ):
                return self.expression(table)
            case ast.Subscript(items) if (
                items not in self.sites or bare_kind(self.sites[items].result) != LIST
            ):
                # Skip `simplify_index`, because a dict treats the index -1 as an ordinary key.
                return with_parts(node, self._other)
        new_node = with_parts(node, self._other)
        return new_node if new_node is node else self.simplify_index(new_node)

    def _comprehension(self, node: ast.ListComp) -> ast.expr:
        loops: list[ast.comprehension] = []
        for at, loop in enumerate(node.generators):
            later = [node.elt, *loop.ifs, *node.generators[at + 1 :]]
            # Python does not allow `:=` in the iterable of a comprehension.
            before, self.allows_walrus = self.allows_walrus, False
            items = self.iterable(loop.iter, later)
            self.allows_walrus = before
            loops.append(_with(loop, iter=items, ifs=[*map(self.test, loop.ifs)]))
        return _with(node, elt=self.expression(node.elt), generators=loops)

    def test(self, node: ast.expr) -> ast.expr:
        """Rewrite an expression that is used only for its truth value."""
        new_node = self.expression(node)
        return new_node if new_node is node else _truth(new_node)

    # ------------------------------------------------------------ the attributes of a box

    def attribute(self, receiver: ast.expr, name: str) -> ast.expr:
        py, unboxed = self.py, self.expression(receiver)
        if name == "stop":
            return py.call("len", [unboxed])
        if name != "start":
            return unboxed
        if contains([receiver], (ast.Call, ast.NamedExpr, ast.YieldFrom)):
            return py.binary(py.call("len", [unboxed]), "*", py.constant(0))
        return py.constant(0)

    def emptiness(self, node: ast.Compare) -> ast.expr | None:
        """Rewrite `items.start == items.stop` or its negation, or return None."""
        match node:
            case ast.Compare(Storage(items, "start") as start, [op], [Storage(_, "stop")]) if (
                start in self.sites and bare_kind(self.sites[start].operands[0])
            ):
                py, unboxed = self.py, self.expression(items)
                if isinstance(op, ast.Eq):
                    return py.not_(unboxed)
                return py.compare(py.call("len", [unboxed]), ">", py.constant(0))
        return None

    def simplify_index(self, node: ast.expr) -> ast.expr:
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
            case ast.Call(Operation(_, name), []) if name in _COPIES and node in self.sites:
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
            case ast.Call(Operation(receiver, name)) if self.is_copy(items):
                shape = self.sites[items].operands[0]
                if not (is_changed(shape) and mentions(during, *_owners(receiver))):
                    return self.contents(name, self.expression(receiver))
        return self.expression(items)

    def contents(self, copying: str, unboxed: ast.expr) -> ast.expr:
        """Return a view of `unboxed` with the items that the boxed method `copying` returns."""
        name = {"values": "values", "pairs": "items"}.get(copying)
        return unboxed if name is None else self.py.method(unboxed, name, [])

    def version(self, items: ast.expr) -> ast.expr | None:
        """Return a Python list for a derived list that exists only to be copied, or None."""
        match items:
            case ast.Call(Operation(receiver, name), args) if (
                plain_name(name) in SHARING and items in self.sites
            ):
                if bare_kind(self.sites[items].operands[0]) != LIST:
                    return None
            case _:
                return None
        py, unboxed, values = self.py, self.expression(receiver), [*map(self.expression, args)]
        match plain_name(name), values:
            case "append", _:
                return py.binary(unboxed, "+", py.list_(values))
            case "concat", [other]:
                return py.binary(unboxed, "+", other)
            case "between", [first, last]:
                return self._slice_items(unboxed, first, last)
            case "drop", [count] if _is_count(count):
                return self._slice_items(unboxed, count, None)
            case "drop", _:
                return self.call_helper("items_after", [unboxed, *values])
            case "tail", _:
                return self.call_helper("without_head", [unboxed])
        return self.call_helper("item_prepended", [unboxed, *values])

    # ------------------------------------------------------------ methods of lists and queues

    def _slice_items(
        self, items: ast.expr, first: ast.expr | None, last: ast.expr | None
    ) -> ast.expr:
        if all(bound is None or _is_count(bound) for bound in (first, last)):
            return self.py.subscript(items, ast.Slice(first, last, None, **self.py.place))
        assert last is not None
        return self.call_helper("items_between", [items, first or self.py.constant(0), last])

    def of_list(self, name: str, receiver: ast.expr, args: list[ast.expr], site: Site) -> ast.expr:
        unboxed, values = self.expression(receiver), [*map(self.expression, args)]
        match name:
            case "to_python":
                is_kept = is_changed(site.operands[0]) or is_changed(site.result)
                is_new = isinstance(unboxed, ast.List | ast.ListComp)
                return self.py.method(unboxed, "copy", []) if is_kept and not is_new else unboxed
            case "front":
                return self.py.subscript(unboxed, self.py.constant(0))
            case _ if name in IN_PLACE:
                return self.call_helper(IN_PLACE[name], [unboxed, *values])
            case _ if name in CONSUMING and not bare_kind(site.result):
                return self.py.operation(self.f.adopt_list(unboxed), name, values)
            case "prepend_in_place":
                new_list = self.call_helper("item_prepended", [unboxed, *values])
            case "tail_in_place":
                new_list = self.call_helper("without_head", [unboxed])
            case "drop_in_place":
                new_list = self.call_helper("items_after", [unboxed, *values])
            case "take" if is_small_count(args[0]):
                new_list = self._slice_items(unboxed, None, values[0])
            case _:
                new_list = self.call_helper("first_items", [unboxed, *values])
        return new_list if bare_kind(site.result) else self.f.adopt_list(new_list)

    def rewrite_pop(self, pair: ast.Tuple) -> ast.expr | None:
        """Rewrite a tuple of a queue's front and rest to use `popleft`, or return None."""
        match pair.elts:
            case [
                ast.Call(Operation(ast.Name(name), "front")),
                ast.Call(Operation(queue, "rest_in_place")) as rest,
            ] if is_name(queue, name) and rest in self.sites and bare_kind(self.sites[rest].result):
                return replace(pair, elts=[self.py.method(queue, "popleft", []), queue])
        return None

    def hoist_update(self, node: ast.expr, out: Statements) -> ast.expr:
        """Rewrite the value of a statement. If it is an in-place update, hoist that into `out`."""
        site = self.sites.get(node)
        match node:
            case ast.Call(Operation(ast.Name("EMPTY_LIST"))):
                # This is not a variable: each occurrence becomes a new list.
                pass
            case ast.Call(Operation(receiver, "rest_in_place")) if (
                site is not None and bare_kind(site.result) and is_stable(receiver)
            ):
                out.append(self.py.change(receiver, "popleft", []))
                return receiver
            case ast.Call(Operation(receiver, name), [*index, item]) if (
                name in IN_PLACE
                and site is not None
                and bare_kind(site.result)
                and is_stable(receiver)
            ):
                if isinstance(receiver, ast.Name) or not contains([item], (ast.Call,)):
                    # A panic must name the line of the call, not that of the statement.
                    before = self.py.move_to(node)
                    change = self._change(name, receiver, index, item)
                    self.py.back(before)
                    if change is not None:
                        out.append(change)
                        return receiver
        return self.expression(node)

    def _change(
        self, name: str, unboxed: ast.expr, index: list[ast.expr], item: ast.expr
    ) -> ast.stmt | None:
        py = self.py
        if not index:
            method = "append" if IN_PLACE[name] == "item_appended" else "extend"
            return py.change(unboxed, method, [self.expression(item)])
        # Python evaluates the assigned value before the index.
        if not is_stable(index[0]) or (
            isinstance(index[0], ast.Attribute) and not is_unobservable(item)
        ):
            return None
        place = item_at(
            self.f,
            py.call("len", [unboxed]),
            index[0],
            lambda at: at,
            lambda at: self.call_helper("no_item", [unboxed, at]),
        )
        return py.assign_item(unboxed, place, self.expression(item))

    # ------------------------------------------------------------ list items

    def item_access(self, node: ast.Call, site: Site) -> ast.expr | None:
        """Rewrite `List.get`, `List.head` or `List.last`. Return None for any other call."""
        which = self._accessors.get(getattr(node.func, "id", ""))
        if which is None:
            return None
        items, shape = node.args[0], site.operands[0]
        if not bare_kind(shape) or is_name(items, "EMPTY_LIST"):
            first = items if is_name(items, "EMPTY_LIST") else self.expression(items)
            return replace(node, args=[first, *map(self.expression, node.args[1:])])
        unboxed = self.expression(items)
        if which == "get":
            index = self.expression(node.args[1])
            if isinstance(as_python(items), ast.List):
                # A call on a literal is the fallback of an inlined lookup, and reports the missing
                # item.
                return self.call_helper("item_of", [unboxed, index])
            return self._item(unboxed, shape, index)
        py = self.py
        at = py.constant(0 if which == "head" else -1)
        nothing = py.name(self.f.runtime("meshrt.values", "EMPTY_LIST"))
        source: ast.expr | None = None
        match unboxed, as_python(items):
            case ast.Call(ast.Name("list"), [copied]), copy if which == "head" and self.is_copy(
                copy
            ):
                source = copied
            # This is a call of `end_items` on a dict.
            case ast.Call(ast.Name(), [keys, ast.Constant(1)]), ast.Call(Operation(_, "keys")):
                source = keys
        if source is not None and is_stable(source):
            first = py.call("next", [py.call("iter", [source])])
            return py.choose(source, first, replace(node, args=[nothing]))
        if size_of(shape):
            return py.subscript(unboxed, at)
        if not (self.allows_walrus or is_stable(unboxed)):
            return replace(node, args=[self.f.adopt_list(unboxed)])
        first, again = self.f.bind_for_reuse(unboxed, "items")
        return py.choose(first, py.subscript(again, at), replace(node, args=[nothing]))

    def _item(self, unboxed: ast.expr, shape: Shape | None, index: ast.expr) -> ast.expr:
        f, py = self.f, self.py
        size = size_of(shape)
        low, high = f.module.positions.get(index, FULL)
        if size is not None and low >= 0 and high < size:
            return py.subscript(unboxed, index)
        if not (self.allows_walrus or (is_stable(unboxed) and is_stable(index))):
            return self.call_helper("item_of", [unboxed, index])
        if is_stable(unboxed):
            return item_at(
                f,
                py.call("len", [unboxed]) if size is None else py.constant(size),
                index,
                lambda at: py.subscript(unboxed, at),
                lambda at: self.call_helper("item_of", [unboxed, at]),
            )
        (first, items), (place, at) = (
            f.bind_for_reuse(unboxed, "items"),
            f.bind_for_reuse(index, "at"),
        )
        tests = [py.compare(py.call("len", [first]), ">", place)]
        tests += [py.compare(at, ">=", py.constant(0))] if low < 0 else []
        return py.choose(
            py.all_of(tests), py.subscript(items, at), self.call_helper("item_of", [items, at])
        )

    # ------------------------------------------------------------ maps and sets

    def table_of(self, entries: ast.expr, *, is_map: bool) -> ast.expr:
        """Box a dict as a `Map` or `Set`."""
        kind = "Map" if is_map else "Set"
        return self.py.call(
            self.f.runtime(f"meshrt.values.collections.{kind.lower()}", kind), [entries]
        )

    def new_table(self, node: ast.Call, site: Site) -> ast.expr | None:
        """Rewrite a call that creates a map or set. Return None to leave it unchanged."""
        py, is_bare = self.py, bare_kind(site.result)
        match node:
            case ast.Call(Operation(ast.Name(kind), "of_list" | "from_pairs"), [items]) if (
                node.func in self.f.module.native_constructors
            ):
                # With processes, keep the runtime call, which works in chunks so that other
                # processes can run.
                if not self.f.module.effects.uses_processes:
                    new_dict = self._dict_from_items(kind, self.iterable(items))
                    return new_dict if is_bare else self.table_of(new_dict, is_map=kind == "Map")
                call = replace(node, args=[self.expression(items)])
                return py.storage(call, "entries") if is_bare else call
            case _ if not is_bare:
                return None
            case ast.Call(_, [entries]):
                return self.expression(entries)
            case ast.Call(_, []):
                return py.dict_()
        return self.call_helper("groups_of", [*map(self.expression, node.args)])

    def _dict_from_items(self, kind: str, items: ast.expr) -> ast.expr:
        py = self.py
        if kind == "Set":
            return py.method(py.name("dict"), "fromkeys", [items])
        match items:
            case ast.ListComp(ast.Tuple([key, value]), loops) if not contains_walrus(key):
                return ast.DictComp(key, value, loops, **py.place)
        return py.call("dict", [items])

    def common(self, node: ast.expr) -> ast.expr | None:
        """Rewrite an intersection as an unordered `&` of dict keys, or return None."""
        match node:
            case ast.Call(Operation(receiver, "intersection"), [other]) if (
                node in self.sites
                and bare_kind(self.sites[node].operands[0])
                and not self.f.module.effects.uses_processes
            ):
                left, right = (
                    self.py.method(self.expression(s), "keys", []) for s in (receiver, other)
                )
                return ast.BinOp(left, ast.BitAnd(), right, **self.py.place)
        return None

    def added_to_group(self, target: ast.expr, value: ast.expr) -> ast.stmt | None:
        """Rewrite an assignment as `groups.setdefault(key, []).append(item)`, if possible."""
        match value:
            case ast.Call(
                ast.Name("item_appended"),
                [ast.Call(Method(table, "get"), [key, ast.List([])]), item],
            ):
                pass
            case ast.IfExp(
                ast.Compare(
                    ast.NamedExpr(ast.Name(name), ast.Call(Method(table, "get"), [key, _])),
                    [ast.IsNot()],
                    [ast.Name("ABSENT")],
                ),
                ast.Call(ast.Name("item_appended"), [ast.Name(same), item]),
                ast.List([first]),
            ) if same == name and _is_equivalent(first, item) and not mentions(item, name):
                pass
            case _:
                return None
        if (
            not isinstance(target, ast.Subscript)
            or not is_stable(table)
            or not _is_equivalent(target.value, table)
            or not _is_equivalent(target.slice, key)
        ):
            return None
        # `setdefault` creates the entry before the item is evaluated, which must be unobservable.
        if (
            not is_unobservable(key)
            or not is_unobservable(item)
            or mentions(item, *loaded_names(table))
        ):
            return None
        group = self.py.method(table, "setdefault", [key, self.py.list_([])])
        return self.py.change(group, "append", [item])

    def of_table(self, name: str, receiver: ast.expr, args: list[ast.expr], site: Site) -> ast.expr:
        py = self.py
        unboxed, values = self.expression(receiver), [*map(self.expression, args)]
        if name == "get":
            return py.method(unboxed, name, values)
        if name in ("keys", "pairs", "values"):
            view = self.contents(name, unboxed)
            if values:
                return self.call_helper("end_items", [view, *values])
            return py.call("list", [view])
        if name == "with_values":
            new_dict = py.call("dict", [py.call("zip", [unboxed, *values])])
        else:
            new_dict = self.call_helper(_HELPERS[name], [unboxed, *values])
        is_map = name == "with_values"
        return new_dict if bare_kind(site.result) else self.table_of(new_dict, is_map=is_map)


def _is_long_literal(value: ast.expr) -> bool:
    match value:
        case ast.List(parts) | ast.Dict(_, parts):
            return len(parts) > _MAX_UNHOISTED_ITEMS and all(
                isinstance(n, _LITERAL) for part in parts_of(value) for n in walk(part)
            )
        case ast.Call(
            ast.Name("list" | "split_at_whitespace" | "split_at_lines"), [ast.Constant(str())]
        ):
            return True
        case ast.Call(Method(ast.Constant(str()), "split"), [ast.Constant()]):
            return True
        case ast.Call(Method(ast.Name("dict"), "fromkeys"), [items]):
            return _is_long_literal(items) or isinstance(items, ast.Constant)
    return False


def _truth(node: ast.expr) -> ast.expr:
    match node:
        case ast.Compare(ast.Call(ast.Name("len"), [items]), [ast.Gt()], [ast.Constant(0)]):
            return items
        case ast.UnaryOp(ast.Not(), ast.UnaryOp(ast.Not(), operand)):
            return operand
        case ast.BoolOp(_, operands):
            return _with(node, values=[*map(_truth, operands)])
    return node


def _with[N: ast.AST](node: N, **fields: object) -> N:
    """Like `replace`, but return the same node if no field changes."""
    is_same = all(getattr(node, name) == value for name, value in fields.items())
    return node if is_same else replace(node, **fields)


def _is_same(target: ast.expr, value: ast.expr) -> bool:
    """Return whether an assignment is a no-op."""
    if isinstance(target, ast.Attribute) and isinstance(value, ast.Attribute):
        return target.attr == value.attr and _is_same(target.value, value.value)
    return isinstance(target, ast.Name) and is_name(value, target.id)


def _owners(value: ast.expr) -> set[str]:
    """Return the variables that a value may be a part of."""
    match value:
        case ast.Attribute(container) | ast.Subscript(container):
            return _owners(container)
        case ast.Call(Method(container, "get"), [_, default]):
            return _owners(container) | _owners(default)
    return loaded_names(value)


def _is_count(value: ast.expr) -> bool:
    return isinstance(value, ast.Constant) and isinstance(value.value, int) and value.value >= 0


def _is_length(value: ast.expr) -> bool:
    return isinstance(value, ast.Call) and is_name(value.func, "len")


def _is_equivalent(first: ast.expr, other: ast.expr) -> bool:
    return ast.dump(first) == ast.dump(other)


def _as_extension(py: AstBuilder, loop: ast.For) -> ast.stmt | None:
    """Return the `extend` call that is equivalent to a loop that only appends, or None.

    `for node in fresh: queue.append(node)` becomes `queue.extend(fresh)`.
    """
    match loop.body:
        case [ast.Expr(ast.Call(Changing(ast.Name() as items, "append"), [ast.Name(item)]))]:
            if is_name(loop.target, item) and not (loop.orelse or mentions(loop.iter, items.id)):
                return py.change(items, "extend", [as_python(loop.iter)])
    return None
