"""Loop variables: keeps the parameters of a self tail call in a cheaper form while it loops.

Hand-written recursion often passes a persistent value on in each iteration. If the loop uses the
value only in one of a few ways, the pass replaces it:

    a struct that is rebuilt            one variable for each field (scalar replacement)
    a list that only grows at one end   a Python list of the added items
    a map or set that is updated        a dict (`PersistentDict.open`)
    a list that is consumed by its head a `for` loop

The first three follow one scheme. A prologue converts the parameter, each use and update is
translated, and the value is rebuilt wherever the loop exits with the parameter live. Any other
mention of the parameter leaves the loop unchanged. The pass runs after ownership analysis and
unboxing, on the values that they left persistent, and it works for shared values too.
"""

from __future__ import annotations

import ast
from collections.abc import Mapping

from meshc.lower.constructors import Constructor, constructed_class, constructors
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.loops.parallel_assignment import assign_in_parallel
from meshc.lower.pyast.facts import (
    CONSTRUCTOR,
    Field,
    KeyedOperation,
    KeyIn,
    KeyNotIn,
    Operation,
    Storage,
    TailLoop,
)
from meshc.lower.pyast.liveness import live_before
from meshc.lower.pyast.rewriting import (
    N,
    as_assignment,
    exits,
    is_name,
    mentions,
    replace,
    rewritten,
    split_exit,
    stored_names,
)
from meshc.lower.pyast.walking import walk
from meshc.optimize.dict_updates import dict_update
from meshc.types.environment.refs import StructRef

_CLOSING = {
    "append": "append_all",
    "append_in_place": "append_all_in_place",
    "prepend": "prepend_all",
    "prepend_in_place": "prepend_all_in_place",
}
"""The operations that add one item to a list, and those that add a Python list of such items."""

_TABLES = {"put": "Map", "delete": "Map", "add": "Set", "remove": "Set"}


class _Escapes(Exception):
    """The loop uses the variable in a way that its representation does not support."""


def localize_loop_variables(module: ModuleContext, body: Statements) -> None:
    """Rewrite the tail-call loops of all functions in `body`."""
    classes = constructors(module)
    for top in body:
        if not isinstance(top, ast.FunctionDef):
            continue
        for function in walk(top):
            # A decorated actor has a `terminate` clause, which reads the parameters at any time.
            if isinstance(function, ast.FunctionDef) and not function.decorator_list:
                for at, loop in enumerate(function.body):
                    if isinstance(loop, TailLoop):
                        f = module.reopen_function(top)
                        before = f.py.move_to(loop)
                        function.body[at : at + 1] = _rewrite(f, function, loop, classes)
                        f.py.back(before)
                        break


def _rewrite(
    f: Lowerer, function: ast.FunctionDef, loop: TailLoop, classes: Mapping[str, Constructor]
) -> Statements:
    """Return the statements that replace `loop`."""
    prologue: Statements = []
    stored = stored_names(loop)
    variables = [arg.arg for arg in function.args.args if arg.arg in stored]
    body = loop.body
    # The crash report of an actor shows its parameters, so it must know their representations.
    is_actor = any(first <= loop.lineno <= last for first, last, *_ in f.module.actors)
    forms = f.module.loop_variables if is_actor else []
    for name in variables:
        representation = _choose(f, name, body, classes)
        if representation is None:
            continue
        representation.is_reported = is_actor
        try:
            body = representation.block(body)
        except _Escapes:
            continue
        forms.append((function.name, name, *representation.form()))
        prologue += representation.open()
        variables += representation.new_variables()
    for name in variables:
        try:
            traversal = _Traversal(f, name).loop(body)
        except _Escapes:
            continue
        forms.append((function.name, name, "consumed"))
        return [*prologue, *traversal]
    return [*prologue, replace(loop, body=body)]


