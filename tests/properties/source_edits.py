"""Random edits of source files."""

from pathlib import Path
from random import Random

ROOT = Path(__file__).parents[2]
SNIPPETS = [
    *("x", "f(", ")", "x.", '"', "end", "end\n", "do", " do\n", "fn g(a) = a\n", "1", " + ", "\n"),
    *(
        " ",
        "let a = ",
        "case x do\n",
        "->",
        "#",
        "pub ",
        "Int",
        ":: ",
        "{",
        "}",
        "[",
        "]",
        ",",
        "|>",
    ),
    *("struct P do\n  x :: Int\nend\n", "import List\n", "String", "None", "${", "self", "?"),
]


def edited(random: Random, text: str) -> str:
    """Return `text` after one random edit."""
    start = random.randrange(len(text) + 1)
    choice = random.random()
    if choice < 0.45:
        return text[:start] + random.choice(SNIPPETS) + text[start:]
    if choice < 0.75:
        return text[:start] + text[start + random.choice((1, 1, 2, 5, 40)) :]
    lines = text.splitlines(keepends=True)
    at = random.randrange(len(lines)) if lines else 0
    if choice < 0.85:
        return "".join([*lines[:at], *lines[at + 1 :]])
    other = random.randrange(len(lines)) if lines else 0
    return "".join([*lines[:at], *lines[other : other + 3], *lines[at:]])
