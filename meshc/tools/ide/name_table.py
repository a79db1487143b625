"""The table of all names of a module: where each stands, and what it means.

Definitions, references, renaming, highlighting, tokens and unused names all read this table.
"""

from __future__ import annotations

from bisect import bisect_right
from dataclasses import dataclass

from meshc.source import Span
from meshc.syntax import tree
from meshc.tools.ide.symbols import Occurrence, Symbol
from meshc.tools.ide.token_index import TokenIndex

Scope = dict[str, Symbol]

DEFINITION, USE, IMPORT = "definition", "use", "import"


@dataclass(frozen=True, slots=True)
class Names:
    """`occurrences` are all names of a module, in the order of the text; `scopes` the local names
    that are known in a part of it, the outer ones first; `words` the tokens; `closures` the
    patterns that are parameters of closures."""

    occurrences: list[Occurrence]
    scopes: list[tuple[Span, Scope]]
    words: TokenIndex
    closures: set[tree.Node]

    def at(self, offset: int) -> Occurrence | None:
        """The name at an offset, or right before it."""
        last = bisect_right(self.occurrences, offset, key=lambda name: name.span.start)
        for name in reversed(self.occurrences[max(0, last - 2) : last]):
            if name.span.start <= offset <= name.span.end:
                return name
        return None

    def local(self, offset: int) -> dict[str, Symbol]:
        """The local names that are known at an offset."""
        found: dict[str, Symbol] = {}
        for span, scope in self.scopes:
            if span.start <= offset <= span.end:
                for name, symbol in scope.items():
                    if name[0] in "<|":
                        continue
                    if symbol.place < offset or symbol.kind == "function":
                        found[name] = symbol
                    elif (earlier := self._bound_before(name, span.start, offset)) is not None:
                        found[name] = earlier
        return found

    def _bound_before(self, name: str, begin: int, offset: int) -> Symbol | None:
        """The last symbol of a name that is bound more than once, between two offsets."""
        for other in reversed(self.occurrences):
            symbol = other.symbol
            if symbol.name != name or other.role != DEFINITION or not symbol.is_local:
                continue
            place = other.span.start
            if begin <= place < offset and not any(
                span.start <= place <= span.end < offset for span, _ in self.scopes
            ):
                return symbol
        return None
