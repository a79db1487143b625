"""Imports, pyproject.toml and scripts/constraints.txt agree with each other."""

import re
import subprocess
import sys
from pathlib import Path

import grimp
import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from scripts.dependencies import (
    CONSTRAINTS,
    locked_versions,
    oldest_versions,
    published_requirements,
    read_pyproject,
)

ROOT = Path(__file__).parents[2]
REFRESH = "run ./scripts/update-constraints"

# Top-level modules whose distribution has another name.
DISTRIBUTIONS = {
    "_pydevd_bundle": "debugpy",
    "markdown_it": "markdown-it-py",
    "opentelemetry": "opentelemetry-sdk",
    "pydev_ipython": "debugpy",
    "pydevd": "debugpy",
    "re2": "google-re2",
}

# A plug-in runs only when its host loads it, so the host need not be declared. A codec runs only
# for a program that uses its library.
PLUGINS_BY_HOST = {
    **dict.fromkeys(("numpy", "pandas", "polars", "pyarrow"), "meshrt.python.codecs."),
    "pydantic_core": "meshrt.python.conversion.pydantic_schema",
    "pygments": "meshc.tools.highlighting.pygments_lexer",
    "pytest": "meshc.pytest_plugin.",
}


def declared_packages() -> set[str]:
    """Return the normalized names of the required and optional dependencies."""
    texts = set(published_requirements()) - set(read_pyproject()["build-system"]["requires"])
    return {canonicalize_name(Requirement(text).name) for text in texts}


def all_requirements() -> list[Requirement]:
    groups = read_pyproject()["dependency-groups"].values()
    texts = [*published_requirements(), *(text for group in groups for text in group)]
    return [Requirement(text) for text in texts]


@pytest.mark.slow
def test_every_third_party_import_is_declared() -> None:
    graph = grimp.build_graph("meshc", "meshrt", include_external_packages=True, cache_dir=None)
    imported = {module.partition(".")[0] for module in graph.modules}
    third_party = imported - {"meshc", "meshrt"} - sys.stdlib_module_names
    assert "trio" in third_party
    declared = declared_packages()
    undeclared = [
        f"{importer} imports {module}"
        for module in sorted(third_party)
        if canonicalize_name(DISTRIBUTIONS.get(module, module)) not in declared
        for importer in graph.find_modules_that_directly_import(module)
        if not importer.startswith(PLUGINS_BY_HOST.get(module, ()))
    ]
    assert undeclared == []


@pytest.mark.parametrize("platform", ["linux", "darwin"])
def test_constraints_satisfy_every_requirement(platform: str) -> None:
    versions = locked_versions(platform)
    environment = {"sys_platform": platform}
    for requirement in all_requirements():
        if requirement.marker and not requirement.marker.evaluate(environment):
            continue
        version = versions.get(canonicalize_name(requirement.name))
        assert version is not None, f"{requirement} is not locked: {REFRESH}"
        assert version in requirement.specifier, f"{requirement} excludes {version}: {REFRESH}"


def test_every_published_dependency_has_a_lower_bound_to_test() -> None:
    names = {Requirement(text).name for text in published_requirements()}
    assert sorted(pin.partition("==")[0] for pin in oldest_versions()) == sorted(names)


def test_packages_whose_private_apis_are_used_have_upper_bounds() -> None:
    capped = {
        requirement.name
        for requirement in map(Requirement, published_requirements())
        if not requirement.marker and any(bound.operator == "<" for bound in requirement.specifier)
    }
    overview = (ROOT / "docs/internals/overview.md").read_text(encoding="utf-8")
    section = overview.partition("### Private interfaces")[2].partition("\n#")[0]
    assert capped == set(re.findall(r"^\| `([\w-]+)` \|", section, re.MULTILINE))


def test_constraints_contain_only_exact_versions() -> None:
    """An index URL or a local path would tie the file to one machine."""
    for line in CONSTRAINTS.read_text().splitlines():
        assert re.fullmatch(r"#.*|[a-z0-9-]+==[\w.]+( ; .+)?", line), line


@pytest.mark.slow
def test_update_constraints_has_help() -> None:
    script = ROOT / "scripts" / "update-constraints"
    done = subprocess.run([script, "--help"], capture_output=True, text=True, check=True)
    assert done.stdout.startswith("usage: ")


@pytest.mark.slow
def test_groups_can_be_listed_in_an_empty_environment() -> None:
    command = [sys.executable, "-S", "scripts/dependencies.py", "groups", "test", "lint"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    assert {"pytest", "ruff"} <= set(done.stdout.splitlines())
