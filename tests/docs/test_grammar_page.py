"""Tests that the grammar in `docs/reference/grammar.md` agrees with the parser.

The documented rules must accept the tokens of all valid programs, and every rule must be used. The
compiler's layout pass first resolves newlines and the different uses of `fn` and `do`.
"""

import re
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from parsimonious.exceptions import ParseError
from parsimonious.grammar import Grammar

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.grammar import translate
from meshc.syntax.layout import layout
from meshc.syntax.lexer import scan
from meshc.syntax.nesting_limit import TREE_LIMIT, recursion_limit
from meshc.syntax.soft_keywords import mark_test_words
from meshc.syntax.token_kinds import CODE, OPERATOR_LEVELS
from tests.support import program_corpus

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/reference/grammar.md").read_text()
PROGRAMS = [
    path
    for path in (*sorted((ROOT / "samples").rglob("*.mpl")), *program_corpus.PROGRAMS)
    if "rejected" not in path.parts and not path.name.endswith(".test.mpl")
]
TESTS = """
describe("a") do
  setup do
    let x = 1
  end
  test("b") do
    assert_receive (:c, _), 50
  end
end
"""

# Token kinds that the page names differently, or spells as words that the lexer reads as names.
WORDS = {
    '"else if"': 'ELIF "if"',
    '"${"': "IOPEN",
    '"from"': "FROM",
    '"deriving"': "DERIVING",
    '"matching"': "MATCHING",
    '"grouped"': "GROUPED",
    '"watch"': "WATCH",
    '"test"': "TEST",
    '"describe"': "TEST",
    '"setup"': "SETUP",
    '"teardown"': "SETUP",
    '"assert_receive"': "ASSERT_RECEIVE",
    '"Fun"': "ID",
    '"as"': "ID",
    '"@python"': "FOREIGN ID",
    "NAME": "ID",
    "STRING": "STR",
    "EOL": "'NL ;'",
    "OPEN": "SSTART",
    "TEXT": "STEXT",
    "CLOSE": "SEND",
    "DO": "DO_TC",
}
LINE_END_ARROW = str.maketrans({CODE["ARROW_NL"]: CODE["->"]})


def rules_of_the_page() -> dict[str, str]:
    text = "".join(re.findall(r"^```peg\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL))
    text = re.sub(r"\n +", " ", text)
    rules = dict(re.findall(r"^(\w+) += (.*)$", text, re.MULTILINE))
    for name, body in rules.items():
        words = re.sub(r'"[^"]*"|\b[A-Z]+\b', lambda m: WORDS.get(m[0], m[0]), body)
        if name in ("foreign", "function", "signature"):
            words = words.replace('"fn"', "FN")
        if name == "string":
            words = words.replace('"}"', "ICLOSE")
        rules[name] = words
    rules["operator"] = f"'{' '.join(OPERATOR_LEVELS)}'"
    return rules


@cache
def grammar() -> Any:
    text = "\n".join(f"{name} = {body}" for name, body in rules_of_the_page().items())
    return Grammar(translate(text))


def items(path: str, text: str) -> list[tuple[str, str]]:
    """Return the token kinds and the source text of each top-level item in a file."""
    source = Source(path, text)
    problems = SyntaxErrors(source)
    scanned = scan(source.text, problems)
    mark_test_words(source, scanned)
    tokens, _ = layout(source.text, scanned, problems)
    assert not problems.reported
    return [
        (
            tokens.kinds[start:end].translate(LINE_END_ARROW),
            source.text[tokens.starts[start] : tokens.ends[end - 1]],
        )
        for start, end in tokens.items
    ]


def used_rules(kinds: str) -> set[str]:
    used: set[str] = set()
    waiting = [grammar()["program"].parse(kinds)]
    while waiting:
        node = waiting.pop()
        used.add(node.expr_name)
        waiting += node.children
    return used


@pytest.mark.slow
@recursion_limit(TREE_LIMIT)
def test_grammar_accepts_all_programs_and_has_no_unused_rules() -> None:
    used: set[str] = set()
    refused = []
    # The grammar sees only the kinds of tokens, in which many items agree.
    accepted: set[str] = set()
    for path, text in [
        *((str(p), p.read_text("utf-8-sig")) for p in PROGRAMS),
        ("a.test.mpl", TESTS),
    ]:
        for kinds, shown in items(path, text):
            try:
                if kinds not in accepted:
                    used |= used_rules(kinds)
                    accepted.add(kinds)
            except ParseError:
                refused.append(f"{path}\n{shown}")
    assert refused == []
    # A rule that is used only as a lookahead appears in no parse tree.
    assert rules_of_the_page().keys() - used == {"after"}


def test_operator_precedence_matches_the_parser() -> None:
    reference = (ROOT / "docs/reference/language.md").read_text()
    section = reference.partition("\n## Operators\n")[2].partition("\n## ")[0]
    _postfix, _prefix, *rows = re.findall(r"^\| (`.*?`) \| ", section, re.MULTILINE)
    levels = [row.replace("\\", "").replace("`", "").replace("|N>", "SLOT") for row in rows]
    assert levels[::-1] == list(OPERATOR_LEVELS)
