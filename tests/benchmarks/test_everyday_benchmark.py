"""Tests for `./scripts/bench everyday` and its programs."""

import pytest

from scripts.benchmarks.everyday import __main__ as everyday
from scripts.benchmarks.pairs import Times, compare, load


@pytest.mark.slow
@pytest.mark.parametrize("name", everyday.PROGRAMS)
def test_mesh_and_python_versions_return_the_same_result(name: str) -> None:
    times = compare(load(everyday.FOLDER, name), everyday.PROGRAMS[name].quick, 1)
    assert min(times.mesh, times.python) > 0


def test_every_program_has_a_size() -> None:
    assert sorted(path.stem for path in everyday.FOLDER.glob("*.mpl")) == sorted(everyday.PROGRAMS)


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

    with pytest.raises(SystemExit) as ended:
        everyday.main(["nonsense"])
    assert ended.value.code == 2
    assert "unknown program: nonsense" in capsys.readouterr().err
