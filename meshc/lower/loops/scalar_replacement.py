"""Structs that a loop makes anew in every round are variables there, one for each field:

    fn run(program, machine) do                     while True:
      let next = %{machine | at: machine.at + 1}        next_at = at + 1
      …                                                 …
      run(program, %{next | stack: rest})               at = next_at
    end                                                 stack = rest

So lists, maps and texts in them have no other owner, and grow in place. The struct itself is made
where the loop is left, if it is asked for.
"""

from __future__ import annotations

import ast
from collections.abc import Mapping, Sequence

from meshc.lower.checks.overflow import checks_as_statements
from meshc.lower.core import Lowerer, Statements
from meshc.lower.dictionaries.references import struct_class
from meshc.lower.loops.parallel_assignment import update
from meshc.lower.pyast.builder import METHOD
from meshc.lower.pyast.names import slot_name
from meshc.lower.pyast.queries import is_stable, loaded_names
from meshc.lower.pyast.rewriting import (
    N,
    all_rewritten,
    assigned,
    exits,
    is_name,
    mentions,
    rewritten,
    stored_names,
)
from meshc.lower.pyast.walking import walk
from meshc.types.environment.declarations import StructInfo
from meshc.types.environment.refs import StructRef
from meshc.types.terms.term import TCon, Type


def structs_of(f: Lowerer, types: Mapping[str, Type | None]) -> dict[str, StructRef]:
    """Those variables that are structs of the program."""
    found: dict[str, StructRef] = {}
    for name, type_ in types.items():
        if isinstance(type_, TCon) and type_.module in f.module.effects.modules:
            for struct in f.module.effects.modules[type_.module].structs:
                if struct.ref.name == type_.name:
                    found[name] = struct.ref
    return found


class _Escapes(Exception):
    """The struct itself is asked for while the loop goes on."""


def with_own_structs(
    f: Lowerer, structs: Mapping[str, StructRef], body: Statements, before: Statements
) -> tuple[Statements, dict[str, ScalarizedStruct]]:
    """The body of a loop, whose end continues it, with variables for the fields of those of its
    variables `structs` that it makes anew; and these by their names. `before` gets what stands
    before the loop."""
    found: dict[str, ScalarizedStruct] = {}
    for name, ref in structs.items():
        apart = ScalarizedStruct(f, name, ref)
        changed = apart.taken_apart(body)
        if changed is not None:
            body = changed
            found[name] = apart
            fields = [f.py.field(f.py.name(name), slot, ref) for slot in apart.variables]
            before.append(f.py.assign_many(list(apart.variables.values()), fields))
            # Nobody else is to have what the struct has.
            before.append(f.py.assign(name, f.py.constant(None)))
    return body, found


class ScalarizedStruct:
    """The struct `name` in variables: those by the slots of the fields."""

    def __init__(self, f: Lowerer, name: str, ref: StructRef) -> None:
        self._f = f
        self._name = name
        self._ref = ref
        self._cls = struct_class(f, ref)
        self.variables: dict[str, str] = {}

    def types(self) -> dict[str, Type | None]:
        """The types of the variables, as far as they are known."""
        assert self._ref.module is not None
        info = self._f.module.effects.modules[self._ref.module].interface.types[self._ref.name]
        assert isinstance(info, StructInfo)
        names = zip(self._ref.fields, self.variables.values(), strict=True)
        return {variable: info.fields[field] for field, variable in names}

    def taken_apart(self, body: Statements) -> Statements | None:
        """The body of a loop with the variables; None if it needs the struct, or does not make it
        anew."""
        if not self._is_made(body):
            return None
        self.variables = {
            slot_name(field): self._f.names.claim(field) for field in self._ref.fields
        }
        try:
            return self._loop(body)
        except _Escapes:
            return None

    def made(self) -> ast.expr:
        """The struct of the variables."""
        py = self._f.py
        return py.call(self._cls, [py.name(name) for name in self.variables.values()])

    def _is_made(self, body: Statements) -> bool:
        return any(
            isinstance(node, ast.Assign)
            and is_name(node.targets[0], self._name)
            and isinstance(node.value, ast.Call)
            and is_name(node.value.func, self._cls)
            for statement in body
            for node in walk(statement)
        )

    def _loop(self, body: Statements) -> Statements:
        """The body, or one of its branches."""
        if exits(body):
            return self._exit(body)
        py = self._f.py
        out: Statements = []
        for statement in body:
            before = py.beside(statement)
            pair = assigned(statement)
            if isinstance(statement, ast.If):
                test = self._read(statement.test)
                out.append(py.if_(test, self._loop(statement.body), self._loop(statement.orelse)))
            elif isinstance(statement, ast.For):
                inner = self._loop(statement.body) or [py.pass_()]
                parts = {"iter": self._read(statement.iter), "body": inner}
                out.append(ast.For(**{**vars(statement), **parts}))
            elif pair is None or pair[0] != self._name:
                out.append(self._read(statement))
            elif not is_name(pair[1], self._name):
                out += self._move(pair[1])
            py.back(before)
        return out

    def _move(self, value: ast.expr) -> Statements:
        """The struct gets a new value."""
        if not (isinstance(value, ast.Call) and is_name(value.func, self._cls)):
            raise _Escapes
        values = [self._read(argument) for argument in value.args]
        return update(self._f, list(self.variables.values()), [None] * len(values), values)

    def _read(self, node: N) -> N:
        """Code that goes on with the loop, and may look at the fields."""
        node = rewritten(node, self._field)
        if mentions(node, self._name):
            raise _Escapes
        return node

    def _field(self, node: ast.AST) -> ast.AST | None:
        if (
            isinstance(node, ast.Attribute)
            and not isinstance(node, METHOD)
            and is_name(node.value, self._name)
        ):
            return ast.Name(self.variables[node.attr], node.ctx, **self._f.py.place)
        return None

    def _exit(self, body: Statements) -> Statements:
        """What leaves the loop, and may ask for the struct."""
        body = all_rewritten(body, self._field)
        if not mentions(body, self._name):
            return body
        py = self._f.py
        before = py.beside(body[0])
        if (
            isinstance(body[0], ast.Return)
            and body[0].value is not None
            and is_name(body[0].value, self._name)
        ):
            body = [py.return_(self.made())]
        else:
            body = [py.assign(self._name, self.made()), *body]
        py.back(before)
        return body


