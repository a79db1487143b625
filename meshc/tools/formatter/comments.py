"""Attachment of comments to tokens.

A trailing comment belongs to the token before it, and a comment on its own line belongs to the next
token. Layout rules print each token together with its comments, so no comment is lost.
"""

import re
from typing import NamedTuple

from meshc.syntax.doc_comments import block_comment_end
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tokens import Tokens

_SEPARATORS = frozenset((CODE["NL"], CODE[";"]))
# These tokens join the previous line, unless a comment prevents it.
_JOINING = frozenset(CODE[text] for text in ")]},")
_PIECE = re.compile(r"\r\n?|\n|\#=|\#[^\r\n]*")
_LINE_END = re.compile(r"\r\n?")


class CommentLine(NamedTuple):
    """A line that contains only comments.

    `blank` is true if an empty line precedes it. `start` and `end` are character offsets.
    """

    text: str
    start: int
    end: int
    blank: bool


class TrailingComment(NamedTuple):
    """A comment after a token. `ends_line` is false for an inline `#= … =#` comment."""

    text: str
    end: int
    ends_line: bool


class Comments:
    """All comments of a file, keyed by token index. Printing a token removes its comments."""

    def __init__(self, text: str, tokens: Tokens) -> None:
        self.above: dict[int, list[CommentLine]] = {}
        """The comment lines above each token."""
        self.before: dict[int, str] = {}
        """The block comments that precede a token at the start of its line."""
        self.trailing: dict[int, list[TrailingComment]] = {}
        self.blank: set[int] = set()
        """The tokens that have an empty line directly above them."""
        self.last = len(tokens.kinds) - 1
        """The index of the EOF token."""
        previous = -1
        end = 0
        kinds, starts, ends = tokens.kinds, tokens.starts, tokens.ends
        for index, kind in enumerate(kinds):
            if kind in _SEPARATORS:
                continue
            if starts[index] > end:
                gap = text[end : starts[index]]
                if gap == " ":
                    pass
                elif "#" in gap:
                    self._attach(gap, end, previous, index, kind)
                elif _has_blank_line(gap):
                    self.blank.add(index)
            previous = index
            end = ends[index]

    def _attach(self, gap: str, offset: int, previous: int, following: int, kind: str) -> None:
        """Attach the comments in a gap to its two tokens. `kind` is the second token's kind."""
        line: list[tuple[str, int, int]] = []  # The comments on the current line.
        after_token = previous >= 0
        newlines = 0 if after_token else 1
        at = 0

        def finish(*, at_token: bool) -> None:
            nonlocal after_token, newlines
            if not line:
                return
            texts = [text for text, _, _ in line]
            if after_token:
                ends_line = [text.startswith("#") and not text.startswith("#=") for text in texts]
                self.trailing[previous] = [
                    TrailingComment(text, end, ends)
                    for (text, _, end), ends in zip(line, ends_line, strict=True)
                ]
            elif at_token:
                self.before[following] = " ".join(texts)
                if newlines > 1:
                    self.blank.add(following)
                newlines = 0
            else:
                comment_line = CommentLine(" ".join(texts), line[0][1], line[-1][2], newlines > 1)
                self.above.setdefault(following, []).append(comment_line)
            if not at_token:
                newlines = 0
            line.clear()

        while (piece_match := _PIECE.search(gap, at)) is not None:
            at = piece_match.end()
            piece = piece_match.group()
            if piece[0] != "#":
                finish(at_token=False)
                after_token = False
                newlines += 1
                continue
            if piece == "#=":
                at = block_comment_end(gap, piece_match.start()) or len(gap)
            text = _LINE_END.sub("\n", gap[piece_match.start() : at]).rstrip(" \t")
            line.append((text, offset + piece_match.start(), offset + at))
        finish(at_token=self.last != following and kind not in _JOINING)
        if newlines > 1:
            self.blank.add(following)

    def has_breaking_comment(self, index: int) -> bool:
        """Return whether a token has a comment that forces a line break."""
        return index in self.above or any(
            comment.ends_line for comment in self.trailing.get(index, ())
        )

    def drop(self, index: int, following: int) -> None:
        """Reattach the comments of a trailing comma that the formatter removes.

        They move to the previous token or to the closing token `following`.
        """
        if not (index in self.above or index in self.trailing):
            return
        above = self.above.pop(index, [])
        trailing = self.trailing.pop(index, [])
        if above or self.has_breaking_comment(index - 1):
            above += [
                CommentLine(comment.text, comment.end, comment.end, False) for comment in trailing
            ]
        else:
            self.trailing.setdefault(index - 1, []).extend(trailing)
        if above:
            self.above[following] = above + self.above.get(following, [])


def _has_blank_line(gap: str) -> bool:
    return gap.count("\n") > 1 or len(_LINE_END.findall(gap)) > 1
