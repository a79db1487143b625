"""The tree builder's context and rule registry.

Each grammar rule that produces an AST node has a function registered with `@rule`. One dictionary
lookup by rule name replaces parsimonious' `NodeVisitor`. A choice in the grammar has no parse node
of its own (see `meshc.syntax.grammar.match`), so a rule receives the chosen alternative directly.
The positions of parse nodes are token indices.

The grammar deliberately accepts some invalid programs. The rules reject them with a more specific
message.
"""

from collections.abc import Callable, Sequence
from typing import Any

from parsimonious.nodes import Node

from meshc.syntax import literals
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.tree import (
    Span,
)

Rule = Callable[["TreeBuilder", Node], Any]

RULES: dict[str, Rule] = {}
"""The function that builds the AST node for each grammar rule, by rule name."""


def rule[R: Rule](*names: str) -> Callable[[R], R]:
    """Register the decorated function as the builder of these grammar rules."""

    def register(function: R) -> R:
        for name in names:
            RULES[name] = function
        return function

    return register


class TreeBuilder:
    """The context of every rule: the tokens of a file and its syntax errors."""

    def __init__(
        self,
        text: str,
        kinds: str,
        starts: Sequence[int],
        ends: Sequence[int],
        problems: SyntaxErrors,
    ) -> None:
        self.text = text
        self.kinds = kinds
        self.starts = starts
        self.ends = ends
        self.problems = problems
        # For each type parameter so far, the index of the token at which its scope ends.
        self.type_param_ends: dict[str, int] = {}

    def walk(self, n: Node) -> Any:
        """Build the AST node for a parse node."""
        return RULES[n.expr.name](self, n)

    def optional(self, n: Node) -> Any:
        """Build the AST node for an optional `x?`, or return None if it is absent."""
        children = n.children
        if not children:
            return None
        child = children[0]
        return RULES[child.expr.name](self, child)

    def word(self, index: int) -> str:
        """Return the source text of a token."""
        return self.text[self.starts[index] : self.ends[index]]

    def token_span(self, index: int) -> Span:
        return Span(self.starts[index], self.ends[index])

    def span(self, n: Node) -> Span:
        start, end = n.start, n.end
        if start == end:
            return Span(self.starts[start], self.starts[start])
        return Span(self.starts[start], self.ends[end - 1])

    def header(self, n: Node, name: Node) -> tuple[Span, str, Span]:
        """Return the first fields of a definition: its span, its name and the span of the name."""
        return self.span(n), self.word(name.start), self.token_span(name.start)

    def spread(self, n: Node) -> list[Any]:
        """Build the AST nodes of a comma-separated list: `x x_more*`, where `x_more = "," x`."""
        first, more = n.children[0], n.children[1]
        result = [RULES[first.expr.name](self, first)]
        for m in more.children:
            child = m.children[-1]
            result.append(RULES[child.expr.name](self, child))
        return result

    def optional_spread(self, n: Node) -> list[Any]:
        return self.spread(n.children[0]) if n.children else []

    def words(self, n: Node) -> list[int]:
        """Return the token indices of the names in a `names` node."""
        return [n.start] + [more.children[1].start for more in n.children[1].children]

    def optional_words(self, n: Node) -> list[int]:
        return self.words(n.children[0]) if n.children else []

    def path(self, n: Node) -> tuple[str, ...]:
        return tuple(self.word(index) for index in range(n.start, n.end, 2))

    def problem(self, n: Node, message: str, *, label: str = "", help: str | None = None) -> None:
        """Report an error at a parse node."""
        span = self.span(n)
        self.problems.report(message, span.start, span.end, label=label, help=help)

    def problem_at(self, index: int, message: str, *, help: str | None = None) -> None:
        """Report an error at a token."""
        start, end = self.starts[index], self.ends[index]
        self.problems.report(message, start, end, help=help)

    # ------------------------------------------------------------ literals

    def int_at(self, index: int, *, negative: bool = False) -> int:
        try:
            return literals.int_value(self.word(index), negative=negative)
        except literals.LiteralError as error:
            self.problem_at(index, str(error))
            return 0

    def float_at(self, index: int, *, negative: bool = False) -> float:
        try:
            return literals.float_value(self.word(index), negative=negative)
        except literals.LiteralError as error:
            self.problem_at(index, str(error))
            return 0.0

    def string_at(self, index: int) -> str:
        """Return the decoded value of a string token."""
        raw, heredoc = literals.strip_quotes(self.word(index))
        return literals.heredoc_segments([raw])[0] if heredoc else literals.unescape(raw)
