"""`List.map`, `filter`, `flat_map` and `reduce`, also of a range, of a closure that is written out,
as the loops that one would write by hand: no call for each element, and an accumulator that nobody
else sees, so that texts and collections grow in place (`meshc.lower.loops.parallel_assignment`,
`transient_maps`).

The closure's parameters become locals of the enclosing function, and its body the loop's. That
is possible where the body cannot leave it early and does not wait.
"""

from __future__ import annotations

import ast
from collections.abc import Sequence
from functools import partial

from meshc.lower.core import Lowerer, Statements
from meshc.lower.inlining.callbacks import InlinedCallback, Scope, again, each, only_value
from meshc.lower.inlining.key_functions import WITH_KEYS, with_keys
from meshc.lower.inlining.map_combinators import merged_with, updated
from meshc.lower.inlining.pipeline_fusion import Source, is_element
from meshc.lower.inlining.pipeline_fusion import source as source_of
from meshc.lower.inlining.search_combinators import (
    CHAINED,
    chained,
    extreme,
    first_found,
    leading,
    search,
)
from meshc.lower.loops.accumulator_coalescing import with_same_variables
from meshc.lower.loops.parallel_assignment import in_place, update
from meshc.lower.loops.pure_constructors import is_only_made, is_struct_literal
from meshc.lower.loops.scalar_replacement import (
    ScalarizedStruct,
    structs_of,
    with_own_structs,
    without_passing_structs,
)
from meshc.lower.loops.transient_lists import own_list
from meshc.lower.loops.transient_maps import own_table, plain_tables
from meshc.lower.pyast.builder import METHOD, Names
from meshc.lower.pyast.option_result import SOME
from meshc.lower.pyast.queries import contains_walrus
from meshc.lower.pyast.rewriting import as_python, assigned, is_name, replace
from meshc.lower.stdlib_inliner import as_iterable, gone_through_whole, opened, python_list
from meshc.syntax import tree
from meshc.types.terms.term import Type

_PARAMETERS = {
    **dict.fromkeys(("List.map", "List.filter", "List.flat_map", "Range.map", "Range.filter"), 1),
    **dict.fromkeys(("map", "filter", "List.count", "List.filter_map", "List.find_index"), 1),
    **dict.fromkeys(("List.partition", "List.find_map", "List.take_while", "List.drop_while"), 1),
    **dict.fromkeys(("List.any", "List.all", "List.find", "Iter.any", "Iter.all", "Iter.find"), 1),
    **dict.fromkeys(("List.reduce", "Iter.reduce", "reduce"), 2),
}

_ITERABLE = ("Iter", "List", "Range")
"""Types that Python's `for` goes through as the functions of `Iter` do."""

_PARTS: dict[str, tuple[str, int | None]] = {
    "Map.keys": ("keys", 0),
    "Map.values": ("values", 1),
    "Map.to_list": ("pairs", None),
}
"""By function: the method of a map, and which part of its entries that gives, if not all."""


def inline_call(
    f: Lowerer, name: str, args: Sequence[tree.Expr | ast.expr], type_: Type | None, out: Statements
) -> ast.expr | None:
    """The value, of that type, of calling the library function `name`; None where it has to be
    called."""
    if name in CHAINED and len(args) == 2:
        return chained(f, name, args, type_, out)
    if name in WITH_KEYS and len(args) == 2:
        return with_keys(f, name, args, type_, partial(_mapped, f, out), out)
    if name == "Map.map_values" and len(args) == 2:
        return _map_values(f, args, out)
    if name in ("List.min", "List.max"):
        return extreme(f, name.removeprefix("List."), args[0], type_, out)
    if (
        name in ("Range.to_list", "List.collect", "Iter.collect")
        and f.type_name(args[0]) == "Range"
    ):
        return f.adopted(f.py.call("list", [as_iterable(f, f.value(args[0], out))]))
    if name in ("List.flatten", "List.unzip") and f.module.inlining:
        return (_flatten if name == "List.flatten" else _unzip)(f, f.value(args[0], out), out)
    if name == "Map.update" and len(args) == 4:
        return updated(f, args, out)
    if name == "Map.merge_with" and len(args) == 3:
        return merged_with(f, args, out)
    if name == "Map.filter" and len(args) == 2:
        return _filter_entries(f, args, out)
    if name in _PARTS and len(args) == 1:
        return _parts_of_map(f, *_PARTS[name], f.values(args, out)[0])
    count = _PARAMETERS.get(name)
    if count is None or len(args) != count + 1:
        return None
    if name.startswith("Iter.") and f.type_name(args[0]) not in _ITERABLE:
        return None
    function = each(f, args[-1], count)
    if function is None:
        return None
    items, *initial = f.values(args[:-1], out)
    if initial:
        return _reduce(f, items, initial[0], function, out)
    match name.rpartition(".")[2]:
        case "filter":
            return _filter(f, items, function, out)
        case "count":
            return f.py.call("len", [as_python(_filter(f, items, function, out))])
        case "partition":
            return _partition(f, items, function, out)
        case "filter_map":
            return _filter_map(f, items, function, out)
        case "find_map":
            return first_found(f, items, function, out)
        case "take_while" | "drop_while" as part:
            return leading(f, part.removesuffix("_while"), items, function, out)
        case "any" | "all" | "find" | "find_index" as question:
            return search(f, question, items, function, type_, out)
    return _map(f, items, function, out, flat=name == "List.flat_map")


