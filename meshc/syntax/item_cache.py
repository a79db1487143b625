"""Cache of the ASTs of top-level items, for incremental parsing.

An item's AST depends only on its tokens and its doc comment. An unchanged item therefore reuses its
AST, and its spans are shifted if it has moved. Later passes recognize unchanged items by the
identity of their nodes.
"""

from dataclasses import fields
from functools import cache
lazy from collections.abc import Callable

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.soft_keywords import is_test_file
from meshc.syntax.tokens import Tokens
from meshc.syntax.walk import descendants
lazy from meshc.syntax.incremental_lexer import rescan
lazy from meshc.syntax.layout_cache import KnownLayouts

Key = tuple[str, str]
"""An item's source, starting at the end of the previous item, and its token kinds."""


def item_key(text: str, tokens: Tokens, start: int, end: int) -> tuple[str, str]:
    """Return the `ItemCache` key of the item that consists of the tokens `start:end`."""
    before = tokens.ends[start - 1] if start else 0
    return text[before : tokens.ends[end - 1]], tokens.kinds[start:end]


class _CachedItem:
    """A cached item: its statements, its start offset, and a lazily built list of all its nodes."""

    __slots__ = ("nodes", "start", "statements")

    def __init__(self, start: int, statements: tuple[tree.Statement, ...]) -> None:
        self.start = start
        self.statements = statements
        self.nodes: list[tuple[tree.Node, tuple[str, ...]]] | None = None

    def move(self, start: int) -> None:
        """Shift all spans so that the item begins at the offset `start`."""
        by = start - self.start
        if not by:
            return
        if self.nodes is None:
            nodes = (node for statement in self.statements for node in descendants(statement))
            span_names: Callable[[type], tuple[str, ...]] = _span_names
            self.nodes = [(node, span_names(type(node))) for node in nodes]
        make, span_class = tuple.__new__, Span
        for node, names in self.nodes:
            for name in names:
                span = getattr(node, name)
                if span is not None:
                    setattr(node, name, make(span_class, (span[0] + by, span[1] + by)))
            if type(node) is tree.Import:
                node.names = node.names and _shift_names(node.names, by)
            elif type(node) is tree.ViewIndex:
                node.fields = _shift_names(node.fields, by)
        self.start = start


class ItemCache:
    """The items of a file's most recent parse, keyed by their source.

    A new parse takes items from the previous generation and adds them, together with newly parsed
    items, to the next generation. `scanned` caches the file's tokens, and `layouts` the output of
    the layout pass.
    """

    def __init__(self) -> None:
        self.scanned: Scan | None = None
        self.layouts: KnownLayouts = {}
        self._text: str | None = None
        self._last: dict[Key, list[_CachedItem]] = {}
        self._next: dict[Key, list[_CachedItem]] = {}

    def scan(self, source: Source, problems: SyntaxErrors) -> Scan:
        """Return the tokens of the file, like `meshc.syntax.lexer.scan` but incrementally.

        The result is cached, so the caller may modify it only for a test file.
        """
        text = source.text
        if self._text is None or self.scanned is None:
            self.scanned = scan(text, problems)
        elif self._text != text:
            self.scanned = rescan(self._text, self.scanned, text, problems)
        is_reusable = not problems.reported and not is_test_file(source.path)
        self._text = text if is_reusable else None
        return self.scanned

    def begin(self) -> None:
        """Start a new parse of the file."""
        for key, items in self._next.items():
            self._last.setdefault(key, []).extend(items)
        self._next = {}

    def take(self, key: Key, start: int) -> tuple[tree.Statement, ...] | None:
        """Return the cached statements for `key`, shifted to the offset `start`, or None."""
        candidates = self._last.get(key)
        if not candidates:
            return None
        item = candidates.pop(0)
        item.move(start)
        self._next.setdefault(key, []).append(item)
        return item.statements

    def put(self, key: Key, start: int, statements: tuple[tree.Statement, ...]) -> None:
        self._next.setdefault(key, []).append(_CachedItem(start, statements))

    def end(self) -> None:
        """Finish a parse, and evict the items that are no longer in the file."""
        self._last = {}


def _shift_names(names: tuple[tuple[str, Span], ...], by: int) -> tuple[tuple[str, Span], ...]:
    return tuple((name, Span(start + by, end + by)) for name, (start, end) in names)


@cache
def _span_names(class_: type) -> tuple[str, ...]:
    return tuple(f.name for f in fields(class_) if "span" in f.name)