def without_passing_structs(f: Lowerer, body: Statements) -> Statements:
    """The body of a loop without structs of which it only reads the fields."""
    classes = {
        f.module.own.names["struct", struct.ref.name]: [slot_name(n) for n in struct.ref.fields]
        for struct in f.module.typed.structs
    }
    made = [
        (pair[0], pair[1])
        for at, statement in enumerate(body)
        if (pair := assigned(statement)) is not None
        # What is read before it is made comes from the round before.
        and not mentions([*body[:at], pair[1]], pair[0])
        and isinstance(pair[1], ast.Call)
        and isinstance(pair[1].func, ast.Name)
        and pair[1].func.id in classes
    ]
    for name, value in made:
        assert isinstance(value, ast.Call)
        assert isinstance(value.func, ast.Name)
        body = _without(f, name, classes[value.func.id], value.args, body)
    return body


def _late_reads(name: str, loads: Mapping[str, set[str]], body: Statements) -> set[str]:
    """The fields of the struct `name` that are read where a variable that their values load,
    `loads`, may have got a new value."""
    late: set[str] = set()

    def look(node: ast.AST, changed: set[str]) -> None:
        for part in walk(node):
            read = isinstance(part, ast.Attribute) and is_name(part.value, name)
            if read and loads[part.attr] & changed:  # type: ignore[attr-defined]
                late.add(part.attr)  # type: ignore[attr-defined]

    def go(statements: Statements, changed: set[str]) -> None:
        for statement in statements:
            if isinstance(statement, ast.If):
                look(statement.test, changed)
                branches = set(changed), set(changed)
                go(statement.body, branches[0])
                go(statement.orelse, branches[1])
                changed |= branches[0] | branches[1]
                continue
            if isinstance(statement, ast.For | ast.While):
                changed |= stored_names(statement)
            look(statement, changed)
            changed |= stored_names(statement)

    at = next(at for at, s in enumerate(body) if (pair := assigned(s)) and pair[0] == name)
    go(body[at + 1 :], set())
    return late


def _without(
    f: Lowerer, name: str, slots: Sequence[str], values: Sequence[ast.expr], body: Statements
) -> Statements:
    reads = {
        node.attr
        for statement in body
        for node in walk(statement)
        if isinstance(node, ast.Attribute) and is_name(node.value, name)
    }
    parts: dict[str, ast.expr] = {}
    named: Statements = []
    late = _late_reads(name, dict(zip(slots, map(loaded_names, values), strict=True)), body)
    for slot, value in zip(slots, values, strict=True):
        if is_stable(value) and slot not in late:
            parts[slot] = value
        else:
            local = f.names.claim(f"{name.rstrip('_')}_{slot}")
            named += checks_as_statements(f.py, [f.py.assign(local, value)])
            parts[slot] = f.py.name(local)

    def field(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.Attribute) and is_name(node.value, name):
            return parts.get(node.attr)
        return None

    out: Statements = []
    for statement in body:
        pair = assigned(statement)
        if (
            pair is not None
            and pair[0] == name
            and isinstance(pair[1], ast.Call)
            and pair[1].args == values
        ):
            out += named
        else:
            out.append(rewritten(statement, field))
    return body if mentions(out, name) or not reads else out
