"""End-to-end tests that compile and run Mesh programs and check their output.

Test cases may be in any directory under `tests/programs`:

* `x.mpl` with `x.out`: a program and its expected standard output. Optional files:
  * `x.err`: lines that standard error must contain (by default it must be empty).
  * `x.status`: the exit status (default 0).
  * `x.args`: the command-line arguments, one per line.
  * `x.in`: the standard input (default empty).
* `x.mpl` with `x.codes`: a program and its expected diagnostics, in the order in which they are
  reported. Each line is `CODE LINE`, or `CODE FILE:LINE` in a multi-file project. A line that
  starts with `"` is text that the rendered diagnostics must contain.
* A directory with `main.mpl` and `expected.out`, `expected.err`, `expected.status`,
  `expected.args`, `expected.in` or `expected.codes`: the same for a multi-file project.

One program in each directory is run a second time, from the code cache. Every program also runs in
the checked build, which is not optimized. The default tier runs all programs that only print, in
the test's own process, and a sample of the others.

The programs in `everyday` have no `.out` files. They have their own, cheaper test.
"""

import json
import os
import re
import subprocess
import tempfile
from functools import cache
from pathlib import Path
from typing import Any
from zlib import crc32

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program, compile_program
from meshc.build.program import ENTRY_MODULE
from meshc.cli.commands.check import check
from meshc.diagnostics import render, render_json
from meshc.discovery import discover
from meshc.reporting.reporter import Reporter
from meshc.tools.ide.workspace import Workspace
from tests.checked_build import assertions
from tests.checked_build.launcher import CHECKED_MESHC
from tests.fuzz.differential import compare
from tests.support import forking, tiers

PROGRAMS = Path(__file__).parent
TIMEOUT = 60


def _projects() -> list[Path]:
    return sorted(
        main.parent
        for main in PROGRAMS.rglob("main.mpl")
        if any((main.parent / f"expected.{kind}").exists() for kind in ("out", "codes"))
    )


@cache
def _programs(kind: str) -> list[Path]:
    projects = _projects()
    inside = set(projects)
    files = sorted(
        path
        for path in PROGRAMS.rglob("*.mpl")
        if path.with_suffix(kind).exists() and inside.isdisjoint(path.parents)
    )
    return files + [project for project in projects if (project / f"expected{kind}").exists()]


def _name(program: Path) -> str:
    return str(program.relative_to(PROGRAMS))


def _expected(program: Path, kind: str) -> str | None:
    path = program / f"expected{kind}" if program.is_dir() else program.with_suffix(kind)
    return path.read_text() if path.exists() else None


def _environment(cache_home: Path) -> dict[str, str]:
    # Every run gets an empty entity store outside the repository.
    store = Path(tempfile.mkdtemp(dir=cache_home), "store.db")
    return {**os.environ, "XDG_CACHE_HOME": str(cache_home), "MESH_STORE": f"sqlite:{store}"}


def _run_unforked(
    command: list[str], directory: Path, cache_home: Path, standard_input: str
) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command,
        cwd=directory,
        env=_environment(cache_home),
        capture_output=True,
        encoding="utf-8",
        timeout=TIMEOUT,
        check=False,
        input=standard_input,
    )


_FIRST_PROGRAMS = {program.parent: program for program in reversed(_programs(".out"))}
RERUN_FROM_CACHE = sorted(_FIRST_PROGRAMS.values())
"""The programs that are also run from the cache in a fresh Python interpreter."""

PRINTS_MODULES = PROGRAMS / "python/without_processes.mpl"
"""A program that prints which modules are loaded, so it cannot run in a forked interpreter."""


SLOW = {
    "actors/behaviour/stack_overflow.mpl",
    "actors/cores/failures.mpl",
    "actors/cores/results.mpl",
    "actors/many.mpl",
    "actors/preemption_in_callbacks.mpl",
    "entities/client_functions.mpl",
    "lowering/message_flood_order.mpl",
    "python/processes/with_busy_processes.mpl",
    "recursion/closures.mpl",
    "recursion/cycles.mpl",
    "recursion/deep_values.mpl",
    "recursion/derived.mpl",
    "recursion/inside_a_sort.mpl",
    "recursion/lists_in_lists.mpl",
    "recursion/methods.mpl",
    "recursion/suspending.mpl",
    "semantics/failures/deep_values.mpl",
    "semantics/failures/overflow_in_closures.mpl",
    "semantics/failures/overflow_of_mutual_recursion.mpl",
    "semantics/failures/overflow_while_sorting.mpl",
    "traits/typed_comparison.mpl",
}
"""Programs that take about a second or more."""


