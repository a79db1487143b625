"""The Tree-sitter grammar: it reads all programs of the project, and colours them as the compiler's
lexer does."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import tomllib
from pathlib import Path

import pytest

from meshc.cli.arguments import COMMANDS
from tests.editors.programs import treesitter
from tests.editors.samples import ROOT, SAMPLES
from tests.editors.test_grammars import differing
from tests.support.standard_form import EXCEPTIONS

UNREADABLE = tuple(path for path, why in EXCEPTIONS.items() if "parse" in why)

KINDS = {
    "punctuation.special": "hole",
    "string.special.symbol": "atom",
    "string": "string",
    "number": "number",
    "type": "type",
    "constructor": "type",
    "keyword": "word",
    "constant.builtin": "word",
    "comment": "comment",
}
"""What colours mean, by the beginnings of their names. All others are names."""

CAPTURE = re.compile(r"capture: \d+ - ([\w.]+), start: \((\d+), (\d+)\), end: \((\d+), (\d+)\)")


class Parser:
    """The command of Tree-sitter, in a copy of the grammar for which it has made a parser."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder / "grammar"
        shutil.copytree(ROOT / "editors" / "tree-sitter", self.folder)
        self.environment = {**os.environ, "HOME": str(folder), "TREE_SITTER_LIBDIR": str(folder)}
        self.run("generate", "--js-runtime", "native")

    def run(self, *arguments: str) -> str:
        """What the command prints; it has to succeed."""
        done = subprocess.run(
            [treesitter(), *arguments],
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
        return done.stdout


@pytest.fixture(scope="module")
def parser(tmp_path_factory: pytest.TempPathFactory) -> Parser:
    return Parser(tmp_path_factory.mktemp("tree-sitter"))


@pytest.mark.external
def test_it_reads_all_programs(parser: Parser) -> None:
    found = [
        path
        for path in ROOT.rglob("*.mpl")
        if not str(path.relative_to(ROOT)).startswith((*UNREADABLE, "."))
    ]
    assert len(found) > 800
    (parser.folder / "paths").write_text("".join(f"{path}\n" for path in found))
    assert parser.run("parse", "--quiet", "--paths", "paths") == ""


def kind_of(capture: str) -> str:
    """What a colour means; the longest beginning counts."""
    known = [name for name in KINDS if capture.startswith(name)]
    return KINDS[max(known, key=len)] if known else "name"


@pytest.mark.external
def test_colours(parser: Parser) -> None:
    for path in SAMPLES:
        lines = path.read_bytes().split(b"\n")
        seen: dict[tuple[int, int], tuple[int, str]] = {}
        printed = parser.run("query", "--captures", "queries/highlights.scm", str(path))
        for found in CAPTURE.finditer(printed):
            name = found[1]
            line, start, end_line, end = map(int, found.groups()[1:])
            length = (end_line - line) * 10_000 + end - start
            for at in range(line, end_line + 1):
                first = start if at == line else 0
                last = end if at == end_line else len(lines[at])
                for column in range(first, last):
                    place = at, len(lines[at][:column].decode(errors="ignore"))
                    # What is inside of something counts for more, and of equals the last one.
                    if place not in seen or seen[place][0] >= length:
                        seen[place] = length, kind_of(name)
        assert differing(path, {place: kind for place, (_, kind) in seen.items()}) == [], path


def test_settings_of_helix() -> None:
    """They are TOML, and name a command that there is, and the grammar's folder."""
    recipe = (ROOT / "docs/how-to/editors.md").read_text().partition("```toml\n")[2]
    settings = tomllib.loads(recipe.partition("```")[0])
    [language], [grammar] = settings["language"], settings["grammar"]
    server = settings["language-server"][language["language-servers"][0]]
    assert server["command"] == "meshc"
    assert server["args"][0] in COMMANDS
    assert grammar["name"] == language["name"]
    assert (ROOT / grammar["source"]["path"].removeprefix("/path/to/mesh/") / "grammar.js").exists()
