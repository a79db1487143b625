"""Formatter invariants: it is idempotent, and preserves tokens, comments and the AST.

The inputs are the programs in this repository, random programs, and programs with comments inserted
at random positions.
"""

import random
import re

import pytest

from meshc.source import Source
from meshc.syntax import parse
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import kind_set
from meshc.tools.formatter import Style, format_source
from meshc.tools.formatter.equivalence import same
from tests.fuzz.generators.random_programs import random_program
from tests.support.tiers import examples, sampled, sampled_seeds
from tests.unit.formatter.contents import contents
from tests.unit.formatter.corpus import sources
from tests.unit.syntax.tree_dump import dumped

STYLES = (Style(), Style(60, 4), Style(30, 3))
SHARDS = 24

_INSIDE_STRINGS = kind_set("STEXT IOPEN SEND")
_COMMENTS = (" # {}\n", "\n# {}\n", "\n\n# {}\n\n# and {}\n\n", "#= {} =#", "\n#= {}\n  =#\n")


def check(source: Source, style: Style) -> bool:
    """Format `source` and assert the invariants. Return False if it does not parse."""
    text = format_source(source, style)
    if text is None:
        return False
    context = f"{source.path} {style}\n{source.text}"
    if text != source.text:
        assert contents(text) == contents(source.text), context
        assert format_source(Source(source.path, text), style) == text, context
    if '"' not in text and "# fmt" not in text and "#=" not in text:
        assert not re.search(r"[ \t]\n", text), context
    return True


@pytest.mark.slow
@pytest.mark.parametrize("shard", sampled(range(SHARDS), SHARDS))
def test_invariants_hold_for_repository_programs(shard: int) -> None:
    parsed = [
        check(source, STYLES[number % len(STYLES)])
        for number, source in enumerate(sources()[shard::SHARDS])
    ]
    assert sum(parsed) > 50


@pytest.mark.slow
def test_ast_is_preserved() -> None:
    """`format_source` compares the ASTs itself. This test is an independent check."""
    for source in sources()[::12]:
        text = format_source(source, STYLES[2])
        if text is not None:
            assert dumped(text) == dumped(source.text)


@pytest.mark.slow
def test_result_does_not_depend_on_earlier_line_wrapping() -> None:
    for source in sources()[::10]:
        narrow = format_source(source, Style(30, 3))
        if narrow is not None:
            assert format_source(Source(source.path, narrow)) == format_source(source)


@pytest.mark.slow
def test_invariants_hold_for_random_programs() -> None:
    for seed in range(examples(30)):
        text, _ = random_program(seed, waits=False)
        assert check(Source("random.mpl", text), STYLES[seed % len(STYLES)])


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(8), 8))
def test_invariants_hold_with_comments_at_random_positions(seed: int) -> None:
    rng = random.Random(seed)
    short = [source for source in sources() if len(source.text) < 2500]
    parsed = 0
    for _ in range(75):
        source = with_comments(rng.choice(short), rng)
        parsed += check(source, rng.choice(STYLES))
    # The newlines inserted with the comments cause syntax errors in some programs.
    assert parsed > 25


@pytest.mark.parametrize(
    "call", ['println("a"\n#= c =#)', "run(\n#= c =#fn -> let a = 1\na end)", "f(1\n#= c =#, 2)"]
)
def test_comment_before_a_token_that_moves_to_the_previous_line(call: str) -> None:
    assert check(Source("a.mpl", f"fn main() do\n{call}\nend\n"), STYLES[0])


def with_comments(source: Source, rng: random.Random) -> Source:
    """Return `source` with up to three comments inserted between its tokens."""
    text = source.text
    tokens = zip(*scan(text, SyntaxErrors(source)), strict=True)
    offsets = [start for kind, start, _ in tokens if kind not in _INSIDE_STRINGS]
    for offset in sorted(rng.sample(offsets, min(3, len(offsets))), reverse=True):
        comment = rng.choice(_COMMENTS).replace("{}", f"c{rng.randrange(100)}")
        text = text[:offset] + comment + text[offset:]
    return Source(source.path, text)


def test_equivalence_check_detects_a_different_program() -> None:
    one, other, third = (parse(Source("a.mpl", text))[0] for text in ("a + b", "a+b", "a + c"))
    assert same(one, other)
    assert not same(one, third)