def _rounds(
    f: Lowerer,
    items: ast.expr,
    function: InlinedCallback,
    hint: str,
    out: Statements,
    *,
    in_list: bool,
) -> tuple[Source, Scope, str, Statements]:
    """What a loop goes through, the names of an element there, and a variable with the statements
    that give it the value of the function. `in_list`: see `pipeline_fusion.source`."""
    source = source_of(f, items, function.patterns[-1], out, in_list=in_list)
    scope = Scope(f, function, source)
    name = f.temporary(hint)
    body = scope.body(name)
    scope.leave()
    return source, scope, name, body


def _filter_map(
    f: Lowerer, items: ast.expr, function: InlinedCallback, out: Statements
) -> ast.expr:
    py = f.py
    source, scope, found, body = _rounds(f, items, function, "found", out, in_list=False)
    value = only_value(body, found)
    if value is not None and (either := opened(value)):
        test, success, other = either
        if success.payload is None:
            test, success = py.negated(test), other
        assert success.payload is not None
        return _collect(f, scope, source, [], success.payload, out, test)
    last = assigned(body[-1])
    if last is not None and last[0] == found and isinstance(last[1], ast.Name):
        body, found = body[:-1], last[1].id
    there = py.compare(py.name(found), "is not", py.name(f.runtime("meshrt.values", "NONE")))
    return _collect(f, scope, source, body, py.field(py.name(found), "_0", SOME), out, there)


def _map(
    f: Lowerer, items: ast.expr, function: InlinedCallback, out: Statements, *, flat: bool
) -> ast.expr:
    source, scope, item, body = _rounds(f, items, function, "item", out, in_list=True)
    value = only_value(body, item)
    if flat and value is not None:
        value = gone_through_whole(f, value)
    if value is None or (flat and contains_walrus(value)):
        return _collect(f, scope, source, body, f.py.name(item), out, flat=flat)
    if flat:
        value, inner = f.py.name(item), [(item, value)]
    else:
        inner = []
    return f.adopted(source.comprehension(f.py, value, scope.names[-1], (), inner))


def _flatten(f: Lowerer, lists: ast.expr, out: Statements) -> ast.expr:
    py = f.py
    source = source_of(f, lists, tree.PWildcard(tree.Span(0, 0)), out, in_list=False)
    flat = f.temporary("items")
    inner = source.made or source.item or py.name(f.temporary("item"))
    names = inner.id if isinstance(inner, ast.Name) else ""
    extend = py.change(py.name(flat), "extend", [python_list(f, inner)])
    out += [py.assign(flat, py.list_([])), source._replace(made=None).loop(py, names, [extend])]
    return f.adopted(py.name(flat))


def _unzip(f: Lowerer, pairs: ast.expr, out: Statements) -> ast.expr:
    py = f.py
    both, pair = f.saved(python_list(f, pairs), out, "pairs"), f.temporary("pair")
    halves = (py.comprehension(py.component(py.name(pair), at), pair, both, []) for at in (0, 1))
    return py.tuple_([*map(f.adopted, halves)])


def _mapped(f: Lowerer, out: Statements, items: ast.expr, function: InlinedCallback) -> ast.expr:
    """The Python list of what a function makes of the items of another."""
    return as_python(_map(f, f.adopted(items), function, out, flat=False))


def _map_values(
    f: Lowerer, args: Sequence[tree.Expr | ast.expr], out: Statements
) -> ast.expr | None:
    function = each(f, args[1], 1)
    if function is None:
        return None
    table = f.saved(f.value(args[0], out), out, "table")
    values = _mapped(f, out, f.py.method(table, "values", []), function)
    return f.py.method(table, "with_values", [values])


def _filter(f: Lowerer, items: ast.expr, function: InlinedCallback, out: Statements) -> ast.expr:
    source, scope, holds, body = _rounds(f, items, function, "holds", out, in_list=True)
    names = scope.names[-1]
    item = again(f, names)
    condition = only_value(body, holds)
    if condition is None:
        return _collect(f, scope, source, body, item, out, f.py.name(holds))
    return f.adopted(source.comprehension(f.py, item, names, [condition]))


