"""`meshc check`, `run` and `build` of a single file resolve imports in the enclosing project."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.project_files import write_files

FILES = {
    "main.mpl": 'import Ledger\nfn main() do\n  println("main ${Ledger.total([1])}")\nend\n',
    "ledger.mpl": "from Types.UserId import show\n"
    "pub fn total(xs) = show(List.reduce(xs, 0, fn sum, x -> sum + x end))\n",
    "types/user_id.mpl": 'pub fn show(n :: Int) = "#${n}"\n',
    "tools/script.mpl": "import Ledger\nimport List\n"
    'fn main() do\n  println("script ${Ledger.total([1, 2])}")\nend\n',
    "alone.mpl": 'fn main() do\n  println("alone")\nend\n',
    # Modules that the file does not import are not compiled.
    "unfinished.mpl": "fn nonsense(\n",
}


@pytest.fixture(params=["main.mpl", "mesh.toml"])
def project(tmp_path: Path, request: pytest.FixtureRequest) -> Path:
    write_files(tmp_path, FILES)
    if request.param == "mesh.toml":
        (tmp_path / "main.mpl").rename(tmp_path / "first.mpl")
        (tmp_path / "mesh.toml").write_text(
            '[package]\nname = "p"\nversion = "1.0.0"\nentrypoint = "first.mpl"\n'
        )
    return tmp_path


def meshc(directory: Path, *arguments: str) -> tuple[int, str, str]:
    done = forking.run(
        [sys.executable, "-m", "meshc", *arguments],
        cwd=directory,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    return done.returncode, done.stdout, done.stderr


@pytest.mark.slow
def test_run_imports_project_modules(project: Path) -> None:
    assert meshc(project, "run", "tools/script.mpl") == (0, "script #3\n", "")
    assert meshc(project / "types", "run", "../tools/script.mpl") == (0, "script #3\n", "")
    assert meshc(project, "run", "alone.mpl") == (0, "alone\n", "")
    # A change to an imported module invalidates the code cache.
    (project / "types/user_id.mpl").write_text('pub fn show(n :: Int) = "no. ${n}"\n')
    assert meshc(project, "run", "tools/script.mpl") == (0, "script no. 3\n", "")


@pytest.mark.slow
def test_check_reports_errors_in_imported_modules(project: Path) -> None:
    assert meshc(project, "check", "ledger.mpl") == (0, "", "")
    assert meshc(project, "check", "types/user_id.mpl") == (0, "", "")
    (project / "types/user_id.mpl").write_text("pub fn show(n :: Int) = n + nowhere\n")
    status, _, errors = meshc(project, "check", "ledger.mpl")
    assert status == 1
    assert "undefined variable: nowhere" in errors and "types/user_id.mpl:1:29" in errors


@pytest.mark.slow
def test_build_includes_imported_modules(project: Path) -> None:
    status, _, errors = meshc(project, "build", "tools/script.mpl", "-o", "made")
    assert (status, errors) == (0, "  Compiled: made\n")
    done = subprocess.run([project / "made"], capture_output=True, text=True, check=True)
    assert done.stdout == "script #3\n"


def test_a_missing_module_is_still_an_error(project: Path) -> None:
    (project / "alone.mpl").write_text("import Nowhere\nfn main() do\nend\n")
    status, _, errors = meshc(project, "run", "alone.mpl")
    assert status == 1
    assert "module `Nowhere` not found" in errors
