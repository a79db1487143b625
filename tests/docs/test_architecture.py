"""What docs/internals/overview.md names is there: folders, files, and what is in them."""

from __future__ import annotations

import re
from importlib import import_module
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
TEXT = (ROOT / "docs/internals/overview.md").read_text(encoding="utf-8")
DOTTED = sorted(set(re.findall(r"`(mesh(?:c|rt)(?:\.\w+)+)[`(]", TEXT)))
PATHS = sorted(set(re.findall(r"`((?:tests|docs|scripts|meshc|meshrt|samples)/[\w./]+)`", TEXT)))


@pytest.mark.parametrize("name", DOTTED)
def test_a_module_or_what_is_in_it(name: str) -> None:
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
def test_a_path(path: str) -> None:
    assert (ROOT / path).exists()


MAPS = ("meshc/ranges", "meshc/types/constraints", "meshc/types/resolution", "meshrt/process")
NODE = ("meshrt/node", "meshrt/node/wire", "meshrt/node/state")
PROCESS = [f"meshrt/process/{name}" for name in ("behaviours", "core", "observe", "scheduling")]


@pytest.mark.parametrize("folder", [*MAPS, *NODE, *PROCESS])
def test_a_folder_that_says_what_is_in_it_names_every_file(folder: str) -> None:
    text = import_module(folder.replace("/", ".")).__doc__ or ""
    files = {path.stem for path in (ROOT / folder).glob("*.py")} - {"__init__"}
    assert files - set(re.findall(r"\w+", text)) == set()
