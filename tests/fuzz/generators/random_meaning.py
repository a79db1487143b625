"""Building blocks of random programs: Mesh source paired with a Python model.

Every expression is generated both as Mesh source and as a Python function that evaluates it naively
according to the language's semantics.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random
from typing import Any

Scope = dict[str, Any]


class EarlyReturn(Exception):
    """An early return from a function or closure, by `return` or `?`."""

    def __init__(self, value: object) -> None:
        self.value = value


class Break(Exception):
    """A `break` from the enclosing loop."""


class Continue(Exception):
    """A `continue` in the enclosing loop."""


@dataclass
class Expr:
    """An expression: `text` is its Mesh source, and `run` evaluates it in a scope."""

    text: str
    run: Callable[[Scope], Any]


@dataclass
class Names:
    """The variables in scope, by type: `Int`, `List`, `Option` or `Closure` (takes one Int)."""

    by_type: dict[str, list[str]] = field(default_factory=dict)
    in_loop: bool = False
    result: str | None = None

    def child(self, **changes: Any) -> Names:
        copy = Names({k: list(v) for k, v in self.by_type.items()}, self.in_loop, self.result)
        for name, value in changes.items():
            setattr(copy, name, value)
        return copy

    def add(self, name: str, type_: str) -> None:
        for names in self.by_type.values():
            if name in names:
                names.remove(name)
        self.by_type.setdefault(type_, []).append(name)


def wrap(number: int) -> int:
    return (number + 2**63) % 2**64 - 2**63


def truncated(a: int, b: int) -> tuple[int, int]:
    quotient = abs(a) // abs(b)
    quotient = quotient if (a < 0) == (b < 0) else -quotient
    return wrap(quotient), wrap(a - quotient * b)


def show(value: Any) -> str:
    if value is None:
        return "()"
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, list):
        return "[" + ", ".join(map(show, value)) + "]"
    if isinstance(value, tuple):
        if value and value[0] in ("Some", "None"):
            return f"Some({show(value[1])})" if value[0] == "Some" else "None"
        return "(" + ", ".join(map(show, value)) + ")"
    return str(value)


class Parts:
    """Base class of the expression generators.

    Attributes:
        log: The lines that the program is expected to print.
        functions: The name, result type and Python model of each generated function.
    """

    def __init__(self, seed: int) -> None:
        self.random = Random(seed)
        self.log: list[str] = []
        self.tag = 0
        self.fresh = 0
        self.functions: list[tuple[str, str, Callable[[int, int], Any]]] = []
        self.texts: list[str] = []
        self.more_kinds: tuple[str, ...] = ()

    def say(self, tag: int, value: Any) -> Any:
        self.log.append(f"<{tag}>")
        return value

    def expression(self, names: Names, type_: str, depth: int) -> Expr:
        """Generate an expression of a type, either a variable or by the method for that type."""
        known = names.by_type.get(type_)
        if known and self.random.random() < (0.7 if depth <= 0 else 0.2):
            name = self.random.choice(known)
            return Expr(name, lambda scope: scope[name])
        rule: Callable[[Names, int], Expr] = getattr(self, f"_{type_.lower()}")
        return rule(names, depth)

    def block(self, names: Names, type_: str, depth: int) -> Expr:
        """Generate statements followed by a result expression, one per line."""
        raise NotImplementedError
