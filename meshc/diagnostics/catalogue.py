"""Catalogue of diagnostic codes and their explanation pages.

Each code has a Markdown page, `pages/CODE.md`. The pages are the only list of codes. A page has
this format:

    # CODE: title

    An explanation for a reader who is new to the error.

    ## Wrong

    ```mesh
    a program that triggers exactly this code
    ```

    ## Right

    ```mesh
    the corrected program
    ```

An additional file of an example has its path after `mesh`. If the compiler never emits a code, the
page states this and has no examples. `meshc explain` prints the pages, `docs/reference/errors.md`
is generated from them, and the tests compile the examples.
"""

import re
from functools import cache
from pathlib import Path

from meshc.diagnostics.suggest import suggest
from meshc.records import dataclass
from meshrt.system.terminal import apply_style

_PAGES = Path(__file__).with_name("pages")
_ORDER = ("E", "W", "P", "C", "CFG", "H")
_LANGUAGE = re.compile(r"^```\w*")
_RULE = "─"


@dataclass(frozen=True, slots=True)
class Page:
    """The explanation page for one code. `text` is the Markdown body, without the heading."""

    code: str
    title: str
    text: str


@cache
def codes() -> tuple[str, ...]:
    """Return all codes in order: errors, warnings, then the other categories."""
    page_names = [path.stem for path in _PAGES.glob("*.md")]
    return tuple(
        sorted(page_names, key=lambda code: (_ORDER.index(code.rstrip("0123456789")), code))
    )


@cache
def page(code: str) -> Page:
    """Return the page for `code`. Raise KeyError if the code is unknown."""
    if code not in codes():
        raise KeyError(code)
    heading, _, text = (_PAGES / f"{code}.md").read_text(encoding="utf-8").partition("\n")
    title = heading.removeprefix(f"# {code}: ")
    return Page(code, title, text.strip("\n"))


def find(query: str) -> str | None:
    """Normalize user input such as `E0012`, `e12` or `12` to a code. Return None if unknown."""
    parts = re.fullmatch(r"([a-z]*)0*([0-9]{1,4})", query.strip("[] ").lower())
    if parts is None:
        return None
    code = f"{(parts[1] or 'e').upper()}{int(parts[2]):04}"
    return code if code in codes() else None


def nearest(query: str) -> str | None:
    """Return the code that is most similar to `query`, or None if no code is close."""
    return suggest(query.upper(), codes())


# ---------------------------------------------------------------- rendering


def listing() -> str:
    """Return all codes with their titles, one per line."""
    width = max(map(len, codes()))
    return "".join(f"{code:<{width}}  {plain(page(code).title)}\n" for code in codes())


def for_terminal(of: Page, color: bool) -> str:
    """Render a page for the terminal, with indented examples and highlighted headings."""
    bold, dim, code_style = ("1", "38;5;246", "36") if color else ("", "", "")
    title = f"{of.code}: {plain(of.title)}"
    lines = [apply_style(title, bold), apply_style(_RULE * len(title), dim)]
    in_example = False
    for line in ["", *of.text.splitlines()]:
        if line.startswith("```"):
            in_example = not in_example
            name = _LANGUAGE.sub("", line).strip("` ")
            if in_example and name:
                lines += ["    " + apply_style(f"# {name}", dim)]
        elif in_example:
            lines.append(f"    {apply_style(line, code_style)}" if line else "")
        elif line.startswith("## "):
            lines.append(apply_style(line.removeprefix("## "), bold))
        else:
            lines.append(line)
    return "\n".join(lines) + "\n"


def plain(text: str) -> str:
    """Strip the Markdown backticks from a title."""
    return text.replace("`", "")


def document() -> str:
    """Return all pages as one Markdown document."""
    parts = [
        "# Errors and warnings\n",
        "The explanations that `meshc explain CODE` prints. This file is generated from",
        "`meshc/diagnostics/pages`, and a test checks that it is up to date.\n",
        *(f"- [{code}](#{code.lower()}): {page(code).title}" for code in codes()),
    ]
    for code in codes():
        text = page(code).text.replace("\n## ", "\n### ")
        parts.append(f'\n<a id="{code.lower()}"></a>\n\n## {code}: {page(code).title}\n\n{text}')
    return "\n".join(parts) + "\n"
