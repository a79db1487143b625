"""What each token of sample programs is, by the compiler's own lexer."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import KEYWORDS, NAME

ROOT = Path(__file__).parents[2]
SAMPLES = [
    Path(__file__).with_name("colours.mpl"),
    *sorted((ROOT / "samples").rglob("*.mpl")),
    *sorted((ROOT / "meshc" / "cli" / "templates" / "todo_api").rglob("*.mpl")),
    *sorted((ROOT / "tests" / "web" / "programs" / "lookout").rglob("*.mpl")),
]

WORDS_BY_PLACE = {
    "as",
    "from",
    "deriving",
    "child",
    "test",
    "describe",
    "setup",
    "teardown",
    "assert_receive",
}
"""Words that the lexer takes for names at first."""

_CLASSES = {
    **dict.fromkeys((*KEYWORDS, "FROM", "DERIVING"), "word"),
    **dict.fromkeys(("STR", "SSTART", "STEXT", "SEND", "REGEX"), "string"),
    **dict.fromkeys(("IOPEN", "ICLOSE"), "hole"),
    **dict.fromkeys(("INT", "FLOAT"), "number"),
    "ATOM": "atom",
}


class Token(NamedTuple):
    """A place (from 0 on) with its text, and what stands there: word, string, hole, number, atom,
    type or name."""

    line: int
    column: int
    text: str
    kind: str


def tokens(path: Path) -> list[Token]:
    """The tokens of a program that have a colour."""
    source = Source(str(path), path.read_text())
    found = []
    for code, start, end in zip(*scan(source.text, SyntaxErrors(source)), strict=True):
        text = source.text[start:end]
        kind = _CLASSES.get(NAME[code])
        if NAME[code] == "ID":
            kind = "type" if text[0].isupper() else "name"
        if kind is not None and text.strip() and text not in WORDS_BY_PLACE:
            # Texts may begin at the end of a line.
            line, column = source.position(start + len(text) - len(text.lstrip()))
            found.append(Token(line - 1, column - 1, text, kind))
    return found
