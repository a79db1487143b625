"""What is common to lists that a loop changes in place, at the front (`list_as_stack`) or at both
ends (`list_as_deque`): following what its variables have of them.

In a round there are variables for what remains without the first items, and for items. All of them
look at the list as it is, until it changes.
"""

from __future__ import annotations

import ast
from abc import ABC, abstractmethod
from dataclasses import dataclass, field

from meshc.lower.core import Lowerer, Statements
from meshc.lower.loops.parallel_assignment import (
    asked_item,
    asked_of_nothing,
    only_item,
    tail_checks,
)
from meshc.lower.pyast.builder import MATCHED, METHOD
from meshc.lower.pyast.queries import is_unnoticed
from meshc.lower.pyast.rewriting import (
    N,
    all_rewritten,
    as_python,
    assigned,
    contains,
    is_name,
    leaves,
    mentions,
    occurrences,
    parted,
    replace,
    rewritten,
    stored_names,
)
from meshc.lower.pyast.walking import walk

_LATER = (ast.Lambda, ast.FunctionDef, ast.GeneratorExp)
_REPEATED = (*_LATER, ast.ListComp, ast.For, ast.While)
_EMPTY = ("meshrt.values", "EMPTY_LIST")

Step = tuple[str, ast.expr]
"""How a list grows, and by what: `prepend` and `append` an item, `precede` and `extend` it by a
list."""

_STEPS = {
    "prepend": "prepend",
    "append": "append",
    "append_owned": "append",
    "push": "append",
    "concat": "extend",
    "concat_owned": "extend",
}


class UnsupportedUse(Exception):
    """The list is used otherwise."""


@dataclass
class _Known:
    """What is known at some place of a round."""

    rests: dict[str, int] = field(default_factory=dict)
    """Variables for what remains of the list without its first items, and how many those are."""
    items: dict[str, int] = field(default_factory=dict)
    """Variables for items, and where these are, counted from the front."""

    def copy(self) -> _Known:
        return _Known(dict(self.rests), dict(self.items))

    def forget(self, names: set[str]) -> None:
        for name in names:
            self.items.pop(name, None)
            self.rests.pop(name, None)

    def joined(self, other: _Known) -> _Known:
        """What is true after either."""
        return _Known(
            dict(self.rests.items() & other.rests.items()),
            dict(self.items.items() & other.items.items()),
        )


def is_empty_list(f: Lowerer, value: ast.expr) -> bool:
    """Whether a value is `[]`."""
    return is_name(value, f.module.names.imports.get(_EMPTY, ""))


def growth(name: str, body: Statements) -> set[str]:
    """The methods by which a loop makes the list `name` longer and goes on."""
    found: set[str] = set()
    for statement in parted(body)[0]:
        if isinstance(statement, ast.If | ast.For | ast.While):
            found |= growth(name, statement.body) | growth(name, statement.orelse)
        pair = assigned(statement)
        value = pair[1] if pair is not None and pair[0] == name else None
        while isinstance(value, ast.Call) and isinstance(value.func, METHOD):
            if value.func.attr in _STEPS:
                of_other = value.func.attr == "concat" and only_item(value.func.value) is not None
                found.add("prepend" if of_other else value.func.attr)
            value = value.args[0] if only_item(value.func.value) is not None else value.func.value
    return found


