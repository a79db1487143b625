"""The whole site, written into a directory."""

from __future__ import annotations

import re
import shutil
from collections.abc import Sequence
from html import escape
from importlib.resources import files
from pathlib import Path
from typing import Final

from meshc.confinement import writable
from meshc.tools.docsite.guide_sources import documents
from meshc.tools.docsite.library import Module, library_section
from meshc.tools.docsite.markdown import Text, rendered
from meshc.tools.docsite.page import Entry, Page, Section, search_index, written_page
from meshc.tools.docsite.project import project_section
from meshc.types.typed import TypedModule

NAME: Final = "Mesh"

# Documents that are for those who use the language, beside the guide.
_MORE: Final = (
    "processes",
    "cluster",
    "web",
    "databases",
    "python",
    "mesh-in-python",
    "command-line",
    "errors",
    "performance",
    "SECURITY",
    "CHANGELOG",
)

_LEAD: Final = (
    "A small, statically typed language with actors, on Python. Types are inferred; processes "
    "cost two kilobytes, and talk to one another on one machine or many."
)

GUIDE: Final = "Guide"

# With what it prints.
_FIRST_PROGRAM: Final = re.compile(
    r'<figure class="mesh">.*?</figure>\s*<figure.*?</figure>', re.DOTALL
)

_NUMBER: Final = re.compile(r"^\d+-")


def write_site(
    directory: Path, library: Sequence[Module], title: str, modules: list[TypedModule]
) -> int:
    """Write the guide, the library and a program's `modules`, and return the number of pages.

    Raises OSError, or ProjectError if a link inside `directory` is in the way.
    """

    def output(name: str) -> Path:
        return Path(writable(str(directory), name))

    sections = [*_document_sections(), library_section(library)]
    if modules:
        project = project_section(title, modules)
        if project.pages:
            sections.insert(0, project)
    home = Page("index.html", NAME, "")
    home.content = _home(home, sections)
    assets = files("meshc.tools.docsite") / "assets"
    directory.mkdir(parents=True, exist_ok=True)
    for name in ("style.css", "search.js"):
        output(name).write_bytes((assets / name).read_bytes())
    output("index.js").write_text(search_index(sections), encoding="utf-8")
    pages = [home, *(page for section in sections for page in section.pages)]
    for page in pages:
        path = output(page.path)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(written_page(page, sections, NAME), encoding="utf-8")
    source = documents()
    for picture in source.glob("*.png") if source is not None else ():
        shutil.copyfile(picture, output(f"documents/{picture.name}"))
    return len(pages)


def _home(home: Page, sections: list[Section]) -> str:
    """Return the content of the home page, which links to every other page."""
    parts = [f'<h1>{NAME}</h1>\n<p class="lead">{_LEAD}</p>\n']
    guide = next((section.pages for section in sections if section.title == GUIDE), [])
    program = _FIRST_PROGRAM.search(guide[0].content) if guide else None
    if program is not None:
        parts.append(program[0])
    for section in filter(lambda section: section.pages, sections):
        links = "".join(
            f'<li><a href="{home.link(page.path)}">{escape(page.title)}</a></li>'
            for page in section.pages
        )
        title = escape(section.title)
        parts.append(f'<section class="home"><h2>{title}</h2><ul>{links}</ul></section>\n')
    return "".join(parts)


def _document_sections() -> list[Section]:
    """The guide, and the documents that go deeper."""
    source = documents()
    if source is None:
        return []
    guide = [path for path in sorted((source / "guide").glob("*.md")) if path.name != "README.md"]
    more = [path for name in _MORE if (path := source / f"{name}.md").is_file()]
    places = {path: f"guide/{_NUMBER.sub('', path.stem)}.html" for path in guide}
    places |= {path: f"documents/{path.stem}.html" for path in more}
    places[source / "guide" / "README.md"] = "index.html"
    return [
        Section(GUIDE, [_document(path, places) for path in guide]),
        Section("In depth", [_document(path, places) for path in more]),
    ]


def _document(path: Path, places: dict[Path, str]) -> Page:
    page = Page(places[path], "", "")

    def link(target: str) -> str:
        file, mark, anchor = target.partition("#")
        if not file or "://" in target or file.endswith(".png"):
            return target
        place = places.get((path.parent / file).resolve())
        return "" if place is None else page.link(place) + mark + anchor

    text: Text = rendered(path.read_text(encoding="utf-8"), link, html=True)
    page.content = text.html
    page.title = text.headings[0].text if text.headings else path.stem
    page.entries = [
        Entry(heading.text, "" if heading.level == 1 else page.title, heading.anchor)
        for heading in text.headings
    ]
    return page
