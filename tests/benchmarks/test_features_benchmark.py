"""Tests for `./scripts/bench features` and its programs."""

from pathlib import Path

import pytest

from scripts.benchmarks.features import __main__ as features
from scripts.benchmarks.features import sides
from scripts.benchmarks.local import Failed
from scripts.benchmarks.pairs import Times, source_of

# Some programs read items by their position, also at a tenth of this size.
SIZE = 1200
WITH_POSTGRES = [name for name in features.SIZES if name.startswith("postgres_")]


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in features.SIZES if name not in WITH_POSTGRES])
def test_mesh_and_python_versions_return_the_same_result(name: str) -> None:
    outcome = features.measure(name, min(SIZE, features.SIZES[name] // 10), 1)
    assert min(outcome.times.ratio, outcome.mesh_growth, outcome.python_growth) > 0


@pytest.mark.external
@pytest.mark.parametrize("name", WITH_POSTGRES)
def test_both_versions_read_the_same_rows_from_postgres(
    name: str, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_TEST_DATABASE_URL", postgres)
    assert features.measure(name, 20, 1).times.ratio > 0


def test_every_program_has_a_size_and_both_versions() -> None:
    python = {path.stem.removesuffix("_host") for path in sides.FOLDER.glob("[a-z]*.py")}
    assert python == set(features.SIZES)
    assert all(source_of(sides.FOLDER, name).exists() for name in features.SIZES)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "reason"), [('"wrong"', "Mesh returned .*wrong"), ('panic("broken")', "broken")]
)
def test_wrong_result_and_crash_are_detected(
    body: str, reason: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "regex.mpl").write_text(f"fn run(_n :: Int) -> String = {body}\nfn main() = ()\n")
    monkeypatch.setattr(sides, "FOLDER", tmp_path)
    with pytest.raises(Failed, match=reason):
        features.measure("regex", 10, 1)


def test_table_shows_ratios_growth_and_summary() -> None:
    slow = features.Outcome(Times(0.005, 0.001, 5.0), 24.0, 10.0)
    fast = features.Outcome(Times(0.001, 0.002, 0.5), 9.0, 11.0)
    lines = features.table({"a": slow, "b": fast, "c": fast})
    assert lines[1] == ["a", "5.0", "1.0", "5.00", "24.0", "10.0"]
    assert [line[3:5] for line in lines[-3:]] == [["0.50", "9.0"], ["5.00", "24.0"], ["1", ""]]


def test_command_rejects_an_unknown_program(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as ended:
        features.main(["nonsense"])
    assert ended.value.code == 2
    assert "unknown program: nonsense" in capsys.readouterr().err
