"""Trees of top-level items that outlive a change of their file.

What an item means to the parser is told by its tokens and the comment above it, so that an item
whose text is the same has the same tree, at another place perhaps: then the spans in it are moved.
Later passes recognise what has not changed by the identity of its nodes.
"""

from __future__ import annotations

from dataclasses import fields
from typing import TYPE_CHECKING

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.soft_keywords import is_test_file
from meshc.syntax.tokens import Tokens
from meshc.syntax.walk import children

if TYPE_CHECKING:
    from meshc.syntax.layout_cache import KnownLayouts

Key = tuple[str, str]
"""The text of an item from the end of the one before it, and the kinds of its tokens."""


def item_key(text: str, tokens: Tokens, start: int, end: int) -> tuple[str, str]:
    """What tells whether the item of the tokens `start:end` is as it was (`ItemCache`)."""
    before = tokens.ends[start - 1] if start else 0
    return text[before : tokens.ends[end - 1]], tokens.kinds[start:end]


class _Kept:
    """The statements of an item that begins at `start`; `nodes` are all nodes in them."""

    __slots__ = ("nodes", "start", "statements")

    def __init__(self, start: int, statements: tuple[tree.Statement, ...]) -> None:
        self.start = start
        self.statements = statements
        self.nodes: list[tuple[tree.Node, tuple[str, ...]]] | None = None

    def move(self, start: int) -> None:
        """Let the item begin at another offset."""
        by = start - self.start
        if not by:
            return
        if self.nodes is None:
            self.nodes = [(node, _span_names(type(node))) for node in _below(self.statements)]
        make, span_class = tuple.__new__, Span
        for node, names in self.nodes:
            for name in names:
                span = getattr(node, name)
                if span is not None:
                    setattr(node, name, make(span_class, (span[0] + by, span[1] + by)))
            if node.__class__ is tree.Import:
                assert isinstance(node, tree.Import)
                node.names = node.names and tuple(
                    (name, make(span_class, (span[0] + by, span[1] + by)))
                    for name, span in node.names
                )
        self.start = start


class ItemCache:
    """The items of one file as it was parsed last, by what they look like; `scanned` are its
    tokens, `layouts` what was made of them. While it is parsed again items are taken from here and,
    with the new ones, put into the next generation."""

    def __init__(self) -> None:
        self.scanned: Scan | None = None
        self.layouts: KnownLayouts = {}
        self._text: str | None = None
        self._last: dict[Key, list[_Kept]] = {}
        self._next: dict[Key, list[_Kept]] = {}

    def scan(self, source: Source, problems: SyntaxErrors) -> Scan:
        """All tokens of the file, as `meshc.syntax.lexer.scan` gives them. Nobody may change them
        but those of test files."""
        text = source.text
        if self._text is None or self.scanned is None:
            self.scanned = scan(text, problems)
        elif self._text != text:
            # Commands read each text once.
            from meshc.syntax.incremental_lexer import rescan

            self.scanned = rescan(self._text, self.scanned, text, problems)
        is_sound = not problems.found and not is_test_file(source.path)
        self._text = text if is_sound else None
        return self.scanned

    def begin(self) -> None:
        """Parse the file from its beginning."""
        for key, items in self._next.items():
            self._last.setdefault(key, []).extend(items)
        self._next = {}

    def take(self, key: Key, start: int) -> tuple[tree.Statement, ...] | None:
        """The statements of an item that looks like this, moved to `start`."""
        found = self._last.get(key)
        if not found:
            return None
        item = found.pop(0)
        item.move(start)
        self._next.setdefault(key, []).append(item)
        return item.statements

    def put(self, key: Key, start: int, statements: tuple[tree.Statement, ...]) -> None:
        self._next.setdefault(key, []).append(_Kept(start, statements))

    def end(self) -> None:
        """Forget what is no longer in the file."""
        self._last = {}


def _below(statements: tuple[tree.Statement, ...]) -> list[tree.Node]:
    found: list[tree.Node] = []
    stack: list[tree.Node] = list(statements)
    while stack:
        node = stack.pop()
        found.append(node)
        stack.extend(children(node))
    return found


_SPANS: dict[type, tuple[str, ...]] = {}


def _span_names(class_: type) -> tuple[str, ...]:
    names = _SPANS.get(class_)
    if names is None:
        names = _SPANS[class_] = tuple(f.name for f in fields(class_) if "span" in f.name)
    return names