def _choose(
    f: Lowerer, name: str, body: Statements, classes: Mapping[str, Constructor]
) -> _Representation | None:
    """Return the representation that the first update of a variable suggests."""
    for statement in split_exit(body)[0]:
        for node in walk(statement):
            match node:
                case ast.Assign([target], ast.Call(callee) as call) if is_name(target, name):
                    if (cls := constructed_class(call, classes)) is not None:
                        is_struct = isinstance(classes[cls].owner, StructRef)
                        return _Fields(f, name, cls, classes[cls]) if is_struct else None
                    match callee:
                        case KeyedOperation(_, operation) if operation in _TABLES:
                            return _Dict(f, name, _TABLES[operation])
                        case Operation(_, operation) if operation in _CLOSING:
                            return _AddedItems(f, name, operation)
                    return None
    return None


class _Representation:
    """An alternative representation of the variable `name` during a loop.

    Subclasses define the conversions. `is_reported` is set if crash reports show the variable.
    """

    is_reported = False

    def __init__(self, f: Lowerer, name: str) -> None:
        self.f = f
        self.py = f.py
        self.name = name

    def open(self) -> Statements:
        """Return the statements that convert the variable before the loop."""
        raise NotImplementedError

    def close(self) -> ast.expr:
        """Return an expression that rebuilds the value. It is evaluated at most once."""
        raise NotImplementedError

    def form(self) -> tuple[str, ...]:
        """Return the description from which `meshrt.observe.crash_context` rebuilds the value."""
        raise NotImplementedError

    def after_close(self) -> Statements:
        """Return the statements that keep a crash report from rebuilding the value twice."""
        return []

    def update(self, value: ast.expr) -> Statements:
        """Translate `name = value`. Raises `_Escapes`."""
        raise NotImplementedError

    def read(self, node: ast.AST) -> ast.expr | None:
        """Translate `node` if it is a supported use of the variable."""
        return None

    def new_variables(self) -> list[str]:
        """Return the new variables that hold Mesh values, which may get representations too."""
        return []

    def block(self, body: Statements) -> Statements:
        """Translate a part of the loop's body. Raises `_Escapes`."""
        staying, leaving = split_exit(body)
        out: Statements = []
        for node in staying:
            before = self.py.move_to(node)
            try:
                out += self._statement(node)
            finally:
                self.py.back(before)
        if self.name in live_before(leaving):
            before = self.py.move_to(leaving[0])
            out.append(self.py.assign(self.name, self.close()))
            out += self.after_close() if self.is_reported else []
            self.py.back(before)
        return [*out, *leaving] or [self.py.pass_()] * bool(body)

    def _statement(self, node: ast.stmt) -> Statements:
        match node:
            case ast.Assign([target], value) if is_name(target, self.name):
                return self.update(value)
            case ast.If() | ast.For() | ast.While():
                head = self.translate_uses(replace(node, body=[], orelse=[]))
                return [replace(head, body=self.block(node.body), orelse=self.block(node.orelse))]
        return [self.translate_uses(node)]

    def translate_uses(self, node: N) -> N:
        """Translate the uses of the variable in `node`. Raises `_Escapes`."""

        def rule(part: ast.AST) -> ast.AST | None:
            if isinstance(part, ast.Name | ast.Lambda | ast.FunctionDef):
                if mentions(part, self.name):
                    raise _Escapes
                return part
            return self.read(part)

        return rewritten(node, rule)


