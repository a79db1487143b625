"""Token lookup by offset, for names whose spans the AST does not store."""

from bisect import bisect_left

from meshc.source import Source, Span
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.token_kinds import CODE, KEYWORDS

_DOT, _NL = CODE["."], CODE["NL"]
_WORDS = frozenset({CODE["ID"], CODE["FROM"], *(CODE[word] for word in KEYWORDS)})


class TokenIndex:
    """The tokens of one file, excluding comments and string contents.

    Pass `scanned` to reuse an existing lexer result.
    """

    def __init__(self, source: Source, scanned: Scan | None = None) -> None:
        self.text = source.text
        if scanned is None:
            scanned = scan(source.text, SyntaxErrors(source))
        self.kinds, self.starts, self.ends = scanned

    def index(self, offset: int) -> int:
        """Return the index of the first token that starts at or after `offset`."""
        return bisect_left(self.starts, offset)

    def span(self, index: int) -> Span:
        return Span(self.starts[index], self.ends[index])

    def word(self, index: int) -> str:
        return self.text[self.starts[index] : self.ends[index]]

    def is_word(self, index: int) -> bool:
        return 0 <= index < len(self.kinds) and self.kinds[index] in _WORDS

    def path(self, offset: int) -> list[Span]:
        """Return the span of each component of the dotted name that starts at `offset`."""
        at = self.index(offset)
        spans: list[Span] = []
        while self.is_word(at):
            spans.append(self.span(at))
            if at + 1 >= len(self.kinds) or self.kinds[at + 1] != _DOT:
                break
            at += 2
        return spans

    def find(self, word: str, start: int, end: int) -> Span | None:
        """Return the span of the first token between two offsets that equals `word`."""
        for at in range(self.index(start), len(self.starts)):
            if self.starts[at] >= end:
                break
            if self.word(at) == word:
                return self.span(at)
        return None

    def word_spans(self, start: int, end: int, closing: str) -> list[Span]:
        """Return the spans of the words from `start` up to the token `closing` or the offset
        `end`.
        """
        spans: list[Span] = []
        for at in range(self.index(start), len(self.starts)):
            if self.starts[at] >= end or self.word(at) == closing:
                break
            if self.is_word(at):
                spans.append(self.span(at))
        return spans

    def before(self, offset: int) -> int:
        """Return the index of the last token before `offset` that is not a newline, or else 0."""
        at = self.index(offset) - 1
        while at > 0 and self.kinds[at] == _NL:
            at -= 1
        return max(at, 0)
