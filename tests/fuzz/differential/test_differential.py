"""Random programs behave the same with and without the optimizer."""

import random

import pytest

from meshc.lower.loops import parallel_assignment
from tests.fuzz.__main__ import main as fuzz
from tests.fuzz.differential import compare
from tests.fuzz.differential.generator import generate_program
from tests.support.tiers import sampled_seeds

BATCH = 25


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled_seeds(range(1, 16 * BATCH, BATCH), 16))
def test_optimizer_preserves_the_behavior_of_random_programs(first: int) -> None:
    """Replay a failure with `./scripts/check fuzz optimizer --inputs 25 --seed FIRST`."""
    for seed in range(first, first + BATCH):
        compare.check_random_program(random.Random(seed))


@pytest.mark.slow
def test_a_seed_determines_its_program() -> None:
    assert generate_program(random.Random(7)) == generate_program(random.Random(7))
    assert generate_program(random.Random(7)) != generate_program(random.Random(8))


def test_random_programs_expose_a_planted_miscompilation(monkeypatch: pytest.MonkeyPatch) -> None:
    # With this bug, a tail call overwrites a parameter that its other arguments still read.
    monkeypatch.setattr(parallel_assignment, "live_before", lambda *_: frozenset())
    with pytest.raises(compare.Mismatch):
        for seed in range(1, 300):
            compare.check_random_program(random.Random(seed))


def test_outcome_has_the_output_and_the_line_and_message_of_a_panic() -> None:
    typed = compare.type_check('fn main() do\n  println("a")\n  println("${[1].get(0) / 0}")\nend')
    assert compare.run(compare.compile_typed(typed, ())) == ("a\n", "line 3: division by zero")


def test_a_compiler_crash_is_a_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(compare, "generate", lambda *_: {}["missing"])
    with pytest.raises(compare.Mismatch, match="internal error"):
        compare.check_program('fn main() = println("a")')


def test_fuzz_command_prints_and_counts_rejected_programs(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(compare, "generate_program", lambda _: "fn main() = 1 + true")
    assert fuzz(["optimizer", "--inputs=2", "--seed=5", "--jobs=1"]) == 1
    output = capsys.readouterr().out
    assert "fn main() = 1 + true" in output
    assert "./scripts/check fuzz optimizer --inputs 1 --seed 6" in output
    assert "the type checker rejected 2 of the programs" in output
