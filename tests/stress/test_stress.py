"""Short runs of the stress tests. Use `./scripts/check stress` for longer runs."""

import gc
import subprocess
import sys
from pathlib import Path

import pytest

from tests.stress import __main__ as command
from tests.stress import runs
from tests.support.tiers import sampled

ROOT = Path(__file__).parents[2]


def stress(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-m", "tests.stress", *arguments],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )


SHORT = {
    "fire": ("waves: 1\n", "--tick=0.5"),
    "storm": ("kills: ", "--seed=7"),
    "signals": ("trees: 1\n", "--seed=900"),
    "tickers": ("ticks: true\nallocated blocks: ", "--ticks=30000"),
    "web": ("responses: ", "--connections=20"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", sampled(SHORT, 5))
def test_short_run_passes(name: str) -> None:
    output, option = SHORT[name]
    ran = stress(name, "--seconds=0", option)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert output in ran.stdout
    assert f"{name}: passed" in ran.stdout


def test_every_stress_test_has_a_short_run() -> None:
    assert set(SHORT) == set(command.NAMES)
    assert {path.stem for path in runs.HERE.glob("*.mpl")} <= set(SHORT)


def test_nonzero_exit_status_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "fire.mpl").write_text('fn main() do\n  panic("broken: it")\nend\n')
    monkeypatch.setattr(runs, "HERE", tmp_path)
    with pytest.raises(runs.StressFailure, match="fire exited with status 1"):
        runs.fire(0, 0.001)


@pytest.mark.slow
def test_memory_growth_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = runs.Clock()
    kept: list[list[int]] = []
    # Collecting garbage from other tests during the measurement would hide the growth.
    gc.collect()
    gc.disable()
    try:
        for _ in range(12 * 5_000):
            clock()
            kept.append([])
    finally:
        gc.enable()
    assert clock.now == 30_000.0
    with pytest.raises(runs.StressFailure):
        runs.check_no_growth(clock.blocks)
    runs.check_no_growth([9, 5_000, 5_010, 4_000, 5_005, 5_001])


@pytest.mark.slow
def test_command_prints_help_and_rejects_unknown_names() -> None:
    assert stress("--help").returncode == 0
    wrong = stress("fires")
    assert wrong.returncode == 2
    assert "unknown test fires; choose from fire, storm" in wrong.stderr
