"""From the grammar's nodes to documents: the common part, and tokens.

Every rule of the grammar that makes a node has a line in `spacing.SPACING`, or a method `on_RULE`
here or in a class below this one. The tree would not do: it drops spellings. A choice of the
grammar has no node of its own, as `meshc.syntax.peg_engine` tells.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, ClassVar, TypeAlias

from parsimonious.nodes import Node

from meshc.syntax.delimiter_stack import Tokens
from meshc.syntax.token_kinds import CODE
from meshc.tools.formatter.comments import Comments
from meshc.tools.formatter.document import BLANK, COMMENT, HARD, WORD, Comment, Part, Raw, row
from meshc.tools.formatter.spacing import SPACING

_BRACE_MAP = CODE["%{"]
_OPENING = frozenset("([{")


Rule: TypeAlias = "Callable[[Any, Node], Part]"


class Rules:
    """The tokens of a file and the walk over the grammar's nodes."""

    by_name: ClassVar[dict[str, Rule]] = {}

    def __init__(self, text: str, tokens: Tokens) -> None:
        self.text = text
        self.kinds = tokens.kinds
        self.starts = tokens.starts
        self.ends = tokens.ends
        self.comments = Comments(text, tokens)

    def part(self, n: Node) -> Part:
        """The document of a node."""
        if n.start == n.end:
            return ""
        name = n.expr.name
        rule = self.by_name.get(name)
        if rule is not None:
            return rule(self, n)
        children = n.children
        if not children:
            return self.token(n.start)
        spacing = SPACING.get(name)
        if spacing is not None:
            return self.spaced(children, spacing)
        assert not name and len(children) == 1, f"no rule for `{name}`"
        return self.part(children[0])

    def spaced(self, children: Sequence[Node], spacing: str) -> Part:
        """Nodes side by side, with blanks as `SPACING` has them."""
        parts: list[Part] = []
        if len(spacing) == 1:
            spacing *= len(children)
        for child, before in zip(children, spacing, strict=True):
            if child.start == child.end:
                continue
            several = not child.expr.name and len(child.children) > 1
            for one in child.children if several else (child,):
                if parts and before == "_":
                    parts.append(" ")
                parts.append(self.part(one))
        return row(*parts)

    def with_blanks(self, first: Part, *nodes: Node) -> Part:
        """A part and nodes, with a blank before each that is there."""
        parts = [first]
        for n in nodes:
            if n.start < n.end:
                parts += [" ", self.part(n)]
        return row(*parts)

    # ------------------------------------------------------------ tokens

    def word(self, index: int) -> str:
        """The source text of a token."""
        return self.text[self.starts[index] : self.ends[index]]

    def token(self, index: int) -> Part:
        """A token and the comments that belong to it."""
        text = self.text[self.starts[index] : self.ends[index]]
        if self.kinds[index] == _BRACE_MAP:
            text = "%{"
        part: Part = Raw(text) if "\n" in text or "\r" in text else text
        comments = self.comments
        if index in comments.before:
            part = row(Comment(comments.before.pop(index), WORD), " ", part)
        if index in comments.behind:
            parts = [part]
            for comment in comments.behind.pop(index):
                blank = "  " if comment.ends_line else "" if text in _OPENING else " "
                parts.append(Comment(blank + comment.text, COMMENT if comment.ends_line else WORD))
            part = row(*parts)
        if index in comments.above:
            part = row(*self.comments_above(index), part)
        return part

    def comments_above(self, index: int, *, closing: bool = False) -> list[Part]:
        """The comments on lines of their own above a token, each with the line end behind it; the
        last of those above a `closing` token without."""
        comments = self.comments
        parts: list[Part] = []
        for comment in comments.above.pop(index, ()):
            if parts:
                parts.append(BLANK if comment.blank else HARD)
            parts.append(Comment(comment.text, COMMENT, begins=COMMENT))
        if parts and not closing:
            parts.append(BLANK if index in comments.blank else HARD)
        return parts