class _Fields(_Representation):
    """A struct as one variable for each field.

    If the struct may have unknown fields, another variable holds the constructor that keeps them.
    """

    def __init__(self, f: Lowerer, name: str, cls: str, constructor: Constructor) -> None:
        super().__init__(f, name)
        self._cls = cls
        self._constructor = constructor
        self._variables = {slot: f.temporary(f"{name}_{slot}") for slot in constructor.labels}
        self._fields = [*self._variables.values()]
        if f.module.effects.decodes_terms:
            self._variables[CONSTRUCTOR] = f.temporary(f"{name}_constructor")

    def open(self) -> Statements:
        struct = self.py.name(self.name)
        return [
            self.py.assign(variable, self.py.field(struct, slot, self._constructor.owner))
            for slot, variable in self._variables.items()
        ]

    def close(self) -> ast.expr:
        constructor = self._variables.get(CONSTRUCTOR, self._cls)
        return self.py.call(constructor, [*map(self.py.name, self._fields)])

    def form(self) -> tuple[str, ...]:
        return "fields", self._cls, *self._fields

    def update(self, value: ast.expr) -> Statements:
        classes = {self._cls: self._constructor}
        if not (isinstance(value, ast.Call) and constructed_class(value, classes)):
            raise _Escapes
        parts = [*value.args, value.func] if CONSTRUCTOR in self._variables else value.args
        values = [*map(self.translate_uses, parts)]
        return assign_in_parallel(self.f, [*self._variables.values()], values)

    def read(self, node: ast.AST) -> ast.expr | None:
        match node:
            case Field(struct, slot, ast.Load()) if is_name(struct, self.name):
                return (
                    replace(struct, id=self._variables[slot]) if slot in self._variables else None
                )
        return None

    def new_variables(self) -> list[str]:
        return self._fields


class _AddedItems(_Representation):
    """A list as its initial value and a Python list of the items that the loop has added."""

    def __init__(self, f: Lowerer, name: str, operation: str) -> None:
        super().__init__(f, name)
        self._operation = operation
        self._added = f.temporary("added")

    def open(self) -> Statements:
        return [self.py.assign(self._added, self.py.list_([]))]

    def close(self) -> ast.expr:
        py = self.py
        return py.operation(py.name(self.name), _CLOSING[self._operation], [py.name(self._added)])

    def form(self) -> tuple[str, ...]:
        return "added", _CLOSING[self._operation].removesuffix("_in_place"), self._added

    def after_close(self) -> Statements:
        return [self.py.assign(self._added, self.py.constant(None))]

    def update(self, value: ast.expr) -> Statements:
        match value:
            case ast.Call(Operation(items, self._operation), [item]) if is_name(items, self.name):
                added = self.py.name(self._added)
                return [self.py.change(added, "append", [self.translate_uses(item)])]
        raise _Escapes


class _Dict(_Representation):
    """A map or set as a dict, or as a `TransientMap` if a copy may cost more than the loop."""

    def __init__(self, f: Lowerer, name: str, kind: str) -> None:
        super().__init__(f, name)
        self._kind = kind

    def open(self) -> Statements:
        return [self.py.assign(self.name, self.py.operation(self.py.name(self.name), "open", []))]

    def close(self) -> ast.expr:
        cls = self.f.runtime(f"meshrt.values.collections.{self._kind.lower()}", self._kind)
        return self.py.operation(self.py.name(cls), "from_transient", [self.py.name(self.name)])

    def form(self) -> tuple[str, ...]:
        return "dict", self._kind

    def update(self, value: ast.expr) -> Statements:
        match value:
            case ast.Call(KeyedOperation(table, operation), args) if (
                operation in _TABLES and is_name(table, self.name)
            ):
                return dict_update(self.f, operation, table, [*map(self.translate_uses, args)])
        raise _Escapes

    def read(self, node: ast.AST) -> ast.expr | None:
        match node:
            case ast.Call(ast.Name("len"), [table]) if is_name(table, self.name):
                return node
            case ast.Call(KeyedOperation(table, "get"), args) if self._is_table(table):
                return self.py.method(
                    self.py.name(self.name), "get", [*map(self.translate_uses, args)]
                )
            case ast.Compare(key, [KeyIn() | KeyNotIn()], [table]) if self._is_table(table):
                dict_variable = self.py.name(self.name)
                return replace(node, left=self.translate_uses(key), comparators=[dict_variable])
        return None

    def _is_table(self, node: ast.expr) -> bool:
        """Return whether `node` is the variable, or `variable.entries or variable`."""
        match node:
            case ast.BoolOp(ast.Or(), [Storage(table, "entries"), _]):
                node = table
        return is_name(node, self.name)


