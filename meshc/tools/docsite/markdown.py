"""Conversion of Markdown to HTML."""

import re
from collections import Counter
from collections.abc import Callable
from html import escape
from itertools import cycle
from typing import Any, NamedTuple

from markdown_it import MarkdownIt
from markdown_it.token import Token

from meshc.tools.docsite.highlight import code_figure

# Languages that the guide compares with Mesh.
_COMPARED = {"elixir": "Elixir", "gleam": "Gleam", "go": "Go", "python": "Python"}


class Heading(NamedTuple):
    """A heading, its anchor, and the text and code up to the next heading."""

    level: int
    text: str
    anchor: str
    body: list[str]


class Text(NamedTuple):
    """A rendered document. Its first heading is its title."""

    html: str
    headings: list[Heading]


def render_markdown(text: str, link: Callable[[str], str], *, html: bool = False) -> Text:
    """Render Markdown.

    Args:
        text: The Markdown source.
        link: Maps the target of a link or image to its URL, or to "" if the site lacks the target.
        html: Whether to pass HTML through. By default it is escaped.
    """
    markdown = MarkdownIt("commonmark", {"html": html}).enable("table")
    tokens = markdown.parse(text)
    headings: list[Heading] = []
    seen: Counter[str] = Counter()
    for at, token in enumerate(tokens):
        if token.type == "heading_open":
            title = _plain(tokens[at + 1])
            # This is GitHub's rule, so that the same links work there.
            slug = re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
            anchor = f"{slug}-{seen[slug]}" if seen[slug] else slug
            seen[slug] += 1
            token.attrSet("id", anchor)
            headings.append(Heading(int(token.tag[1:]), title, anchor, []))
        elif token.type == "table_open":
            _stack_if_wordy(tokens, at)
        elif token.type == "fence" and headings:
            headings[-1].body.append(token.content)
        elif token.type == "inline":
            if headings and tokens[at - 1].type != "heading_open":
                headings[-1].body.append(_plain(token, code_quote="`"))
            _map_links(token, link)
    markdown.add_render_rule("fence", _fence)
    markdown.add_render_rule("table_open", _table_open)
    markdown.add_render_rule("table_close", lambda *_: "</table></div>\n")
    return Text(markdown.renderer.render(tokens, markdown.options, {}), headings)


def _map_links(token: Token, link: Callable[[str], str]) -> None:
    """Replace the targets in a paragraph. A link without a URL becomes text that names its file."""
    tag = "a"
    for child in token.children or ():
        if child.type == "image":
            child.attrSet("src", link(str(child.attrs["src"])))
        elif child.type == "link_open":
            target = str(child.attrs.pop("href"))
            if url := link(target):
                child.attrSet("href", url)
            else:
                child.attrSet("title", f"{target.lstrip('./')} in the repository")
            child.tag = tag = "a" if url else "span"
        elif child.type == "link_close":
            child.tag = tag


def _plain(token: Token, code_quote: str = "") -> str:
    """Return a paragraph's text without markup, and with `code_quote` around its inline code."""
    parts = []
    for child in token.children or ():
        quote = code_quote if child.type == "code_inline" else ""
        text = " " if child.type in ("softbreak", "hardbreak") else child.content
        parts.append(f"{quote}{text}{quote}")
    return "".join(parts)


def _stack_if_wordy(tokens: Any, start: int) -> None:
    """Mark the table at `start` as stacked if its last column holds long descriptions.

    The other columns would squeeze a description into a narrow strip. The style sheet therefore
    puts it on its own line, and labels the other cells with their column headings.
    """
    stop = next(at for at in range(start, len(tokens)) if tokens[at].type == "table_close")
    labels = [_plain(tokens[at + 1]) for at in range(start, stop) if tokens[at].type == "th_open"]
    cells = [at for at in range(start, stop) if tokens[at].type == "td_open"]
    lengths = [len(_plain(tokens[at + 1])) for at in cells[len(labels) - 1 :: len(labels)]]
    if len(labels) >= 4 and labels[-1] == "Meaning" and sum(lengths) > 60 * len(lengths):
        tokens[start].attrSet("class", "stacked")
        for at, label in zip(cells, cycle(labels)):
            tokens[at].attrSet("data-label", label)


def _table_open(renderer: Any, tokens: Any, at: int, _options: Any, _env: Any) -> str:
    """Open a table inside a container that scrolls horizontally."""
    return f'<div class="wide"><table{renderer.renderAttrs(tokens[at])}>\n'


def _fence(_renderer: Any, tokens: Any, at: int, _options: Any, _env: Any) -> str:
    """Render a fenced code block as a figure."""
    token = tokens[at]
    language, _, name = token.info.partition(" ")
    # `wrong` marks an example that contains a deliberate error.
    wrong = name == "wrong"
    caption = "" if wrong else name or _COMPARED.get(language, "")
    title = f"<figcaption>{escape(caption)}</figcaption>" if caption else ""
    if language == "mesh":
        return code_figure(token.content, kind="mesh wrong" if wrong else "mesh", title=title)
    kind = {"text": "output", "console": "output console"}.get(language, "other")
    return f'<figure class="{kind}">{title}<pre>{escape(token.content)}</pre></figure>\n'
