"""Recovery from the syntax of other languages.

This pass runs before layout, and only on files that do not parse. It reports `elif` and reads it as
`else if`. It does the same for `if` in place of `when`, for braces in place of `do` and `end`, and
for `, do:` in place of `=`.
"""

import re

from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan
from meshc.syntax.token_kinds import CODE, CONSTANT_KEYWORDS, HEADER_KEYWORDS, kind_set

_C = CODE
_ID, _NL, _COLON, _EQ = (_C[n] for n in ("ID", "NL", ":", "="))
_FN, _DEF, _DO = (_C[n] for n in ("fn", "def", "do"))
_IF, _PUB, _ARROW, _ELSE, _END, _BRACE = (_C[n] for n in ("if", "pub", "->", "else", "end", "{"))
_COMMA, _OPEN, _CLOSE = (_C[n] for n in ",()")
_OPENING_BRACES, _CLOSING_BRACES = kind_set("{ %{ IOPEN"), kind_set("} ICLOSE")
_BRACES = "blocks are written `do … end`, not with braces"
# In a line that starts with one of these tokens, a brace may be meant to open a block.
_HEADERS = kind_set(*HEADER_KEYWORDS, "pub else terminate }")
_CHAINED_IF = frozenset({"elif", "elsif", "elseif"})
_ENDS_OPERAND = kind_set(*CONSTANT_KEYWORDS, "ID INT FLOAT STR ATOM ) ] }")
# The tokens that may need correction.
_CANDIDATES = frozenset((_IF, _COMMA)) | _OPENING_BRACES | _CLOSING_BRACES
_CANDIDATES_OR_NAME = _CANDIDATES | {_ID}
_SOME_ELIF = re.compile("|".join(_CHAINED_IF))


def correct_words(text: str, scan: Scan, problems: SyntaxErrors) -> Scan:
    """Return the tokens with foreign syntax corrected, or `scan` itself if nothing changed."""
    return _Correction(text, scan, problems).run()


class _Correction:
    """The state of one correction pass.

    `braces` records for each open brace whether it replaces `do … end`. The tokens before `skip_to`
    have been handled, and those before `copied` have been added to `result`.
    """

    def __init__(self, text: str, scan: Scan, problems: SyntaxErrors) -> None:
        self.text = text
        self.scan = scan
        self.kinds, self.starts, self.ends = scan
        self.problems = problems
        self.result = Scan([], [], [])
        self.braces: list[bool] = []
        self.has_reported_braces = False
        self.skip_to = self.copied = 0

    def run(self) -> Scan:
        candidates = _CANDIDATES_OR_NAME if _SOME_ELIF.search(self.text) else _CANDIDATES
        for i, kind in enumerate(self.kinds):
            if kind not in candidates or i < self.skip_to:
                continue
            meant = self.intended_kind(i, kind)
            if meant != kind:
                self.copy(i)
                if meant is not None:
                    self.add(meant, self.starts[i], self.ends[i])
                self.copied = max(i + 1, self.skip_to)
        if not self.copied:
            return self.scan
        self.copy(len(self.kinds))
        return self.result

    def copy(self, end: int) -> None:
        """Copy the unchanged tokens before index `end` to the result."""
        result, part = self.result, slice(self.copied, end)
        result.kinds.extend(self.kinds[part])
        result.starts.extend(self.starts[part])
        result.ends.extend(self.ends[part])
        self.copied = end

    def intended_kind(self, i: int, kind: str) -> str | None:
        """Return the intended kind of token `i`, or None if the token should be dropped."""
        kinds = self.kinds
        before = kinds[i - 1] if i else _NL
        after = kinds[i + 1] if i + 1 < len(kinds) else _NL
        if kind == _COMMA and kinds[i + 1 : i + 3] == [_DO, _COLON]:
            if not _in_function(kinds, i):
                self.report("there is no `do:`", i, i + 2, label="write `do … else … end`")
                return kind
            self.skip_to = i + 3
            self.report("a one-line body is written `= expression`", i, i + 2, label="write `=`")
            return _EQ
        if kind == _ID and self.word(i) in _CHAINED_IF:
            return self.chained_if(i)
        if kind == _IF and before in _ENDS_OPERAND and _is_guard(kinds, i):
            self.report("a guard begins with `when`, not with `if`", i, label="write `when`")
            return _C["when"]
        if kind in _OPENING_BRACES:
            return self.opening_brace(i, kind, before)
        if kind in _CLOSING_BRACES and self.braces and self.braces.pop():
            return None if after == _ELSE else _END
        return kind

    def chained_if(self, i: int) -> str:
        """Treat `elif` and its variants as `else if`, provided that the line has a `do`."""
        line = self.kinds[i : self.kinds.index(_NL, i) if _NL in self.kinds[i:] else None]
        if _DO not in line:
            return _ID
        self.report(f"expected `else if`, found `{self.word(i)}`", i, label="write `else if`")
        self.copy(i)
        self.add(_ELSE, self.starts[i], self.starts[i])
        return _IF

    def opening_brace(self, i: int, kind: str, before: str) -> str | None:
        opens_block = kind == _BRACE and _opens_block(self.kinds, i)
        self.braces.append(opens_block)
        if not opens_block:
            return kind
        if not self.has_reported_braces:
            self.has_reported_braces = True
            self.report(_BRACES, i, label="write `do`, and `end` for the `}`")
        return None if before == _ELSE else _DO

    def word(self, i: int) -> str:
        return self.text[self.starts[i] : self.ends[i]]

    def add(self, kind: str, start: int, end: int) -> None:
        self.result.kinds.append(kind)
        self.result.starts.append(start)
        self.result.ends.append(end)

    def report(
        self,
        message: str,
        first: int,
        last: int | None = None,
        *,
        label: str,
    ) -> None:
        """Report an error that spans the tokens from `first` to `last`, inclusive."""
        end = self.ends[first if last is None else last]
        self.problems.report(message, self.starts[first], end, label=label)


def _is_guard(kinds: list[str], at: int) -> bool:
    """Return whether an `if` after an operand is meant as the guard of an arm or function."""
    for i in range(at + 1, len(kinds)):
        if kinds[i] == _ARROW:
            return True
        if kinds[i] in (_DO, _NL):
            break
    return _in_function(kinds, at)


def _in_function(kinds: list[str], at: int) -> bool:
    """Return whether token `at` is in a function header that starts its line."""
    start = at
    while start and kinds[start - 1] != _NL:
        start -= 1
    if kinds[start] not in (_FN, _DEF, _PUB):
        return False
    return not any(kind in (_EQ, _DO) for kind in kinds[start:at])


def _opens_block(kinds: list[str], at: int) -> bool:
    """Return whether a brace is in the position of a header's `do`.

    Except in a function header, the brace must also end its line.
    """
    start = at
    while start and kinds[start - 1] not in (_NL, _DO, _EQ):
        start -= 1
    if start == at or (start and kinds[start - 1] == _EQ):
        return False
    if kinds[start] in (_FN, _DEF):
        # A brace in the parameter list opens a struct pattern.
        header = kinds[start:at]
        return kinds[start + 1] == _ID and header.count(_OPEN) <= header.count(_CLOSE)
    return kinds[at + 1] == _NL and kinds[start] in _HEADERS
