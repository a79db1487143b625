"""The lexer: one compiled regular expression and a stack of string modes.

`scan` reads the whole file with one master pattern, and dispatches on the number of the group that
matched. A string without interpolation is a single token. A string with interpolations becomes
`SSTART (STEXT | IOPEN … ICLOSE)* SEND`. For each open interpolation (a *hole*), the stack holds the
string's quote and the enclosing brace depth, so strings can nest up to `NESTING_LIMIT`.

Scanning never fails. An invalid character is reported and skipped. An unterminated string is
reported and assumed to end on its first line, and scanning resumes after it.
"""

import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from meshc.diagnostics.diagnostic import SyntaxCause
from meshc.syntax.character_hints import character_hint
from meshc.syntax.doc_comments import block_comment_end
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.literals import ESCAPE, LiteralError, unicode_value
from meshc.syntax.token_kinds import (
    CODE,
    ENDS_OPERAND,
    FIELDS,
    KEYWORDS,
    NAMES_AFTER_DOT,
    OPERATORS,
)

NESTING_LIMIT = 256
"""The nesting of blocks and brackets, or of string interpolations.

Limit (language, levels): The file has a syntax error (P0001).

The layout pass uses the limit for blocks and brackets.
"""

# The lexer stops after this many unterminated strings.
_UNCLOSED_LIMIT = 8
# The label of every error about a reserved word in place of a name.
RESERVED_LABEL = "reserved word"


class Scan(NamedTuple):
    """Tokens before layout: parallel lists of kinds and character offsets."""

    kinds: list[str]
    starts: list[int]
    ends: list[int]


def _operator_pattern() -> str:
    special = {"%{": r"%[ \t]*\{", "|": r"\|(?![0-9])"}
    longest_first = sorted(OPERATORS, key=len, reverse=True)
    return "|".join(special.get(op) or re.escape(op) for op in longest_first)


_PLAIN = r"(?>[^\"\\\#$]++|\\.|[\#$](?!\{))*+"
# The last three quotes of a longer run close a heredoc.
_HEREDOC = r"(?>[^\"\\\#$]++|\\.|[\#$](?!\{)|\"(?!\"\"(?!\")))*+"
_MASTER = re.compile(
    rf"""[ \t]*+(?:
  ([A-Za-z_]\w*)                                       # 1 word
 |((?:(?:\#(?!=)[^\r\n]*+)?(?:\r\n?|\n)[ \t]*)+)       # 2 newlines with their comments
 |(\"\"\"{_HEREDOC}\"\"\"|\"(?!\"\"){_PLAIN}\")        # 3 string without interpolation
 |(0[xX][0-9a-fA-F_]*+|0[bBoO][0-9_]*+                 # 4 number
   |[0-9][0-9_]*+(?>\.[0-9][0-9_]*+)?+
    (?>[eE](?:[+-]?[0-9][0-9_]*+|[+-]?(?!\w)))?+)
 |(\|[0-9]+>)                                          # 5 slot pipe
 |(:[a-z_]\w*)                                         # 6 atom
 |({_operator_pattern()})                              # 7 operator
 |(\"\"\"|\")                                          # 8 start of any other string
 |(~r/(?>[^/\\]++|\\.)*+/[A-Za-z]*+)                   # 9 regex
 |(\#=)                                                # 10 block comment
 |(\#[^\r\n]*+)                                        # 11 comment in the last line
 |(\Z)                                                 # 12 end of file
)""",
    re.VERBOSE | re.DOTALL,
)
_TEXT = {'"': re.compile(_PLAIN, re.DOTALL | re.VERBOSE)}
_TEXT['"""'] = re.compile(_HEREDOC, re.DOTALL | re.VERBOSE)
_WORD = re.compile(r"\w+")
_CALL_FOLLOWS = re.compile(r"[ \t]*\(")
_TYPE_FOLLOWS = re.compile(r"[ \t]*::")
_KEY_FOLLOWS = re.compile(r":[ \t\r\n]")
_WORD_FOLLOWS = re.compile(r"[ \t]*(?!(?:do|else|end|in|when|and|or)\b)\w")
_LINE_END = re.compile(r"[\r\n]|\Z")
_OPEN_HOLE = re.compile(r"[\#$]\{[^}]*\Z")
_BRACKET = re.compile(r"[()\[\]{}]")
_CODE_AT_LINE_END = re.compile(r"(?:,| do| end| ->.*)\Z")
_OCTAL_ESCAPE = re.compile(r"\\0([0-7]{1,2}|[89])")
_OTHER_QUOTES = re.compile("'[^'\r\n]*'|`[^`\r\n]*`|“[^”\r\n]*”|„[^“”\r\n]*[“”]")

