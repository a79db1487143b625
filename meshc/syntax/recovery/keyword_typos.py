"""Recovery from misspelt keywords and from the keywords of other languages.

This pass runs only on files that do not parse. A statement cannot start with a name followed by
another operand. If such a name resembles a keyword that is valid there, the pass reports it and
treats it as that keyword, so that its block still parses.
"""

from __future__ import annotations

from meshc.diagnostics.other_language_names import keyword_for, misspelt_keyword
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan
from meshc.syntax.token_kinds import (
    CODE,
    CONSTANT_KEYWORDS,
    CONTROL_KEYWORDS,
    DEFINITION_KEYWORDS,
    HEADER_KEYWORDS,
    kind_set,
)

_C = CODE
_ID, _NL, _DO, _EQ, _IN, _PAREN = (_C[n] for n in ("ID", "NL", "do", "=", "in", "("))
_BEFORE_STATEMENT = kind_set("NL ; do -> else end pub")
_OPERANDS = kind_set(*CONSTANT_KEYWORDS, "ID INT FLOAT STR SSTART ATOM not ( [ self fn %{")
_LINE_END = kind_set("NL ;")
_ENDS_OPERAND = kind_set(*CONSTANT_KEYWORDS, "ID INT FLOAT STR SEND ATOM ) ]")
_BEFORE_KEYWORD = _BEFORE_STATEMENT | _ENDS_OPERAND
_HEADERS = kind_set(*HEADER_KEYWORDS, "pub")

# `meshc.syntax.recovery.foreign_syntax` handles these.
_CHAINED_IF = frozenset({"elif", "elsif", "elseif"})
# Soft keywords, which must not be treated as typos.
_CONTEXTUAL = frozenset({"child", "from", "table", "test", "describe", "setup", "teardown"})
# Misspellings that are unlikely to be intended as identifiers.
_ENDS = frozenset({"ned", "edn", "dne", "endd", "eend", "ennd", "End", "END"})
_ELSES = frozenset({"els", "esle", "eles", "elsee", "lese", "Else", "ELSE", "otherwise"})
_DOS = frozenset({"od", "dp", "doo", "ddo", "Do", "DO", "begin"})
_WHENS = frozenset({"whne", "wehn", "hwen", "whn", "wen", "whenn", "When"})


def correct_keywords(text: str, scan: Scan, problems: SyntaxErrors) -> Scan:
    """Return the tokens with misspelt keywords corrected, or `scan` itself if nothing changed."""
    kinds, starts, ends = scan
    result = scan
    before = _NL
    for at, kind in enumerate(kinds):
        last, before = before, kind
        if kind != _ID or last not in _BEFORE_KEYWORD:
            continue
        word = text[starts[at] : ends[at]]
        meant = _meant(kinds, at, word)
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
        result.kinds[at] = _C[keyword]
    return result


def _meant(kinds: list[str], at: int, word: str) -> str | None:
    """Return the keyword that the name at token `at` was probably meant to be, or None."""
    before = kinds[at - 1] if at else _NL
    after = kinds[at + 1] if at + 1 < len(kinds) else _NL
    if word in _CHAINED_IF or word in _CONTEXTUAL:
        return None
    if before not in _BEFORE_STATEMENT:
        return _inside_line(kinds, at, word, before, after)
    if after in _LINE_END:
        return "end" if word in _ENDS else "else" if word in _ELSES else None
    if after == _DO:
        meant = keyword_for(word)
        return "receive" if misspelt_keyword(word, ("receive",)) else _with_value(meant)
    if after not in _OPERANDS:
        return None
    line = kinds[at : _line_end(kinds, at)]
    if after == _ID and line[2:3] == [_EQ]:
        return "let" if misspelt_keyword(word, ("let",)) else None
    if _DO in line[1:]:
        return _block(line, word)
    if after == _ID and line[2:3] == [_PAREN] and _EQ in line:
        return _function(word)
    return None


def _block(line: list[str], word: str) -> str | None:
    """Return the intended keyword of a header that ends in `do`, or None."""
    other = keyword_for(word)
    if line[1] == _ID and line[2:3] == [_PAREN]:
        # `word name(…) do` is the header of an actor or function, or a condition with a call.
        if other == "actor" or misspelt_keyword(word, ("actor",)):
            return "actor"
        return _function(word) or _with_value(other)
    if _IN in line:
        return "for" if other == "for" or misspelt_keyword(word, ("for",)) else None
    if line[1] == _ID and len(line) > 2 and line[2] in (_DO, _C["<"], _C["for"]):
        if other in DEFINITION_KEYWORDS:
            return other
        definition = misspelt_keyword(word, DEFINITION_KEYWORDS)
        if definition is not None:
            return definition
    if line[1] == _PAREN and line[-1] != _DO:
        return None
    return _with_value(other) or misspelt_keyword(word, CONTROL_KEYWORDS)


def _function(word: str) -> str | None:
    if keyword_for(word) == "fn" or word in ("nf", "ffn", "fnn", "fu", "dfe", "ef", "deff"):
        return "fn"
    return None


def _with_value(meant: str | None) -> str | None:
    """Return `meant` if it is a control-flow keyword, otherwise None."""
    return meant if meant is not None and meant.split()[0] in CONTROL_KEYWORDS else None


def _inside_line(kinds: list[str], at: int, word: str, before: str, after: str) -> str | None:
    if word in _DOS and after == _NL and before in _ENDS_OPERAND:
        start = _line_start(kinds, at)
        return "do" if kinds[start] in _HEADERS else None
    if word in _WHENS and before in _ENDS_OPERAND and after in _OPERANDS:
        return "when"
    return None


def _line_start(kinds: list[str], at: int) -> int:
    while at and kinds[at - 1] != _NL:
        at -= 1
    return at


def _line_end(kinds: list[str], at: int) -> int:
    try:
        return kinds.index(_NL, at)
    except ValueError:
        return len(kinds)