def _partition(f: Lowerer, items: ast.expr, function: InlinedCallback, out: Statements) -> ast.expr:
    py = f.py
    source, scope, holds, body = _rounds(f, items, function, "holds", out, in_list=False)
    test = only_value(body, holds)
    body, test = (body, py.name(holds)) if test is None else ([], test)
    lists = [f.temporary("chosen"), f.temporary("others")]
    item = again(f, scope.names[-1])
    branches = ([py.change(py.name(name), "append", [item])] for name in lists)
    out += [py.assign(name, py.list_([])) for name in lists]
    out.append(source.loop(py, scope.names[-1], [*body, py.if_(test, *branches)]))
    return py.tuple_([f.adopted(py.name(name)) for name in lists])


def _filter_entries(
    f: Lowerer, args: Sequence[tree.Expr | ast.expr], out: Statements
) -> ast.expr | None:
    """`Map.filter`: the map of the pairs for which a function of key and value holds."""
    function = each(f, args[1], 2)
    if function is None:
        return None
    pattern = tree.PTuple(function.patterns[0].span, tuple(function.patterns))
    does = function.does
    if not isinstance(does, tree.Block):
        of_two = does
        does = lambda values: of_two(values[0].elts)  # type: ignore[attr-defined]  # noqa: E731
    (table,) = f.values(args[:1], out)
    pairs = f.py.method(table, "pairs", [])
    chosen = as_python(_filter(f, pairs, InlinedCallback([pattern], does), out))
    return f.py.method(
        f.py.name(f.runtime("meshrt.values.collections.map", "Map")), "of_list", [chosen]
    )


def _parts_of_map(f: Lowerer, method: str, part: int | None, table: ast.expr) -> ast.expr:
    """The keys, values or pairs of a map, which need not be made if it is what `Map.filter`
    gives."""
    chosen = table.args[0] if isinstance(table, ast.Call) and _is_method(table, "of_list") else None
    if isinstance(chosen, ast.ListComp) and isinstance(chosen.elt, ast.Tuple):
        entries = chosen.generators[-1]
        is_alone = len(chosen.generators) == 1
        if (
            is_alone
            and is_element(chosen.elt, entries.target)
            and _is_method(entries.iter, "pairs")
        ):
            item = chosen.elt if part is None else chosen.elt.elts[part]
            return f.adopted(ast.ListComp(item, chosen.generators, **f.py.place))
    return f.adopted(f.py.method(table, method, []))


def _is_method(value: ast.expr, name: str) -> bool:
    """Whether a value is that of a method of the runtime's."""
    return (
        isinstance(value, ast.Call) and isinstance(value.func, METHOD) and value.func.attr == name
    )


def _reduce(
    f: Lowerer, items: ast.expr, initial: ast.expr, function: InlinedCallback, out: Statements
) -> ast.expr:
    if not is_only_made(f, initial):
        items = f.saved(gone_through_whole(f, items), out, "items")
    source = source_of(f, items, function.patterns[-1], out, in_list=False)
    scope = Scope(f, function, source)
    accumulated, names = scope.names
    whole = accumulated if isinstance(accumulated, str) else f.temporary("result")
    plain = _plain_tables(f, function.patterns[0], accumulated)
    body = scope.body(whole)
    scope.leave()
    finished: Statements = []
    if isinstance(accumulated, str):
        body = with_same_variables([whole], body)
        apart, body, starts = _in_fields(f, body, whole, function.patterns[0], initial, out)
        if apart is None:
            _change_in_place(f, body, whole)
        else:
            plain = set(plain_tables(f, apart.types()))
            finished.append(f.py.assign(whole, apart.made()))
    else:
        # Every part of the tuple is a variable by itself. A part that is a tuple too is taken apart
        # anew.
        parts = [name if isinstance(name, str) else f.temporary("part") for name in accumulated]
        inner = [(n, part) for n, part in zip(accumulated, parts, strict=True) if n is not part]
        body = with_same_variables(parts, _in_parts(f, body, whole, parts))
        body = [*(f.py.unpack(names, f.py.name(part)) for names, part in inner), *body]
        accumulated = parts
        if isinstance(initial, ast.Tuple):
            starts = dict(zip(parts, initial.elts, strict=True))
        else:
            starts = {}
            out.append(f.py.unpack(parts, initial))
    for name, start in starts.items():
        dict_body = own_table(f, name, start, body) if name in plain else None
        if dict_body is not None:
            assert isinstance(start, ast.Call)
            body = dict_body
            out.append(f.py.assign(name, f.py.dict_()))
            finished.insert(0, f.py.assign(name, f.py.call(start.func, [f.py.name(name)])))
        elif (lent := own_list(f, name, start, body)) is not None:
            body = lent.body
            out.append(f.py.assign(name, lent.opened))
            finished.insert(0, f.py.assign(name, lent.closed))
        else:
            out.append(f.py.assign(name, start))
    out.append(source.loop(f.py, names, body))
    out += finished
    return again(f, accumulated)


