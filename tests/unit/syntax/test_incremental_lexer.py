"""Incremental lexing produces the same tokens as a full scan, and rescans only a few items."""

import random

import pytest

from meshc.source import Source
from meshc.syntax import incremental_lexer
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from tests.support.program_corpus import PROGRAMS
from tests.support.tiers import sampled_seeds

FRAGMENTS = (
    *('"', '"""', "${", "}", "#", "#=", "=#", "\n", " ", "(", ":", "::", ".", "|", "not", "type"),
    *("fn f() = 1\n", "\nstruct A do\n", "@", "type :: Int"),
)


def tokens(text: str) -> tuple[Scan, list[tuple[str, object]]]:
    problems = SyntaxErrors(Source("a.mpl", text))
    return scan(text, problems), [(found.message, found.span) for found in problems.reported]


@pytest.mark.parametrize("seed", sampled_seeds(range(10), 4))
def test_rescan_equals_a_full_scan_after_random_edits(seed: int) -> None:
    rng = random.Random(seed)
    for path in rng.sample(PROGRAMS, 10):
        text = path.read_text()
        known, wrong = tokens(text)
        for _ in range(30 if not wrong else 0):
            at = rng.randrange(len(text) + 1)
            end = min(len(text), at + rng.choice([0, 0, 1, 5, 40, 400]))
            added = "".join(rng.choices(FRAGMENTS, k=rng.randrange(3)))
            changed = text[:at] + added + text[end:]
            problems = SyntaxErrors(Source("a.mpl", changed))
            found = incremental_lexer.rescan(text, known, changed, problems)
            errors = [(each.message, each.span) for each in problems.reported]
            assert (found, errors) == tokens(changed), (path, text[at:end], added)
            if not errors:
                text, known = changed, found


def test_only_items_near_an_edit_are_rescanned(monkeypatch: pytest.MonkeyPatch) -> None:
    text = "".join(f"# {at}\nfn f{at}() do\n  {at}\nend\n\n" for at in range(100))
    read: list[str] = []

    def recording_scan(part: str, problems: SyntaxErrors) -> Scan:
        read.append(part)
        return scan(part, problems)

    known, _ = tokens(text)
    monkeypatch.setattr(incremental_lexer, "scan", recording_scan)
    changed = text.replace("  50\n", '  "fifty"\n')
    found = incremental_lexer.rescan(text, known, changed, SyntaxErrors(Source("a.mpl", changed)))
    assert found == tokens(changed)[0]
    assert len(read) == 1 and '  "fifty"\n' in read[0] and len(read[0]) < 100


def test_rescan_does_not_start_inside_an_interpolation() -> None:
    text = 'fn a() = """${\nfn -> 1 end\nfn -> 2 end\n}"""\nfn b() = 2\n'
    changed = text.replace("1 end", "1 end}")
    known, errors = tokens(text)
    assert errors == []
    found = incremental_lexer.rescan(text, known, changed, SyntaxErrors(Source("a.mpl", changed)))
    assert found == tokens(changed)[0]


def test_rescan_reports_a_new_lexical_error() -> None:
    text = "fn a() = 1\nfn b() = 2\nfn c() = 3\nfn d() = 4\n"
    changed = text.replace("2", '"2')
    problems = SyntaxErrors(Source("a.mpl", changed))
    incremental_lexer.rescan(text, tokens(text)[0], changed, problems)
    assert [(error.message, error.span) for error in problems.reported] == tokens(changed)[1] != []
