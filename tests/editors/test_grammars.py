"""Editor grammars are generated from the lexer's tables and classify tokens as the lexer does.

To regenerate the grammars: MESH_UPDATE=1 pytest tests/editors/test_grammars.py
"""

import json
import os
import subprocess
from importlib.metadata import entry_points
from pathlib import Path

import pytest
from pygments import lex
from pygments.lexers import get_lexer_by_name
from pygments.token import Comment, Keyword, Name, Number, String

from meshc.syntax.token_kinds import KEYWORDS
from meshc.tools.docsite.highlight import highlight_code
from meshc.tools.highlighting import token_classes
from meshc.tools.highlighting.pygments_lexer import MeshLexer
from tests.editors.generators import treesitter, vim
from tests.editors.generators.textmate import grammar
from tests.editors.programs import neovim, textmate
from tests.editors.samples import ROOT, SAMPLES, tokens
from tests.editors.token_classes import misclassified

GRAMMAR = ROOT / "editors" / "vscode" / "syntaxes" / "mesh.tmLanguage.json"
SYNTAX = ROOT / "editors" / "neovim" / "syntax" / "mesh.vim"
TREE = ROOT / "editors" / "tree-sitter"


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (GRAMMAR, json.dumps(grammar(), indent=2, ensure_ascii=False) + "\n"),
        (SYNTAX, vim.syntax()),
        (TREE / "words.json", json.dumps(treesitter.tables(), indent=2) + "\n"),
        (TREE / "queries" / "highlights.scm", treesitter.highlights()),
    ],
    ids=["textmate", "vim", "treesitter-words", "treesitter-highlights"],
)
def test_generated_grammar_is_up_to_date(path: Path, text: str) -> None:
    if os.environ.get("MESH_UPDATE"):
        path.write_text(text)
    assert path.read_text() == text


def test_every_keyword_is_in_exactly_one_token_class() -> None:
    known = [
        *token_classes.CONTROL,
        *token_classes.DECLARATIONS,
        *token_classes.OPERATORS,
        *token_classes.CONSTANTS,
    ]
    assert sorted(known) == sorted(KEYWORDS)


# Syntax highlighting


SCOPES = {
    "punctuation.section.interpolation": "hole",
    "keyword": "word",
    "constant.language.atom": "atom",
    "constant.language": "word",
    "constant.numeric": "number",
    "constant.character": "string",
    "string": "string",
    "entity.name.type": "type",
    "support": "type",
    "entity.name.function": "name",
    "variable": "name",
    "storage": "name",
    "comment": "comment",
}


def kind_of_scope(scopes: list[str]) -> str:
    """Return the token kind of the innermost highlighted TextMate scope."""
    return next(
        (SCOPES[p] for scope in reversed(scopes) for p in SCOPES if scope.startswith(p)), ""
    )


@pytest.mark.external
def test_textmate_highlighting_matches_the_lexer() -> None:
    """The test uses VS Code's own TextMate engine."""
    driver = Path(__file__).with_name("textmate.mjs")
    command = ["node", driver, textmate(), GRAMMAR, *SAMPLES]
    printed = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    for path, lines in zip(SAMPLES, json.loads(printed), strict=True):
        seen = {
            (at, column): kind_of_scope(scopes)
            for at, line in enumerate(lines)
            for start, end, scopes in line
            for column in range(start, end)
        }
        assert misclassified(path, seen) == [], path


@pytest.mark.slow
def test_pygments_highlighting_matches_the_lexer() -> None:
    assert get_lexer_by_name("mesh").__class__ is MeshLexer
    assert [each.value for each in entry_points(group="pygments.lexers", name="mesh")]
    kinds = {
        String.Symbol: "atom",
        String.Interpol: "hole",
        String: "string",
        Number: "number",
        Name.Class: "type",
        Name.Builtin: "type",
        Keyword.Type: "type",
        Name.Decorator: "name",
        Name: "name",
        Keyword: "word",
        Comment: "comment",
    }
    for path in SAMPLES:
        seen = {}
        line = column = 0
        for token, text in lex(path.read_text(), MeshLexer(stripnl=False)):
            kind = next((kinds[each] for each in reversed(token.split()) if each in kinds), "")
            for character in text:
                seen[line, column] = kind
                line, column = (line + 1, 0) if character == "\n" else (line, column + 1)
        assert misclassified(path, seen) == [], path


GROUPS = {
    **dict.fromkeys(("Control", "Declaration", "Operator", "Constant"), "word"),
    **dict.fromkeys(("String", "Text", "Escape", "Regex"), "string"),
    **dict.fromkeys(("Type", "BuiltIn", "Variant"), "type"),
    **dict.fromkeys(("", "Function", "Member", "Key", "Braces", "Hole", "Annotation"), "name"),
    "HoleEdge": "hole",
    "Number": "number",
    "Atom": "atom",
    **dict.fromkeys(("Comment", "BlockComment", "Documentation"), "comment"),
}


@pytest.mark.external
def test_neovim_highlighting_matches_the_lexer(tmp_path: Path) -> None:
    positions = [
        [
            str(path),
            [[token.line + 1, token.column + 1] for token in tokens(path)],
        ]
        for path in SAMPLES
    ]
    (tmp_path / "places.json").write_text(json.dumps(positions))
    driver = Path(__file__).with_name("groups.lua")
    settings = ["--headless", "-u", "NONE", "--cmd", f"set rtp^={ROOT / 'editors' / 'neovim'}"]
    subprocess.run([neovim(), *settings, "-l", driver, tmp_path / "places.json"], check=True)
    groups = json.loads((tmp_path / "places.json").read_text())
    for path, found in zip(SAMPLES, groups, strict=True):
        wanted = tokens(path)
        seen = {
            (token.line, token.column): GROUPS[group.removeprefix("mesh")]
            for token, group in zip(wanted, found, strict=True)
        }
        assert misclassified(path, seen) == [], path


def test_unicode_escape_is_highlighted_as_one_token() -> None:
    found = [text for kind, text in lex(r'"a\u{e9}b\n"', MeshLexer()) if kind is String.Escape]
    assert found == [r"\u{e9}", r"\n"]


def test_watch_is_a_keyword_only_before_the_name_of_a_watch() -> None:
    code = "watch Page() do |watch|\nwatch\nend"
    kinds = [kind for kind, text in lex(code, MeshLexer()) if text == "watch"]
    assert kinds == [Keyword.Declaration, Name, Name]
    assert highlight_code(code).count('<span class="k">watch</span>') == 1