def _in_fields(
    f: Lowerer,
    body: Statements,
    whole: str,
    pattern: tree.Pattern,
    initial: ast.expr,
    out: Statements,
) -> tuple[ScalarizedStruct | None, Statements, dict[str, ast.expr]]:
    """The body of a loop that makes a struct anew in every round, with variables for the fields,
    and what those begin with."""
    unpacked: Statements = []
    structs = structs_of(f, {whole: f.type_of(pattern)})
    changed, found = with_own_structs(f, structs, without_passing_structs(f, body), unpacked)
    if whole not in found:
        return None, body, {whole: initial}
    apart = found[whole]
    if isinstance(initial, ast.Call) and is_struct_literal(f, initial):
        return apart, changed, dict(zip(apart.variables.values(), initial.args, strict=True))
    out += [f.py.assign(whole, initial), *unpacked]
    return apart, changed, {}


def _plain_tables(f: Lowerer, pattern: tree.Pattern, names: Names) -> set[str]:
    """Those names of a pattern that are for maps and sets with plain keys."""
    if isinstance(names, str):
        return {names} if f.is_keyed(pattern) else set()
    assert isinstance(pattern, tree.PTuple)
    pairs = zip(pattern.items, names, strict=True)
    return {name for part, inner in pairs for name in _plain_tables(f, part, inner)}


def _in_parts(f: Lowerer, body: Statements, whole: str, parts: Sequence[str]) -> Statements:
    """The statements with an assignment to each part wherever they assign the whole tuple."""
    out: Statements = []
    for statement in body:
        before = f.py.beside(statement)
        if isinstance(statement, ast.If | ast.For | ast.While):
            changes: dict[str, object] = {
                "body": _in_parts(f, statement.body, whole, parts) or [f.py.pass_()],
                "orelse": _in_parts(f, statement.orelse, whole, parts),
            }
            out.append(replace(statement, **changes))
        elif isinstance(statement, ast.Assign) and is_name(statement.targets[0], whole):
            value = statement.value
            if isinstance(value, ast.Tuple):
                out += update(f, parts, [None] * len(parts), value.elts)
            else:
                out.append(f.py.unpack(list(parts), value))
        else:
            out.append(statement)
        f.py.back(before)
    return out


def _collect(
    f: Lowerer,
    scope: Scope,
    source: Source,
    body: Statements,
    item: ast.expr,
    out: Statements,
    condition: ast.expr | None = None,
    *,
    flat: bool = False,
) -> ast.expr:
    """The list of `item`, appended after each run of `body`, where the condition holds; `flat` if
    it is several."""
    py = f.py
    items = f.temporary("items")
    last = assigned(body[-1]) if body and condition is None else None
    if last is not None and is_name(item, last[0]):
        body, item = body[:-1], last[1]
    method = "extend" if flat else "append"
    append = py.change(py.name(items), method, [gone_through_whole(f, item) if flat else item])
    if condition is not None:
        append = py.if_(condition, [append])
    body = [*body, append]
    out.append(py.assign(items, py.list_([])))
    out.append(source.loop(py, scope.names[-1], body))
    return f.adopted(py.name(items))


def _change_in_place(f: Lowerer, body: Statements, name: str) -> None:
    """Wherever the statements assign `name`: its old value is given up."""
    stack = [body]
    while stack:
        statements = stack.pop()
        for at, statement in enumerate(statements):
            if isinstance(statement, ast.Assign):
                target, value = statement.targets[0], statement.value
                if isinstance(target, ast.Name) and target.id == name:
                    statement.value = in_place(f, name, value)
                    if isinstance(value, ast.Name) and value.id == name:
                        statements[at] = f.py.pass_()
            elif isinstance(statement, ast.If | ast.For | ast.While | ast.Try):
                if _keeps(statement.orelse, name):
                    statement.orelse.clear()
                stack += [statement.body, statement.orelse]


def _keeps(branch: Statements, name: str) -> bool:
    """Whether a branch does nothing but to leave a variable as it is."""
    pair = assigned(branch[0]) if len(branch) == 1 else None
    return pair is not None and pair[0] == name and is_name(pair[1], name)
