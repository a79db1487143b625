"""Test support files (`x.test-support.mpl`), and `meshc check --tests`."""

import json
import sys
from pathlib import Path

import pytest

from meshc.build.module_store import ModuleStore
from meshc.source_directories import canonical
from meshc.tools.testing.targets import project_modules
from meshc.tools.testing.watch import depending
from tests.support import forking
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc, meshc_test, run_commands

pytestmark = pytest.mark.slow

SUPPORT = "lib/tax.test-support.mpl"
FILES = {
    "main.mpl": 'import Lib.Tax\n\nfn main() = println("${Tax.gross(100)}")\n',
    # The module's last line has no newline.
    "lib/tax.mpl": "fn rate() -> Int = 19\n\npub fn gross(net :: Int) -> Int = net + rate()",
    SUPPORT: 'from String import trim\n\npub fn rate_text() -> String = trim(" ${rate()} ")\n',
    "a.test.mpl": 'import Lib.Tax\n\ntest("rate") do\n  assert_eq(Tax.rate_text(), "19")\nend\n',
}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    return write_files(tmp_path, FILES)


def append(path: Path, text: str) -> None:
    path.write_text(path.read_text() + text)


def errors(project: Path, *arguments: str) -> list[tuple[str, str, int]]:
    """Return the code, the file name and the line of each diagnostic of `meshc check`."""
    lines = meshc("check", "--json", *arguments, cwd=project).stderr.splitlines()
    found = (each for each in map(json.loads, lines) if each["code"] != "C0001")
    return [(each["code"], Path(each["file"]).name, each["spans"][0]["line"]) for each in found]


def test_tests_reach_private_functions_and_see_edits(project: Path) -> None:
    assert "1 passed" in run_commands(project, "test")
    (project / SUPPORT).write_text('pub fn rate_text() -> String = "${rate() + 1}"\n')
    assert meshc_test(project).returncode == 1


def test_pytest_plugin_appends_the_support_file(project: Path) -> None:
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider"]
    done = forking.run(
        command, cwd=project, capture_output=True, text=True, timeout=60, check=False
    )
    assert "1 passed" in done.stdout


def test_other_commands_ignore_the_support_file_except_fmt(project: Path) -> None:
    append(project / SUPPORT, "pub fn  wrong() -> Int = missing\n")
    assert run_commands(project, "check .", "run .") == "119\n"
    assert meshc("fmt", ".", cwd=project).returncode == 0
    assert "pub fn wrong" in (project / SUPPORT).read_text()
    assert "is a test support file" in meshc("run", SUPPORT, cwd=project).stderr
    append(project / "main.mpl", "fn text() = Tax.rate_text()\n")
    assert errors(project, ".") == [("E0004", "main.mpl", 4)]
    assert ("E0004", "main.mpl", 4) in errors(project, "--tests", ".")


def test_panic_names_the_support_file(project: Path) -> None:
    (project / SUPPORT).write_text('\npub fn rate_text() -> String do\n  panic("no rate")\nend\n')
    for _ in "compiled", "cached":
        assert f"{Path(SUPPORT)}:3: panic: no rate" in meshc_test(project).stdout


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ('pub fn wrong() -> Int = "x"\n', ["tax.test-support.mpl:4:25"]),
        ("fn gross(n :: Int) = n\n", ["tax.test-support.mpl:4:4", "tax.mpl:3:8"]),
        ("fn open() do\n  if true do\n  1\nend\n", ["to close `if` at line 5"]),
        ('test("a") do\n  ()\nend\n', ["tests are allowed only in `*.test.mpl` files"]),
    ],
    ids=["type", "duplicate", "syntax", "test"],
)
def test_errors_name_the_support_file(project: Path, text: str, expected: list[str]) -> None:
    append(project / SUPPORT, text)
    for done in meshc_test(project), meshc("check", "--tests", ".", cwd=project):
        assert done.returncode == 1
        assert all(part in done.stderr for part in expected), done.stderr


@pytest.mark.parametrize(
    ("name", "expected"),
    [("main", "cannot extend the entry module"), ("tax", "has no module 'tax.mpl' beside it")],
)
def test_misplaced_support_file_is_rejected(project: Path, name: str, expected: str) -> None:
    (project / f"{name}.test-support.mpl").write_text("pub fn one() = 1\n")
    for done in meshc_test(project), meshc("check", "--tests", ".", cwd=project):
        assert done.returncode == 1 and expected in done.stderr


def test_coverage_measures_only_the_module(project: Path) -> None:
    run_commands(project, "test --coverage --lcov lines.info")
    report = (project / "lines.info").read_text().splitlines()
    assert [line for line in report if line.startswith("DA:")] == ["DA:1,1", "DA:3,0"]


def test_edit_of_a_support_file_reruns_the_tests_of_its_module(project: Path) -> None:
    write_files(project, {"b.test.mpl": 'test("b") do\n  ()\nend\n'})
    changed = {canonical(str(project / SUPPORT))}
    depends = depending(project_modules(str(project)), changed, ModuleStore())
    assert [depends(str(project / f"{name}.test.mpl")) for name in "ab"] == [True, False]


def test_check_reports_errors_of_tests_only_with_the_option(project: Path) -> None:
    assert run_commands(project, "check --tests .", "check --tests a.test.mpl") == ""
    write_files(project, {"tests/b.test.mpl": 'test("b") do\n  assert_eq(missing, 1)\nend\n'})
    assert errors(project, ".") == errors(project, "--tests", "a.test.mpl") == []
    assert errors(project, "--tests", ".") == [("E0004", "b.test.mpl", 2)]


def test_check_of_tests_accepts_a_library(project: Path) -> None:
    (project / "main.mpl").unlink()
    write_files(project, {"mesh.toml": '[package]\nname = "tax"\nversion = "1.0.0"\n'})
    assert run_commands(project, "check --tests .") == ""
