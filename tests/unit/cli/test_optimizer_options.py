"""The optimizer options of `meshc run`, `meshc build` and `meshc test`.

A planted pass replaces the string "plain" with "optimized", so the output of a program shows
whether the optimizer ran.
"""

import os
import select
import subprocess
import sys
from pathlib import Path

import pytest

from meshc.optimize.pipeline import ALL_PASSES, PASSES
from tests.support import forking
from tests.support.planted_pass import PLANTED, meshc_with_pass, run_with_pass

REWRITE = "if getattr(node, 'value', None) == 'plain': node.value = 'optimized'"

LIBRARY = """\
pub fn variant() -> String = "plain"

pub fn doubled(xs :: List<Int>) -> List<Int> = List.map(xs, fn x -> x * 2 end)
"""
MAIN = "import Library\n\nfn main() = println(Library.variant())\n"
TEST = """\
import Library

test("is plain") do
  assert_eq(String.length(Library.variant()), 5)
end
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    files = {"library.mpl": LIBRARY, "main.mpl": MAIN, "a.test.mpl": TEST, "b.test.mpl": TEST}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    return tmp_path


def meshc(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return forking.meshc([*arguments], directory, os.environ)


@pytest.mark.slow
def test_run_caches_each_set_of_disabled_passes_separately(project: Path) -> None:
    variants = [
        ([], "optimized\n"),
        (["--no-optimize"], "plain\n"),
        (["--disable-pass", PLANTED, "--disable-pass", "ranges"], "plain\n"),
        (["--disable-pass", "ranges"], "optimized\n"),
    ]
    for options, expected in variants:
        assert run_with_pass(REWRITE, project, "run", *options, ".").stdout == expected
    # This pass changes nothing, so "optimized" can only come from the cache.
    for options, expected in variants:
        assert run_with_pass("pass", project, "run", *options, ".").stdout == expected


@pytest.mark.slow
@pytest.mark.parametrize("options", [["--pdb"], ["--profile", "profile"]], ids=" ".join)
def test_instrumented_run_honours_no_optimize(project: Path, options: list[str]) -> None:
    assert (
        run_with_pass(REWRITE, project, "run", *options, "--no-optimize", ".").stdout == "plain\n"
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ([], "optimized"),
        (["--opt-level", "1"], "optimized"),
        (["--opt-level", "0"], "plain"),
        (["--no-optimize"], "plain"),
        (["--disable-pass", PLANTED], "plain"),
    ],
)
def test_built_program_follows_the_options(
    project: Path, options: list[str], expected: str
) -> None:
    assert run_with_pass(REWRITE, project, "build", ".", "-o", "app", *options).returncode == 0
    assert subprocess.check_output([project / "app"], text=True) == expected + "\n"


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["-j", "2"], ["--coverage"]], ids=" ".join)
def test_test_command_honours_no_optimize(project: Path, options: list[str]) -> None:
    assert "2 failed" in run_with_pass(REWRITE, project, "test", *options).stdout
    # The pass raises, so it fails any compilation that runs it, including that of the report.
    done = run_with_pass("raise KeyError", project, "test", "--no-optimize", *options)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.slow
def test_watch_keeps_passes_disabled_after_a_change(project: Path) -> None:
    command = meshc_with_pass(REWRITE, "test", "--watch", "--disable-pass", PLANTED)
    with forking.Popen(command, cwd=project, stdout=subprocess.PIPE, bufsize=0) as process:
        assert process.stdout is not None
        try:
            for _ in range(2):
                output = b""
                while b"Waiting for changes" not in output:
                    assert select.select([process.stdout], [], [], 60)[0]
                    chunk = process.stdout.read(4096)
                    assert chunk
                    output += chunk
                assert b"Files: 2 passed" in output
                with (project / "library.mpl").open("a") as file:
                    file.write("# changed\n")
        finally:
            process.kill()


@pytest.mark.slow
def test_emit_after_includes_the_named_pass_and_no_later_one(project: Path) -> None:
    def emitted(*options: str) -> str:
        done = meshc(project, "build", ".", "--emit", "python", *options)
        assert done.returncode == 0
        return done.stdout

    names = [each.name for each in PASSES]
    before = names[names.index("inline-callbacks") - 1]
    assert "lambda" in emitted("--no-optimize")
    assert "lambda" in emitted("--after", before)
    assert "lambda" not in emitted("--after", "inline-callbacks")
    assert emitted("--after", names[-1]) == emitted()


def test_list_passes_prints_names_and_summaries_in_order(tmp_path: Path) -> None:
    done = meshc(tmp_path, "build", "--list-passes")
    assert done.returncode == 0
    rows = [line.split(maxsplit=1) for line in done.stdout.splitlines()]
    assert rows == [[each.name, each.summary] for each in PASSES]


@pytest.mark.slow
@pytest.mark.parametrize(
    "arguments",
    [
        "run . --disable-pass nope",
        "test --no-optimize --disable-pass nope",
        "build . --disable-pass nope",
        "build . --emit python --after nope",
    ],
)
def test_unknown_pass_is_a_usage_error_that_lists_the_passes(project: Path, arguments: str) -> None:
    done = meshc(project, *arguments.split())
    assert done.returncode == 2
    assert "unknown pass 'nope'" in done.stderr
    assert all(name in done.stderr for name in ALL_PASSES)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--no-optimize --opt-level 2", "--no-optimize contradicts --opt-level 2"),
        ("--after ranges", "--after requires --emit python"),
        ("--emit python --after ranges --opt-level 0", "another option disables"),
        ("--emit python --after ranges --disable-pass ranges", "another option disables"),
    ],
)
def test_contradictory_options_are_a_usage_error(project: Path, options: str, message: str) -> None:
    done = meshc(project, "build", ".", *options.split())
    assert done.returncode == 2
    assert message in done.stderr


@pytest.mark.slow
def test_help_does_not_import_the_optimizer() -> None:
    script = (
        "import sys\n"
        "from meshc.cli import main\n"
        "for command in [], ['run'], ['build'], ['test']:\n"
        "    assert main([*command, '--help']) == 0\n"
        "assert 'meshc.optimize.pipeline' not in sys.modules\n"
    )
    subprocess.run([sys.executable, "-c", script], capture_output=True, check=True)