class _Traversal:
    """Turns a loop that consumes the list `name`, one item in each iteration, into a `for` loop."""

    def __init__(self, f: Lowerer, name: str) -> None:
        self._f = f
        self._name = name
        self._item = ""
        self._removed = {name}
        """The variables whose assignments have been deleted."""

    def loop(self, body: Statements) -> Statements:
        """Return the statements that replace the loop around `body`. Raises `_Escapes`."""
        py = self._f.py
        when_empty, otherwise = self._branches(body)
        self._item = self._f.temporary("item")
        inner, tails = self._block(otherwise, frozenset())
        if not exits(when_empty) or (tails is not None and self._name not in tails):
            raise _Escapes
        # The deleted assignments must be the only ones to their variables, and all of them dead.
        live = live_before(inner) | (live_before(when_empty) - {self._name})
        if not self._removed.isdisjoint(set(live).union(*map(stored_names, inner))):
            raise _Escapes
        target = self._item
        match inner:
            case [ast.Assign([ast.Name(variable)], ast.Name(self._item)), *rest] if (
                self._item not in live_before(rest)
            ):
                target, inner = variable, rest
        out = [py.for_(target, py.name(self._name), inner)]
        if self._name in live_before(when_empty):
            empty = py.name(self._f.runtime("meshrt.values", "EMPTY_LIST"))
            out.append(py.assign(self._name, empty))
        return [*out, *when_empty]

    def _branches(self, body: Statements) -> tuple[Statements, Statements]:
        """Return what the loop does if the list is empty, and what it does otherwise."""
        match body:
            case [
                ast.If(
                    ast.Compare(Storage(first, "start"), [op], [Storage(other, "stop")])
                ) as test,
                *rest,
            ] if is_name(first, self._name) and is_name(other, self._name):
                then, orelse = (
                    branch if exits(branch) else [*branch, *rest]
                    for branch in (test.body, test.orelse)
                )
                if isinstance(op, ast.Eq | ast.NotEq):
                    return (then, orelse) if isinstance(op, ast.Eq) else (orelse, then)
        raise _Escapes

    def _block(
        self, body: Statements, tails: frozenset[str]
    ) -> tuple[Statements, frozenset[str] | None]:
        """Translate a part of an iteration.

        `tails` are the variables that hold the tail of the iteration's list before `body`. Return
        the new statements, and those variables after `body`, or None if its end is unreachable."""
        out: Statements = []
        for node in body:
            pair = as_assignment(node)
            if pair is not None and self._is_tail(pair[1], tails):
                self._removed.add(pair[0])
                tails |= {pair[0]}
            elif isinstance(node, ast.If):
                then, then_tails = self._block(node.body, tails)
                orelse, other = self._block(node.orelse, tails)
                before = self._f.py.move_to(node)
                out.append(self._f.py.if_(self._with_item(node.test, tails), then, orelse))
                self._f.py.back(before)
                if then_tails is None and other is None:
                    return out, None
                if (
                    then_tails is not None
                    and other is not None
                    and (then_tails ^ other) & {self._name}
                ):
                    raise _Escapes
                tails = frozenset.intersection(
                    *(
                        branch_tails
                        for branch_tails in (then_tails, other)
                        if branch_tails is not None
                    )
                )
            elif isinstance(node, ast.Continue):
                if self._name not in tails:
                    raise _Escapes
                return [*out, node], None
            else:
                out.append(self._with_item(node, tails))
                if isinstance(node, ast.Return | ast.Raise):
                    return out, None
        return out, tails

    def _is_tail(self, value: ast.expr, tails: frozenset[str]) -> bool:
        match value:
            case ast.Call(Operation(ast.Name(self._name), "tail" | "tail_in_place"), []):
                return self._name not in tails
        return isinstance(value, ast.Name) and value.id in tails

    def _with_item(self, node: N, tails: frozenset[str]) -> N:
        """Replace reads of the list's head with the loop's item."""

        def rule(part: ast.AST) -> ast.AST | None:
            match part:
                case ast.Subscript(
                    Storage(ast.Name(self._name) as items, "items"),
                    Storage(ast.Name(self._name), "start"),
                ) if self._name not in tails:
                    return replace(items, id=self._item)
            return part if isinstance(part, ast.Lambda | ast.FunctionDef) else None

        return rewritten(node, rule)
