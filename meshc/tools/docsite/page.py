"""The page template and the search index."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from html import escape
from urllib.parse import quote

from meshrt.system.terminal import escape_lines


@dataclass
class Entry:
    """A search result: its title, a short description, its anchor and its searchable body."""

    title: str
    about: str
    anchor: str = ""
    body: str = ""


@dataclass
class Page:
    """A page at `path`, relative to the directory of the site."""

    path: str
    title: str
    content: str
    entries: list[Entry] = field(default_factory=list)

    def link(self, target: str) -> str:
        """Return the URL of the file `target`, relative to this page. It needs no HTML escaping."""
        return _url(posixpath.relpath(target, posixpath.dirname(self.path) or "."))


def _url(path: str) -> str:
    """Percent-encode a path, so that a file name cannot end an attribute or add a URL scheme."""
    return quote(path, errors="surrogateescape")


@dataclass
class Section:
    """A group of pages in the navigation."""

    title: str
    pages: list[Page]


_PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="stylesheet" href="{style}">
<script defer src="{index}"></script>
<script defer src="{search}"></script>
</head>
<body data-root="{root}">
<header>
<a class="name" href="{home}">{site}</a>
<input type="search" placeholder="Search" aria-label="Search" autocomplete="off">
<label class="menu" for="menu">Contents</label>
</header>
<ol id="found" hidden></ol>
<input type="checkbox" id="menu" hidden>
<nav>{navigation}</nav>
<main>
{content}
{neighbours}</main>
</body>
</html>
"""


def render_page(page: Page, sections: Sequence[Section], site: str) -> str:
    """Return the complete HTML of `page`. `site` is the name of the site."""
    navigation = []
    for section in sections:
        is_current = any(other is page for other in section.pages)
        items = "".join(
            f'<li><a href="{page.link(other.path)}"{" aria-current=page" if other is page else ""}>'
            f"{escape(other.title)}</a></li>"
            for other in section.pages
        )
        navigation.append(
            f"<details{' open' if is_current else ''}><summary>{escape(section.title)}</summary>"
            f"<ul>{items}</ul></details>"
        )
    text = _PAGE.format(
        title=escape(page.title if page.title == site else f"{page.title} – {site}"),
        site=escape(site),
        style=page.link("style.css"),
        index=page.link("index.js"),
        search=page.link("search.js"),
        root=page.link(".") + "/",
        home=page.link("index.html"),
        navigation="\n".join(navigation),
        content=page.content,
        neighbours=_neighbours(page, sections),
    )
    return escape_lines(text.replace("\r\n", "\n"))


def _neighbours(page: Page, sections: Sequence[Section]) -> str:
    """Return links to the previous and the next page of the same section."""
    for section in sections:
        for at, other in enumerate(section.pages):
            if other is page:
                before = section.pages[at - 1] if at else None
                after = section.pages[at + 1] if at + 1 < len(section.pages) else None
                links = [
                    f'<a rel="{rel}" href="{page.link(near.path)}">{escape(near.title)}</a>'
                    for rel, near in (("prev", before), ("next", after))
                    if near is not None
                ]
                return f"<footer>{''.join(links)}</footer>\n" if links else ""
    return ""


def search_index(sections: Sequence[Section]) -> str:
    """Return a script that defines `INDEX`, with rows of title, description, URL and body words."""
    rows = [
        [
            entry.title,
            entry.about,
            _url(page.path) + (f"#{entry.anchor}" if entry.anchor else ""),
            " ".join(dict.fromkeys(re.findall(r"\w+", entry.body.lower()))),
        ]
        for section in sections
        for page in section.pages
        for entry in page.entries
    ]
    return f"const INDEX = {json.dumps(rows, separators=(',', ':'))};\n"
