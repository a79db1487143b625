"""Rewrite rules that unbox a `Map` or `Set` to a dict."""

from __future__ import annotations

import ast

from meshc.lower.pyast.facts import Method, Operation
from meshc.lower.pyast.queries import contains_walrus, is_stable, is_unobservable, loaded_names
from meshc.lower.pyast.rewriting import mentions, replace
from meshc.optimize.unboxing.lists import Lists
from meshc.optimize.unboxing.shapes import Site, bare_kind

_HELPERS = {
    "put_in_place": "entry_put",
    "delete_in_place": "entry_deleted",
    "merge_in_place": "entries_merged",
    "intersection": "keys_in",
    "difference": "keys_not_in",
}


class Tables(Lists):
    """The map and set rules of the unboxing rewriter."""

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
                    made = self._filled(kind, self.iterable(items))
                    return made if is_bare else self.table_of(made, is_map=kind == "Map")
                call = replace(node, args=[self.expression(items)])
                return py.storage(call, "entries") if is_bare else call
            case _ if not is_bare:
                return None
            case ast.Call(_, [entries]):
                return self.expression(entries)
            case ast.Call(_, []):
                return py.dict_()
        return self.call_helper("groups_of", [*map(self.expression, node.args)])

    def _filled(self, kind: str, items: ast.expr) -> ast.expr:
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
            case ast.Call(Operation(one, "intersection"), [other]) if (
                node in self.sites
                and bare_kind(self.sites[node].operands[0])
                and not self.f.module.effects.uses_processes
            ):
                left, right = (self.py.method(self.expression(s), "keys", []) for s in (one, other))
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

    def of_table(self, name: str, whole: ast.expr, args: list[ast.expr], site: Site) -> ast.expr:
        py = self.py
        own, values = self.expression(whole), [*map(self.expression, args)]
        if name == "get":
            return py.method(own, name, values)
        if name in ("keys", "pairs", "values"):
            return py.call("list", [self.contents(name, own)])
        if name == "with_values":
            made = py.call("dict", [py.call("zip", [own, *values])])
        else:
            made = self.call_helper(_HELPERS[name], [own, *values])
        is_map = name == "with_values"
        return made if bare_kind(site.result) else self.table_of(made, is_map=is_map)


def _is_equivalent(one: ast.expr, other: ast.expr) -> bool:
    return ast.dump(one) == ast.dump(other)