_KEYWORD_KINDS = {word: CODE[word] for word in KEYWORDS} | {"from": CODE["FROM"]}
_OPERATOR_KINDS = {op: CODE[op] for op in OPERATORS}
_MEMBER_WORDS = frozenset(_KEYWORD_KINDS[word] for word in NAMES_AFTER_DOT)
_FIELD_WORDS = frozenset(_KEYWORD_KINDS[word] for word in FIELDS)

_ID, _NL, _STR, _INT, _FLOAT = (CODE[n] for n in ("ID", "NL", "STR", "INT", "FLOAT"))
_SLOT, _ATOM, _REGEX, _EOF, _DOT = (CODE[n] for n in ("SLOT", "ATOM", "REGEX", "EOF", "."))
_SSTART, _STEXT, _SEND = CODE["SSTART"], CODE["STEXT"], CODE["SEND"]
_NOT, _FN_WORDS = CODE["not"], (CODE["fn"], CODE["def"])
_DO = CODE["do"]
_SUPERVISOR, _ACTOR = CODE["supervisor"], CODE["actor"]
_SOMETIMES_NAMES = (_NOT, _SUPERVISOR)
_BEFORE_KEY = frozenset((CODE["{"], CODE["("], CODE[","], CODE["|"], _NL))
_IOPEN, _ICLOSE, _BRACE_MAP = CODE["IOPEN"], CODE["ICLOSE"], CODE["%{"]


def _number_kind(word: str) -> str:
    if word[1:2] in ("x", "X", "b", "B", "o", "O"):
        return _INT
    return _FLOAT if "." in word or "e" in word or "E" in word else _INT


def _probable_end(text: str, start: int, end: int) -> int:
    """Return where the missing quote of the string in `text[start:end]` probably belongs.

    The closing brackets and the `do` at the end of the line belong to the code around the string.
    """
    depth = 0
    for bracket in _BRACKET.finditer(text, start, end):
        depth += 1 if bracket[0] in "([{" else -1
        if depth < 0:
            return bracket.start()
    code = _CODE_AT_LINE_END.search(text, start + 1, end)
    return code.start() if code else end


class _Mode(NamedTuple):
    """The lexer state to restore when the innermost interpolation closes."""

    quote: str
    depth: int
    string_index: int