PREEMPTED = {
    "actors/behaviour/busy_and_waiting.mpl",
    "actors/behaviour/stack_overflow.mpl",
    "actors/fairness.mpl",
    "actors/preemption.mpl",
    "actors/preemption_in_callbacks.mpl",
    "actors/services/busy_service.mpl",
    "actors/services/infinite_to_string.mpl",
    "actors/subscriptions.mpl",
    "data/regex_long_search.mpl",
    "python/processes/with_busy_processes.mpl",
}
"""Programs that test preemption. All others run with `tests.support.late_preemption`."""


STORE_CREATED = re.compile(r"\A.* entities: created the store .*\n")
"""The warning of a program that uses the empty store which each run gets."""


_USES_ITS_OS_PROCESS = re.compile(
    r"\b(actor|service|supervisor|entity|workflow|python|spawn|receive|send|exit|self\(|eprint\w*"
    r"|Command|Debug|Dir|Env|File|Global|Group|HTTP|Http|IO|Job|Log|Metrics?|Name|Node|Path|Pg|Pool"
    r"|Channel|Process|Random|Regex|Repo|Sqlite|System|Tcp|Timer|Trace|Ws|WsClient)\b"
)


NEED_AN_OS_PROCESS = {
    "data/json_deep_structures.mpl": "deep recursion",
    "data/json_depth.mpl": "deep recursion",
    "functions/deep_recursion.mpl": "deep recursion",
    "library/prelude/functions.mpl": "the translation of newlines",
    "semantics/functions/deep_recursion.mpl": "deep recursion",
    "syntax/types/annotations.mpl": "the scheduler",
}
"""Programs that the pattern above misses, with what they need."""


def _only_prints(program: Path) -> bool:
    """Return whether a program can run in the test's own process, which is much cheaper."""
    return (
        program.is_file()
        and _name(program) not in SLOW
        and _name(program) not in NEED_AN_OS_PROCESS
        and not _name(program).startswith(("actors/", "python/", "recursion/"))
        and not any(program.with_suffix(kind).exists() for kind in (".err", ".in", ".args"))
        and not _USES_ITS_OS_PROCESS.search(program.read_text())
    )


ONLY_PRINTING = list(filter(_only_prints, _programs(".out")))


ALWAYS_RUN = {"traits/dictionaries_of_process_values.mpl"}
"""The programs with an OS process that the default tier runs in addition to its sample."""


def _program_cases() -> list[object]:
    """Return all programs. The default tier runs one in 48 of those that need an OS process."""
    slow = {*SLOW, *map(_name, ONLY_PRINTING)}
    return [
        PROGRAMS / name
        # A checksum keeps the sample when programs are added.
        if name in ALWAYS_RUN or not (name in slow or crc32(name.encode()) % 48)
        else pytest.param(PROGRAMS / name, marks=pytest.mark.slow)
        for name in map(_name, _programs(".out"))
    ]


def _run(
    program: Path, options: list[str], cache_home: Path, *, forked: bool, checked: bool = False
) -> subprocess.CompletedProcess[str]:
    arguments = (_expected(program, ".args") or "").splitlines()
    stdin = _expected(program, ".in") or ""
    command = ["run", *options, program.name, "--", *arguments]
    meshc = CHECKED_MESHC if checked else forking.MESHC
    if forked:
        late = _name(program) not in PREEMPTED
        environment = _environment(cache_home)
        # The cache also changes how a project of several files is compiled.
        if program.is_file() and (options or checked or program not in RERUN_FROM_CACHE):
            environment |= forking.NO_CACHE
        return forking.meshc(
            command, program.parent, environment, stdin, late_preemption=late, launcher=meshc
        )
    return _run_unforked([*meshc, *command], program.parent, cache_home, stdin)


