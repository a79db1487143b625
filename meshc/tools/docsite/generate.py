"""Site generation: collects the pages and writes them to a directory."""

import re
import sys
from collections import Counter
from hashlib import sha256
from html import escape
from importlib.resources import files
from pathlib import Path
from typing import Final

import meshc
from meshc.confinement import writable
from meshc.tools.docsite.library import library_section
from meshc.tools.docsite.markdown import render_markdown
from meshc.tools.docsite.page import Entry, Page, Section, page_lists, render_page, search_index
from meshc.tools.docsite.project import project_section
from meshc.types.typed import TypedModule
from meshrt.system.atomic_files import overwrite

NAME: Final = "Mesh"

# The title and the search weight of the section for each directory of documents.
_SECTIONS: Final = {
    "guide": ("Guide", 1),
    "topics": ("Topics", 1),
    "reference": ("Reference", 0.55),
    "internals": ("Internals", 0),
    ".": ("About the project", 0.45),
}

_NUMBER: Final = re.compile(r"(?<=/)\d+-")

_INSTALLED = Path("share", "doc", "mesh-lang-py")


def write_site(directory: Path, title: str, modules: list[TypedModule]) -> int:
    """Write the documents, the library and a program's `modules`, and return the number of pages.

    Raises OSError, or ProjectError if a link inside `directory` is in the way.
    """

    def write(name: str, data: bytes) -> None:
        path = writable(str(directory), name)
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        overwrite(path, data)

    opening, sections = _read_documents()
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
    pages = [home, *(page for section in sections for page in section.pages)]
    for page in pages:
        write(page.path, render_page(page, sections, NAME, version).encode())
    source = documents()
    for image in source.glob("images/*") if source is not None else ():
        write(f"images/{image.name}", image.read_bytes())
    return len(pages)


def _contents(home: Page, sections: list[Section]) -> str:
    """Return the lists of the home page, which link to every other page, and add its entries."""
    parts = []
    home.entries.append(Entry(NAME))
    for at, section in enumerate(section for section in sections if section.pages):
        home.entries.append(Entry(section.title, f"section-{at}"))
        title = f'<h2 id="section-{at}">{escape(section.title)}</h2>'
        parts.append(f'<section class="home">{title}{page_lists(home, section)}</section>\n')
    return "".join(parts)


def _read_documents() -> tuple[str, list[Section]]:
    """Return the HTML that opens the home page, and a section for each directory of documents.

    The opening is the main index up to its first section. Pages have the order of their index.
    """
    source = documents()
    if source is None:
        return f"<h1>{NAME}</h1>", []
    urls = {
        path: _NUMBER.sub("", path.relative_to(source).with_suffix(".html").as_posix())
        for path in source.rglob("*.md")
    }
    # The home page replaces the indexes.
    urls |= {path: "index.html" for path in urls if path.name == "README.md"}
    urls |= {path: f"images/{path.name}" for path in source.glob("images/*")}
    sections = []
    for directory, (title, weight) in _SECTIONS.items():
        index = source / directory / "README.md"
        if not index.exists():
            index = source / "README.md"
        paths = {*(source / directory).glob("*.md")} - {index}
        parts = {path: part for path, part in _listed(index).items() if path in paths}
        pages = [_document(path, urls) for path in (*parts, *sorted(paths - {*parts}))]
        if directory in ("guide", "topics"):
            for page, part in zip(pages, parts.values(), strict=False):
                page.part = part
        sections.append(Section(title, pages, weight))
    return _document(source / "README.md", urls).content.partition("<h2")[0], sections


def _listed(index: Path) -> dict[Path, str]:
    """Return the files that the sections of an index link to, each with its first heading."""
    listed: dict[Path, str] = {}
    for part in re.split(r"\n##+ ", index.read_text(encoding="utf-8"))[1:]:
        for link in re.findall(r"\]\(([^)#]+)\)", part):
            listed.setdefault((index.parent / link).resolve(), part.partition("\n")[0])
    return listed


def _document(path: Path, urls: dict[Path, str]) -> Page:
    """Render a Markdown file. `urls` maps each source file to its path in the site."""
    page = Page(urls[path], "", "")

    def link(target: str) -> str:
        file, mark, anchor = target.partition("#")
        if not file or "://" in target:
            return target
        url = urls.get((path.parent / file).resolve())
        return "" if url is None else page.link(url) + mark + anchor

    text = render_markdown(path.read_text(encoding="utf-8"), link, html=True)
    page.content = text.html
    page.title = text.headings[0].text if text.headings else path.stem
    counts = Counter(heading.text for heading in text.headings)
    for level, title, anchor, body in text.headings:
        # A repeated subheading, such as "Example", means nothing without the heading above it.
        if level > 2 and counts[title] > 1 and page.entries:
            page.entries[-1].body += f" {' '.join(body)}"
        else:
            page.entries.append(Entry(title, anchor if level > 1 else "", " ".join(body), level))
    return page


def documents() -> Path | None:
    """Return the `docs` directory of the checkout or of the installed package, if there is one."""
    for directory in (Path(meshc.__file__).parents[1] / "docs", Path(sys.prefix) / _INSTALLED):
        if (directory / "guide" / "README.md").is_file():
            return directory.resolve()
    return None
