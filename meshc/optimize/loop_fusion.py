"""A list that one loop makes, only for the next to go through it, is not made:

    rows = [line.split(',') for line in lines]          for line in lines:
    total = 0                                               row = line.split(',')
    for row in rows:                                        total += price(row)
        total += price(row)

This is loop fusion (Allen and Cocke, 1972), of a *producer* and a *consumer*. They take turns then,
so one of the two has to be silent (`meshc.optimize.purity`), and neither may change a variable that
the other has. It is done before anything is changed in place from function to function, so that all
changes are to be seen in the loops themselves.
"""

from __future__ import annotations

import ast
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from meshc.lower.constructors import has_parts
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.inlining.pipeline_fusion import as_loops
from meshc.lower.pyast.builder import CHANGING, LOAD, METHOD
from meshc.lower.pyast.queries import all_names, contains_walrus
from meshc.lower.pyast.rewriting import (
    N,
    as_python,
    assigned,
    is_name,
    jumps,
    replace,
    rewritten,
    stored_names,
    with_parts,
)
from meshc.lower.pyast.walking import walk
from meshc.optimize.copy_propagation import is_made_up
from meshc.optimize.purity import PurityAnalysis

# Nodes of a producer: beyond that a loop is no longer easy to read, and a long pipe would take
# quadratic time.
_LARGEST = 600
# A list is looked for among so many statements before its consumer.
_NEAR = 10


def fuse_loops(module: ModuleContext, body: Statements) -> None:
    """Give the functions among the statements of a module such bodies."""
    if not module.inlining or module.entries:
        return
    silence = PurityAnalysis(module, body)
    for function in body:
        if isinstance(function, ast.FunctionDef):
            nodes = walk(function)
            loops = sum(isinstance(node, ast.For | ast.comprehension) for node in nodes)
            if loops > 1 and not any(map(outlives_failures, nodes)):
                function.body = _Fusion(module.reopened(function), silence, nodes).block(
                    function.body
                )


def outlives_failures(node: ast.AST) -> bool:
    """Whether a part of a function may look at its variables after a loop has failed halfway."""
    return isinstance(node, ast.Try) or getattr(node, "name", None) == "terminate"


class _Producer(NamedTuple):
    """`loop` adds to a list in the statement `site`; `made` is the comprehension that it stands
    for, if any. Its statements are those of a block from `start` on, but for the `others`, of which
    `between` are behind it."""

    loop: ast.For
    site: ast.Expr
    made: ast.ListComp | None
    start: int
    others: Statements
    between: Statements