class _Scanner:
    """The state of one call to `scan`."""

    def __init__(self, text: str, problems: SyntaxErrors, unclosed_at: Collection[int]) -> None:
        self.text = text
        self.unclosed_at = unclosed_at
        self.problems = problems
        self.kinds: list[str] = []
        self.starts: list[int] = []
        self.ends: list[int] = []
        self.modes: list[_Mode] = []
        self.depth = 0  # The brace depth inside the innermost interpolation.
        self.unclosed = 0

    def run(self) -> None:
        """Scan all tokens. The groups of `_MASTER` are tested in order of frequency."""
        text, modes, unclosed_at = self.text, self.modes, self.unclosed_at
        kinds, starts, ends = self.kinds, self.starts, self.ends
        add_kind, add_start, add_end = kinds.append, starts.append, ends.append
        match, keyword, operator = _MASTER.match, _KEYWORD_KINDS.get, _OPERATOR_KINDS.get
        pos = 0
        while True:
            m = match(text, pos)
            if m is None:
                pos = self.unmatched_character(pos)
                continue
            group = m.lastindex
            pos = m.end()
            if group == 1:
                start = m.start(1)
                kind = keyword(text[start:pos], _ID)
                if kind is not _ID:
                    if kinds and kinds[-1] == _DOT:
                        kind = self.word_after_dot(kind, start, pos)
                    elif self.is_key(kind, pos) or (
                        (kind in _SOMETIMES_NAMES and self.is_name(kind, pos))
                        or (kind in _FIELD_WORDS and self.is_field(pos))
                    ):
                        kind = _ID
                add_kind(kind)
            elif group == 7:
                start = m.start(7)
                op = text[start:pos]
                if modes and op[-1] in "{}" and self.closes_hole(op):
                    pos = self.close_hole(start, pos)
                    continue
                add_kind(operator(op, _BRACE_MAP))
            elif group == 2:
                start = m.start(2)
                add_kind(_NL)
            elif group in (3, 8) and m.start(group) in unclosed_at:
                self.add(_STR, m.start(group), pos)
                pos = self.unclosed_string(len(kinds) - 1)
                continue
            elif group == 3:
                start = m.start(3)
                if self.ends_at_interpolation(start, pos):
                    self.add(_STR, start, pos)
                    pos = self.unclosed_string(len(kinds) - 1)
                    continue
                add_kind(_STR)
            elif group == 4:
                start = m.start(4)
                add_kind(_number_kind(text[start:pos]))
            elif group == 6:
                start = m.start(6)
                add_kind(_ATOM)
            elif group == 5:
                start = m.start(5)
                self.check_slot(start, pos)
                add_kind(_SLOT)
            elif group == 8:
                start = m.start(8)
                add_kind(_SSTART)
                add_start(start)
                add_end(pos)
                pos = self.string_text(pos, text[start:pos], len(kinds) - 1)
                continue
            elif group == 9:
                start = m.start(9)
                self.check_regex_flags(start, pos)
                add_kind(_REGEX)
            elif group == 10:
                pos = self.block_comment(m.start(10))
                continue
            elif group == 11:
                continue
            elif modes:
                pos = self.unclosed_string(modes[0].string_index)
                continue
            else:
                self.add(_EOF, pos, pos)
                return
            add_start(start)
            add_end(pos)

    def is_name(self, kind: str, end: int) -> bool:
        """Return whether a keyword is used as the name of a function or actor here.

        `fn not(self)` defines the method of the trait `Not`. `supervisor` starts a definition only
        if a name follows it.
        """
        if kind == _SUPERVISOR:
            named = bool(self.kinds) and self.kinds[-1] == _ACTOR
            return named or _WORD_FOLLOWS.match(self.text, end) is None
        named = bool(self.kinds) and self.kinds[-1] in _FN_WORDS
        return named and _CALL_FOLLOWS.match(self.text, end) is not None

    def is_key(self, kind: str, end: int) -> bool:
        """Return whether a keyword is used as a key, as in `json { type: "Point" }`.

        `do:` is excluded, because other languages use it to start a one-line body.
        """
        return (
            _KEY_FOLLOWS.match(self.text, end) is not None
            and kind != _DO
            and bool(self.kinds)
            and self.kinds[-1] in _BEFORE_KEY
        )

    def is_field(self, end: int) -> bool:
        """Return whether a keyword declares a struct field, as in the line `type :: String`."""
        return self.kinds[-1:] in ([_NL], [_DO]) and _TYPE_FOLLOWS.match(self.text, end) is not None

    def word_after_dot(self, kind: str, start: int, end: int) -> str:
        if kind in _MEMBER_WORDS or (kind in _FIELD_WORDS and self.ends[-1] == start):
            return _ID
        if self.ends[-1] != start:
            return kind
        if self.kinds[-2:-1] == [_ID] and self.text[self.starts[-2]].isupper():
            # Library and client functions can have any name: `Expr.case`, `Game.end`.
            return _ID
        word = self.text[start:end]
        self.problems.report(
            f"`{word}` is a reserved word and cannot be used after `.`",
            start,
            end,
            label=RESERVED_LABEL,
            cause=SyntaxCause.RESERVED_WORD,
        )
        return _ID

    def closes_hole(self, brace: str) -> bool:
        """Return whether `brace` closes the innermost interpolation, and track the brace depth."""
        if brace == "}" and self.depth == 0:
            return True
        self.depth += -1 if brace == "}" else 1
        return False

    def close_hole(self, start: int, end: int) -> int:
        """Close the innermost interpolation, and continue scanning its string."""
        self.add(_ICLOSE, start, end)
        mode = self.modes.pop()
        self.depth = mode.depth
        return self.string_text(end, mode.quote, mode.string_index)

    def string_text(self, pos: int, quote: str, string_index: int) -> int:
        """Scan string text up to the closing quote or next interpolation. Return the new offset."""
        text = self.text
        m = _TEXT[quote].match(text, pos)
        if m is not None and m.end() > pos:
            self.add(_STEXT, pos, m.end())
            pos = m.end()
        if text.startswith(quote, pos):
            if self.ends_at_interpolation(self.starts[string_index], pos + len(quote)):
                return self.unclosed_string(string_index)
            self.add(_SEND, pos, pos + len(quote))
            return pos + len(quote)
        if pos + 1 >= len(text) or text[pos] == "\\":
            return self.unclosed_string(string_index)
        self.add(_IOPEN, pos, pos + 2)
        if len(self.modes) >= NESTING_LIMIT:
            self.problems.report(
                f"interpolations are nested too deeply (limit {NESTING_LIMIT})", pos, pos + 2
            )
            self.modes.clear()
            self.problems.unread_from = pos
            return len(text)
        self.modes.append(_Mode(quote, self.depth, string_index))
        self.depth = 0
        return pos + 2

    def ends_at_interpolation(self, start: int, end: int) -> bool:
        """Return whether a multi-line string ends at the quote of a later `"#{…}"`.

        The rest of that line would be read as a comment, so the file might parse.
        """
        return self.text.startswith("#{", end) and "\n" in self.text[start:end]

    def add(self, kind: str, start: int, end: int) -> None:
        self.kinds.append(kind)
        self.starts.append(start)
        self.ends.append(end)

    def unclosed_string(self, string_index: int) -> int:
        """Report an unterminated string, and return the offset at which to continue.

        An ordinary string is assumed to end on its first line. If that line opens a heredoc,
        scanning stops.
        """
        text = self.text
        inner = self.starts[string_index]
        if self.modes:
            string_index = self.modes[0].string_index
        start = self.starts[string_index]
        end = self.line_end(start)
        self.problems.discard_from(start)
        if inner < end and text.startswith('"""', inner):
            # A heredoc inside an interpolation has consumed the end of the enclosing string.
            start = inner
        has_heredoc = any(
            at < end and text.startswith('"""', at) and not text.count('"""', at + 3, end)
            for at in self.starts[string_index:]
        )
        quote = '"""' if text.startswith('"""', start) else '"'
        hole = _OPEN_HOLE.search(text, start, end)
        if hole is not None and len(quote) == 1:
            closing = text.find(quote, hole.start(), end)
            end = closing + 1 if closing >= 0 else end
        else:
            end = _probable_end(text, start, end)
        self.problems.report(
            "unterminated string",
            start,
            start + len(quote),
            label="this string is never closed",
            help="the interpolation in it needs a `}`" if hole else f"close it with {quote}",
            cause=SyntaxCause.UNTERMINATED_TOKEN,
        )
        del self.kinds[string_index:], self.starts[string_index:], self.ends[string_index:]
        self.modes.clear()
        self.depth = 0
        self.add(_STR, start, end)
        self.unclosed += 1
        if self.unclosed < _UNCLOSED_LIMIT and len(quote) == 1 and not has_heredoc:
            return end
        self.problems.unread_from = end
        return len(text)

    def line_end(self, offset: int) -> int:
        m = _LINE_END.search(self.text, offset)
        return m.start() if m is not None else len(self.text)

    def block_comment(self, start: int) -> int:
        if (end := block_comment_end(self.text, start)) is not None:
            return end
        self.problems.report(
            "unterminated block comment",
            start,
            start + 2,
            label="this comment is never closed",
            help="`#=` opens a block comment that ends with `=#`; "
            "begin a ruler with `# ==` instead",
            cause=SyntaxCause.UNTERMINATED_TOKEN,
        )
        return self.line_end(start)

    def check_slot(self, start: int, end: int) -> None:
        digits = self.text[start + 1 : end - 1]
        if digits.lstrip("0") in ("", "1"):
            self.problems.report(
                f"`|{digits}>` is not a pipe: slot numbers start at 2",
                start,
                end,
                label="slot must be 2 or more",
                help="`|>` passes the value as the first argument",
            )

    def check_regex_flags(self, start: int, end: int) -> None:
        flags = self.text[self.text.rindex("/", start, end) + 1 : end]
        for offset, flag in enumerate(flags):
            if flag not in "ims":
                at = end - len(flags) + offset
                self.problems.report(
                    f"unknown regex flag `{flag}`", at, at + 1, label="flags are i, m and s"
                )
                return

    def unmatched_character(self, pos: int) -> int:
        """Handle input that `_MASTER` rejects: a non-ASCII identifier or a lexical error."""
        text = self.text
        while text[pos] in " \t":
            pos += 1
        char = text[pos]
        if char.isalpha():
            m = _WORD.match(text, pos)
            end = m.end() if m is not None else pos + 1
            self.add(_ID, pos, end)
            return end
        if char == "|":
            self.problems.report(
                "a `|` directly before a digit is read as a slot pipe",
                pos,
                pos + 1,
                help="add a space after `|`",
            )
            self.add(CODE["|"], pos, pos + 1)
            return pos + 1
        if text.startswith("~r/", pos):
            self.problems.report(
                "unterminated regex",
                pos,
                pos + 3,
                label="this regex is never closed",
                cause=SyntaxCause.UNTERMINATED_TOKEN,
            )
            end = self.line_end(pos)
            self.add(_REGEX, pos, end)
            return end
        quoted = _OTHER_QUOTES.match(text, pos)
        if quoted is not None:
            self.problems.report(
                "strings are written with straight double quotes",
                pos,
                quoted.end(),
                label="not a string",
                help='write "text"',
            )
            self.add(_STR, pos, quoted.end())
            return quoted.end()
        char_text = char if char.isprintable() else f"U+{ord(char):04X}"
        follows_operand = bool(self.kinds) and self.kinds[-1] in ENDS_OPERAND
        self.problems.report(
            f"unexpected character `{char_text}`",
            pos,
            pos + 1,
            help=character_hint(text, pos, follows_operand=follows_operand),
        )
        if char == "&":
            self.add(CODE["&&"], pos, pos + 1)
        return pos + 1


