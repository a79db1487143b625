"""The checks of a new construct that mypy cannot make: its group, its builder and its keyword."""

import re
from annotationlib import Format, get_annotations
from pathlib import Path
from typing import get_args

from meshc.syntax import grammar, tree
from meshc.syntax.builder import RULES
from meshc.syntax.token_kinds import KEYWORDS
from meshc.syntax.tree import expressions

ROOT = Path(__file__).parents[3]
EXPRESSIONS = set(get_args(tree.Expr))


def expressions_that_hold(*names: str) -> set[type]:
    """Return the classes of expression that have a field whose type mentions one of `names`."""
    return {
        cls
        for cls in EXPRESSIONS
        for annotation in get_annotations(cls, format=Format.STRING).values()
        if set(names).intersection(re.findall(r"\w+", annotation))
    }


def test_every_class_of_expression_is_in_a_group() -> None:
    classes = {
        value
        for value in vars(expressions).values()
        if isinstance(value, type) and value.__module__ == expressions.__name__
    }
    groups = tree.Plain | tree.Branching | tree.Loop | tree.LoopExit | tree.Effectful
    grouped = set(get_args(groups | tree.FunctionExit))
    assert classes - grouped == {tree.Closure, tree.Arm, tree.FieldInit}
    assert classes - EXPRESSIONS == {tree.Arm, tree.FieldInit}


def test_only_branches_and_loops_have_blocks() -> None:
    assert expressions_that_hold("Block", "Arm") == set(get_args(tree.Branching | tree.Loop))


def test_only_loops_and_closures_bind_names_outside_of_arms() -> None:
    assert expressions_that_hold("Pattern", "Param", "Clause") == {tree.For, tree.Closure}, (
        "the analyses of scopes do not know this binder: use an `Arm`, or add a rule to each"
    )


def test_every_primary_expression_has_a_builder() -> None:
    assert {rule.name for rule in grammar.rules()["primary"].members} - RULES.keys() == set()


def test_language_reference_lists_the_keywords() -> None:
    page = (ROOT / "docs/reference/language.md").read_text()
    listed = page.partition("These keywords are reserved:\n\n")[2].partition("\n\n")[0]
    assert tuple(listed.replace("`", "").split()) == KEYWORDS
