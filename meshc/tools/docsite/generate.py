"""Site generation: collects the pages and writes them to a directory."""

from hashlib import sha256
from html import escape
from importlib.resources import files
from pathlib import Path
from typing import Final

from meshc.confinement import writable
from meshc.tools.docsite.library import library_section
from meshc.tools.docsite.manual import Manual, documents, read_manual
from meshc.tools.docsite.page import Entry, Page, Section, page_lists, render_page, search_index
from meshc.tools.docsite.project import project_section
from meshc.types.typed import TypedModule
from meshrt.system.atomic_files import overwrite

NAME: Final = "Mesh"


def write_site(directory: Path, title: str, modules: list[TypedModule]) -> int:
    """Write the documents, the library and a program's `modules`, and return the number of pages.

    Raises OSError, or ProjectError if a link inside `directory` is in the way.
    """

    def write(name: str, data: bytes) -> None:
        path = writable(str(directory), name)
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        overwrite(path, data)

    source = documents()
    opening, sections, linked = (
        read_manual(source) if source else Manual(f"<h1>{NAME}</h1>", [], [])
    )
    # The library follows the sections for users, and precedes those for contributors.
    sections.insert(3, library_section())
    project = project_section(title, modules)
    if project.pages:
        sections.insert(0, project)
    home = Page("index.html", NAME, "")
    home.content = f'<div class="opening">{opening}</div>\n{_contents(home, sections)}'
    assets = files("meshc.tools.docsite") / "assets"
    shared = {name: (assets / name).read_bytes() for name in ("style.css", "page.js", "search.js")}
    shared["index.js"] = search_index(sections).encode()
    for name, data in shared.items():
        write(name, data)
    version = sha256(b"".join(shared.values())).hexdigest()[:12]
    pages = [home, *(page for section in sections for page in section.pages), *linked]
    for page in pages:
        write(page.path, render_page(page, sections, NAME, version).encode())
    for image in source.glob("images/*") if source is not None else ():
        write(f"images/{image.name}", image.read_bytes())
    return len(pages)


def _contents(home: Page, sections: list[Section]) -> str:
    """Return the home page's lists of the pages of each section, and add its entries."""
    parts = []
    home.entries.append(Entry(NAME))
    for at, section in enumerate(section for section in sections if section.pages):
        home.entries.append(Entry(section.title, f"section-{at}"))
        title = f'<h2 id="section-{at}">{escape(section.title)}</h2>'
        parts.append(f'<section class="home">{title}{page_lists(home, section)}</section>\n')
    return "".join(parts)
