"""Source text to syntax tree.

The tokens of a file are cut into items by the layout pass. Each item is matched by the
lean grammar and turned into tree nodes at once, so that the packrat cache never holds more
than one item and an error stays inside its item. When anything is wrong, `recover` reads
the file again with more care; a file without errors never pays for it.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any, NamedTuple

from parsimonious.nodes import Node

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.source import Source
from meshc.syntax import grammar
from meshc.syntax.builder import TreeBuilder, build_statements
from meshc.syntax.doc_comments import module_doc
from meshc.syntax.error_collector import SyntaxErrors, unread
from meshc.syntax.item_cache import ItemCache, item_key
from meshc.syntax.layout import TooDeep, layout
from meshc.syntax.lexer import scan
from meshc.syntax.nesting_limit import TREE_LIMIT, recursion_limit
from meshc.syntax.soft_keywords import mark_test_words
from meshc.syntax.tokens import Recovery, Tokens
from meshc.syntax.tree import Module, Span


class ConcreteTree(NamedTuple):
    """A file without syntax errors: its tree, and how that is written, which the tree drops: the
    tokens, and a `chunk` of the grammar for each of the tokens' items."""

    module: Module
    tokens: Tokens
    chunks: list[Node]


@recursion_limit(TREE_LIMIT)
def parse_concrete(source: Source) -> ConcreteTree | None:
    """The tree of a file and how it is written, or None when the file has syntax errors."""
    problems = SyntaxErrors(source)
    chunks: list[Node] = []
    try:
        tokens, _ = _laid_out(source, problems)
        parsed = _parse_valid(source, tokens, problems, chunks)
    except (TooDeep, RecursionError):
        return None
    return None if parsed is None or problems.found else ConcreteTree(*parsed, chunks)


@recursion_limit(TREE_LIMIT)
def parse_source(source: Source, kept: ItemCache | None = None) -> tuple[Module, list[Diagnostic]]:
    """The tree of one file and its syntax errors, sorted by position.

    There is always a tree; where an error was found it lacks an item or has an ErrorExpr. With
    `kept`, which the same file was parsed with before, items that are as they were keep their
    trees.
    """
    problems = SyntaxErrors(source)
    try:
        tokens, structure = _laid_out(source, problems, kept)
        parsed = _parse_valid(source, tokens, problems, kept=kept)
        if parsed is None or problems.found:
            from meshc.syntax.recovery.reparse import parse_broken

            return parse_broken(source, structure, kept)
    except TooDeep:
        return unread(source), problems.in_order()
    except RecursionError:
        problems.report("this file is nested too deeply", 0, min(1, len(source.text)))
        return unread(source), problems.in_order()
    return parsed[0], []


def _laid_out(
    source: Source, problems: SyntaxErrors, kept: ItemCache | None = None
) -> tuple[Tokens, Recovery]:
    """The tokens of a file, and what is wrong with its structure."""
    scanned = scan(source.text, problems) if kept is None else kept.scan(source, problems)
    mark_test_words(source, scanned)
    known = kept.layouts if kept is not None else None
    return layout(source.text, scanned, problems, known=known)


def _parse_valid(
    source: Source,
    tokens: Tokens,
    problems: SyntaxErrors,
    chunks: list[Node] | None = None,
    kept: ItemCache | None = None,
) -> tuple[Module, Tokens] | None:
    """The tree and `tokens` of a file without syntax errors; None or problems when it has some.
    The grammar's nodes go to `chunks`; they take too much memory to be kept for nothing."""
    text = source.text
    if problems.found:
        return None
    builder = TreeBuilder(text, tokens.kinds, tokens.starts, tokens.ends, problems)
    chunk = grammar.lean_rules()["chunk"].match_core
    statements: list[Any] = []
    if kept is not None:
        kept.begin()
    for start, end in tokens.items:
        if kept is not None:
            key = item_key(text, tokens, start, end)
            same = kept.take(key, tokens.starts[start])
            if same is not None:
                statements += same
                continue
        node = chunk(tokens.kinds, start, defaultdict(dict), None)
        if node is None or node.end != end:
            return None
        found = build_statements(builder, start, node.children).statements
        statements += found
        if kept is not None and not problems.found:
            kept.put(key, tokens.starts[start], found)
        if chunks is not None:
            chunks.append(node)
    if kept is not None:
        kept.end()
    return _module(source, tokens, statements), tokens


def _module(source: Source, tokens: Tokens, statements: list[Any]) -> Module:
    text = source.text
    first = next((at for kind, at in zip(tokens.kinds, tokens.starts, strict=True) if kind), 0)
    doc = module_doc(text[:first]) if "##!" in text[:first] else None
    return Module(Span(0, len(text)), tuple(statements), doc)
