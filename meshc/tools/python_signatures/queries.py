"""Records that the compiler and the inspector exchange.

A `place` is an index into the compiler's list of source positions.
"""

import ast
from dataclasses import dataclass, field
from typing import NamedTuple


@dataclass(eq=False)
class MeshType:
    """One occurrence of a type in a declaration.

    Attributes:
        kind: The name of a built-in type, `Unit`, `Tuple`, `Fun`, `struct`, `sum`, `opaque` or "".
        text: The type as diagnostics show it.
        parts: The type arguments, a tuple's items, or a function's parameters and then its result.
        python: The dotted name of the class of an opaque type or a bound struct.
        fields: The fields of a struct. All its occurrences share them, so they can form cycles.
        defaults: The fields that have a default.
    """

    kind: str
    text: str
    place: int
    parts: list[MeshType]
    python: str = ""
    fields: dict[str, MeshType] = field(default_factory=dict)
    defaults: tuple[str, ...] = ()


class Declaration(NamedTuple):
    """A Python expression with the types of its parameters, and of its value if that is used."""

    expression: ast.expr
    place: int
    parameters: dict[str, MeshType]
    result: MeshType | None


class Finding(NamedTuple):
    """A problem of a declaration. `origin` shows the Python definition and its position."""

    place: int
    message: str
    origin: str = ""
    help: str = ""
    is_certain: bool = True


Query = list[Declaration | MeshType] | str
"""The functions and types to check, or the dotted name to generate declarations for."""
