"""Pages for the documents in `docs`, and for the samples and tests that they link to."""

import re
import sys
from collections import Counter
from html import escape
from pathlib import Path
from typing import Final, NamedTuple

import meshc
from meshc.tools.docsite.highlight import code_figure
from meshc.tools.docsite.markdown import render_markdown
from meshc.tools.docsite.page import Entry, Page, Section

# The title and the search weight of the section for each directory of documents.
_SECTIONS: Final = {
    "guide": ("Guide", 1),
    "topics": ("Topics", 1),
    "reference": ("Reference", 0.55),
    "internals": ("Internals", 0),
    ".": ("About the project", 0.45),
}

_NUMBER: Final = re.compile(r"(?<=/)\d+-")

_CHECKOUT: Final = Path(meshc.__file__).resolve().parents[1]
_INSTALLED: Final = Path("share", "doc", "mesh-lang-py")


class Manual(NamedTuple):
    """The rendered documents.

    Attributes:
        opening: The HTML that opens the home page, which is the main index up to its first section.
        sections: A section for each directory. Its pages have the order of their index.
        linked: The pages for other files of the repository, which the navigation does not list.
    """

    opening: str
    sections: list[Section]
    linked: list[Page]


def documents() -> Path | None:
    """Return the `docs` directory of the checkout or of the installed package, if there is one."""
    for directory in (_CHECKOUT / "docs", Path(sys.prefix) / _INSTALLED):
        if (directory / "guide" / "README.md").is_file():
            return directory.resolve()
    return None


def read_manual(source: Path) -> Manual:
    """Render the documents in the directory `source`. Raises OSError."""
    urls = _Urls(source)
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
    opening = _document(source / "README.md", urls).content.partition("<h2")[0]
    # The list grows during the loop, because the README of a sample links to its files.
    linked = [(_document if path.suffix == ".md" else _listing)(path, urls) for path in urls.linked]
    return Manual(opening, sections, linked)


class _Urls:
    """The paths of source files in the site.

    A file outside `source` gets a path when a page first links to it, and is then in `linked`. No
    other file is published, since a sample's directory may hold a store or a cookie.
    """

    def __init__(self, source: Path) -> None:
        self._urls = {
            path: _NUMBER.sub("", path.relative_to(source).with_suffix(".html").as_posix())
            for path in source.rglob("*.md")
        }
        # The home page replaces the indexes.
        self._urls |= {path: "index.html" for path in self._urls if path.name == "README.md"}
        self._urls |= {path: f"images/{path.name}" for path in source.glob("images/*")}
        self.linked: list[Path] = []

    def __getitem__(self, path: Path) -> str:
        return self._urls[path]

    def of_target(self, path: Path) -> str | None:
        """Return the path for a link's target, or None if this installation lacks the file."""
        if path not in self._urls and path.is_relative_to(_CHECKOUT) and path.is_file():
            self._urls[path] = f"repository/{path.relative_to(_CHECKOUT).as_posix()}.html"
            self.linked.append(path)
        return self._urls.get(path)


def _listed(index: Path) -> dict[Path, str]:
    """Return the files that the sections of an index link to, each with its first heading."""
    listed: dict[Path, str] = {}
    for part in re.split(r"\n##+ ", index.read_text(encoding="utf-8"))[1:]:
        for link in re.findall(r"\]\(([^)#]+)\)", part):
            listed.setdefault((index.parent / link).resolve(), part.partition("\n")[0])
    return listed


def _document(path: Path, urls: _Urls) -> Page:
    """Render a Markdown file."""
    page = Page(urls[path], "", "")

    def link(target: str) -> str:
        file, mark, anchor = target.partition("#")
        if not file or "://" in target:
            return target
        url = urls.of_target((path.parent / file).resolve())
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


def _listing(path: Path, urls: _Urls) -> Page:
    """Render a source file of the repository."""
    name = path.relative_to(_CHECKOUT).as_posix()
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".mpl":
        figure = code_figure(text)
    else:
        figure = f'<figure class="other"><pre>{escape(text)}</pre></figure>\n'
    return Page(urls[path], name, f"<h1>{escape(name)}</h1>\n{figure}")
