"""Python package requirements (`[python] requires` in `mesh.toml`)."""

import sys
from importlib.metadata import version
from pathlib import Path

import pytest

from meshc.cli.commands.deps import install
from meshc.discovery import ProjectError
from meshc.manifest.python_requirements import missing

MANIFEST = """
[package]
name = "shop"
version = "1.0.0"

[python]
requires = {}
"""


def problems(requires: str) -> list[str]:
    found = missing(MANIFEST.format(requires).encode(), "mesh.toml")
    assert {(diagnostic.code, diagnostic.severity) for diagnostic in found} <= {
        ("W0007", "warning")
    }
    return [f"{d.source.text[d.span.start : d.span.end]}: {d.message}" for d in found]


def test_unsatisfied_and_invalid_requirements_are_reported() -> None:
    assert problems('["trio", "trio>=0.1", "nosuch; python_version < \'3\'"]') == []
    assert problems('["nosuch-package", "trio<0.1", "?"]') == [
        f"nosuch-package: the Python package `nosuch-package` is not installed in {sys.prefix}",
        f"trio<0.1: `trio` in {sys.prefix} is {version('trio')}; expected <0.1",
        "?: `?` is not a valid pip requirement",
    ]


def test_requires_must_be_a_list_of_strings() -> None:
    with pytest.raises(ProjectError, match=r"\[python\].requires must be a list of strings"):
        problems('"trio"')


@pytest.mark.slow
def test_install_reads_requirements_from_the_manifest(
    tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    assert install(str(tmp_path)) == 1
    assert f"no mesh.toml found in '{tmp_path}'" in capfd.readouterr().err
    (tmp_path / "mesh.toml").write_text(MANIFEST.format("[]"))
    assert install(str(tmp_path)) == 0
    assert capfd.readouterr().err == "No dependencies\n"
    # Trio is already installed, so this needs no network access.
    (tmp_path / "mesh.toml").write_text(MANIFEST.format('["trio"]'))
    assert install(str(tmp_path)) == 0
    assert capfd.readouterr().err.endswith("Installed 1 dependencies\n")