class _Fusion:
    """Rewrites one function, of which `nodes` are all."""

    def __init__(self, f: Lowerer, silence: PurityAnalysis, nodes: Sequence[ast.AST]) -> None:
        self._f = f
        self._py = f.py
        self._silence = silence
        self._mentions: defaultdict[str, list[ast.Name]] = defaultdict(list)
        self._stores = Counter(node.arg for node in nodes if isinstance(node, ast.arg))
        for node in nodes:
            if isinstance(node, ast.Name):
                self._mentions[node.id].append(node)
                self._stores[node.id] += isinstance(node.ctx, ast.Store)

    def block(self, body: Statements) -> Statements:
        out: Statements = []
        for node in body:
            before = self._py.beside(node)
            if isinstance(node, ast.If | ast.For | ast.While):
                head = "iter" if isinstance(node, ast.For) else "test"
                parts = {head: self._expression(getattr(node, head))}
                node = replace(
                    node, **parts, body=self.block(node.body), orelse=self.block(node.orelse)
                )
                if isinstance(node, ast.For) and (found := self._producer(node, out)):
                    out[found.start :] = [*found.others, self._fused(found, node)]
                else:
                    out.append(node)
            elif isinstance(node, ast.Assign | ast.Expr | ast.Return):
                self._add(self._expression(node), out)
            else:
                out.append(node)
            self._py.back(before)
        return out

    # ------------------------------------------------------------ comprehensions that consume

    def _expression(self, node: N) -> N:
        # A lambda stays the same node, by which it is known whether it travels.
        if isinstance(node, ast.Name | ast.Constant | ast.Lambda):
            return node
        made = with_parts(node, self._expression)
        return self._flat(made) if isinstance(made, ast.ListComp) else made  # type: ignore[return-value]

    def _flat(self, consumer: ast.ListComp) -> ast.ListComp:
        for at in reversed(range(len(consumer.generators))):
            loop, *later = consumer.generators[at:]
            items = _list_of(loop.iter)
            if isinstance(items, ast.ListComp) and not contains_walrus(items.elt):
                first, *others = items.generators
                making = [first.target, *first.ifs, *others, items.elt]
                if self._take_turns(
                    first.iter, making, [loop.target, *loop.ifs, *later, consumer.elt]
                ):
                    consumer = self._merged(consumer, at, items)
        return consumer

    def _merged(self, consumer: ast.ListComp, at: int, items: ast.ListComp) -> ast.ListComp:
        """A comprehension in which the loops of `items` stand for one of its own. Python's grammar
        has no walrus where a comprehension takes its items from, so there is none in those of
        `items`."""
        loop, *later = consumer.generators[at:]
        *loops, last = items.generators
        if self._named_alike(loop.target, items.elt, items):
            loops.append(replace(last, ifs=[*last.ifs, *loop.ifs]))
        else:
            loops += [last, replace(loop, iter=self._py.list_([items.elt]))]
        return replace(consumer, generators=[*consumer.generators[:at], *loops, *later])

    def _add(self, statement: ast.Assign | ast.Expr | ast.Return, out: Statements) -> None:
        """Add a statement to a block. It may begin with a comprehension of a list that the block
        has just made."""
        py, consumer = self._py, _first_evaluated(statement.value)
        if not (
            isinstance(consumer, ast.ListComp)
            and isinstance(_list_of(consumer.generators[0].iter), ast.Name)
        ):
            out.append(statement)
            return
        result = ast.Name("", LOAD, **py.place)
        loop = as_loops(py, consumer.generators, [py.change(result, "append", [consumer.elt])])
        found = self._producer(loop, out)
        if found is None:
            out.append(statement)
            return
        out[found.start :] = found.others
        value: ast.expr
        if found.made is not None and not contains_walrus(found.made.elt):
            value = self._merged(consumer, 0, found.made)
        else:
            name = result.id = self._f.temporary("items")
            value = py.name(name)
            out += [py.assign(name, py.list_([])), self._fused(found, loop)]
            self._stores[name], self._mentions[name] = 1, [result] * 3
        out.append(rewritten(statement, lambda node: value if node is consumer else None))

    # ------------------------------------------------------------ loops

    def _producer(self, consumer: ast.For, out: Statements) -> _Producer | None:
        """What makes the items of a loop that stands behind some statements, if the two may become
        one."""
        found = self._maker(_list_of(consumer.iter), out, len(out))
        if found is None or consumer.orelse:
            return None
        loop = found.loop
        making = [loop.target, *loop.body]
        is_simple = found.made is not None and len(found.made.generators) == 1
        if jumps(consumer.body) and not (is_simple and self._is_silent(loop.iter, making)):
            return None
        if jumps(found.between) or not self._silence.holds(found.between):
            return None
        # What has another name by then would have two owners in the loop.
        if self._locals([loop]) & self._locals(found.between):
            return None
        using = [consumer.target, *consumer.body]
        if self._may_disturb(making, using) or self._may_disturb(using, making):
            return None
        return found if self._take_turns(loop.iter, making, using) else None

    def _maker(self, items: ast.expr, out: Statements, end: int) -> _Producer | None:
        """What makes a list that nobody else asks for but the statement at `end`."""
        py = self._py
        if isinstance(items, ast.ListComp):
            site = ast.Expr(py.method(py.name(""), "append", [items.elt]), **py.place)
            return _Producer(as_loops(py, items.generators, [site]), site, items, end, [], [])
        if not (isinstance(items, ast.Name) and self._is_constant(items.id)):
            return None
        near = range(max(end - _NEAR, 0), end)
        pairs = [
            (at, pair[1]) for at in near if (pair := assigned(out[at])) and pair[0] == items.id
        ]
        if not pairs:
            return None
        ((at, value),), count = pairs, len(self._mentions[items.id])
        if count == 2 and (found := self._maker(_list_of(value), out, at)):
            behind = out[at + 1 : end]
            return found._replace(others=found.others + behind, between=found.between + behind)
        if count == 3 and isinstance(value, ast.List) and not value.elts:
            for place, loop in enumerate(out[at + 1 : end], at + 1):
                if isinstance(loop, ast.For) and (added := _addition(loop, items.id)):
                    behind = out[place + 1 : end]
                    return _Producer(loop, added, None, at, out[at + 1 : place] + behind, behind)
        return None

    def _fused(self, producer: _Producer, consumer: ast.For) -> ast.For:
        call: Any = producer.site.value
        (item,) = call.args
        body: Statements
        if call.func.attr == "extend":
            body = [replace(consumer, iter=item)]
        elif self._named_alike(consumer.target, item, producer.loop):
            body = consumer.body
        else:
            body = [ast.Assign([consumer.target], item, **self._py.place), *consumer.body]
        return _with_statements(producer.loop, producer.site, body)

    # ------------------------------------------------------------ what may be done

    def _take_turns(self, source: ast.expr, making: list[ast.AST], using: list[ast.AST]) -> bool:
        """Whether the round of a producer, which goes through `source`, and that of a consumer
        may."""
        if sum(len(walk(node)) for node in making) > _LARGEST:
            return False
        if _changed(making) & self._locals(using) or _changed(using) & self._locals(
            [source, *making]
        ):
            return False
        return self._is_silent(source, making) or self._silence.holds(using)

    def _may_disturb(self, changing: Sequence[ast.AST], reading: Sequence[ast.AST]) -> bool:
        """Whether one round may make new versions of a collection of which the other reads an old
        one, under whatever name: each would have to undo the changes of the other, or copy what
        could have been changed in place."""
        own = _changed(reading)
        types = self._f.module.value_types
        nodes = [node for part in reading for node in walk(part) if isinstance(node, ast.Name)]
        outer = {node.id for node in nodes if self._stores[node.id] and node.id not in own}
        plain = {node.id for node in nodes if (type_ := types.get(node)) and not has_parts(type_)}
        if outer <= plain:
            return False
        calls = [node for part in changing for node in walk(part) if isinstance(node, ast.Call)]
        return any(map(self._silence.may_make_versions, calls))

    def _is_silent(self, source: ast.expr, making: Sequence[ast.AST]) -> bool:
        return self._silence.is_collection(source) and self._silence.holds(making)

    def _locals(self, code: Iterable[ast.AST]) -> set[str]:
        return {name for node in code for name in all_names(node) if self._stores[name]}

    def _is_constant(self, name: str) -> bool:
        """Whether a name is that of a variable which gets its value in one place."""
        return self._stores[name] == 1 and name not in self._f.module.names.used

    def _named_alike(self, target: ast.expr, item: ast.expr, producer: ast.AST) -> bool:
        """Give the variables of a consumer the names that a producer has for the same values, if it
        has such. Of two names that of the program stays. The nodes stay the same: much is known of
        them."""
        pairs = _pairs(target, item)
        if pairs is None:
            return False
        names = [name for pair in pairs for name in pair]
        if len(set(names)) < len(names) or not all(map(self._is_constant, names)):
            return False
        if not stored_names(producer).issuperset(names[1::2]):
            return False
        for new, old in pairs:
            gone, kept = (old, new) if is_made_up(old) else (new, old)
            for node in self._mentions[gone]:
                node.id = kept
            self._mentions[kept] += self._mentions.pop(gone)
        return True


