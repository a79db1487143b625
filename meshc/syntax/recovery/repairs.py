"""Local token repairs, which preserve as much of a broken item as possible.

A missing token is inserted with zero width: `x.` gets an empty name, and `let n =` gets an error
expression. An unexpected token is deleted with the rest of its statement or argument. If neither
repair works, `reparse` discards the whole statement.
"""

from collections.abc import Iterator
from typing import NamedTuple

from meshc.syntax.recovery.expected_tokens import Expected
from meshc.syntax.token_kinds import CODE, kind_set

_ID, _ERROR, _EQ, _DOT, _COLON = (CODE[n] for n in ("ID", "ERROR", "=", ".", ":"))
_ARROW, _LET, _NL = (CODE[n] for n in ("->", "let", "NL"))
_OPENING = kind_set("( [ { %{ IOPEN")
_CLOSING = kind_set(") ] } ICLOSE")
_BEGINS_STATEMENT = kind_set("NL ; do DO_TC else ARROW_NL -> |")
_DO = kind_set("do DO_TC")
# Other languages allow these operators in a pattern, so they do not start the body of an arm.
_MEANT_AS_PATTERN = kind_set(".. <> ++")
_ENDS_FRAGMENT = kind_set(", NL ; do DO_TC end else ELIF -> ARROW_NL EOF")


class Repair(NamedTuple):
    """An edit that replaces the tokens `start:end` with the kinds in `filler`."""

    start: int
    end: int
    filler: str


def repairs(kinds: str, expected: Expected, *, first_on_line: bool) -> Iterator[Repair]:
    """Yield candidate repairs for a parse failure in `kinds`, most likely first.

    `first_on_line` is true if the unexpected token starts its line.
    """
    at = expected.position
    before = kinds[at - 1] if at else ""
    if kinds[at] == _EQ and before == _ID and (at == 1 or kinds[at - 2] in _BEGINS_STATEMENT):
        # Treat `x = 1` as `let x = 1`, so that later uses of `x` resolve.
        yield Repair(at - 1, at - 1, _LET)
    if before == _DOT and first_on_line:
        yield Repair(at, at, _ID + _NL)
    if before == _DOT:
        yield Repair(at, at, _ID)
    if "an expression" in expected.classes or "a pattern" in expected.classes:
        yield Repair(at, at, _ERROR)
    if "a type" in expected.classes:
        yield Repair(at, at, _ID)
    if _EQ in expected.kinds and _LET in kinds[max(0, at - 4) : at]:
        yield Repair(at, at, _EQ + _ERROR)
    if _COLON in expected.kinds and before == _ID:
        yield Repair(at, at, _COLON + _ERROR)
    if _ARROW in expected.kinds and kinds[at] not in _MEANT_AS_PATTERN:
        yield Repair(at, at, _ARROW + _ERROR)
    end = _end_of_fragment(kinds, at)
    if end > at and kinds[end] not in _DO:
        yield Repair(at, end, "")


def _end_of_fragment(kinds: str, at: int) -> int:
    """Return the end index of the argument, statement or header that contains token `at`."""
    depth = 0
    while at < len(kinds) - 1:
        kind = kinds[at]
        if kind in _OPENING:
            depth += 1
        elif kind in _CLOSING:
            if depth == 0:
                return at
            depth -= 1
        elif depth == 0 and kind in _ENDS_FRAGMENT:
            return at
        at += 1
    return at
