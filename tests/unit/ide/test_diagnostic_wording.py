"""Tools decide by the typed data of a diagnostic, so its wording does not matter to them."""

from pathlib import Path

import pytest

from meshc.source import Span
from meshc.tools.lsp import actions
from meshc.tools.lsp.actions.quick_fixes import quick_fixes
from meshc.tools.lsp.features.diagnostics import findings
from meshc.tools.lsp.projects import Projects, View
from meshc.tools.repl.input_parsing import is_complete


def view_of(directory: Path, text: str) -> View:
    (directory / "mesh.toml").write_text('[package]\nname = "shop"\nversion = "0.1.0"\n')
    (path := directory / "main.mpl").write_text(f'{text}\n\nfn main() = println("")\n')
    return Projects().view(path.as_uri())


@pytest.mark.parametrize(
    ("clause", "use", "expected"),
    [
        ("", "Json.encode(item)", " deriving(Json)"),
        (" deriving(Eq)", '"${item}"', "deriving(Eq, Display)"),
        (" deriving(Debug)", "item < item", "deriving(Eq, Debug, Ord)"),
        ("", "shown(item)", " deriving(Debug, Display, Eq, Hash, Ord)"),
    ],
)
def test_quick_fix_derives_the_trait_whatever_the_message_says(
    tmp_path: Path, clause: str, use: str, expected: str
) -> None:
    # The name of the struct is also that of a derivable trait.
    view = view_of(
        tmp_path,
        f"struct Row do\n  n :: Int\nend{clause}\n\nfn shown<T>(x :: T) where T: Display = x\n\n"
        f"fn f(item :: Row) = {use}",
    )
    (diagnostic,) = view.analysis.diagnostics
    diagnostic.message = diagnostic.label = "Hash"
    for at, line in enumerate(diagnostic.helps):
        diagnostic.helps[at] = type(line)("reworded")
        vars(diagnostic.helps[at]).update(vars(line))
    assert [new for fix in quick_fixes(view, diagnostic) for _, new in fix.edits] == [expected]


def test_only_unused_imports_are_removed_whatever_the_hints_say(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "shop.mpl").write_text("pub fn a() = 1\n\npub fn b() = 2\n")
    view = view_of(tmp_path, "from Shop import a, b\n\nfn unused() = a()")
    hints = findings(view)
    assert len(hints) == 2
    for hint in hints:
        hint.message = "reworded"
    monkeypatch.setattr(actions, "findings", lambda _view: hints)
    (action,) = actions.actions(view, Span(0, 0), {"only": ["source.organizeImports"]})
    assert [edit["newText"] for edit in action["edit"]["changes"][view.uri]] == ["a"]


@pytest.mark.parametrize("text", ['"abc', "[1, 2", "#= comment", "~r/a"])
def test_repl_waits_for_the_rest_of_an_open_construct(text: str) -> None:
    assert not is_complete(f"{text}\n")


def test_repl_reports_an_error_that_quotes_the_word_unterminated() -> None:
    assert is_complete("let x = 1 unterminated 2\n")
