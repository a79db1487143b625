"""Every link in the documents has a target, as has every mention of a document in the code."""

import re
from functools import cache
from pathlib import Path

import pytest

from meshc.tools.docsite.markdown import render_markdown
from tests.docs.code_blocks import ROOT

PAGES = [
    ROOT / "README.md",
    *sorted(ROOT.glob("docs/**/*.md")),
    *sorted(ROOT.glob("samples/**/README.md")),
]


@cache
def parsed(page: Path) -> tuple[list[str], set[str]]:
    """Return the targets of a page's links, and its anchors."""
    targets = []
    source = page.read_text(encoding="utf-8")
    text = render_markdown(source, lambda target: targets.append(target) or target, html=True)
    return targets, set(re.findall(r' id="(.+?)"', text.html))


def resolves(directory: Path, target: str) -> bool:
    file, _, anchor = target.partition("#")
    path = (directory / file).resolve()
    return path.exists() and (not anchor or path.suffix != ".md" or anchor in parsed(path)[1])


def broken_links(page: Path) -> list[str]:
    relative = (target for target in parsed(page)[0] if "://" not in target)
    targets = (page.name + each if each.startswith("#") else each for each in relative)
    return [target for target in targets if not resolves(page.parent, target)]


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_links_lead_to_a_file_and_a_heading(page: Path) -> None:
    assert broken_links(page) == []


def test_index_links_to_every_page() -> None:
    indexes = ROOT / "docs/README.md", ROOT / "docs/guide/README.md"
    linked = {(index.parent / target).resolve() for index in indexes for target in parsed(index)[0]}
    assert set(ROOT.glob("docs/**/*.md")) - linked - set(indexes) == set()


@pytest.mark.parametrize("directory", ["meshc", "meshrt", "samples", "scripts"])
def test_code_mentions_only_documents_that_exist(directory: str) -> None:
    missing = [
        f"{path.relative_to(ROOT)}: {target}"
        for path in sorted((ROOT / directory).rglob("*"))
        if path.is_file() and path.suffix not in (".pyc", ".png")
        for target in re.findall(
            r"\bdocs/[\w/-]+\.md(?:#[\w-]+)?", path.read_text(errors="replace")
        )
        if not resolves(ROOT, target)
    ]
    assert missing == []
