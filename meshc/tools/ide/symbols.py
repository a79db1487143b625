"""Symbols, which identify definitions across all files of a project, and their occurrences."""

from typing import NamedTuple

from meshc.source import Span
from meshc.syntax import tree


class Symbol(NamedTuple):
    """The identity of a named definition.

    Attributes:
        kind: The kind of definition, such as `function` or `field`.
        module: The Mesh name of the defining module, or "" for the standard library.
        owner: The type of a field or variant, the interface of a method, or the service of a client
            function.
        place: The offset of a local name's binding, or -1 for a name that is not local.
    """

    kind: str
    module: str
    name: str
    owner: str = ""
    place: int = -1

    @property
    def is_local(self) -> bool:
        """Whether the symbol is local to a function."""
        return self.place >= 0

    @property
    def is_of_library(self) -> bool:
        return not self.module


class Occurrence(NamedTuple):
    """An occurrence of a symbol in source code.

    Attributes:
        role: `definition`, `implementation`, `use`, `pattern`, `import`, or `shorthand` for the
            field of `Point { x }`, whose variable is another occurrence with the same span.
        node: The AST node that carries the name's type, if any.
    """

    span: Span
    symbol: Symbol
    role: str
    node: tree.Node | None = None


TYPES = frozenset({"struct", "sum", "alias", "interface"})
"""The symbol kinds that can appear in type annotations."""