class TransientListRewriter(ABC):
    """Rewrites a loop for the list `name`."""

    def __init__(self, f: Lowerer, name: str) -> None:
        self.f = f
        self.name = name
        self._rests: set[str] = set()
        """All variables that have what remains of the list in some place."""

    def loop(self, body: Statements) -> Statements | None:
        """The body of a loop with the list in place; None if it uses it otherwise."""
        self._rests = self._aliases(body)
        try:
            return self._block(body, _Known())[0]
        except UnsupportedUse:
            return None

    @abstractmethod
    def closed(self) -> ast.expr:
        """The Mesh value; the list in place is given up."""

    @abstractmethod
    def item(self, index: int) -> ast.expr:
        """The item at an index, counted from the front."""

    @abstractmethod
    def exchange(self, gone: int, steps: list[Step]) -> Statements:
        """Take the first `gone` items off, and let the list grow."""

    def own(self) -> ast.expr:
        """The list in place."""
        return self.f.py.name(self.name)

    def call(self, method: str, args: list[ast.expr]) -> ast.stmt:
        """A call of a method of the list in place."""
        return self.f.py.change(self.own(), method, args)

    def _aliases(self, body: Statements) -> set[str]:
        pairs = [
            pair
            for statement in body
            for node in walk(statement)
            if isinstance(node, ast.Assign) and (pair := assigned(node)) and pair[0] != self.name
        ]
        found = {self.name}
        while True:
            more = {name for name, value in pairs if _rest_of(value, found) is not None}
            if more <= found:
                return found
            found |= more

    # ------------------------------------------------------------ statements

    def _block(self, body: Statements, known: _Known) -> tuple[Statements, _Known | None]:
        """The statements, and what is known behind them if that is ever reached."""
        py = self.f.py
        out: Statements = []
        going, leaving = parted(body)
        for statement in going:
            before = py.beside(statement)
            pair = assigned(statement)
            if pair is not None:
                out += [
                    self._read(check, known)
                    for check in tail_checks(self.f, statement, self._rests)
                ]
            if isinstance(statement, ast.If):
                test = self._test(statement.test, known)
                then, after = self._block(statement.body, known.copy())
                orelse, otherwise = self._block(statement.orelse, known.copy())
                out.append(py.either(test, then, orelse) if then or orelse else py.expression(test))
                if after is None or otherwise is None:
                    known = after or otherwise or known
                else:
                    known = after.joined(otherwise)
            elif isinstance(statement, ast.For | ast.While) and self._changes(statement):
                out.append(self._inner(statement, known))
                known = _Known()
            elif pair is not None and pair[0] == self.name:
                out += self._change(pair[1], known)
            elif isinstance(statement, ast.Pass):
                pass
            elif pair is not None and (gone := self._rest(pair[1], known)) is not None:
                known.forget({pair[0]})
                known.rests[pair[0]] = gone
            else:
                changed = self._read(statement, known)
                known.forget(stored_names(statement))
                if pair is not None and (index := self._index(pair[1], known)) is not None:
                    known.items[pair[0]] = index
                out.append(changed)
            py.back(before)
        if leaving:
            out += self._exit(leaving, known)
        return out, None if leaves(body) else known

    def _changes(self, statement: ast.stmt) -> bool:
        return self.name in stored_names(statement)

    def _inner(self, loop: ast.For | ast.While, known: _Known) -> ast.stmt:
        """A loop within the loop that changes the list too."""
        if loop.orelse:
            raise UnsupportedUse
        body = self._block(loop.body, _Known())[0] or [self.f.py.pass_()]
        parts: dict[str, object] = {"body": body}
        if isinstance(loop, ast.For):
            parts["iter"] = self._read(loop.iter, known)
        return replace(loop, **parts)

    def _exit(self, body: Statements, known: _Known) -> Statements:
        """What leaves the loop, where the list itself may be asked for."""
        if not mentions(body, *self._rests):
            return body
        try:
            return [self._read(statement, known) for statement in body]
        except UnsupportedUse:
            pass
        py = self.f.py
        before = py.beside(body[0])
        closed = self.closed()
        rests = [name for name in known.rests if mentions(body, name)]
        bound = {name for statement in body for name in stored_names(statement)}
        if mentions(body, *self._rests - bound - {self.name, *rests}):
            raise UnsupportedUse
        if not rests and occurrences(body, [self.name]) == 1 and not contains(body, _REPEATED):
            out = all_rewritten(body, lambda node: closed if is_name(node, self.name) else None)
        else:
            out = [py.assign(self.name, closed)]
            out += [py.assign(name, self.remaining(known.rests[name])) for name in rests]
            out += body
        py.back(before)
        return out

    def remaining(self, gone: int) -> ast.expr:
        """What remains of the Mesh list."""
        return self.f.py.method(self.own(), "drop", [self.f.py.constant(gone)])

    # ------------------------------------------------------------ changes

    def _change(self, value: ast.expr, known: _Known) -> Statements:
        """The list gets a new value."""
        out: Statements = []
        steps: list[Step] = []
        while (gone := self._rest(value, known)) is None:
            if is_empty_list(self.f, value):
                out.append(self.call("clear", []))
                gone = 0
                break
            step, value = self._step(value)
            steps.insert(0, step)
        while gone and steps and steps[0][0] == "prepend":
            if self._index(steps[0][1], known) != gone - 1:
                break
            # What was taken off is put back.
            del steps[0]
            gone -= 1
        steps = [(how, self._read(items, known)) for how, items in steps]
        if out and mentions([items for _, items in steps], self.name):
            raise UnsupportedUse
        known.rests.clear()
        known.items.clear()
        return [*out, *self.exchange(gone, steps)]

    def _step(self, value: ast.expr) -> tuple[Step, ast.expr]:
        """How a value is a longer list, and the list without that."""
        if not (isinstance(value, ast.Call) and isinstance(value.func, METHOD)):
            raise UnsupportedUse
        of, how = value.func.value, _STEPS.get(value.func.attr)
        if how == "extend":
            if mentions(of, *self._rests):
                item = only_item(value.args[0])
                return ("extend", value.args[0]) if item is None else ("append", item), of
            item = only_item(of)
            if not (isinstance(value.args[0], ast.Name) or is_unnoticed(as_python(of))):
                # It is computed before what it is put in front of, and the list grows from the
                # inside out.
                raise UnsupportedUse
            if item is not None:
                return ("prepend", item), value.args[0]
            return ("precede", of), value.args[0]
        if how is None:
            raise UnsupportedUse
        return (how, value.args[0]), of

    # ------------------------------------------------------------ reading

    def _rest(self, value: ast.expr, known: _Known) -> int | None:
        """How many items are missing at the front, if a value is what remains of the list."""
        found = _rest_of(value, {self.name, *known.rests})
        return None if found is None else found[1] + known.rests.get(found[0], 0)

    def _index(self, value: ast.expr, known: _Known) -> int | None:
        """Which item of the list a value is."""
        if isinstance(value, ast.Name):
            return known.items.get(value.id)
        if _calls(value, "front"):
            return self._rest(value.func.value, known)  # type: ignore[attr-defined]
        if not (isinstance(value, ast.Subscript) and _is_part(value.value, "items")):
            return None
        at, more = value.slice, 0
        if isinstance(at, ast.BinOp) and isinstance(at.right, ast.Constant):
            more = int(at.right.value)  # type: ignore[arg-type]
            at = at.left
        gone = self._rest(value.value.value, known)  # type: ignore[attr-defined]
        return None if gone is None or not _is_part(at, "start") else gone + more

    def _read(self, node: N, known: _Known) -> N:
        """Code that looks at the list without changing it."""

        def rule(part: ast.AST) -> ast.AST | None:
            if isinstance(part, _LATER):
                if mentions(part, *self._rests):
                    raise UnsupportedUse
                return part
            asked = asked_item(self.f, part)
            if asked is not None and asked[1] in self._rests:
                return self._asked(part, asked[0], known)  # type: ignore[arg-type]
            if isinstance(part, ast.Name) and part.id in self._rests:
                raise UnsupportedUse
            if isinstance(part, ast.expr) and not isinstance(part, ast.Name):
                index = self._index(part, known)
                if index is not None:
                    return self.item(index)
            return self._length(part, known)

        return rewritten(node, rule)

    def _asked(self, call: ast.Call, which: str, known: _Known) -> ast.expr:
        """The first or last item, where `List.head` or `List.last` asks for it."""
        gone = self._rest(call.args[0], known)
        if gone is None:
            raise UnsupportedUse
        py = self.f.py
        length = py.call("len", [self.own()])
        there = py.compare(length, ">", py.constant(gone)) if gone else self.own()
        item = self.item(gone if which == "head" else -1)
        return py.choose(there, item, asked_of_nothing(self.f, call))

    def _length(self, node: ast.AST, known: _Known) -> ast.expr | None:
        """What code asks that looks at the ends of the list: for its length."""
        py = self.f.py
        if isinstance(node, ast.Call) and is_name(node.func, "len") and node.args:
            gone = self._rest(node.args[0], known)
        elif isinstance(node, ast.BinOp) and isinstance(node.op, ast.Sub):
            gone = self._between(node.right, node.left, known)
        elif isinstance(node, ast.Compare) and len(node.ops) == 1:
            gone = self._between(node.left, node.comparators[0], known)
        else:
            return None
        if gone is None:
            return None
        length = py.call("len", [self.own()])
        if isinstance(node, ast.Compare):
            return ast.Compare(length, node.ops, [py.constant(gone)], **py.place)
        return py.binary(length, "-", py.constant(gone)) if gone else length

    def _between(self, start: ast.expr, stop: ast.expr, known: _Known) -> int | None:
        if not (_is_part(start, "start") and _is_part(stop, "stop")):
            return None
        return self._rest(start.value, known)  # type: ignore[attr-defined]

    def _test(self, test: ast.expr, known: _Known) -> ast.expr:
        """A condition."""
        py = self.f.py
        if isinstance(test, ast.BoolOp):
            values = [self._test(value, known) for value in test.values]
            return type(test)(**{**vars(test), "values": values})
        if isinstance(test, ast.UnaryOp) and isinstance(test.op, ast.Not):
            return py.negated(self._test(test.operand, known))
        if (gone := self._rest(test, known)) is not None:
            return self._is_longer(gone)
        test = self._read(test, known)
        if (
            isinstance(test, ast.Compare)
            and isinstance(test.left, ast.Call)
            and is_name(test.left.func, "len")
            and is_name(test.left.args[0], self.name)
            and isinstance(test.ops[0], ast.Eq | ast.NotEq)
            and ast.unparse(test.comparators[0]) == "0"
        ):
            return self.own() if isinstance(test.ops[0], ast.NotEq) else py.not_(self.own())
        return test

    def _is_longer(self, gone: int) -> ast.expr:
        """Whether something is left without the first `gone` items."""
        py = self.f.py
        if not gone:
            return self.own()
        return py.compare(py.call("len", [self.own()]), ">", py.constant(gone))


def _calls(value: ast.expr, method: str) -> bool:
    return (
        isinstance(value, ast.Call) and isinstance(value.func, METHOD) and value.func.attr == method
    )


def _is_part(node: ast.AST, part: str) -> bool:
    return (
        isinstance(node, ast.Attribute) and node.attr == part and isinstance(node.value, ast.Name)
    )


def _rest_of(value: ast.expr, names: set[str]) -> tuple[str, int] | None:
    """If a value is one of the lists `names`, or what remains of it: that one and how many items
    are missing."""
    count = 0
    if _calls(value, "tail") or _calls(value, "rest"):
        value, count = value.func.value, 1  # type: ignore[attr-defined]
    elif _calls(value, "drop") and isinstance(value.func, MATCHED):  # type: ignore[attr-defined]
        value, count = value.func.value, value.args[0].value  # type: ignore[attr-defined]
    return (value.id, count) if isinstance(value, ast.Name) and value.id in names else None
