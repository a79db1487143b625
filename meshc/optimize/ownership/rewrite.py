"""Rewriting of updates to uniquely owned values as in-place updates.

    memo.put(n, steps)                          memo.entries[n] = steps
    Node(insert(tree._0, x), tree._1)           tree._0 = insert(tree._0, x)
    sizes.with_item(at, size)                   sizes.with_item_in_place(at, size)

The resulting assignments are hoisted before the enclosing statement. A conditionally evaluated
update must remain an expression, so a table is updated by a method call and a struct is
reallocated.

A struct literal can reuse a dead value too. It must not inherit unknown fields, so unless that
value comes from a literal itself, the code checks for them and then works on a copy.

Native keys are looked up directly in a table's dict, which saves a call. An old version of a table
has no dict, so a table that may be an old version is read as `(memo.entries or memo).get(n, 0)`.

An update keeps the unknown fields of its base, so it reuses only the object of that base. A program
without processes cannot decode a value (`Effects.decodes_terms`), and has no check for such fields.
`tests/properties/test_unknown_fields.py` compares random programs with a model.
"""

import ast
from collections.abc import Mapping, Sequence

from meshc.lower.constructors import Constructor, constructed_class, constructors, updated_struct
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.builder import STORE
from meshc.lower.pyast.facts import Field, KeyedEntry, KeyedOperation, KeyIn, KeyNotIn, Operation
from meshc.lower.pyast.queries import is_stable, loaded_names
from meshc.lower.pyast.rewriting import (
    as_assignment,
    contains,
    is_name,
    mentions,
    occurrences,
    replace,
    stored_names,
    with_parts,
)
from meshc.lower.pyast.walking import walk
from meshc.optimize.linking import Linking
from meshc.optimize.ownership.cfg_builder import flow_of
from meshc.optimize.ownership.dict_updates import dict_update
from meshc.optimize.ownership.known_calls import MERGES, SEQUENCE_CHANGES, TABLE_CHANGES, KnownCalls
from meshc.optimize.ownership.linked_flows import linked_sites
from meshc.optimize.ownership.row_updates import inline_rows, update_rows
from meshc.optimize.ownership.service_state import add_claims, use_claims
from meshc.optimize.ownership.sharing import Sites
from meshc.types.environment.refs import StructRef
from meshrt.values.slots import alias_of


def change_in_place(module: ModuleContext, body: Statements) -> Linking[None]:
    """Run ownership analysis on a module's functions and rewrite their updates in place."""
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    for function in functions.values():
        inline_rows(module, function)
    classes = constructors(module)
    calls = KnownCalls(module, classes, {*functions, *module.linked})
    flows = {name: flow for name, node in functions.items() if (flow := flow_of(node, calls))}
    add_claims(module, classes, functions, flows)
    entries = functions.keys() - module.private_functions() - module.linked.keys()
    for node in body:
        if not (isinstance(node, ast.FunctionDef) and node.name in flows):
            entries |= loaded_names(node)
    sites = yield from linked_sites(module, flows, entries)
    for name, function in functions.items():
        use_claims(module, function, sites.get(name, {}))
        update_rows(module, sites.get(name, {}))
        if sites.get(name) or contains([function], (KeyedOperation, KeyedEntry, KeyIn, KeyNotIn)):
            writer = _Rewriter(module.reopen_function(function), classes, sites.get(name, {}))
            function.body = writer.block(function.body)


def store_through_aliases(body: Statements) -> None:
    """Redirect each assignment to a field to the slot's writable alias.

    This runs after all passes, because they match stores with reads by the slot's name."""
    for node in body:
        if isinstance(node, ast.Assign):
            node.targets = [*map(_writable, node.targets)]
        for block in ("body", "orelse", "finalbody", "handlers"):
            store_through_aliases(getattr(node, block, []))


def _writable(target: ast.expr) -> ast.expr:
    if isinstance(target, ast.Tuple):
        return replace(target, elts=[*map(_writable, target.elts)])
    return replace(target, attr=alias_of(target.attr)) if isinstance(target, Field) else target


