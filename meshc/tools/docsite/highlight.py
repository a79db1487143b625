"""Mesh code in colours, by the compiler's own lexer."""

from __future__ import annotations

import re
from html import escape
from typing import Final

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import KEYWORDS, NAME

_CLASSES: Final = {
    **dict.fromkeys((*KEYWORDS, "FROM", "FN", "DO_TC", "DERIVING"), "k"),
    **dict.fromkeys(("STR", "SSTART", "STEXT", "SEND", "REGEX"), "s"),
    **dict.fromkeys(("IOPEN", "ICLOSE"), "i"),
    **dict.fromkeys(("INT", "FLOAT"), "n"),
    "ATOM": "a",
}
_COMMENT: Final = re.compile(r"#=.*?=#|#[^\n]*", re.DOTALL)


def framed(code: str, *, kind: str = "mesh", title: str = "") -> str:
    """A frame with a piece of Mesh in colours. `kind` are the classes of the frame, `title` is
    HTML."""
    return f'<figure class="{kind}">{title}<pre><code>{highlighted(code)}</code></pre></figure>\n'


def highlighted(code: str) -> str:
    """HTML of a piece of Mesh, also of one that is not complete."""
    tokens = scan(code, SyntaxErrors(Source("", code)))
    pieces: list[str] = []
    at = 0
    for kind, start, end in zip(*tokens, strict=True):
        if start < at:
            continue
        pieces.append(_between(code[at:start]))
        text = code[start:end]
        if NAME[kind] == "NL":
            # With the comment before it.
            pieces.append(_between(text))
            at = end
            continue
        cls = _CLASSES.get(NAME[kind], "")
        if NAME[kind] == "ID" and text[:1].isupper():
            cls = "t"
        pieces.append(
            f'<span class="{cls}">{escape(text)}</span>' if cls and text else escape(text)
        )
        at = end
    return "".join(pieces) + _between(code[at:])


def _between(text: str) -> str:
    """Blanks and comments."""
    if "#" not in text:
        return escape(text)
    pieces = []
    at = 0
    for comment in _COMMENT.finditer(text):
        pieces.append(escape(text[at : comment.start()]))
        pieces.append(f'<span class="c">{escape(comment.group())}</span>')
        at = comment.end()
    return "".join(pieces) + escape(text[at:])
