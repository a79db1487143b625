"""The compiler front end: lexer, layout pass, grammar, parser and AST builder.

`parse` is the entry point. It imports the parser on its first call, so the AST classes can be used
without loading the parser.
"""

lazy from meshc.diagnostics.diagnostic import Diagnostic
lazy from meshc.source import Source
lazy from meshc.syntax.item_cache import ItemCache
lazy from meshc.syntax.parser import parse_source
lazy from meshc.syntax.tree import Module

__all__ = ["parse"]


def parse(source: Source, item_cache: ItemCache | None = None) -> tuple[Module, list[Diagnostic]]:
    """Parse a file, and return its AST and its syntax errors (P0001), sorted by position.

    An AST is returned even if there are errors. It then omits the broken items or contains
    `ErrorExpr` nodes. If `item_cache` is the cache from an earlier parse of the same file,
    unchanged items reuse their AST nodes.
    """
    return parse_source(source, item_cache)
