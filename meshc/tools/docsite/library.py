"""Pages of the library: one for each module, made of what `meshc doc` shows."""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

from meshc.tools.docsite.highlight import framed, highlighted
from meshc.tools.docsite.page import Entry, Page, Section
from meshrt.library import LibraryFunction
from meshrt.library_types import traits_of

Module = tuple[str, str, list[LibraryFunction]]
"""Name, purpose and functions."""


def library_section(modules: Sequence[Module]) -> Section:
    """A page for each module."""
    return Section(
        "Library",
        [_page(name, about, functions) for name, about, functions in modules],
    )


def _page(name: str, about: str, functions: list[LibraryFunction]) -> Page:
    page = Page(f"library/{name}.html", name, "")
    parts = [f"<h1>{escape(name)}</h1>\n<p>{_text(about[:1].upper() + about[1:])}.</p>\n"]
    page.entries.append(Entry(name, about))
    names = {function.name.replace("/", "-"): function.name for function in functions}
    links = (
        f'<a href="#{escape(anchor)}">{escape(full.partition("/")[0].rpartition(".")[2])}</a>'
        for anchor, full in names.items()
        if "/" not in full
    )
    parts.append(f'<p class="members">{" ".join(links)}</p>\n')
    if traits := traits_of(name):
        parts.append(f'<p class="note">Its values have {", ".join(traits)}.</p>\n')
    for function in functions:
        anchor = function.name.replace("/", "-")
        page.entries.append(Entry(function.name.partition("/")[0], function.summary, anchor))
        example = framed(function.example) if function.example else ""
        waits = function.suspends or function.parks
        parts.append(
            f'<section id="{escape(anchor)}">\n<h2><a href="#{escape(anchor)}"><code>'
            f"{highlighted(function.heading)}</code></a></h2>\n<p>{_text(function.doc)}</p>\n{example}"
            + '<p class="note">The calling process waits; others go on.</p>\n' * waits
            + "</section>\n"
        )
    page.content = "".join(parts)
    return page


def _text(text: str) -> str:
    """A text with code in backquotes."""
    pieces = escape(text).split("`")
    return "".join(
        f"<code>{piece}</code>" if at % 2 and at < len(pieces) - 1 else piece
        for at, piece in enumerate(pieces)
    )