def _check_run(program: Path, result: subprocess.CompletedProcess[str], run: str) -> None:
    errors = _expected(program, ".err")
    assert result.stdout == _expected(program, ".out"), (run, result.stderr)
    if errors is None:
        assert STORE_CREATED.sub("", result.stderr) == "", run
    else:
        for line in errors.splitlines():
            assert line in result.stderr, run
    assert result.returncode == int(_expected(program, ".status") or 0), run
    assert "Traceback" not in result.stderr, run


@pytest.mark.parametrize("program", _program_cases(), ids=_name)
def test_program(program: Path, tmp_path: Path) -> None:
    _check_run(program, _run(program, [], tmp_path, forked=program != PRINTS_MODULES), "compiled")
    if program in {PRINTS_MODULES, *RERUN_FROM_CACHE}:
        _check_run(program, _run(program, [], tmp_path, forked=False), "from the cache")


@pytest.mark.parametrize("program", ONLY_PRINTING, ids=_name)
def test_program_in_this_process(program: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(program.parent)
    compiled, _ = compile_program(discover(program.name))
    assert not compiled.uses_processes, "add the program to NEED_AN_OS_PROCESS"
    assert compare.run(compiled.codes[ENTRY_MODULE]) == compare.Outcome(_expected(program, ".out"))


NEED_THE_OPTIMIZER = {
    "optimizer/stepped_range_is_not_built.mpl",
    "recursion/callbacks_in_lists.mpl",
    "recursion/closures.mpl",
}
"""Programs that test the memory or stack use of optimized code, and fail without the optimizer."""


UNCHECKED_ESCAPES = {
    "actors/wrong_types.mpl": "an untyped Pid",
}
"""Programs that must fail an assertion of the checked build, with the escape that they use."""

DISTURBED_BY_ASSERTIONS = {
    "actors/cores/failures.mpl": "the stack overflows in an assertion on another line",
    "actors/cores/results.mpl": "it takes over 10 seconds",
    "actors/services/busy_service.mpl": "a call times out",
    "library/list/large.mpl": "it takes over 10 seconds",
    "recursion/cycles.mpl": "it takes over 10 seconds",
    "recursion/deep_values.mpl": "it takes over 10 seconds",
    "recursion/methods.mpl": "it takes over 10 seconds",
    "recursion/state_functions": "it takes about 10 seconds",
    "recursion/suspending.mpl": "the stack overflows in an assertion on another line",
    "semantics/functions/tail_calls.mpl": "it takes over 10 seconds",
}
"""Programs that cannot afford the time or the stack that the assertions take."""

ALWAYS_CHECKED = {
    "actors/services/messages/kinds.mpl",
    "actors/wrong_types.mpl",
    "data/deriving_collections.mpl",
    "lowering/fields.mpl",
}
"""The sample that the default tier runs in the checked build."""


def _checked_cases() -> list[object]:
    return [
        pytest.param(program, marks=() if _name(program) in ALWAYS_CHECKED else pytest.mark.slow)
        for program in _programs(".out")
        if _name(program) not in NEED_THE_OPTIMIZER
    ]


@pytest.mark.parametrize("program", _checked_cases(), ids=_name)
def test_program_behaves_the_same_in_the_checked_build(program: Path, tmp_path: Path) -> None:
    forked = program != PRINTS_MODULES
    if _name(program) in UNCHECKED_ESCAPES:
        failed = _run(program, [], tmp_path, forked=forked, checked=True)
        assert failed.returncode == assertions.STATUS
    is_exempt = _name(program) in {*UNCHECKED_ESCAPES, *DISTURBED_BY_ASSERTIONS}
    options = ["--no-optimize"] if is_exempt else []
    result = _run(program, options, tmp_path, forked=forked, checked=not is_exempt)
    # A worker OS process of a job can fail an assertion without stopping the program.
    assert assertions.PREFIX not in result.stderr
    _check_run(program, result, "unoptimized" if is_exempt else "checked")


def _location(program: Path, report: dict[str, Any]) -> str:
    line = str(report["spans"][0]["line"])
    if program.is_dir():
        return f"{report['file'].removeprefix(program.name + '/')}:{line}"
    return line


def _compare(program: Path, reports: list[dict[str, Any]], rendered: str) -> None:
    """Compare the JSON and rendered diagnostics with the program's `.codes` file."""
    expected = (_expected(program, ".codes") or "").splitlines()
    codes = [line for line in expected if not line.startswith('"')]
    assert [f"{report['code']} {_location(program, report)}" for report in reports] == codes
    for line in expected:
        if line.startswith('"'):
            assert line[1:] in rendered
    assert "\x1b" not in rendered


@pytest.mark.parametrize("program", _programs(".codes"), ids=_name)
def test_rejected_program(program: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(program.parent)
    fatal = "error: Compilation failed due to errors above.\n"
    try:
        diagnostics = analyse_program(discover(program.name)).warnings
        fatal = ""
    except CompilationFailed as failed:
        diagnostics = failed.diagnostics
    # Remove duplicate diagnostics, as `meshc check` does.
    lines = list(dict.fromkeys(render_json(diagnostic) for diagnostic in diagnostics))
    rendered = "".join(render(diagnostic) + "\n" for diagnostic in diagnostics) + fatal
    reports = [json.loads(line) for line in lines]
    _compare(program, reports, rendered)
    for report in reports:
        size = Path(report["file"]).stat().st_size
        for span in report["spans"]:
            inside = Path(span["file"]).stat().st_size if "file" in span else size
            assert 0 <= span["start"] <= span["end"] <= inside
            assert report["code"] == "P0001" or span["end"] - span["start"] < size


@pytest.mark.parametrize("program", tiers.sampled(_programs(".codes"), every=24), ids=_name)
def test_editor_reports_the_same_as_check_and_build(
    program: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(program.parent)
    workspace = Workspace(discover(program.name))
    edited = []
    for analysis in workspace.analyses().values():
        # The editor shows a diagnostic in the file whose analysis has it.
        assert all(found.source is analysis.source for found in analysis.diagnostics)
        edited += map(render_json, analysis.diagnostics)
    assert workspace.problem is None

    check(discover(program.name), Reporter(json=True))
    checked = [line for line in capfd.readouterr().err.splitlines() if '"C0001"' not in line]
    if any(analysis.module.block for analysis in workspace.analyses().values()):
        # The command merges the diagnostics of a file's modules.
        edited.sort(key=checked.index)
    assert edited == checked

    # `meshc check` uses a workspace for a single file, so compare with the compiler too.
    try:
        built = compile_program(discover(program.name))[1]
    except CompilationFailed as failed:
        built = failed.diagnostics
    assert edited == [*map(render_json, built)]


CHECKED_VIA_CLI = (
    "rejected/types.mpl",
    "rejected/warning.mpl",
    "rejected/unclosed.mpl",
    "rejected/imports",
)


@pytest.mark.parametrize("name", CHECKED_VIA_CLI)
def test_check_command_reports_expected_diagnostics(name: str, tmp_path: Path) -> None:
    program = PROGRAMS / name
    environment = _environment(tmp_path)
    result = forking.meshc(["check", "--json", program.name], program.parent, environment)
    assert result.stdout == ""
    reports = [json.loads(line) for line in result.stderr.splitlines()]
    fatal = any(report["severity"] == "error" for report in reports)
    assert result.returncode == (1 if fatal else 0)
    assert [report["code"] for report in reports].count("C0001") == result.returncode
    rendered = forking.meshc(["check", "--no-color", program.name], program.parent, environment)
    assert rendered.returncode == result.returncode
    assert "Traceback" not in rendered.stderr
    _compare(program, [report for report in reports if report["code"] != "C0001"], rendered.stderr)


def test_programs_are_discovered() -> None:
    assert len(_programs(".out")) >= 40
    names = {_name(program) for program in _programs(".out")}
    assert names >= SLOW | PREEMPTED | NEED_THE_OPTIMIZER
    assert names >= {*ALWAYS_CHECKED, *DISTURBED_BY_ASSERTIONS, *UNCHECKED_ESCAPES}
    assert len(_programs(".codes")) >= 180
