"""Syntax highlighting of Mesh code as HTML, based on the compiler's lexer."""

import re
from html import escape
from typing import Final

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.soft_keywords import import_follows
from meshc.syntax.token_kinds import KEYWORDS, NAME

_CLASSES: Final = {
    **dict.fromkeys((*KEYWORDS, "FROM", "FN", "DO_TC", "DERIVING", "MATCHING"), "k"),
    **dict.fromkeys(("STR", "SSTART", "STEXT", "SEND", "REGEX"), "s"),
    **dict.fromkeys(("IOPEN", "ICLOSE"), "i"),
    **dict.fromkeys(("INT", "FLOAT"), "n"),
    "ATOM": "a",
}
_WATCH: Final = re.compile(r"watch[ \t]+[A-Z]")
_COMMENT: Final = re.compile(r"#=.*?=#|#[^\n]*", re.DOTALL)


def code_figure(code: str, *, kind: str = "mesh", title: str = "") -> str:
    """Return a figure with highlighted code. `kind` is its CSS class, and `title` is HTML."""
    return (
        f'<figure class="{kind}">{title}<pre><code>{highlight_code(code)}</code></pre></figure>\n'
    )


def highlight_code(code: str) -> str:
    """Return the HTML for Mesh code, which may be incomplete."""
    tokens = scan(code, SyntaxErrors(Source("", code)))
    parts: list[str] = []
    at = 0
    for index, (kind, start, end) in enumerate(zip(*tokens, strict=True)):
        if start < at:
            continue
        parts.append(_between(code[at:start]))
        text = code[start:end]
        if NAME[kind] == "NL":
            # A newline token includes the comment that precedes it.
            parts.append(_between(text))
            at = end
            continue
        cls = _CLASSES.get(NAME[kind], "")
        if NAME[kind] == "ID" and text[:1].isupper():
            cls = "t"
        elif NAME[kind] == "FROM" and not import_follows(tokens.kinds, index):
            cls = ""
        elif _WATCH.match(code, start):
            cls = "k"
        parts.append(f'<span class="{cls}">{escape(text)}</span>' if cls and text else escape(text))
        at = end
    return "".join(parts) + _between(code[at:])


def _between(text: str) -> str:
    """Return the HTML for the whitespace and comments between two tokens."""
    if "#" not in text:
        return escape(text)
    parts = []
    at = 0
    for comment in _COMMENT.finditer(text):
        parts.append(escape(text[at : comment.start()]))
        parts.append(f'<span class="c">{escape(comment.group())}</span>')
        at = comment.end()
    return "".join(parts) + escape(text[at:])
