"""Thousands of errors, and very long lines, produce short output."""

import json

import pytest

from meshc.cli.commands.check import check
from meshc.diagnostics import Diagnostic, Label, limited, render
from meshc.discovery import discover
from meshc.reporting.reporter import Reporter
from meshc.source import Source, Span
from meshc.types.constraints import origins, sql_help
from meshc.types.resolution import unknown_names

COUNT = 400
BODIES = {
    "names": "[" + ", ".join(f"missing{n}" for n in range(COUNT)) + "]",
    "annotations": "; ".join(f'let a{n} :: Int = "s"' for n in range(COUNT)),
    "items": "[1" + ', "s"' * COUNT + "]",
}


def checked(tmp_path, capsys, body, **options):
    (tmp_path / "main.mpl").write_text(f"fn main() do\n  {body}\nend\n")
    assert check(discover(str(tmp_path / "main.mpl")), Reporter(**options)) == 1
    return capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("name", BODIES)
def test_only_100_errors_are_shown_and_explained(name, tmp_path, capsys, monkeypatch):
    searches = []
    for owner, function in (
        (origins.Origins, "labels"),
        (sql_help, "_runs_sql"),
        (unknown_names, "_module_path_help"),
    ):
        original = getattr(owner, function)
        monkeypatch.setattr(
            owner, function, lambda *args, f=original: searches.append(f) or f(*args)
        )
    text = checked(tmp_path, capsys, BODIES[name])
    assert text.count("] Error:") == 100
    assert f"only the first 100 of {COUNT} errors are shown" in text
    assert max(map(len, text.splitlines())) < 300
    assert 100 <= len(searches) <= 202


@pytest.mark.slow
def test_json_has_the_same_limit(tmp_path, capsys):
    *errors, _ = map(json.loads, checked(tmp_path, capsys, BODIES["names"], json=True).splitlines())
    assert len(errors) == 100
    assert errors[-1]["notes"] == [f"only the first 100 of {COUNT} errors are shown"]


def test_warnings_do_not_hide_an_error():
    source = Source("a.mpl", "x")
    warning = Diagnostic("W0001", "unused", source, Span(0, 1), severity="warning")
    shown = limited([warning] * 150 + [Diagnostic("E0004", "undefined", source, Span(0, 1))])
    assert [d.severity for d in shown] == ["warning"] * 100 + ["error"]
    assert shown[-1].notes == ["only the first 100 of 150 warnings are shown"]
    assert not warning.notes


def test_long_line_is_quoted_around_its_labels():
    source = Source("a.mpl", f"{'.' * 500}first{'.' * 500}\tsecond{'.' * 500}")
    other = Label(Span(1006, 1012), "two")
    rows = render(Diagnostic("E0001", "bad", source, Span(500, 505), "one", [other])).splitlines()
    quoted, underline = rows[3:5]
    assert rows[1].endswith("a.mpl:1:501 ]")
    assert quoted.count("…") == 3
    assert len(quoted) < 200
    marked = "".join(char for char, mark in zip(quoted, underline, strict=False) if mark in "─┬")
    assert marked == "firstsecond"


def test_part_of_a_long_line_hides_the_password_of_a_cut_url():
    line = f'{" " * 300}"postgres://user:{"secret" * 12}@host/db" oops'
    source = Source("a.mpl", line)
    text = render(Diagnostic("E0004", "bad", source, Span(len(line) - 4, len(line))))
    assert "@host/db" in text
    assert "secret" not in text
