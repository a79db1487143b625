"""`./scripts/bench everyday`: its programs come to the same on both sides, and it shows their
times."""

from __future__ import annotations

import pytest

from scripts.benchmarks.everyday import __main__ as everyday
from scripts.benchmarks.pairs import Times, compare, load


@pytest.mark.slow
@pytest.mark.parametrize("name", everyday.PROGRAMS)
def test_both_sides_come_to_the_same(name: str) -> None:
    program = everyday.PROGRAMS[name]
    times = compare(load(program.folder, name), program.quick, 1)
    assert min(times.mesh, times.python) > 0


def test_every_program_is_compared() -> None:
    assert sorted(path.stem for path in everyday.KNOWN.rglob("*.mpl")) == sorted(everyday.PROGRAMS)


def test_the_table() -> None:
    high, low = Times(0.003, 0.001, 3.0), Times(0.001, 0.002, 0.5)
    varied = Times(0.003, 0.001, 3.0, spread=(2.5, 3.25))
    assert everyday.table({"a": (varied,)})[1] == ["a", "3.0", "1.0", "3.00 (2.50–3.25)"]
    lines = everyday.table({"a": (high, high), "b": (low, low), "c": (low, high)})
    assert lines[1] == ["a", "3.0", "1.0", "3.00", "3.0", "1.0", "3.00"]
    assert [line[1:] for line in lines[-2:]] == [
        ["", "", "0.50", "", "", "3.00"],
        ["", "", "1", "", "", "2"],
    ]


def test_the_command(capsys: pytest.CaptureFixture[str]) -> None:
    assert everyday.main(["--quick", "--rounds", "1", "queens"]) == 0
    shown = capsys.readouterr().out.splitlines()
    assert len(next(line for line in shown if line.startswith("queens")).split()) == 13

    with pytest.raises(SystemExit) as ended:
        everyday.main(["nonsense"])
    assert ended.value.code == 2
    assert "there is no program nonsense" in capsys.readouterr().err
