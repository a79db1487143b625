"""What stands around the content of each page, and the index of the search."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Sequence
from dataclasses import dataclass, field
from html import escape
from urllib.parse import quote

from meshrt.system.terminal import escape_lines


@dataclass
class Entry:
    """What the search finds: a title, what it is of, and a place in a page."""

    title: str
    about: str
    anchor: str = ""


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
    """Pages that belong together."""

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


def written_page(page: Page, sections: Sequence[Section], site: str) -> str:
    """The whole text of a page of the site with that name."""
    navigation = []
    for section in sections:
        here = any(other is page for other in section.pages)
        items = "".join(
            f'<li><a href="{page.link(other.path)}"{" aria-current=page" * (other is page)}>'
            f"{escape(other.title)}</a></li>"
            for other in section.pages
        )
        navigation.append(
            f"<details{' open' * here}><summary>{escape(section.title)}</summary>"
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
    """Links to the page before and the one behind, in the same section."""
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
    """The script with all that can be found: title, what it is of, address."""
    rows = [
        [entry.title, entry.about, _url(page.path) + (f"#{entry.anchor}" if entry.anchor else "")]
        for section in sections
        for page in section.pages
        for entry in page.entries
    ]
    return f"const INDEX = {json.dumps(rows, separators=(',', ':'))};\n"