def scan(text: str, problems: SyntaxErrors, unclosed_at: Collection[int] = ()) -> Scan:
    """Return all tokens of `text`, ending in EOF. Errors go to `problems`.

    The strings that start at the offsets in `unclosed_at` are known to lack their closing quote.
    """
    scanner = _Scanner(text, problems, unclosed_at)
    scanner.run()
    tokens = Scan(scanner.kinds, scanner.starts, scanner.ends)
    if "\\u{" in text or "\\0" in text:
        _check_escapes(text, tokens, problems)
    return tokens


def escapes(text: str, tokens: Scan) -> Iterator[re.Match[str]]:
    """Yield every escape in the strings of `text`."""
    for kind, start, end in zip(*tokens, strict=True):
        if kind in (_STR, _STEXT):
            yield from ESCAPE.finditer(text, start, end)


def _check_escapes(text: str, tokens: Scan, problems: SyntaxErrors) -> None:
    for escape in escapes(text, tokens):
        if escape[0].startswith("\\u{"):
            try:
                unicode_value(escape[0])
            except LiteralError as error:
                advice = "write the character's code point, as in `\\u{e9}` or `\\u{1F600}`"
                problems.report(str(error), *escape.span(), label="invalid escape", help=advice)
        elif octal := _OCTAL_ESCAPE.match(text, escape.start()):
            _report_octal_escape(octal, problems)


def _report_octal_escape(escape: re.Match[str], problems: SyntaxErrors) -> None:
    r"""Report `\0` before a digit, which other languages read as an octal number."""
    digits = escape[1]
    advice = f"`\\u{{0}}{digits}` for NUL followed by `{digits}`"
    if digits[0] not in "89":
        advice = f"`\\u{{{int(digits, 8):x}}}` for the character with this octal code, or {advice}"
    problems.report(
        "`\\0` cannot be followed by a digit",
        *escape.span(),
        label="there are no octal escapes",
        help=f"write {advice}",
    )
