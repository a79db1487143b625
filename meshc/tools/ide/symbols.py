"""What names mean, as keys that are the same in all files of a project."""

from __future__ import annotations

from typing import NamedTuple

from meshc.source import Span
from meshc.syntax import tree


class Symbol(NamedTuple):
    """Something that has a name.

    `kind` says what it is. `module` is the Mesh name of the module that defines it, empty for what
    the library has. `owner` is the type of a field or variant, the interface of a method, the
    service of a function; `place` tells apart what is local, by where it is bound."""

    kind: str
    module: str
    name: str
    owner: str = ""
    place: int = -1

    @property
    def is_local(self) -> bool:
        """Whether only one function knows it."""
        return self.place >= 0

    @property
    def is_of_library(self) -> bool:
        return not self.module


class Occurrence(NamedTuple):
    """A name in a text. `role` is `definition`, `use` or `import`; `node` what the type of the name
    hangs on, if anything does."""

    span: Span
    symbol: Symbol
    role: str
    node: tree.Node | None = None


TYPES = frozenset({"struct", "sum", "alias", "interface"})
"""Kinds of symbols that annotations name."""
