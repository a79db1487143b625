"""Tests for `./scripts/bench everyday` and its programs."""

import re
from dataclasses import replace

import pytest

from scripts.benchmarks.everyday import __main__ as everyday
from scripts.benchmarks.everyday.merging import merged
from scripts.benchmarks.pairs import Times, compare, load


@pytest.mark.slow
@pytest.mark.parametrize("name", everyday.PROGRAMS)
def test_mesh_and_python_versions_return_the_same_result(name: str) -> None:
    times = compare(load(everyday.FOLDER, name), everyday.PROGRAMS[name].quick, 1)
    assert min(times.mesh, times.python) > 0


@pytest.mark.slow
def test_programs_with_different_results_are_detected() -> None:
    one, other = (load(everyday.FOLDER, name) for name in list(everyday.PROGRAMS)[:2])
    with pytest.raises(AssertionError, match=one.name):
        compare(replace(one, python=other.python), everyday.PROGRAMS[one.name].quick, 1)


def test_every_program_has_a_size() -> None:
    files = [path.stem for path in everyday.FOLDER.glob("*.mpl")]
    projects = [path.parent.name for path in everyday.FOLDER.glob("*/main.mpl")]
    assert sorted(files + projects) == sorted(everyday.PROGRAMS)
    assert len(files) == len(projects)


@pytest.mark.slow
@pytest.mark.parametrize("name", everyday.PROJECTS)
def test_project_and_its_single_module_return_the_same_result(name: str) -> None:
    assert everyday.compare_with_one_module(name, everyday.PROGRAMS[name].quick, 1).ratio > 0


@pytest.mark.parametrize("name", everyday.PROJECTS)
def test_single_module_has_no_imports_and_exports_only_run(name: str) -> None:
    source = merged(everyday.FOLDER / name)
    assert re.findall(r"^(?:pub \w+ \w+|import|from)\b", source, re.MULTILINE) == ["pub fn run"]


def test_modules_table_ends_with_the_geometric_mean() -> None:
    lines = everyday.modules_table({"a": Times(0.004, 0.001, 4.0), "b": Times(0.001, 0.001, 1.0)})
    assert lines[1] == ["a", "4.0", "1.0", "4.00"]
    assert lines[-1][-1] == "2.00"


def test_table_shows_times_ratios_and_summary() -> None:
    high, low = Times(0.003, 0.001, 3.0), Times(0.001, 0.002, 0.5)
    varied = Times(0.003, 0.001, 3.0, spread=(2.5, 3.25))
    assert everyday.table({"a": (varied,)})[1] == ["a", "3.0", "1.0", "3.00 (2.50–3.25)"]
    lines = everyday.table({"a": (high, high), "b": (low, low), "c": (low, high)})
    assert lines[1] == ["a", "3.0", "1.0", "3.00", "3.0", "1.0", "3.00"]
    assert [line[1:] for line in lines[-2:]] == [
        ["", "", "0.50", "", "", "3.00"],
        ["", "", "1", "", "", "2"],
    ]


@pytest.mark.slow
def test_command_runs_a_named_program_and_rejects_an_unknown_one(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert everyday.main(["--quick", "--rounds", "1", "budget_cuts"]) == 0
    shown = capsys.readouterr().out.splitlines()
    assert len(next(line for line in shown if line.startswith("budget_cuts")).split()) == 13
    assert shown[-1].startswith("geometric mean")

    with pytest.raises(SystemExit) as ended:
        everyday.main(["nonsense"])
    assert ended.value.code == 2
    assert "unknown program: nonsense" in capsys.readouterr().err
