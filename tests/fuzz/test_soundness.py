"""The soundness fuzzer: short runs find nothing, and each oracle detects a planted bug."""

import ast
from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import Any

import pytest

from meshc.build import pipeline
from meshc.optimize.linking import Linking
from meshc.ranges.analysis import Ranges
from tests.checked_build import lowering
from tests.fuzz.__main__ import main as fuzz
from tests.fuzz.soundness import campaign, oracles
from tests.fuzz.soundness.cases import CORPUS_MUTANT, Case, case_for
from tests.fuzz.soundness.execution import fork_server
from tests.fuzz.soundness.layout import BOUNDARY, Project, split
from tests.fuzz.soundness.mutations import mutate
from tests.fuzz.soundness.oracles import examine
from tests.fuzz.soundness.values import VIOLATED
from tests.support.tiers import sampled_seeds

BATCH = 15
HELLO = 'fn main() = println("hello")\n'
MODULES = f'fn g1() = "hello"\n{BOUNDARY}fn main() = println(g1())\n'


@pytest.fixture(scope="module", autouse=True)
def single_threaded_forks() -> Iterator[None]:
    with fork_server():
        yield


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled_seeds(range(1, 8 * BATCH, BATCH), 8))
def test_random_programs_do_not_go_wrong(first: int) -> None:
    for seed in range(first, first + BATCH):
        case = case_for(seed)
        # These mutants would change with every new test program.
        if case.origin != CORPUS_MUTANT:
            assert examine(case).signature == "", (
                f"./scripts/check fuzz soundness --inputs 1 --seed {seed}"
            )


@pytest.mark.slow
def test_a_seed_determines_its_program() -> None:
    assert [*map(case_for, range(8))] == [*map(case_for, range(8))]
    assert len({mutate(HELLO, Random(seed)) for seed in range(8)}) > 4


def test_layouts_reuse_names_in_different_modules() -> None:
    source = f"pub struct S1 do\nend\n{BOUNDARY}pub struct S2 do\nend\n{BOUNDARY}{HELLO}"
    names = [split(source, seed).names for seed in range(10)]
    assert {"S1": "Item", "S2": "Item"} in names


@pytest.mark.slow
def test_programs_run_in_virtual_time() -> None:
    source = 'fn main() do\n  Timer.sleep(3600000)\n  println("late")\nend\n'
    assert examine(Case(source, "test", expected="late\n")).outcome == "ran"


@pytest.mark.slow
def test_state_of_an_earlier_run_is_no_finding() -> None:
    source = 'fn main() = println("${Process.monitor(self())}")\n'
    assert examine(Case(source, "test")).outcome == "ran"


@pytest.mark.slow
def test_wrong_message_to_main_is_rejected() -> None:
    source = 'fn main() do\n  send(self(), "a")\n  receive do n -> n + 1 end\nend\n'
    assert examine(Case(source, "test")).outcome == "rejected"


@pytest.mark.slow
def test_endless_loop_is_inconclusive() -> None:
    assert examine(Case("fn main() = main()\n", "test")).outcome == "inconclusive"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "signature"),
    [
        (Case("fn main() = 1 + true\n", "test"), ""),
        (Case("fn main() = 1 + true\n", "test", is_valid=True), "valid program rejected: E0001"),
        (Case(HELLO, "test", expected="bye\n"), "output differs from the model"),
        (Case(HELLO.replace("hello", f"{VIOLATED}x"), "test", has_laws=True), f"{VIOLATED}x"),
    ],
)
def test_expectations_of_the_generator_are_enforced(case: Case, signature: str) -> None:
    verdict = examine(case)
    assert verdict.signature.startswith(signature)
    assert (verdict.outcome == "finding") == bool(signature)


def plant(monkeypatch: pytest.MonkeyPatch, replacement: object, *, optimized_only: bool) -> None:
    """Replace the constant "hello", in optimized code or outside `Main`."""
    generate = pipeline.generate_linked

    def miscompile(typed: Any, effects: Any, disabled: Any, **options: Any) -> Linking[ast.Module]:
        module = yield from generate(typed, effects, disabled, **options)
        if not disabled if optimized_only else typed.name != "Main":
            for node in ast.walk(module):
                if isinstance(node, ast.Constant) and node.value == "hello":
                    node.value = replacement  # type: ignore[assignment]
        return module

    monkeypatch.setattr(pipeline, "generate_linked", miscompile)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("replacement", "signature"),
    [("bye", "output differs from the optimized build"), (1, "internal error when optimized")],
)
def test_miscompilation_by_the_optimizer_is_detected(
    replacement: object, signature: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    plant(monkeypatch, replacement, optimized_only=True)
    source = 'fn main() = println(String.to_upper("hello"))\n'
    assert examine(Case(source, "test")).signature.startswith(signature)


@pytest.mark.slow
def test_effect_of_the_layout_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    assert examine(Case(MODULES, "test", layout=1)).outcome == "ran"
    plant(monkeypatch, "bye", optimized_only=False)
    verdict = examine(Case(MODULES, "test", layout=1))
    assert verdict.signature == "output differs from the same program in one module"


def test_compiler_crash_and_timeout_are_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    def spin(*_: object) -> None:
        while True:
            pass

    monkeypatch.setattr(pipeline, "infer", lambda *_: {}["missing"])
    assert examine(Case(HELLO, "test")).signature.startswith("compiler crash: KeyError")
    monkeypatch.setattr(pipeline, "infer", spin)
    monkeypatch.setattr(oracles, "_COMPILE_SECONDS", 0.01)
    assert examine(Case(HELLO, "test")).signature == "compiler timeout"


@pytest.mark.slow
def test_command_groups_minimizes_and_saves_findings(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    source = 'fn unused() = 1\nfn main() do\n  let n = 5\n  println("a")\nend\n'
    monkeypatch.setattr(campaign, "case_for", lambda _: Case(source, "test"))
    monkeypatch.setattr(lowering, "ranges", lambda t: Ranges(dict.fromkeys(t.types, (0, 1))))
    assert fuzz(["soundness", "--inputs=2", "--seed=7", "--jobs=1", f"--save={tmp_path}"]) == 1
    output = capsys.readouterr().out
    assert "2  assertion: wrong range [seed 7]" in output
    assert "0 ran, 0 rejected, 0 inconclusive, 2 findings with 1 signatures" in output
    (saved,) = tmp_path.glob("*/main.mpl")
    assert saved.read_text() == "fn main() do\n  let n = 5\nend\n"


def test_computed_string_that_equals_a_name_is_not_renamed() -> None:
    project = Project({}, {"a1": "run", "S1": "Order"}, is_valid=True)
    assert project.rename("a1 S1(a1)", "a1 Order(a1)") == "a1 Order(a1)"
    assert project.rename("a1 S1(a1)", "a2 Item(a1)") == "run Order(a1)"
