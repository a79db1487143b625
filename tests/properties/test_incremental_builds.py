"""After random edits, an incremental build has the same code and diagnostics as a cold build."""

from contextlib import suppress
from functools import cache
from pathlib import Path
from random import Random

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.cache_entries import source_files
from meshc.discovery import discover
from meshc.optimize.pipeline import ALL_PASSES
from tests.properties.project_edits import CYCLE_TEMPLATES, TEMPLATES, EditedProject
from tests.support import tiers
from tests.support.builds import inputs_of, verified_build

ROOT = Path(__file__).parents[2]


@pytest.fixture(autouse=True)
def private_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    # Each build would otherwise read the modification times of all files of the compiler.
    monkeypatch.setattr("meshc.cache_entries.source_files", cache(source_files))


@pytest.mark.slow
@pytest.mark.parametrize("seed", tiers.sampled_seeds(range(8), every=8))
@pytest.mark.parametrize("templates", [TEMPLATES, CYCLE_TEMPLATES], ids=["acyclic", "cyclic"])
def test_incremental_build_equals_cold_build_after_random_edits(
    seed: int, templates: dict[str, str]
) -> None:
    random = Random(seed)
    project = EditedProject(random, templates)
    analyse_program(inputs_of(project.sources()))
    for _ in range(tiers.examples(60)):
        inputs = inputs_of(project.sources())
        if random.random() < 0.1:
            with suppress(CompilationFailed):
                Build(inputs, ModuleStore()).check(needs_main=False)
        verified_build(inputs, ALL_PASSES if random.random() < 0.1 else frozenset())
        project.edit()


PROJECTS = sorted(
    str(main.parent.relative_to(ROOT))
    for folder in ("samples", "tests/programs")
    for main in (ROOT / folder).rglob("main.mpl")
    if len(list(main.parent.rglob("*.mpl"))) > 1
)


@pytest.mark.parametrize("project", tiers.slow(*PROJECTS))
def test_projects_of_the_repository_compile_incrementally(project: str) -> None:
    inputs = discover(str(ROOT / project))
    verified_build(inputs)
    for file in Random(0).sample(inputs.files, min(3, len(inputs.files))):
        file.data = b"# A comment.\n\n" + file.data
        verified_build(inputs)
