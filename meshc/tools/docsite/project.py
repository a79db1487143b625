"""Project pages: the items of each module that are public or have a `##` doc comment."""

from html import escape

from meshc.tools.docsite.highlight import code_figure
from meshc.tools.docsite.markdown import render_markdown
from meshc.tools.docsite.page import Entry, Page, Section
from meshc.tools.ide.doc_items import documented_items
from meshc.types.typed import TypedModule


def project_section(title: str, modules: list[TypedModule]) -> Section:
    """Return a page for each module with documented items: `Main` first, then alphabetically."""
    pages = [page for module in modules if (page := _page(module)) is not None]
    return Section(title, sorted(pages, key=lambda page: (page.title != "Main", page.title)))


def _page(module: TypedModule) -> Page | None:
    page = Page(f"project/{module.name}.html", module.name, "")
    about = module.tree.doc or ""
    parts = [_render_doc(about)] if about else []
    page.entries.append(Entry(module.name, "", about))
    for name, header, doc in documented_items(module):
        page.entries.append(Entry(f"{module.name}.{name}", name, doc))
        parts.append(
            f'<section id="{escape(name)}">\n'
            f'<h2><a href="#{escape(name)}">{escape(name)}</a></h2>\n'
            f"{code_figure(header)}{_render_doc(doc) if doc else ''}</section>\n"
        )
    if not parts:
        return None
    page.content = f"<h1>{escape(module.name)}</h1>\n{''.join(parts)}"
    return page


def _render_doc(text: str) -> str:
    return render_markdown(text, lambda target: target).html
