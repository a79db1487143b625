"""The grammar's rules, and the shape of the parse tree that the AST builder receives."""

import pytest
from parsimonious.expressions import OneOf

from meshc.syntax import grammar
from meshc.syntax.builder import RULES
from meshc.syntax.recovery.expected_tokens import first_kinds
from meshc.syntax.token_kinds import CODE


def test_every_builder_has_a_grammar_rule() -> None:
    """The converse need not hold: a rule without a builder is handled by the enclosing rule."""
    assert RULES.keys() - grammar.rules().keys() == set()


def test_every_choice_is_recognized() -> None:
    choices = {name for name, rule in grammar.rules().items() if isinstance(rule, OneOf)}
    assert choices - grammar.choices() == set(), "each alternative must be a name"


def test_choice_yields_the_node_of_the_chosen_rule() -> None:
    kinds = "".join(CODE[name] for name in ("NL", "FN", "ID", "=", "ID", "?", "EOF"))
    chunk = grammar.match(kinds, 1)
    assert chunk is not None
    (definition,) = chunk.children
    assert (definition.expr.name, definition.start, definition.end) == ("fn_def", 1, 6)
    assert definition.children[-1].expr.name == "expr_body"
    assert grammar.match(kinds, 0) is None


@pytest.mark.parametrize("rule", ["definition", "suffix"])
def test_lookahead_lists_the_first_tokens_of_its_alternatives(rule: str) -> None:
    assert first_kinds(rule) == first_kinds(f"any_{rule}")