def _list_of(items: ast.expr) -> ast.expr:
    """What has the items of an expression, without the boxes and copies around it."""
    match as_python(items):
        case ast.Call(ast.Attribute(whole, "to_python") as method) if isinstance(method, METHOD):
            return _list_of(whole)
        case other:
            return other if other is items else _list_of(other)


def _first_evaluated(value: ast.expr | None) -> ast.expr | None:
    """The part of an expression before which nothing is computed."""
    match value:
        case ast.Call(ast.Name() | ast.Attribute(ast.Name() | ast.Constant()), [first, *_]):
            return _first_evaluated(first)
        case ast.Call(ast.Attribute(whole)) | ast.NamedExpr(_, whole):
            return _first_evaluated(whole)
    return value


def _addition(loop: ast.For, name: str) -> ast.Expr | None:
    """The statement of a loop that adds to a list."""
    left = list(loop.body)
    for node in left:
        match node:
            case ast.Expr(ast.Call(ast.Attribute(items, "append" | "extend"))) if is_name(
                items, name
            ):
                return node
            case ast.If() | ast.For():
                left += [*node.body, *node.orelse]
    return None


def _with_statements(whole: N, site: ast.stmt, statements: Statements) -> N:
    """A statement in which others stand for one."""
    if not isinstance(whole, ast.If | ast.For):
        return whole
    blocks: dict[str, Statements] = {"body": [], "orelse": []}
    for name, block in blocks.items():
        for node in getattr(whole, name):
            block += statements if node is site else [_with_statements(node, site, statements)]
    return replace(whole, **blocks)


def _pairs(target: ast.expr, item: ast.expr) -> list[tuple[str, str]] | None:
    """The names of a pattern, each with the variable whose value it gets."""
    match target, item:
        case ast.Name(new), ast.Name(old):
            return [(new, old)]
        case ast.Tuple(targets), ast.Tuple(items):
            parts = [*map(_pairs, targets, items)]
            return None if None in parts else [pair for part in parts for pair in part or ()]
    return None


def _changed(code: Iterable[ast.AST]) -> set[str]:
    """The variables that some code gives values, and those whose list or dict it changes."""
    found: set[str] = set()
    for node in (node for part in code for node in walk(part)):
        match node:
            case ast.Name(name, ast.Store()):
                found.add(name)
            case ast.Subscript(whole, _, ast.Store() | ast.Del()) | ast.Attribute(
                whole, _, ast.Store()
            ):
                found |= all_names(whole)
            case ast.Call(ast.Attribute(whole) as method) if _may_change(method):
                found |= all_names(whole)
    return found


def _may_change(method: ast.Attribute) -> bool:
    return (
        isinstance(method, CHANGING)
        or method.attr.startswith("pop")
        or method.attr.endswith("_owned")
    )