class _Rewriter:
    """A rewriter for one function."""

    def __init__(self, f: Lowerer, classes: Mapping[str, Constructor], sites: Sites) -> None:
        self._f = f
        self._classes = classes
        self._sites = sites
        self._copies: dict[str, Field] = {}
        """The variables that hold a copy of a field at the current statement."""

    def block(self, body: Statements) -> Statements:
        py = self._f.py
        out: Statements = []
        outer = self._copies
        for node in body:
            before = py.move_to(node)
            if isinstance(node, ast.For | ast.While):
                self._forget(node)
            if isinstance(node, ast.If | ast.For | ast.While):
                head = "iter" if isinstance(node, ast.For) else "test"
                parts = {head: self._expression(getattr(node, head))}
                inner = self.block(node.body) or [py.pass_()]
                out.append(replace(node, **parts, body=inner, orelse=self.block(node.orelse)))
            elif isinstance(node, ast.Assign):
                value = self._hoisting(node.value, out)
                node = replace(node, targets=[*map(self._expression, node.targets)], value=value)
                pair = as_assignment(node)
                if pair is None or not is_name(value, pair[0]):
                    out.append(node)
            elif isinstance(node, ast.Return) and node.value is not None:
                out.append(py.return_(self._hoisting(node.value, out)))
            else:
                out.append(self._expression(node))
            py.back(before)
            self._forget(node)
            match node:
                case ast.Assign([ast.Name(name)], Field(ast.Name(of)) as field) if of != name:
                    self._copies = self._copies | {name: field}
        self._copies = outer
        return out

    def _forget(self, statement: ast.stmt) -> None:
        stored = stored_names(statement) if self._copies else set()
        self._copies = {
            name: field
            for name, field in self._copies.items()
            if name not in stored and not mentions(field, *stored)
        }

    def _change(self, node: ast.AST) -> str | None:
        """Return the operation's name if `node` calls an operation on a uniquely owned value."""
        match node:
            case ast.Call(Operation(_, name)) if node in self._sites:
                return name
        return None

    # ------------------------------------------------------------ expressions

    def _expression[N: ast.AST](self, node: N) -> N:
        if isinstance(node, ast.Name | ast.Constant):
            return node
        if isinstance(node, ast.Lambda | ast.FunctionDef):
            # Mutate the node, because portable functions are recorded by node identity.
            inner = _Rewriter(self._f, self._classes, {})
            node.body = with_parts(node, inner._expression).body
            return node
        new_node = with_parts(node, self._expression)
        if not isinstance(new_node, ast.Call | ast.Compare | ast.Subscript):
            return new_node
        before = self._f.py.move_to(new_node)
        result = self._direct(new_node, self._change(node), is_owned=node in self._sites)
        self._f.py.back(before)
        return result  # type: ignore[return-value]

    def _direct(self, node: ast.expr, change: str | None, *, is_owned: bool) -> ast.expr:
        py = self._f.py
        match node:
            case ast.Compare(_, [op], [table]) if isinstance(op, KeyIn | KeyNotIn):
                return replace(node, comparators=[self._entries(table, is_owned)])
            case ast.Call(KeyedOperation(table, "get") as get, args):
                # If a call updated the table while its dict is in use here, it would copy the dict.
                if is_owned or (is_stable(args[1]) and not contains(args, _CALLING)):
                    return replace(node, func=replace(get, value=self._entries(table, is_owned)))
            case ast.Subscript(table, key) if isinstance(node, KeyedEntry):
                if is_owned or not contains([key], _CALLING):
                    return py.subscript(self._entries(table, is_owned), key)
            case ast.Call(Operation()) if change in _IN_PLACE:
                return replace(node, func=replace(node.func, attr=_IN_PLACE[change]))
        return node

    def _entries(self, table: ast.expr, is_owned: bool) -> ast.expr:
        entries = self._f.py.storage(table, "entries")
        if is_owned:
            return entries
        return self._f.py.any_of([entries, table]) if is_stable(table) else table

    # ------------------------------------------------------------ hoisting to statements

    def _hoisting(self, node: ast.expr, out: Statements) -> ast.expr:
        """Hoist in-place updates into `out`, and return the remaining expression."""
        before = self._f.py.move_to(node)
        change = self._change(node)
        result: ast.expr
        match node:
            case ast.Tuple(items):
                result = replace(node, elts=self._operands(items, out))
            case ast.Call() if node in self._sites and (
                cls := constructed_class(node, self._classes)
            ):
                result = self._reuse_donor(self._sites[node], cls, node, out)
            case ast.Call(callee, args, []) if isinstance(callee, ast.Name) or updated_struct(node):
                result = replace(node, args=self._operands(args, out))
            case ast.Call(KeyedOperation(table), args) if change in TABLE_CHANGES:
                result = self._f.spill(self._hoisting(table, out), out, "table")
                result, *values = self._operands(args, out, [result])
                if contains(values[:1], _CALLING):
                    # Iterating over the table may replace its dict with a compact one.
                    values[0] = self._f.spill(values[0], out, "key")
                entries = self._f.py.storage(result, "entries")
                out += dict_update(self._f, change, entries, values)
            case _:
                result = self._expression(node)
        self._f.py.back(before)
        return result

    def _operands(
        self,
        nodes: Sequence[ast.expr],
        out: Statements,
        earlier: Sequence[ast.expr] = (),
        donor: str = "",
    ) -> list[ast.expr]:
        """Rewrite operands in order and return them appended to `earlier`.

        Earlier values are spilled if a later operand hoists statements. The fields of `donor` do
        not change during this, so they need no spilling.
        """
        values = list(earlier)
        for node in nodes:
            more: Statements = []
            value = self._hoisting(node, more)
            for at, before in enumerate(values if more else ()):
                if not (isinstance(before, ast.Name | ast.Constant) or _slot(before, donor)):
                    name = self._f.temporary(getattr(before, "attr", "value"))
                    out.append(self._f.py.assign(name, before))
                    values[at] = self._f.py.name(name)
            out += more
            values.append(value)
        return values

    def _reuse_donor(self, donor: str, cls: str, call: ast.Call, out: Statements) -> ast.expr:
        """Reuse the object in `donor` for a new value by overwriting the slots that differ."""
        py = self._f.py
        target = py.name(donor)
        constructor = self._classes[cls]
        values = zip(constructor.labels, self._operands(call.args, out, donor=donor), strict=True)
        is_literal = isinstance(constructor.owner, StructRef) and updated_struct(call) is None
        if is_literal and self._f.module.effects.decodes_terms and call.func not in self._sites:
            out.append(self._drop_unknown_fields(donor, cls))
        changes = [
            (slot, value)
            for slot, value in values
            if _slot(self._copies.get(getattr(value, "id", ""), value), donor) != slot
        ]
        # Store names and constants last, so that other values can still read the old fields.
        changes.sort(key=lambda change: _is_unaffected(change[1], donor))
        while changes and not any(_reads(value, donor, changes[0][0]) for _, value in changes[1:]):
            slot, value = changes.pop(0)
            out.append(
                ast.Assign([py.field(target, slot, constructor.owner, STORE)], value, **py.place)
            )
        if changes:
            slots = [py.field(target, slot, constructor.owner, STORE) for slot, _ in changes]
            together = py.tuple_([value for _, value in changes])
            out.append(ast.Assign([ast.Tuple(slots, STORE, **py.place)], together, **py.place))
        return target

    def _drop_unknown_fields(self, variable: str, cls: str) -> ast.stmt:
        """Return a statement that assigns `variable` a copy of itself without unknown fields."""
        py, constructor = self._f.py, self._classes[cls]
        # The variable may no longer be the object in the field that it was read from.
        self._copies = {name: field for name, field in self._copies.items() if name != variable}
        fields = [
            py.field(py.name(variable), slot, constructor.owner) for slot in constructor.labels
        ]
        is_extended = py.compare(py.call("type", [py.name(variable)]), "is not", py.name(cls))
        return py.if_(is_extended, [py.assign(variable, py.call(cls, fields))], [])


_CALLING = (ast.Call, ast.Compare, ast.ListComp, ast.Subscript, ast.UnaryOp)

_IN_PLACE = {
    **{name: f"{name}_in_place" for name in (*SEQUENCE_CHANGES, "concat", "difference")},
    **dict.fromkeys(MERGES, "merge_in_place"),
    **dict.fromkeys(("add", "put"), "put_in_place"),
    **dict.fromkeys(("delete", "remove"), "delete_in_place"),
}


def _is_unaffected(value: ast.expr, donor: str) -> bool:
    """Return whether a value is a name or constant that updates to `donor` cannot affect."""
    return isinstance(value, ast.Constant | ast.Name) and not is_name(value, donor)


def _slot(value: ast.AST, variable: str) -> str | None:
    """Return the slot name if `value` is a field of `variable`, otherwise None."""
    return value.attr if isinstance(value, Field) and is_name(value.value, variable) else None


def _reads(value: ast.expr, variable: str, slot: str) -> bool:
    """Return whether a value may depend on the field `slot` of `variable`."""
    others = sum(_slot(node, variable) not in (None, slot) for node in walk(value))
    return occurrences(value, [variable]) > others
