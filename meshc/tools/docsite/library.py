"""Standard library pages: one for each module, with the content that `meshc doc` prints."""

from html import escape
from typing import Final

from meshc.tools.docsite.highlight import code_figure, highlight_code
from meshc.tools.docsite.page import Entry, Page, Section
from meshc.tools.library_index import SUMMARIES, declarations_for, documented_modules
from meshrt.library.determinism import Determinism, determinism_of
from meshrt.library.functions import LibraryFunction
from meshrt.library.types import traits_of

# These names differ from others only in case. Their pages need distinct titles, and distinct file
# names on a case-insensitive file system.
_QUALIFIERS: Final = {"HTTP": "server", "Http": "client", "JSON": "alias"}

_BLOCKS: Final = "May block the calling process. Other processes continue to run."


def library_section() -> Section:
    """Return the section with a page for each module."""
    pages = [_page(*item) for item in documented_modules().items()]
    return Section("Standard library", pages, weight=0.6)


def _page(name: str, functions: list[LibraryFunction]) -> Page:
    page = Page(f"library/{name}.html", name, "")
    if qualifier := _QUALIFIERS.get(name):
        page = Page(f"library/{name}-{qualifier}.html", f"{name} ({qualifier})", "")
    about = SUMMARIES[name]
    parts = [f"<h1>{escape(page.title)}</h1>\n<p>{_html(about[:1].upper() + about[1:])}.</p>\n"]
    page.entries.append(Entry(name, "", about))
    if traits := traits_of(name):
        parts.append(f'<p class="note">This type implements {", ".join(traits)}.</p>\n')
    for function in functions:
        anchor = function.name.replace("/", "-")
        title = function.name.partition("/")[0]
        page.entries.append(Entry(title, anchor, function.doc))
        text = "".join(f"<p>{_html(paragraph)}</p>\n" for paragraph in function.paragraphs)
        example = code_figure(function.example) if function.example else ""
        parts.append(
            f'<section id="{escape(anchor)}">\n<h2><a href="#{escape(anchor)}"><code>'
            f"{highlight_code(function.heading)}</code></a></h2>\n"
            f"{text}{_marks(function)}{example}</section>\n"
        )
    for type_name, declaration in declarations_for(functions).items():
        page.entries.append(Entry(type_name, type_name, declaration))
        parts.append(
            f'<section id="{type_name}">\n<h2><a href="#{type_name}">{type_name}</a></h2>\n'
            f"{code_figure(declaration)}</section>\n"
        )
    page.content = "".join(parts)
    return page


def _marks(function: LibraryFunction) -> str:
    """Return small marks for blocking and for the use in workflows, which open to explain."""
    determinism = determinism_of(function.name)
    label = "<s>workflow</s>" if determinism is Determinism.NON_DETERMINISTIC else "workflow"
    notes = {"blocks": _BLOCKS * (function.suspends or function.parks), label: determinism.value}
    return "".join(
        f'<details class="mark"><summary title="{note}" aria-label="{note}">{mark}</summary>'
        f"{note}</details>\n"
        for mark, note in notes.items()
        if note
    )


def _html(text: str) -> str:
    """Escape `text`, and turn spans in backquotes into `<code>` elements."""
    parts = escape(text).split("`")
    return "".join(
        f"<code>{part}</code>" if index % 2 and index < len(parts) - 1 else part
        for index, part in enumerate(parts)
    )
