"""The intermediate representation of ownership analysis.

A *path* is a variable or a part of a variable. For example, `("bank", "Bank.accounts", VALUES)`
denotes the values of the map in a field of `bank`. Unnamed values are held in temporaries. None in
place of a path means that the value is untracked, and it counts as shared.
"""

import ast
from collections.abc import Iterable
from dataclasses import field
from typing import NamedTuple

from meshc.records import dataclass

Path = tuple[str, ...]

VALUES = "*"
"""The path label for all values of a map."""

SHELL = ""
"""The path label for the untracked parts of a value, such as its class, keys and scalars."""

UNKNOWN_FIELDS = "#"
"""The path label for the unknown fields of a struct. It counts as shared if there may be any."""

EXCEPT = "-"
"""The path label, after `VALUES`, that excludes the value for the key that follows."""

CLAIMED = "~"
"""The start of a path label that marks a part of a process's state, which may have aliases.

The label of a table continues with the name of its `Claim`.
"""

Key = tuple[str, ...]
"""The syntactic form of a map key, as tokens: variables, field accesses, constants,
operators and parentheses.
"""


@dataclass(slots=True, eq=False)
class Step:
    """An instruction that sets `target`, if any, to a shared value. `after` has its successors."""

    target: str | None
    after: list[Step] = field(default_factory=list, init=False, repr=False)


@dataclass(slots=True, eq=False)
class Read(Step):
    """An instruction that borrows a value without retaining it. `site` is a key lookup, if any."""

    path: Path
    site: ast.AST | None = None


@dataclass(slots=True, eq=False)
class Move(Step):
    """An instruction that moves a value to the target, or to unknown code if the target is None."""

    path: Path


@dataclass(slots=True, eq=False)
class Construct(Step):
    """An instruction that builds a new value from temporaries.

    `donor` is a variable that holds an object of the same class, which may be reused.
    """

    parts: dict[str, str | None]
    site: ast.Call | None = None
    donor: str | None = None


@dataclass(slots=True, eq=False)
class MapGet(Step):
    """An instruction that looks up a key in a map, falling back to the temporary `default`."""

    path: Path
    key: Key | None
    default: str | None
    site: ast.AST


@dataclass(slots=True, eq=False)
class Update(Step):
    """An instruction that creates a new version of a collection.

    `parts` are inserted into it, under `key` if it is a map. `is_keyed` is true if it changes one
    native key of a table.
    """

    path: Path
    key: Key | None
    parts: dict[str, str | None]
    site: ast.AST
    is_keyed: bool = False


@dataclass(slots=True, eq=False)
class Claim(Step):
    """An instruction that claims a table of a process's state. `site` is its expression."""

    site: ast.AST


@dataclass(slots=True, eq=False)
class MayFail(Step):
    """A point at which the function may panic. Only programs with processes have these."""


@dataclass(slots=True, eq=False)
class NextTurn(Step):
    """The tail call of an actor to itself. A later crash report shows the new arguments."""


@dataclass(slots=True, eq=False)
class Call(Step):
    """A call to a function of the same module. Its arguments never overlap."""

    function: str
    arguments: list[Path | None]


@dataclass(slots=True, eq=False)
class Branch(Step):
    """A branch to the first successor for `Some` or `Ok`, and otherwise to the second."""

    variable: str


@dataclass(slots=True, eq=False)
class Return(Step):
    """A return of a temporary. `succeeds` is true if the value is certain to be `Some` or `Ok`."""

    value: str | None
    succeeds: bool


class Flow(NamedTuple):
    """The control-flow graph of a function.

    Attributes:
        fixed: The tracked parameters that are never reassigned.
        steps: All instructions. The first is the entry.
        escaping: The functions of the module that it uses other than through a `Call`.
    """

    parameters: list[str]
    fixed: frozenset[str]
    steps: list[Step]
    escaping: set[str]


def overlap(a: Path, b: Path) -> bool:
    """Return whether one path is a prefix of the other."""
    return a[: len(b)] == b[: len(a)]


def other_values(table: Path, key: Key | None) -> Path:
    """Return the path for all values of a map except the value for `key`."""
    return (*table, VALUES) if key is None else (*table, VALUES, EXCEPT, *key)


def reads(step: Step) -> Iterable[Path]:
    """Return the paths that a step reads, omitting the single-use temporaries it consumes."""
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
