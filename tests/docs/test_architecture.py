"""Checks that the modules, attributes and paths that docs/internals mentions exist."""

from __future__ import annotations

import re
from importlib import import_module
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted((ROOT / "docs/internals").glob("*.md"))
TEXT = "\n".join(page.read_text(encoding="utf-8") for page in PAGES)
DOTTED = sorted(set(re.findall(r"`(mesh(?:c|rt)(?:\.\w+)+)[`(]", TEXT)))
PATHS = sorted(set(re.findall(r"`((?:tests|docs|scripts|meshc|meshrt|samples)/[\w./]+)`", TEXT)))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_index_links_to_page(page: Path) -> None:
    assert f"](internals/{page.name})" in (ROOT / "docs/README.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("name", DOTTED)
def test_dotted_name_exists(name: str) -> None:
    parts, inside = name.split("."), list[str]()
    while not _is_module(parts):
        inside.insert(0, parts.pop())
    if not inside:
        # The file exists. Importing it could require an optional dependency.
        return
    found = import_module(".".join(parts))
    for part in inside:
        found = getattr(found, part)


def _is_module(parts: list[str]) -> bool:
    path = ROOT.joinpath(*parts)
    return path.is_dir() or path.with_suffix(".py").is_file()


@pytest.mark.parametrize("path", PATHS)
def test_path_exists(path: str) -> None:
    assert (ROOT / path).exists()


COMPILER = ("meshc/ranges", "meshc/types/constraints", "meshc/types/resolution")
NODE = ("meshrt/node", "meshrt/node/wire", "meshrt/node/state")
PROCESS = [f"meshrt/process/{name}" for name in ("behaviours", "core", "scheduling")]


@pytest.mark.parametrize("folder", [*COMPILER, *NODE, "meshrt/process", *PROCESS, "meshrt/observe"])
def test_package_docstring_lists_every_module(folder: str) -> None:
    text = import_module(folder.replace("/", ".")).__doc__ or ""
    files = {path.stem for path in (ROOT / folder).glob("*.py")} - {"__init__"}
    assert files - set(re.findall(r"\w+", text)) == set()
