"""Tree-sitter support: the grammar's token tables and the highlighting query."""

from typing import Final

from meshc.syntax.token_kinds import DEFINITION_KEYWORDS, KEYWORDS, OPERATORS
from meshc.tools.highlighting import token_classes

_STRUCTURE: Final = frozenset(("(", ")", "[", "]", "{", "}", "%{", "@", ":", ".", "=", "->"))
"""The operators that the Tree-sitter grammar's rules match explicitly."""

_SOFT_KEYWORDS: Final = {
    "(parentheses) . (block)": (*token_classes.TESTS, *token_classes.AROUND_TESTS),
    "(block)": token_classes.AROUND_TESTS,
    "(identifier) . (block)": ("child",),
    "(parentheses)": ("deriving",),
    "(type)": ("from", "as", "watch", *token_classes.OWNERSHIP),
    "(identifier)": ("as",),
}
"""The soft keywords, keyed by the query pattern that must follow them."""


def tables() -> dict[str, list[str]]:
    """Return the contents of `words.json`, which `grammar.js` reads."""
    return {
        "keywords": list(KEYWORDS),
        "definitions": sorted(DEFINITION_KEYWORDS),
        "fields": list(token_classes.KEYS),
        "operators": [operator for operator in OPERATORS if operator not in _STRUCTURE],
    }


def highlights() -> str:
    """Return the contents of `highlights.scm`. If several patterns match, the last one wins."""
    quoted = {
        "keyword": (*token_classes.CONTROL, *token_classes.DECLARATIONS),
        "keyword.operator": token_classes.OPERATORS,
        "constant.builtin": token_classes.CONSTANTS,
    }
    lines = [
        "; Generated from the lexer tables by tests.editors.generators.treesitter.",
        "(identifier) @variable",
        "(type) @type",
        *(
            f"((type) @{name} (#any-of? @{name} {' '.join(_quote_words(group))}))"
            for name, group in (
                ("type.builtin", token_classes.TYPES),
                ("constructor", token_classes.VARIANTS),
            )
        ),
        "(function name: (identifier) @function)",
        "(definition name: (identifier) @function)",
        "(member (identifier) @property)",
        "((member (identifier) @function.call) . (parentheses))",
        "(key (identifier) @property)",
        "(annotated annotation: (identifier) @attribute)",
        "(atom) @string.special.symbol",
        "(number) @number",
        "(regex) @string.regexp",
        "(string) @string",
        "(escape) @string.escape",
        "(interpolation) @embedded",
        '(interpolation ["${" "#{" "}"] @punctuation.special)',
        *(f"[{' '.join(_quote_words(group))}] @{name}" for name, group in quoted.items()),
        *(
            f"((identifier) @keyword . {behind} "
            f"(#any-of? @keyword {' '.join(_quote_words(group))}))"
            for behind, group in _SOFT_KEYWORDS.items()
        ),
        '((annotated (identifier) @keyword .) . (type) (#eq? @keyword "watch"))',
        '("receive" . (identifier) @keyword.operator (#eq? @keyword.operator "matching"))',
        '("spawn" . (identifier) @keyword.operator (#eq? @keyword.operator "grouped"))',
        "(comment) @comment",
        "(block_comment) @comment",
    ]
    return "\n".join(lines) + "\n"


def _quote_words(group: tuple[str, ...]) -> list[str]:
    return [f'"{word}"' for word in group]
