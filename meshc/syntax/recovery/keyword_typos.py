"""Recovery from misspelt keywords and from the keywords of other languages.

This pass runs only on files that do not parse. A statement cannot start with a name followed by
another operand. If such a name starts the header of a block or function, and resembles a keyword
that is valid there, the pass reports it and treats it as that keyword, so that the block still
parses.
"""

from meshc.diagnostics.other_language_names import keyword_for, misspelt_keyword
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan
from meshc.syntax.token_kinds import (
    CODE,
    CONSTANT_KEYWORDS,
    CONTROL_KEYWORDS,
    HEADER_KEYWORDS,
    kind_set,
)

_ID, _NL, _DO, _EQ, _PAREN = (CODE[name] for name in ("ID", "NL", "do", "=", "("))
_BEFORE_STATEMENT = kind_set("NL ; do -> else end pub")
_OPERANDS = kind_set(*CONSTANT_KEYWORDS, "ID INT FLOAT STR SSTART ATOM not ( [ self fn %{")

# `meshc.syntax.recovery.foreign_syntax` handles these.
_CHAINED_IF = frozenset({"elif", "elsif", "elseif"})
# Soft keywords, which must not be treated as typos.
_CONTEXTUAL = frozenset(
    {"child", "from", "table", "test", "describe", "setup", "teardown", "watch"}
)


def correct_keywords(text: str, scan: Scan, problems: SyntaxErrors) -> Scan:
    """Return the tokens with misspelt keywords corrected, or `scan` itself if nothing changed."""
    kinds, starts, ends = scan
    result = scan
    before = _NL
    for at, kind in enumerate(kinds):
        last, before = before, kind
        if kind != _ID or last not in _BEFORE_STATEMENT:
            continue
        word = text[starts[at] : ends[at]]
        meant = _meant(word, kinds[at + 1 : _line_end(kinds, at)])
        if meant is None:
            continue
        if result is scan:
            result = Scan(list(kinds), starts, ends)
        keyword, *more = meant.split()
        problems.report(
            f"expected `{keyword}`, found `{word}`",
            starts[at],
            ends[at],
            label="not a keyword",
            help=f"write `{meant} …`" if more else f"did you mean `{keyword}`?",
        )
        result.kinds[at] = CODE[keyword]
    return result


def _meant(word: str, rest: list[str]) -> str | None:
    """Return the keywords that a name was probably meant to be, given the rest of its line."""
    keywords = _possible_keywords(rest)
    if not keywords or word in _CHAINED_IF or word in _CONTEXTUAL:
        return None
    meant = keyword_for(word) or misspelt_keyword(word, keywords)
    return meant if meant is not None and meant.split()[0] in keywords else None


def _possible_keywords(rest: list[str]) -> tuple[str, ...]:
    """Return the keywords that can start a header whose other tokens have the kinds in `rest`."""
    if _DO not in rest:
        return ("fn",) if rest[:2] == [_ID, _PAREN] and _EQ in rest else ()
    if rest[0] == _DO:
        # `loop do` stands for `while true do`.
        return ("receive", "while")
    if rest[0] == _ID:
        return HEADER_KEYWORDS
    has_closure_parameters = rest[0] == _PAREN and rest[-1] != _DO
    return CONTROL_KEYWORDS if rest[0] in _OPERANDS and not has_closure_parameters else ()


def _line_end(kinds: list[str], at: int) -> int:
    try:
        return kinds.index(_NL, at)
    except ValueError:
        return len(kinds)
