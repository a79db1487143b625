"""`meshc verify`, which runs `check`, `fmt --check` and `test`."""

import re
from pathlib import Path

import pytest

from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc

PRICES = "pub fn price() = 3\n"
TEST = 'from Prices import price\n\ntest("price") do\n  assert_eq(price(), 3)\nend\n'
MAIN = 'from Prices import price\n\nfn main() = println("${price()}")\n'


@pytest.fixture
def project(tmp_path: Path) -> Path:
    files = {"prices.mpl": PRICES, "a.test.mpl": TEST, "main.mpl": MAIN}
    return write_files(tmp_path / "app", files)


def verify(project: Path, *arguments: str, **environment: str) -> tuple[int, str, str]:
    done = meshc("verify", *arguments, cwd=project, env={"GITHUB_ACTIONS": "", **environment})
    return done.returncode, re.sub(r"\d+\.\d\ds", "0.00s", done.stdout), done.stderr


@pytest.mark.slow
def test_valid_project_passes(project: Path) -> None:
    expected = "a.test.mpl\n  ✓ price\n\n1 passed in 0.00s\n\nFiles: 1 passed in 0.00s (1 test)\n"
    assert verify(project) == (0, expected, "")
    assert verify(project, GITHUB_ACTIONS="true") == (0, expected, "")


@pytest.mark.slow
def test_failure_of_any_step_fails_the_command(project: Path) -> None:
    (project / "prices.mpl").write_text("pub fn price()=3\n")
    status, out, err = verify(project)
    assert (status, err) == (1, "  would reformat: ./prices.mpl\n1 file(s) would be reformatted\n")
    assert "✓ price" in out
    (project / "prices.mpl").write_text("pub fn price() = 4\n")
    status, out, err = verify(project)
    assert (status, err) == (1, "")
    assert "✗ price" in out
    (project / "prices.mpl").write_text("pub fn price() = nonsense\n")
    status, out, err = verify(project)
    assert (status, out) == (1, "")
    assert err.count("[E0004]") == 1
    assert err.endswith("The tests have not been run.\n")


@pytest.mark.slow
def test_failures_are_annotated_in_github_actions(project: Path) -> None:
    """Paths are relative to the repository root, which is the project's parent here."""
    inside = {"GITHUB_ACTIONS": "true", "GITHUB_WORKSPACE": str(project.parent)}
    text = MAIN.replace("println(", "println( ")
    write_files(project, {"main.mpl": text, "prices.mpl": "pub fn price() = 4\n"})
    _, _, err = verify(project, **inside)
    assert [line for line in err.splitlines() if line.startswith("::")] == [
        "::error file=app/main.mpl,line=3::this file is not formatted; run `meshc fmt`",
        "::error file=app/a.test.mpl,line=4::price: assert_eq failed%0A  left:  4%0A  right: 3",
    ]
    (project / "prices.mpl").write_text("pub fn price() = nonsense\n")
    _, _, err = verify(project, **inside)
    assert "::error file=app/prices.mpl,line=1,endLine=1,title=E0004,col=18,endColumn=26::" in err


def test_an_error_in_a_test_file_is_annotated(project: Path) -> None:
    (project / "a.test.mpl").write_text(TEST.replace("3", "nonsense"))
    status, _, err = verify(project, "-j", "2", GITHUB_ACTIONS="true")
    assert status == 1
    assert err.count("::error file=") == 1


@pytest.mark.slow
def test_package_without_an_entry_file_passes(project: Path) -> None:
    (project / "main.mpl").unlink()
    (project / "mesh.toml").write_text('[package]\nname = "prices"\nversion = "1"\n')
    assert verify(project)[0] == 0


@pytest.mark.slow
def test_path_that_is_not_a_directory_is_an_error(project: Path) -> None:
    assert verify(project, "main.mpl") == (1, "", "error: 'main.mpl' is not a directory\n")
    assert verify(project, "nowhere") == (1, "", "error: 'nowhere' is not a directory\n")
