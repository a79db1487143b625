"""The package name of the running application."""

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

import meshc.importer
from meshc.build import artifact
from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.loading.loader import install, package_name
from tests.support.project_files import write_files

MANIFEST = '[package]\nname = "{}"\nversion = "1.0.0"\n'
MAIN = """\
@python("meshrt.system.loading.loader.package_name") fn package_name() -> String

let name = package_name()

fn main() do
  println(name)
end
"""


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    files = {
        "mesh.toml": MANIFEST.format("shop") + '[dependencies]\ntax = { path = "tax" }\n',
        "main.mpl": "import Rates\n" + MAIN,
        "alone.mpl": "fn main() do\n  ()\nend\n",
        "tax/mesh.toml": MANIFEST.format("tax"),
        "tax/rates.mpl": "pub fn rate() = 19\n",
    }
    yield write_files(tmp_path / "directory", files)
    sys.meta_path.remove(install({}))


@pytest.mark.parametrize("path", ["", "main.mpl", "alone.mpl"])
def test_name_follows_the_manifest_despite_the_cache(project: Path, path: str) -> None:
    manifest = project / "mesh.toml"
    text = manifest.read_text()
    for name in ("shop", "market", "shop"):
        manifest.write_text(text.replace("shop", name))
        meshc.importer.install(project / path, "imported")
        assert package_name() == name


@pytest.mark.parametrize("manifest", [None, "not TOML"])
def test_file_without_a_valid_manifest_has_no_name(project: Path, manifest: str | None) -> None:
    if manifest is None:
        (project / "mesh.toml").unlink()
    else:
        (project / "mesh.toml").write_text(manifest)
    meshc.importer.install(project / "alone.mpl")
    assert package_name() == ""


@pytest.mark.slow
def test_top_level_let_of_a_built_program_sees_the_name(project: Path, tmp_path: Path) -> None:
    program = compile_program(discover(str(project)))[0]
    built, unpacked = str(tmp_path / "built"), str(tmp_path / "unpacked")
    artifact.write_runnable(program, built)
    artifact.write_unpacked(program, unpacked)
    importing = (
        f"import sys; sys.path.insert(0, {built!r}); import mesh.rates; "
        "import meshrt.system.loading.loader; print(meshrt.system.loading.loader.package_name())"
    )
    for arguments in ([built], [unpacked], ["-c", importing]):
        assert subprocess.check_output([sys.executable, *arguments], text=True) == "shop\n"
