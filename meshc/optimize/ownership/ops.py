"""What happens to the values of a function, as far as it bears on who has them.

A *path* is a variable, or a part of it: `("bank", "Bank.accounts", VALUES)` are the values of the
map in a field of `bank`. Values without a name get temporary variables. Where None stands for a
path, the value is not followed: it counts as shared.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

Path = tuple[str, ...]

VALUES = "*"
"""In a path: all values of a map."""

SHELL = ""
"""In a path: whatever a value has that is not followed, such as its class, its keys, its
numbers."""

BUT = "-"
"""In a path, behind `VALUES`: without that of the key which follows."""

Key = tuple[str, ...]
"""The key of a map, by how it is written: variables, perhaps with fields behind them, constants,
and brackets."""


@dataclass(slots=True, eq=False)
class Step:
    """Gives the variable `target`, if there is one, a shared value. `after` are the steps that may
    follow."""

    target: str | None
    after: list[Step] = field(default_factory=list, init=False, repr=False)


@dataclass(slots=True, eq=False)
class Read(Step):
    """Reads a value and keeps nothing of it. `site` looks a key up."""

    path: Path
    site: ast.AST | None = None


@dataclass(slots=True, eq=False)
class Move(Step):
    """Gives a value to the target, or to somebody unknown."""

    path: Path


@dataclass(slots=True, eq=False)
class Construct(Step):
    """A new value, with those of temporaries in it. The object in the variable `donor` is of its
    class."""

    parts: dict[str, str | None]
    site: ast.AST | None = None
    donor: str | None = None


@dataclass(slots=True, eq=False)
class MapGet(Step):
    """Takes the value under a key out of a map; or else that of the temporary `default`."""

    path: Path
    key: Key | None
    default: str | None
    site: ast.AST


@dataclass(slots=True, eq=False)
class Update(Step):
    """Another version of a collection; `parts` are put into it, under `key` if it is a map."""

    path: Path
    key: Key | None
    parts: dict[str, str | None]
    site: ast.AST


@dataclass(slots=True, eq=False)
class Call(Step):
    """Of a function of the module. No two arguments overlap."""

    function: str
    arguments: list[Path | None]


@dataclass(slots=True, eq=False)
class Branch(Step):
    """Goes on with the first step after it if a variable is `Some` or `Ok`, and else with the
    second."""

    variable: str


@dataclass(slots=True, eq=False)
class Return(Step):
    """Ends the function with the value of a temporary; `succeeds` if that is sure to be `Some` or
    `Ok`."""

    value: str | None
    succeeds: bool


class Flow(NamedTuple):
    """A function, which begins with the first of its `steps`. `fixed` are those of its `parameters`
    that are followed and never get another value. `escaping` are the functions of the module that
    it uses otherwise than by a `Call`."""

    parameters: list[str]
    fixed: frozenset[str]
    steps: list[Step]
    escaping: set[str]


def overlap(a: Path, b: Path) -> bool:
    """Whether one of two is the other, or a part of it."""
    return a[: len(b)] == b[: len(a)]


def other_values(table: Path, key: Key | None) -> Path:
    """The values of a map but that under a key."""
    return (*table, VALUES) if key is None else (*table, VALUES, BUT, *key)


def reads(step: Step) -> Iterable[Path]:
    """What a step reads. Temporaries that are taken whole are left out: nothing else reads them."""
    match step:
        case Move():
            return (step.path,)
        case Read():
            return ((*step.path, SHELL),)
        case Branch():
            return ((step.variable, SHELL),)
        case MapGet():
            return (step.path,)
        case Update():
            return ((*step.path, SHELL), other_values(step.path, step.key))
        case Call():
            return filter(None, step.arguments)
    return ()
