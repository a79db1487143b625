"""Small repairs of an item that does not match, so that little of it is lost.

Where a token is missing, one without text is put in: `x.` gets an empty name, `let n =` a value
that is an error. Where something is too much, the rest of its statement or argument is left out.
Only when neither helps the whole statement is given up (`reparse`).
"""

from __future__ import annotations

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
_ENDS_PIECE = kind_set(", NL ; do DO_TC end else ELIF -> ARROW_NL EOF")


class Repair(NamedTuple):
    """The tokens `start:end` become `filler`."""

    start: int
    end: int
    filler: str


def repairs(kinds: str, expected: Expected, *, first_on_line: bool) -> Iterator[Repair]:
    """What may be done about a failure to match `kinds`, the likeliest first. `first_on_line` tells
    of the token at the failure."""
    at = expected.position
    before = kinds[at - 1] if at else ""
    if kinds[at] == _EQ and before == _ID and (at == 1 or kinds[at - 2] in _BEGINS_STATEMENT):
        # `x = 1` binds a name, whatever the language says of it.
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
    if _ARROW in expected.kinds:
        yield Repair(at, at, _ARROW + _ERROR)
    end = _end_of_piece(kinds, at)
    if end > at and kinds[end] not in _DO:
        yield Repair(at, end, "")


def _end_of_piece(kinds: str, at: int) -> int:
    """Where the argument, statement or header ends that the token at `at` stands in."""
    depth = 0
    while at < len(kinds) - 1:
        kind = kinds[at]
        if kind in _OPENING:
            depth += 1
        elif kind in _CLOSING:
            if depth == 0:
                return at
            depth -= 1
        elif depth == 0 and kind in _ENDS_PIECE:
            return at
        at += 1
    return at
