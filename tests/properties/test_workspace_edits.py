"""A workspace that has seen many changes says what a fresh one says of the same texts."""

from __future__ import annotations

import sys
from pathlib import Path
from random import Random
from typing import Any

import pytest

from meshc.diagnostics.json import render_json
from meshc.discovery import InputFile, Inputs, discover
from meshc.tools.ide.workspace import Workspace
from meshc.types.terms.print import show
from tests.support.tiers import sampled

ROOT = Path(__file__).parents[2]
PROJECTS = [
    *("samples/shapes.mpl", "samples/chat", "meshc/cli/templates/todo_api", "tests/soak"),
    *("tests/programs/traits/generic_types.mpl", "tests/programs/actors/selective_receive.mpl"),
    *("tests/web/programs/lookout", "tests/programs/rejected/structs.mpl"),
]
PIECES = [
    *("x", "f(", ")", "x.", '"', "end", "end\n", "do", " do\n", "fn g(a) = a\n", "1", " + ", "\n"),
    *(
        " ",
        "let a = ",
        "case x do\n",
        "->",
        "#",
        "pub ",
        "Int",
        ":: ",
        "{",
        "}",
        "[",
        "]",
        ",",
        "|>",
    ),
    *("struct P do\n  x :: Int\nend\n", "import List\n", "String", "None", "${", "self", "?"),
]


def facts(workspace: Workspace) -> dict[str, tuple[list[str], list[str]]]:
    """All that a workspace says: what is wrong, and what names mean and have for types."""
    found = {}
    for relative, analysis in sorted(workspace.analyses().items()):
        names = []
        for name in analysis.names.occurrences:
            type_ = analysis.typed.types.get(name.node) if name.node is not None else None
            names.append(f"{name.span} {name.symbol} {name.role} {show(type_) if type_ else ''}")
        found[relative] = ([render_json(d) for d in analysis.diagnostics], names)
    return found


def edited(random: Random, text: str) -> str:
    """A text after one thing that somebody may do to it."""
    start = random.randrange(len(text) + 1)
    choice = random.random()
    if choice < 0.45:
        return text[:start] + random.choice(PIECES) + text[start:]
    if choice < 0.75:
        return text[:start] + text[start + random.choice((1, 1, 2, 5, 40)) :]
    lines = text.splitlines(keepends=True)
    at = random.randrange(len(lines)) if lines else 0
    if choice < 0.85:
        return "".join([*lines[:at], *lines[at + 1 :]])
    other = random.randrange(len(lines)) if lines else 0
    return "".join([*lines[:at], *lines[other : other + 3], *lines[at:]])


def difference(kept: dict[str, Any], expected: dict[str, Any]) -> str:
    """The first facts that only one of two workspaces says."""
    for relative, found in kept.items():
        for mine, theirs in zip(found, expected.get(relative, ([], [])), strict=True):
            if mine != theirs:
                more = [fact for fact in mine if fact not in theirs]
                less = [fact for fact in theirs if fact not in mine]
                return f"{relative} has {more[:2]}, not {less[:2]}"
    return "problems"


def compare(path: str, seed: int, count: int) -> list[str]:
    """The edits of a project after which a workspace that has seen all says something else than a
    fresh one."""
    random = Random(seed)
    inputs = discover(str(ROOT / path))
    workspace = Workspace(inputs)
    texts = {file.relative: file.data.decode() for file in inputs.files}
    originals = dict(texts)
    shown = {file.relative: file.shown for file in inputs.files}
    wrong = []
    for number in range(count):
        name = random.choice(sorted(texts))
        # Now and then somebody undoes it all.
        undone = random.random() < 0.25
        texts[name] = originals[name] if undone else edited(random, texts[name])
        workspace.change(name, shown[name], texts[name])
        files = [InputFile(n, shown[n], texts[n].encode()) for n in shown]
        fresh = Workspace(Inputs(inputs.root, inputs.single, inputs.manifest, files, inputs.entry))
        kept, expected = facts(workspace), facts(fresh)
        if kept != expected or workspace.problem != fresh.problem:
            wrong.append(f"{path} {seed} {number} {name}: {difference(kept, expected)}")
    return wrong


@pytest.mark.parametrize("path", sampled(PROJECTS, 4))
def test_changed_workspaces_are_like_fresh_ones(path: str) -> None:
    assert compare(path, 1, 12) == []


if __name__ == "__main__":
    # python tests/properties/test_workspace_edits.py SEED COUNT: many more.
    for project in PROJECTS:
        for line in compare(project, int(sys.argv[1]), int(sys.argv[2])):
            print(line, flush=True)
        print("done", project, flush=True)
