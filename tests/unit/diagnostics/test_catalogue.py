"""The error catalogue: every code has a page, and the examples behave as the page describes.

After changing a page, run: MESH_UPDATE=1 pytest tests/unit/diagnostics
"""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

import meshc
from meshc.diagnostics import catalogue
from tests.support import forking
from tests.unit.diagnostics.examples import EMITTED_CODES, example_files, reported

COMPILER = Path(meshc.__file__).parent
DOCUMENT = Path(__file__).parents[3] / "docs/reference/errors.md"

REASONS_FOR_NO_EXAMPLE = (
    "The compiler never emits this code",
    "Belongs to the HTTP part",
    "With `--json`",
    "`mesh.toml` lists",
    "`mesh.toml` is checked",
    "`mesh.toml` contains",
    "shown with `--hints`",
)


@pytest.mark.slow
@pytest.mark.parametrize("code", EMITTED_CODES)
def test_wrong_example_gets_exactly_its_code(code: str) -> None:
    found = [d.code for d in reported(example_files(code, "Wrong"))]
    assert found == [code]


@pytest.mark.slow
@pytest.mark.parametrize("code", EMITTED_CODES)
def test_right_example_gets_no_diagnostics(code: str) -> None:
    files = example_files(code, "Right")
    assert files
    found = [(d.code, d.message) for d in reported(files)]
    assert found == []


@pytest.mark.parametrize("code", [code for code in catalogue.codes() if code not in EMITTED_CODES])
def test_page_without_a_tested_example_states_the_reason(code: str) -> None:
    text = " ".join(catalogue.page(code).text.split())
    assert any(reason in text for reason in REASONS_FOR_NO_EXAMPLE)


def test_every_code_of_the_compiler_has_a_page() -> None:
    used: set[str] = set()
    for path in COMPILER.rglob("*.py"):
        used |= set(re.findall(r'"((?:[EWPC]|CFG)[0-9]{4})"', path.read_text(encoding="utf-8")))
    assert used <= set(catalogue.codes())


def test_catalogue_lists_all_codes_in_order() -> None:
    numbers = (*range(1, 62), *range(63, 67), 68, *range(70, 78), 82, 83, 84, *range(86, 101))
    errors = [f"E{number:04}" for number in (*numbers, 101, 102, 103, 106)]
    warnings = [f"W{number:04}" for number in range(1, 28)]
    hints = [f"H{number:04}" for number in range(1, 4)]
    others = ["P0001", "P0002", "C0001", "CFG0001", "CFG0002"]
    assert list(catalogue.codes()) == [*errors, *warnings, *others, *hints]


@pytest.mark.parametrize("code", catalogue.codes())
def test_pages_fit_a_terminal(code: str) -> None:
    page = catalogue.page(code)
    assert len(f"{code}: {page.title}") <= 72 and not page.title.endswith(".")
    for color in (False, True):
        text = catalogue.for_terminal(page, color)
        bare = re.sub(r"\x1b\[[0-9;]*m", "", text)
        assert max(map(len, bare.splitlines())) <= 100
        assert ("\x1b" in text) is color
        assert "```" not in bare and "## " not in bare


def test_error_reference_is_up_to_date() -> None:
    text = catalogue.document()
    if os.environ.get("MESH_UPDATE"):
        DOCUMENT.write_text(text, encoding="utf-8")
    assert DOCUMENT.read_text(encoding="utf-8") == text


@pytest.mark.parametrize(
    ("written", "code"),
    [
        *(("E0012", "E0012"), ("e0012", "E0012"), ("E12", "E0012"), ("12", "E0012")),
        *(("[W0001]", "W0001"), ("w2", "W0002"), ("p1", "P0001"), ("cfg1", "CFG0001")),
        *(("E0999", None), ("E", None), ("", None), ("E00012345", None), ("Ä1", None)),
    ],
)
def test_lookup_accepts_abbreviated_and_lowercase_codes(written: str, code: str | None) -> None:
    assert catalogue.find(written) == code


def meshc_explain(*arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [sys.executable, "-m", "meshc", "explain", *arguments],
        env={**os.environ, "PYTHONIOENCODING": "utf-8", **environment},
        capture_output=True,
        text=True,
        encoding="utf-8",
        timeout=60,
        check=False,
    )


@pytest.mark.slow
def test_explain_prints_a_page() -> None:
    done = meshc_explain("e0013")
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.startswith("E0013: side effect in a guard\n─────")
    assert "\n    n when n + 1 > 10" not in done.stdout
    assert '\n        n when n + 1 > 10 -> "large"\n' in done.stdout
    assert "\x1b[1mE0013" in meshc_explain("e0013", MESH_COLOR="always").stdout
    assert "\x1b" not in meshc_explain("e0013", "--no-color", MESH_COLOR="always").stdout
    assert meshc_explain("w1", PYTHONIOENCODING="ascii").returncode == 0


def test_explain_without_arguments_lists_all_codes() -> None:
    done = meshc_explain()
    assert (done.returncode, done.stderr) == (0, "")
    assert "\nE0032    break outside of a loop\n" in done.stdout
    assert len(done.stdout.splitlines()) == len(catalogue.codes())


@pytest.mark.slow
def test_explain_rejects_an_unknown_code() -> None:
    done = meshc_explain("E0999")
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr == (
        "error: unknown code 'E0999'; did you mean `E0099`? `meshc explain` lists all codes\n"
    )
    assert "did you mean" not in meshc_explain("help").stderr
