"""Local scopes: the names inside of a function, and the function itself."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.environment.declarations import ActorInfo
from meshc.types.terms.term import Scheme, Type


class ExitPoint(NamedTuple):
    """A place where a function ends: the body of a clause or a `return`, the type of its value,
    and the place of that."""

    node: tree.Block | tree.Return
    type: Type
    span: Span


@dataclass(slots=True, eq=False)
class Frame:
    """The function, closure, `init` or handler of a service, or actor whose body is being checked.

    `result` is its result type, `declared` the annotation that says so, if any. `receives`
    tells whether `receive` and `self()` are legal, `knows_self` whether at least `self()` is;
    `message` is then the message type, None where it is untyped (in `main`). Where no result type
    is declared, `early` has each `?` with the type of its operand, and `ends` the ends that say
    what the function gives only when all of its body is known. `level` is the `let` depth outside
    the body. `returned` is the place of the first value that leaves the function. `used` is false
    where nobody uses what the last statement gives: in `main` and in actors.
    """

    kind: Literal["function", "closure", "init", "handler", "actor", "module"]
    result: Type
    declared: tree.TypeExpr | None = None
    receives: bool = False
    knows_self: bool = False
    message: Type | None = None
    actor: ActorInfo | None = None
    type_params: dict[str, Type] = field(default_factory=dict)
    early: list[tuple[tree.Try, Type]] = field(default_factory=list)
    ends: list[ExitPoint] = field(default_factory=list)
    level: int = 0
    returned: Span | None = None
    used: bool = True


class Env:
    """One local scope. `overloads` are the functions defined in it, by name and number of
    parameters; the latest of each name is in `names` too. `later` are functions that follow
    the one whose scope this is (`meshc.types.expressions.local_functions`)."""

    __slots__ = ("frame", "in_loop", "later", "names", "overloads", "parent")

    def __init__(self, parent: Env | None, frame: Frame, in_loop: bool = False) -> None:
        self.parent = parent
        self.frame = frame
        self.in_loop = in_loop
        self.names: dict[str, Scheme | Type] = {}
        self.overloads: dict[str, dict[int, Scheme | Type]] = {}
        self.later: dict[str, dict[int, Scheme | Type]] = {}

    def define(self, name: str, arity: int, type_: Scheme | Type) -> None:
        """Enter a function. It joins others of its name, unless a `let` came in between."""
        others = self.overloads.get(name, {})
        if not any(self.names.get(name) is other for other in others.values()):
            others = self.overloads[name] = {}
        others[arity] = self.names[name] = type_

    def overload(self, name: str, arity: int) -> Scheme | Type | None:
        """The type of the function with that many parameters, if `name` means a function
        defined in a block, and not the latest one of that name."""
        env: Env | None = self
        while env is not None:
            latest = env.names.get(name)
            if latest is not None:
                others = env.overloads.get(name, {})
                found = others.get(arity)
                if found is latest or not any(latest is other for other in others.values()):
                    return None
                return found
            env = env.parent
        return None

    def child(self) -> Env:
        return Env(self, self.frame, self.in_loop)

    def lookup(self, name: str) -> Scheme | Type | None:
        env: Env | None = self
        while env is not None:
            found = env.names.get(name)
            if found is not None:
                return found
            env = env.parent
        return None

    def later_function(self, name: str, arity: int | None) -> tuple[int, Scheme | Type] | None:
        """The parameter count and type of a later function of a name, if need be the first
        one whatever its count."""
        env: Env | None = self
        while env is not None:
            found = env.later.get(name)
            if found is not None:
                count = arity if arity is not None and arity in found else next(iter(found))
                return count, found[count]
            env = env.parent
        return None

    def visible(self) -> Iterator[str]:
        """Every name in scope, innermost first."""
        env: Env | None = self
        while env is not None:
            yield from env.names
            env = env.parent
