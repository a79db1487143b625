"""Incremental analysis: an edited workspace must agree with a fresh one for the same sources."""

import sys
from random import Random
from typing import Any

import pytest

from meshc.diagnostics.json import render_json
from meshc.discovery import InputFile, Inputs, discover
from meshc.tools.ide.workspace import Workspace
from meshc.types.terms.print import show
from tests.properties.project_edits import CYCLE_TEMPLATES, TEMPLATES, EditedProject
from tests.properties.source_edits import ROOT, edited
from tests.support.builds import inputs_of
from tests.support.tiers import examples, nightly, sampled_seeds

PROJECTS = [
    *("samples/shapes.mpl", "tests/web/programs/socket_chat"),
    *("meshc/cli/templates/todo_api", "tests/soak"),
    *("tests/programs/traits/generic_types.mpl", "tests/programs/actors/selective_receive.mpl"),
    *("tests/web/programs/lookout", "tests/programs/rejected/structs.mpl"),
    "tests/simulator/programs/import_cycle",
]


def facts(workspace: Workspace) -> dict[str, tuple[list[str], list[str]]]:
    """Return each file's diagnostics, and the symbol, role and type of every name in it."""
    found = {}
    for relative, analysis in sorted(workspace.analyses().items()):
        names = []
        for name in analysis.names.occurrences:
            type_ = analysis.typed.types.get(name.node) if name.node is not None else None
            names.append(f"{name.span} {name.symbol} {name.role} {show(type_) if type_ else ''}")
        found[relative] = ([render_json(d) for d in analysis.diagnostics], names)
    return found


def difference(incremental: dict[str, Any], expected: dict[str, Any]) -> str:
    """Describe the first difference between the results of two workspaces."""
    for relative, found in incremental.items():
        for mine, theirs in zip(found, expected.get(relative, ([], [])), strict=True):
            if mine != theirs:
                more = [fact for fact in mine if fact not in theirs]
                less = [fact for fact in theirs if fact not in mine]
                return f"{relative} has {more[:2]}, not {less[:2]}"
    return "problems"


def compare(path: str, seed: int, count: int) -> list[str]:
    """Apply `count` random edits, and report those after which the incremental result is wrong."""
    random = Random(seed)
    inputs = discover(str(ROOT / path))
    workspace = Workspace(inputs)
    texts = {file.relative: file.data.decode() for file in inputs.files}
    originals = dict(texts)
    shown = {file.relative: file.display_path for file in inputs.files}
    wrong = []
    for number in range(count):
        name = random.choice(sorted(texts))
        # Occasionally revert the file to its original contents.
        undone = random.random() < 0.25
        texts[name] = originals[name] if undone else edited(random, texts[name])
        workspace.change(name, shown[name], texts[name])
        files = [InputFile(n, shown[n], texts[n].encode()) for n in shown]
        fresh = Workspace(Inputs(inputs.root, inputs.single, inputs.manifest, files, inputs.entry))
        incremental, expected = facts(workspace), facts(fresh)
        if incremental != expected or workspace.problem != fresh.problem:
            wrong.append(f"{path} {seed} {number} {name}: {difference(incremental, expected)}")
    return wrong


@pytest.mark.slow
@pytest.mark.parametrize("path", [*PROJECTS[::3], *nightly(*PROJECTS[1::3], *PROJECTS[2::3])])
def test_incremental_analysis_matches_fresh_analysis(path: str) -> None:
    assert compare(path, 1, 12) == []


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(8), every=8))
@pytest.mark.parametrize("templates", [TEMPLATES, CYCLE_TEMPLATES], ids=["acyclic", "cyclic"])
def test_analysis_matches_fresh_analysis_after_files_imports_and_impls_change(
    seed: int, templates: dict[str, str]
) -> None:
    project = EditedProject(Random(seed), templates)
    workspace = Workspace(inputs_of(project.sources()))
    for _ in range(examples(60)):
        project.edit()
        inputs = inputs_of(project.sources())
        for removed in {*workspace.files} - {file.relative for file in inputs.files}:
            workspace.remove(removed)
        for file in inputs.files:
            workspace.change(file.relative, file.display_path, file.data.decode())
        incremental, expected = facts(workspace), facts(Workspace(inputs))
        assert incremental == expected, difference(incremental, expected)


if __name__ == "__main__":
    # For a longer run: python tests/properties/test_workspace_edits.py SEED COUNT
    for project in PROJECTS:
        for line in compare(project, int(sys.argv[1]), int(sys.argv[2])):
            print(line, flush=True)
        print("done", project, flush=True)


def test_an_edit_that_changes_the_bounds_of_an_impl_rechecks_its_uses() -> None:
    text = """
struct Box<T> do value :: T end deriving()
fn matches(a, b) = true
impl Eq for Box do fn eq(self, other) = matches(self.value, other.value) end
fn compare_boxes(box :: Box<Set<Int>>) = box == box
fn main() = ()
"""
    workspace = Workspace(
        Inputs("project", False, None, [InputFile("main.mpl", "main.mpl", text.encode())])
    )
    assert workspace.analyses()["main.mpl"].diagnostics == []
    workspace.change("main.mpl", "main.mpl", text.replace("= true", "= a < b"))
    assert [error.code for error in workspace.analyses()["main.mpl"].diagnostics] == ["E0006"]
