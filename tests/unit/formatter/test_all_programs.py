"""Formatting keeps tokens, comments and trees, and a second time changes nothing: over the
programs of this project, random ones, and both with comments at random places."""

from __future__ import annotations

import random
import re
from functools import cache
from pathlib import Path

import pytest

from meshc.source import Source, SourceError, decode_source
from meshc.syntax import parse
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import kind_set
from meshc.tools.formatter import Style, formatted
from meshc.tools.formatter.equivalence import same
from tests.support.tiers import examples, sampled
from tests.unit.formatter.contents import contents
from tests.unit.lower.random_programs import random_program
from tests.unit.syntax.tree_dump import dumped

ROOT = Path(__file__).parents[3]
FILES = sorted(
    path for folder in ("samples", "scripts", "tests") for path in (ROOT / folder).rglob("*.mpl")
)
STYLES = (Style(), Style(60, 4), Style(30, 3))
SHARES = 12

_INSIDE_STRINGS = kind_set("STEXT IOPEN SEND")
_COMMENTS = (" # {}\n", "\n# {}\n", "\n\n# {}\n\n# and {}\n\n", "#= {} =#", "\n#= {}\n  =#\n")


@cache
def sources() -> list[Source]:
    """The files of the project that are UTF-8; not all of them parse."""
    found = []
    for path in FILES:
        try:
            found.append(decode_source(path.read_bytes(), str(path)))
        except SourceError:
            continue
    return found


def check(source: Source, style: Style) -> bool:
    """Format a text and assert what always holds; whether it parses."""
    text = formatted(source, style)
    if text is None:
        return False
    place = f"{source.path} {style}\n{source.text}"
    assert contents(text) == contents(source.text), place
    again = Source(source.path, text)
    assert formatted(again, style) == text, place
    if '"' not in text and "# fmt" not in text and "#=" not in text:
        assert not re.search(r"[ \t]\n", text), place
    return True


@pytest.mark.parametrize("share", sampled(range(SHARES), SHARES))
def test_programs_of_the_project(share: int) -> None:
    parsed = [
        check(source, STYLES[number % len(STYLES)])
        for number, source in enumerate(sources()[share::SHARES])
    ]
    assert sum(parsed) > 100


@pytest.mark.slow
def test_trees_stay_the_same() -> None:
    """`formatted` sees to that itself; this looks at them in another way."""
    for source in sources()[::12]:
        text = formatted(source, STYLES[2])
        if text is not None:
            assert dumped(text) == dumped(source.text)


@pytest.mark.slow
def test_where_lines_ended_does_not_matter() -> None:
    for source in sources()[::10]:
        narrow = formatted(source, Style(30, 3))
        if narrow is not None:
            assert formatted(Source(source.path, narrow)) == formatted(source)


def test_random_programs() -> None:
    for seed in range(examples(30)):
        text, _ = random_program(seed, waits=False)
        assert check(Source("random.mpl", text), STYLES[seed % len(STYLES)])


@pytest.mark.parametrize("seed", sampled(range(4), 4))
def test_comments_at_random_places(seed: int) -> None:
    rng = random.Random(seed)
    short = [source for source in sources() if len(source.text) < 2500]
    parsed = 0
    for _ in range(150):
        source = with_comments(rng.choice(short), rng)
        parsed += check(source, rng.choice(STYLES))
    # Some line ends that the comments bring along are errors.
    assert parsed > 60


@pytest.mark.parametrize(
    "call", ['println("a"\n#= c =#)', "run(\n#= c =#fn -> let a = 1\na end)", "f(1\n#= c =#, 2)"]
)
def test_comments_before_what_joins_the_line_above(call: str) -> None:
    assert check(Source("a.mpl", f"fn main() do\n{call}\nend\n"), STYLES[0])


def with_comments(source: Source, rng: random.Random) -> Source:
    """The text with a few comments between its tokens."""
    text = source.text
    tokens = zip(*scan(text, SyntaxErrors(source)), strict=True)
    places = [start for kind, start, _ in tokens if kind not in _INSIDE_STRINGS]
    for place in sorted(rng.sample(places, min(3, len(places))), reverse=True):
        comment = rng.choice(_COMMENTS).replace("{}", f"c{rng.randrange(100)}")
        text = text[:place] + comment + text[place:]
    return Source(source.path, text)


def test_the_check_notices_another_program() -> None:
    one, other, third = (parse(Source("a.mpl", text))[0] for text in ("a + b", "a+b", "a + c"))
    assert same(one, other)
    assert not same(one, third)
