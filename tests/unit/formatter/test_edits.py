"""Formatting edits for editors, which cover only the lines that change."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from meshc.source import Source
from meshc.tools.formatter import Edit, Style, edits, file, format_source
from tests.support.tiers import examples, sampled
from tests.unit.formatter.corpus import sources

TEXT = "fn a() do\n  1\nend\n\nfn b()do\n  2\nend\n\nfn c() do\n  3\nend\n"


def lines_of(text: str) -> list[str]:
    return text.replace("\r\n", "\n").replace("\r", "\n").split("\n")


def applied(text: str, found: list[Edit]) -> str:
    lines = lines_of(text)
    rows = [line + "\n" for line in lines[:-1]] + ([lines[-1]] if lines[-1] else [])
    for edit in reversed(found):
        rows[edit.first : edit.last] = [edit.text]
    return "".join(rows)


def test_edits_cover_only_changed_lines() -> None:
    assert edits(Source("a.mpl", TEXT)) == [Edit(4, 5, "fn b() do\n")]


def test_formatted_source_needs_no_edits() -> None:
    text = format_source(Source("a.mpl", TEXT))
    assert text is not None
    assert edits(Source("a.mpl", text)) == []


def test_syntax_error_returns_none() -> None:
    assert edits(Source("a.mpl", "fn f( do")) is None


@given(st.lists(st.sampled_from(["let a=1", "let b = 2", "", "# c", "f( 1 )"]), max_size=12))
@settings(max_examples=examples(60))
def test_applying_the_edits_produces_the_formatted_source(lines: list[str]) -> None:
    for end in ("\n", "\r\n"):
        text = end.join(lines)
        found = edits(Source("a.mpl", text))
        assert found is not None
        assert applied(text, found) == format_source(Source("a.mpl", text))


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled(range(0, 60, 20), 3))
def test_edits_for_repository_programs_are_correct_and_small(first: int) -> None:
    style = Style(60)
    for source in sources()[first::60]:
        text, found = format_source(source, style), edits(source, style)
        if text is None or found is None:
            continue
        assert applied(source.text, found) == text
        if "\r" in source.text:
            # Normalizing the newlines changes every line.
            continue
        # A line that occurs in both versions should rarely be part of an edit.
        old, new = lines_of(source.text), text.split("\n")
        unchanged = len(old) - sum(edit.last - edit.first for edit in found)
        assert unchanged >= 0.8 * len([line for line in old if line and line in new])


@pytest.mark.parametrize("output", ["fn a() = f(2)", "fn a() = g(1)", "fn a() = f(1, 1)", "fn a("])
def test_output_that_changes_the_program_is_rejected(
    output: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(file, "render_document", lambda _document, **_style: output)
    with pytest.raises(file.FormatterBug, match="would change the program"):
        format_source(Source("a.mpl", "fn a()=f(1)\n"))
