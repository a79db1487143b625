"""The formatter's context and rule registry.

Each grammar rule that produces a parse node has either an entry in `spacing.SPACING` or a function
registered with `@rule`. The formatter reads parse nodes because the AST drops the original
spelling. A choice in the grammar has no parse node of its own (see `meshc.syntax.grammar.match`).
"""

from collections.abc import Callable, Sequence

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE
from meshc.syntax.tokens import Tokens
from meshc.tools.formatter.comments import Comments
from meshc.tools.formatter.document import BLANK, COMMENT, HARD, WORD, Comment, Part, Raw, row
from meshc.tools.formatter.spacing import SPACING

_BRACE_MAP = CODE["%{"]
_OPENING = frozenset("([{")


Rule = Callable[["Formatter", Node], Part]

RULES: dict[str, Rule] = {}
"""The function that builds the document for each grammar rule, by rule name."""


def rule[R: Rule](*names: str) -> Callable[[R], R]:
    """Register the decorated function as the layout of these grammar rules."""

    def register(function: R) -> R:
        for name in names:
            RULES[name] = function
        return function

    return register


class Formatter:
    """The context of every rule: the tokens and comments of a file."""

    def __init__(self, text: str, tokens: Tokens) -> None:
        self.text = text
        self.kinds = tokens.kinds
        self.starts = tokens.starts
        self.ends = tokens.ends
        self.comments = Comments(text, tokens)
        # The `-` tokens that get a space after them, so that they keep their warning.
        self.spaced_minuses: set[int] = set()
        # A body below one of these `->` tokens stays there, because joining it would hide an E0100.
        self.arrows_above_bare_arms: set[int] = set()

    def part(self, n: Node) -> Part:
        """Return the document for a parse node."""
        if n.start == n.end:
            return ""
        name = n.expr.name
        function = RULES.get(name)
        if function is not None:
            return function(self, n)
        children = n.children
        if not children:
            return self.token(n.start)
        spacing = SPACING.get(name)
        if spacing is not None:
            return self.join_with_spacing(children, spacing)
        assert not name and len(children) == 1, f"no rule for `{name}`"
        return self.part(children[0])

    def join_with_spacing(self, children: Sequence[Node], spacing: str) -> Part:
        """Concatenate nodes, with spaces as specified by a `SPACING` pattern."""
        parts: list[Part] = []
        if len(spacing) == 1:
            spacing *= len(children)
        for child, before in zip(children, spacing, strict=True):
            if child.start == child.end:
                continue
            several = not child.expr.name and len(child.children) > 1
            for element in child.children if several else (child,):
                if parts and before == "_":
                    parts.append(" ")
                parts.append(self.part(element))
        return row(*parts)

    def with_spaces(self, first: Part, *nodes: Node) -> Part:
        """Append each non-empty node to `first`, separated by spaces."""
        parts = [first]
        for n in nodes:
            if n.start < n.end:
                parts += [" ", self.part(n)]
        return row(*parts)

    # ------------------------------------------------------------ tokens

    def word(self, index: int) -> str:
        """Return the source text of a token."""
        return self.text[self.starts[index] : self.ends[index]]

    def token(self, index: int) -> Part:
        """Return the document for a token and its attached comments."""
        text = self.text[self.starts[index] : self.ends[index]]
        if self.kinds[index] == _BRACE_MAP:
            text = "%{"
        part: Part = Raw(text) if "\n" in text or "\r" in text else text
        comments = self.comments
        if index in comments.before:
            part = row(Comment(comments.before.pop(index), WORD), " ", part)
        if index in comments.trailing:
            parts = [part]
            for comment in comments.trailing.pop(index):
                blank = "  " if comment.ends_line else "" if text in _OPENING else " "
                parts.append(Comment(blank + comment.text, COMMENT if comment.ends_line else WORD))
            part = row(*parts)
        if index in comments.above:
            part = row(*self.comments_above(index), part)
        return part

    def comments_above(self, index: int, *, closing: bool = False) -> list[Part]:
        """Remove and return the comment lines above a token, each followed by a line break.

        If `closing` is true, the final line break is omitted.
        """
        comments = self.comments
        parts: list[Part] = []
        for comment in comments.above.pop(index, ()):
            if parts:
                parts.append(BLANK if comment.blank else HARD)
            parts.append(Comment(comment.text, COMMENT, begins=COMMENT))
        if parts and not closing:
            parts.append(BLANK if index in comments.blank else HARD)
        return parts
