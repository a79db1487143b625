"""The Tree-sitter grammar parses the repository's programs and classifies tokens like the lexer."""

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
from tests.editors.token_classes import misclassified
from tests.support.standard_form import EXCEPTIONS

UNPARSABLE = tuple(path for path, why in EXCEPTIONS.items() if "parse" in why)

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
"""Token kinds by prefix of the capture name. Any other capture has the kind "name"."""

CAPTURE = re.compile(r"capture: \d+ - ([\w.]+), start: \((\d+), (\d+)\), end: \((\d+), (\d+)\)")


class Parser:
    """The Tree-sitter CLI, run in a copy of the grammar with a freshly generated parser."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder / "grammar"
        shutil.copytree(ROOT / "editors" / "tree-sitter", self.folder)
        self.environment = {**os.environ, "HOME": str(folder), "TREE_SITTER_LIBDIR": str(folder)}
        self.run("generate", "--js-runtime", "native")

    def run(self, *arguments: str) -> str:
        """Run the CLI, assert that it succeeds, and return its standard output."""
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
def test_grammar_parses_every_program_in_the_repository(parser: Parser) -> None:
    found = [
        path
        for path in ROOT.rglob("*.mpl")
        if not str(path.relative_to(ROOT)).startswith((*UNPARSABLE, "."))
    ]
    assert len(found) > 800
    (parser.folder / "paths").write_text("".join(f"{path}\n" for path in found))
    assert parser.run("parse", "--quiet", "--paths", "paths") == ""


def kind_of(capture: str) -> str:
    """Return the token kind of a capture, by the longest matching prefix in `KINDS`."""
    known = [name for name in KINDS if capture.startswith(name)]
    return KINDS[max(known, key=len)] if known else "name"


@pytest.mark.external
def test_highlighting_matches_the_lexer(parser: Parser) -> None:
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
                    position = at, len(lines[at][:column].decode(errors="ignore"))
                    # The innermost capture wins. Among captures of equal length, the last wins.
                    if position not in seen or seen[position][0] >= length:
                        seen[position] = length, kind_of(name)
        assert (
            misclassified(path, {position: kind for position, (_, kind) in seen.items()}) == []
        ), path


def test_documented_helix_configuration_is_valid() -> None:
    """It must be valid TOML, and name an existing command and the grammar's directory."""
    recipe = (ROOT / "editors/README.md").read_text().partition("```toml\n")[2]
    settings = tomllib.loads(recipe.partition("```")[0])
    [language], [grammar] = settings["language"], settings["grammar"]
    server = settings["language-server"][language["language-servers"][0]]
    assert server["command"] == "meshc"
    assert server["args"][0] in COMMANDS
    assert grammar["name"] == language["name"]
    assert (ROOT / grammar["source"]["path"].removeprefix("/path/to/mesh/") / "grammar.js").exists()
