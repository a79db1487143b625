"""Sample programs and their tokens, as classified by the compiler's lexer."""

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

CONTEXTUAL_KEYWORDS = {
    "as",
    "borrow",
    "consume",
    "from",
    "deriving",
    "child",
    "watch",
    "test",
    "describe",
    "setup",
    "teardown",
    "assert_receive",
}
"""Contextual keywords, which the lexer initially treats as identifiers."""

_CLASSES = {
    **dict.fromkeys((*KEYWORDS, "FROM", "DERIVING", "MATCHING"), "word"),
    **dict.fromkeys(("STR", "SSTART", "STEXT", "SEND", "REGEX"), "string"),
    **dict.fromkeys(("IOPEN", "ICLOSE"), "hole"),
    **dict.fromkeys(("INT", "FLOAT"), "number"),
    "ATOM": "atom",
}


class Token(NamedTuple):
    """A token with its zero-based position.

    `kind` is "word" (keyword), "string", "hole" (interpolation delimiter), "number", "atom", "type"
    or "name".
    """

    line: int
    column: int
    text: str
    kind: str


def tokens(path: Path) -> list[Token]:
    """Return the tokens of a program that an editor should highlight."""
    source = Source(str(path), path.read_text())
    found = []
    for code, start, end in zip(*scan(source.text, SyntaxErrors(source)), strict=True):
        text = source.text[start:end]
        kind = _CLASSES.get(NAME[code])
        if NAME[code] == "ID":
            kind = "type" if text[0].isupper() else "name"
        if kind is not None and text.strip() and text not in CONTEXTUAL_KEYWORDS:
            # Skip leading whitespace, because a string fragment may start with a newline.
            line, column = source.position(start + len(text) - len(text.lstrip()))
            found.append(Token(line - 1, column - 1, text, kind))
    return found
