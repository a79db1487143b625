"""Texts in Markdown to HTML."""

from __future__ import annotations

import re
from collections.abc import Callable
from html import escape
from typing import Any, NamedTuple

from markdown_it import MarkdownIt

from meshc.tools.docsite.highlight import framed

# Languages that the guide compares with Mesh.
_COMPARED = {"elixir": "Elixir", "gleam": "Gleam", "go": "Go", "python": "Python"}


class Heading(NamedTuple):
    """A heading, and the name of its place in the page."""

    level: int
    text: str
    anchor: str


class Text(NamedTuple):
    """A text as HTML, with its headings, the first of which is its title. `words` is what it
    says."""

    html: str
    headings: list[Heading]
    words: str


def rendered(text: str, link: Callable[[str], str], *, html: bool = False) -> Text:
    """`link` gives the address of what a link in the text leads to, empty if that is not there.
    `html`: whether HTML in it counts."""
    markdown = MarkdownIt("commonmark", {"html": html}).enable("table")
    tokens = markdown.parse(text)
    headings: list[Heading] = []
    words: list[str] = []
    for at, token in enumerate(tokens):
        if token.type == "heading_open":
            title = _plain(tokens[at + 1])
            anchor = re.sub(r"[^\w]+", "-", title.lower()).strip("-")
            token.attrSet("id", anchor)
            headings.append(Heading(int(token.tag[1:]), title, anchor))
        elif token.type == "inline":
            words.append(_plain(token))
            for child in token.children or ():
                for name in ("href", "src"):
                    target = child.attrGet(name)
                    if isinstance(target, str) and not (place := link(target)):
                        del child.attrs[name]
                    elif isinstance(target, str):
                        child.attrSet(name, place)
    markdown.add_render_rule("fence", _fence)
    markdown.add_render_rule("table_open", lambda *_: '<div class="wide"><table>\n')
    markdown.add_render_rule("table_close", lambda *_: "</table></div>\n")
    return Text(markdown.renderer.render(tokens, markdown.options, {}), headings, " ".join(words))


def _plain(token: Any) -> str:
    return "".join(
        " " if child.type in ("softbreak", "hardbreak") else child.content
        for child in token.children or ()
    )


def _fence(_renderer: Any, tokens: Any, at: int, _options: Any, _env: Any) -> str:
    """A block of code; what a program prints belongs to it."""
    token = tokens[at]
    language, _, name = token.info.partition(" ")
    # A program with a mistake, on purpose.
    wrong = name == "wrong"
    caption = "" if wrong else name or _COMPARED.get(language, "")
    title = f"<figcaption>{escape(caption)}</figcaption>" if caption else ""
    if language == "mesh":
        return framed(token.content, kind="mesh wrong" if wrong else "mesh", title=title)
    kind = "output" if language in ("text", "console") else "other"
    return f'<figure class="{kind}">{title}<pre>{escape(token.content)}</pre></figure>\n'
