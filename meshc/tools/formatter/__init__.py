"""The source formatter.

`format_source` returns the text that `meshc fmt` writes, and `edits` returns the changed lines.
Importing this package registers every layout rule.

document      the document model: text with possible line breaks
printer       renders a document at a given width
comments      attaches comments to tokens
context       `Formatter`, which every rule receives, and the `@rule` registry
spacing       the table of grammar rules that only need spaces between their parts
lists         bracketed lists
chains        line breaks at binary operators and between method calls
expressions   rules for types, patterns, operators and literals
blocks        rules for blocks, closures, calls and control flow
items         rules for definitions and whole files
equivalence   checks that formatting preserves the AST
file          the entry points
"""

from meshc.tools.formatter import blocks, expressions, items
from meshc.tools.formatter.file import Edit, FormatterBug, Style, edits, format_source

__all__ = [
    "Edit",
    "FormatterBug",
    "Style",
    "blocks",
    "edits",
    "expressions",
    "format_source",
    "items",
]
