"""What a loop of the library goes through. Where that is the list which the step of a pipe before
it makes, the two become one loop:

    purchases.filter(…).map(…).reduce(…)        for purchase in purchases:
                                                    if …:
                                                        product, cents = …
                                                        …

That is possible if nobody can notice when the elements are made and the conditions are asked.
"""

from __future__ import annotations

import ast
from collections.abc import Sequence
from typing import NamedTuple

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.builder import AstBuilder, Names
from meshc.lower.pyast.queries import contains_walrus, is_unnoticed
from meshc.lower.pyast.rewriting import is_name, rewritten
from meshc.lower.stdlib_inliner import gone_through_whole
from meshc.syntax import tree


class Source(NamedTuple):
    """The `loops` of steps before, with their conditions, and what an element is there: `item`
    consists of variables that are there already, `made` is computed anew. Without such steps,
    `iterable` is gone through."""

    loops: Sequence[ast.comprehension] = ()
    item: ast.expr | None = None
    made: ast.expr | None = None
    iterable: ast.expr | None = None

    def comprehension(
        self,
        py: AstBuilder,
        value: ast.expr,
        names: Names,
        conditions: Sequence[ast.expr] = (),
        inner: Sequence[tuple[Names, ast.expr]] = (),
    ) -> ast.expr:
        """The list of a value for each element, called `names`, that fulfils the conditions;
        `inner` are the names and iterables of further loops."""
        loops = list(self.loops)
        if self.item is None:
            one = self.iterable if self.made is None else py.list_([self.made])
            assert one is not None
            if not conditions and not inner:
                merged = _merged(py, value, names, one)
                if merged is not None:
                    return merged
            loops.append(py.going_through(names, one))
        last = loops[-1]
        if conditions:
            loops[-1] = ast.comprehension(last.target, last.iter, [*last.ifs, *conditions], 0)
        for more, items in inner:
            if isinstance(items, ast.ListComp) and isinstance(more, str) and is_name(value, more):
                loops += items.generators
                value = items.elt
            else:
                loops.append(py.going_through(more, items))
        return ast.ListComp(value, loops, **py.place)

    def loop(self, py: AstBuilder, names: Names, body: Statements) -> ast.stmt:
        """The loop that runs `body` for each element, called `names`."""
        if self.made is not None:
            body = [py.unpack(names, self.made), *body]
        elif self.iterable is not None:
            return py.for_(names, self.iterable, body)
        return as_loops(py, self.loops, body)


def as_loops(py: AstBuilder, loops: Sequence[ast.comprehension], body: Statements) -> ast.For:
    """The loops of a comprehension as statements, around `body`."""
    for loop in reversed(loops):
        if loop.ifs:
            body = [py.if_(py.all_of(loop.ifs), body)]
        if loop is not loops[0] and isinstance(loop.iter, ast.List) and len(loop.iter.elts) == 1:
            body = [ast.Assign([loop.target], loop.iter.elts[0], **py.place), *body]
        else:
            body = [ast.For(loop.target, loop.iter, body or [py.pass_()], [], None, **py.place)]
    assert isinstance(body[0], ast.For)
    return body[0]


def _merged(py: AstBuilder, value: ast.expr, names: Names, items: ast.expr) -> ast.expr | None:
    """The list of a value for each of the items that a list has been chosen from, where nobody can
    notice when the values are made, hence when the items are chosen."""
    if not (isinstance(items, ast.ListComp) and isinstance(items.elt, ast.Name)):
        return None
    if not (isinstance(names, str) and is_unnoticed(value)):
        return None
    item = items.elt
    value = rewritten(value, lambda node: item if is_name(node, names) else None)
    return ast.ListComp(value, items.generators, **py.place)


def source(
    f: Lowerer, items: ast.expr, pattern: tree.Pattern, out: Statements, *, in_list: bool
) -> Source:
    """What a loop goes through that takes elements of `items` apart by a pattern; `in_list` if it
    may become a comprehension."""
    items = gone_through_whole(f, items)
    if isinstance(items, ast.ListComp) and _is_unnoticed(items.generators):
        last = items.generators[-1]
        if is_element(items.elt, last.target) and _fits(pattern, items.elt):
            return Source(items.generators, item=items.elt)
        if is_unnoticed(items.elt) and not (in_list and contains_walrus(items.elt)):
            return Source(items.generators, made=items.elt)
    # Python's grammar has no walrus where a comprehension takes its items from.
    return Source(iterable=f.saved(items, out, "items") if contains_walrus(items) else items)


def _is_unnoticed(loops: Sequence[ast.comprehension]) -> bool:
    """Whether nobody can notice when such loops go on."""
    return all(is_unnoticed(condition) for loop in loops for condition in loop.ifs) and all(
        is_unnoticed(loop.iter) for loop in loops[1:]
    )


def is_element(item: ast.expr, target: ast.expr) -> bool:
    """Whether the items of a comprehension are the elements that it goes through."""
    if isinstance(target, ast.Tuple):
        if not isinstance(item, ast.Tuple) or len(item.elts) != len(target.elts):
            return False
        return all(map(is_element, item.elts, target.elts))
    return isinstance(target, ast.Name) and is_name(item, target.id)


def _fits(pattern: tree.Pattern, item: ast.expr) -> bool:
    """Whether the parts of the pattern are names that there are already."""
    if isinstance(pattern, tree.PTuple):
        return isinstance(item, ast.Tuple) and all(map(_fits, pattern.items, item.elts))
    return isinstance(item, ast.Name)
