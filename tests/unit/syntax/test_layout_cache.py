"""The layout cache produces the same result as a full pass, and reprocesses only a few items."""

import random

import pytest

from meshc.source import Source
from meshc.syntax import layout as layouts
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.layout import TooDeep, layout
from meshc.syntax.layout_cache import KnownLayouts
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tokens import Recovery, Tokens
from tests.support.program_corpus import PROGRAMS
from tests.support.tiers import sampled_seeds

FRAGMENTS = (
    *(
        '"',
        "(",
        ")",
        "[",
        "{",
        "}",
        " do\n",
        "end",
        "end\n",
        "\n",
        " ",
        "fn",
        "fn ",
        "=",
        ",",
        "->",
    ),
    *("fn f() = 1\n", "\nstruct A do\n", "@", "@json\n", "pub ", " deriving(Eq)", "if x", "else"),
)
Layout = tuple[Tokens, Recovery, list[tuple[str, object]]]


def laid_out(text: str, recovery: Recovery | None, known: KnownLayouts | None = None) -> Layout:
    source = Source("a.mpl", text)
    scanned = scan(text, SyntaxErrors(source))
    problems = SyntaxErrors(source)
    tokens, found = layout(text, scanned, problems, recovery, known)
    return tokens, found, [(each.message, each.span) for each in problems.reported]


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(10), 10))
def test_cached_layout_equals_a_full_pass_after_random_edits(seed: int) -> None:
    rng = random.Random(seed)
    for path in rng.sample(PROGRAMS, 10):
        text = path.read_text()
        known: KnownLayouts = {}
        for _ in range(30):
            at = rng.randrange(len(text) + 1)
            end = min(len(text), at + rng.choice([0, 0, 1, 5, 40]))
            changed = text[:at] + "".join(rng.choices(FRAGMENTS, k=rng.randrange(3))) + text[end:]
            try:
                expected = laid_out(changed, None)
                assert laid_out(changed, None, known) == expected, (path, text[at:end])
                structure = expected[1]
                assert laid_out(changed, structure, known) == laid_out(changed, structure)
            except TooDeep:
                continue
            # Undo half of the edits.
            text = rng.choice([text, changed])


def test_edit_can_move_the_end_of_an_earlier_unterminated_string() -> None:
    start = 'fn f(2) =nty"\nfn g(_ other"\n\nfn main() do\n'
    known: KnownLayouts = {}
    for rest in (
        '  println("${f(end\n x, ${f(1)}")\nend\n',
        '  println("${f(2)}, ${f(1)}")\nend\n',
    ):
        assert laid_out(start + rest, None, known) == laid_out(start + rest, None)


def test_only_items_near_an_edit_are_reprocessed(monkeypatch: pytest.MonkeyPatch) -> None:
    text = "".join(f"# {at}\nfn f{at}() do\n  {at}\nend\n\n" for at in range(100))
    known: KnownLayouts = {}
    laid_out(text, None, known)
    handle_newline = layouts._HANDLERS[CODE["NL"]]
    read: list[int] = []

    def recording_handler(run: layouts._Layout, i: int, kind: str) -> str | None:
        read.append(i)
        return handle_newline(run, i, kind)

    monkeypatch.setitem(layouts._HANDLERS, CODE["NL"], recording_handler)
    for number in (50, 70, 30):
        text = text.replace(f"  {number}\n", f"  ({number})\n")
        expected = laid_out(text, None)
        read.clear()
        assert laid_out(text, None, known) == expected
        assert len(read) < 10
