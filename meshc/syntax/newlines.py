"""What line ends mean: whether a statement goes on behind one, or the next item of the file
begins."""

from __future__ import annotations

from typing import TYPE_CHECKING

from meshc.syntax.delimiter_stack import (
    CLOSERS,
    HEADER,
    IN_TYPE,
    OPERATOR_NAMES,
    DelimiterStack,
    Place,
    Recovery,
    Tokens,
)
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan
from meshc.syntax.token_kinds import CODE, kind_set

if TYPE_CHECKING:
    from meshc.syntax.layout_cache import Reuse

_C = CODE
_NL, _EOF, _DO, _END, _ID = (_C[n] for n in ("NL", "EOF", "do", "end", "ID"))
_LP, _GT, _LT, _DERIVING = (_C[n] for n in ("(", ">", "<", "DERIVING"))
_DOT, _INT, _STAR, _BEFORE_IMPORT_STAR = _C["."], _C["INT"], _C["*"], kind_set("import .")

# After these an expression, a type or a pattern goes on. (`>` is decided separately.)
_NO_NL_AFTER = kind_set(
    OPERATOR_NAMES
    + " - = => -> ARROW_NL , . ! not | :: when where in pub fn after ( [ { %{ do DO_TC else NL"
)
NO_NL_BEFORE = kind_set(
    OPERATOR_NAMES + " > . | -> = => when where in end else after ) ] } ICLOSE NL EOF"
)
"""Kinds of tokens that cannot start a statement."""
# In column 1 these start a new item whatever is open.
_DEFINITIONS = kind_set(
    "fn def pub struct type interface impl actor service supervisor module import @"
)
# These never stand in brackets, except inside a block.
_NEVER_INSIDE = kind_set(
    "let return struct type interface impl actor service supervisor module import"
)
# `@cluster(3)`
_DECORATOR_LENGTH = 5


class Known(Exception):
    """The file is as it was from the last line end on."""

    def __init__(self, rest: Tokens, places: list[Place]) -> None:
        self.rest = rest
        self.places = places


class LineEnds(DelimiterStack):
    """The part of the layout pass that decides on line ends. `places` are those where items begin;
    `reuse` is an earlier run over the file."""

    reuse: Reuse | None = None

    def __init__(
        self, text: str, scan: Scan, problems: SyntaxErrors, recovery: Recovery | None
    ) -> None:
        super().__init__(text, scan, problems, recovery)
        self.places: list[Place] = []

    def newline(self, i: int, kind: str) -> str | None:
        stack = self.stack
        tag = stack[-1][0] if stack else ""
        following = self.raw_kinds[i + 1]
        if tag in CLOSERS:
            if self.recovery and kind == _NL:
                if following in _NEVER_INSIDE:
                    self.close_brackets(i)
                elif self.is_definition(i + 1):
                    self.close_all(i + 1)
                    return self.next_item(i, kind)
                tag = self.tag()
            if tag in CLOSERS:
                return None if kind == _NL else kind
        previous = self.kinds[-1] if self.kinds else _NL
        if kind == _NL and self.goes_on(i, previous, following):
            return None
        self.bodiless = False
        if tag[:1] == HEADER:
            if following == _DO:
                return None
            self.header_without_do(i)
        if not stack:
            return self.next_item(i, kind)
        if (
            self.recovery
            and self.recovery.unclosed
            and following in _DEFINITIONS
            and self.raw_starts[i + 1] == self.line_start(i + 1)
            and not self.in_module()
        ):
            self.close_all(i + 1)
            return self.next_item(i, kind)
        return kind

    def next_item(self, i: int, kind: str) -> str:
        """An item ends before the line end, or semicolon, `i`, and another begins behind it."""
        self.end_item()
        self.item_start = len(self.kinds) + 1
        if not (self.decorated or self.bodiless):
            self.places.append(Place(i + 1, self.item_start, len(self.items)))
            rest = self.reuse.rest(self.places[-1]) if self.reuse is not None else None
            if rest is not None:
                self.kinds.append(kind)
                self.starts.append(self.raw_starts[i])
                self.ends.append(self.raw_ends[i])
                if self.recovery:
                    self.depths.append(0)
                raise Known(*rest)
        return kind

    def goes_on(self, i: int, previous: str, following: str) -> bool:
        """Whether what stands before a line end goes on behind it."""
        if previous in _NO_NL_AFTER:
            before = self.kinds[-2] if len(self.kinds) > 1 else _NL
            star = previous == _STAR and before in _BEFORE_IMPORT_STAR
            half_float = previous == _DOT and before == _INT
            if not star and not half_float and not self.lacks_operand(previous, i):
                return True
        elif previous == _GT and self.is_comparison():
            return True
        if following in NO_NL_BEFORE and (self.stack or following != _EOF):
            return True
        if self.decorated:
            # What it says in parentheses may stand in a line of its own, too.
            self.decorated = following == _LP
            if self.bodiless or len(self.kinds) - self.decorator_start <= _DECORATOR_LENGTH:
                return True
        return previous == _END and self.deriving_follows(i + 1)

    def end_item(self) -> None:
        if len(self.kinds) > self.item_start:
            self.items.append((self.item_start, len(self.kinds)))

    def is_comparison(self) -> bool:
        """Whether the `>` just written is an operator: no `<` of a type opens before it."""
        kinds = self.kinds
        open_angles = 1
        for index in range(len(kinds) - 2, -1, -1):
            kind = kinds[index]
            if kind == _GT:
                open_angles += 1
            elif kind == _LT:
                open_angles -= 1
                if not open_angles:
                    return False
            elif kind not in IN_TYPE:
                return True
        return True

    def deriving_follows(self, i: int) -> bool:
        kind = self.raw_kinds[i]
        marked = kind == _DERIVING or (kind == _ID and self.raw(i) == "deriving")
        return marked and self.raw_kinds[i + 1] == _LP
