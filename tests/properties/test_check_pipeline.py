"""Fuzz tests of the compiler pipeline.

Checking any input must finish quickly, and either succeed or report diagnostics whose spans are
inside the file. The inputs are random tokens, truncated or mutated test programs, and deeply nested
constructs. Each runs through all passes of `meshc check`, and accepted inputs are also lowered.
"""

import random
import time
from functools import cache
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from meshc.build.pipeline import CompilationFailed, analyse_program, lower_program
from meshc.diagnostics import render, render_json
from meshc.discovery import InputFile, Inputs, ProjectError
from meshc.syntax.token_kinds import KEYWORDS, OPERATORS
from tests.support.cpu_time import scaled
from tests.support.program_corpus import PROGRAMS
from tests.support.tiers import examples, slow

MAX_LINES = 200
# CPU time on the reference machine. A pass with exponential cost takes minutes.
SECONDS = 20.0

# The slowest input of each kind, for `test_no_input_exceeded_the_time_budget`.
slowest: dict[str, tuple[float, str]] = {}


def check(kind: str, text: str) -> bool:
    """Compile `text` to a Python AST, assert the invariants, and return True if it is accepted."""
    text = "".join(text.splitlines(keepends=True)[:MAX_LINES])
    inputs = Inputs("t.mpl", True, None, [InputFile("t.mpl", "t.mpl", text.encode())])
    start = time.process_time()
    accepted = True
    try:
        analysis = analyse_program(inputs)
        diagnostics = analysis.warnings
        for _ in lower_program(analysis):
            pass
    except CompilationFailed as failed:
        diagnostics, accepted = failed.diagnostics, False
        assert any(diagnostic.severity == "error" for diagnostic in diagnostics)
    except ProjectError as error:
        diagnostics, accepted = [], False
        assert str(error) and "\n" not in str(error)
    seconds = time.process_time() - start
    if seconds > slowest.get(kind, (0.0, ""))[0]:
        slowest[kind] = seconds, text
    for diagnostic in diagnostics:
        assert diagnostic.message
        for span in (diagnostic.span, *(label.span for label in diagnostic.labels)):
            assert 0 <= span.start <= span.end <= len(text)
        assert render(diagnostic) and "\n" not in render_json(diagnostic)
    return accepted


@cache
def text_of(path: Path) -> str:
    return path.read_bytes().decode("utf-8", "replace")


@cache
def words_of_programs() -> tuple[str, ...]:
    """Return the words of the test programs, which make random input more likely to be valid."""
    words: set[str] = set()
    for path in PROGRAMS:
        words.update(word for word in text_of(path).split() if len(word) < 20)
    return tuple(sorted(words))


MARKS = ("\n", "\n", "\n", "end\n", "do\n", '"', '"""', "${", "}", "#=", "0x", "1e", "\u00e9", "\t")
few = settings(max_examples=examples(50), suppress_health_check=list(HealthCheck))


@few
@given(st.lists(st.sampled_from((*KEYWORDS, *OPERATORS, *MARKS, "x", "T", "1")), max_size=60))
def test_random_tokens(words: list[str]) -> None:
    check("soup", " ".join(words))


@pytest.mark.slow
@few
@given(st.randoms(use_true_random=False), st.integers(1, 80))
def test_random_words_from_programs(choose: random.Random, count: int) -> None:
    words = words_of_programs()
    chosen = [choose.choice(words if choose.random() < 0.8 else MARKS) for _ in range(count)]
    check("words", " ".join(chosen))


@few
@given(st.sampled_from(PROGRAMS), st.randoms(use_true_random=False))
def test_truncated_programs(path: Path, choose: random.Random) -> None:
    text = text_of(path)
    check("truncated", text[: choose.randrange(len(text) + 1)])


def mutated(text: str, choose: random.Random) -> str:
    """Return `text` with up to three lines or words deleted, duplicated, swapped or replaced."""
    for _ in range(choose.randint(1, 3)):
        by_line = choose.random() < 0.3
        parts = text.splitlines(keepends=True) if by_line else text.split(" ")
        if len(parts) < 2:
            return text
        at, other = choose.randrange(len(parts)), choose.randrange(len(parts))
        match choose.randrange(4):
            case 0:
                del parts[at]
            case 1:
                parts.insert(at, parts[other])
            case 2:
                parts[at], parts[other] = parts[other], parts[at]
            case _:
                parts[at] = choose.choice(words_of_programs()) + ("\n" if by_line else "")
        text = ("" if by_line else " ").join(parts)
    return text


@pytest.mark.slow
@settings(few, max_examples=examples(150))
@given(st.sampled_from(PROGRAMS), st.randoms(use_true_random=False))
def test_mutated_programs(path: Path, choose: random.Random) -> None:
    check("mutated", mutated(text_of(path), choose))


@pytest.mark.slow
@settings(few, max_examples=examples(30))
@given(st.sampled_from(PROGRAMS), st.sampled_from(PROGRAMS), st.randoms(use_true_random=False))
def test_programs_nested_in_modules_and_functions(
    outer: Path, inner: Path, choose: random.Random
) -> None:
    """Wrap a whole program in an inline module or a function to misplace its definitions."""
    kind, lines = choose.choice(("module M do", "fn f() do")), text_of(inner).splitlines()[:90]
    check("inside", "\n".join([kind, *lines, "end", *text_of(outer).splitlines()[:90]]))


NESTED = {
    "parentheses": ("(", "1", ")"),
    "lists": ("[", "1", "]"),
    "maps": ("%{1 => ", "2", "}"),
    "tuples": ("(1, ", "2", ")"),
    "calls": ("f(", "1", ")"),
    "negations": ("not (", "true", ")"),
    "sums": ("1 + (", "1", ")"),
    "concatenations": ('"a" <> (', '"b"', ")"),
    "conditions": ("if true do ", "1", " else 2 end"),
    "else branches": ("if false do 2 else ", "1", " end"),
    "cases": ("case 1 do 1 -> ", "1", " _ -> 2 end"),
    "subjects": ("case ", "1", " do _ -> 2 end"),
    "while loops": ("while false do ", "1", " end"),
    "for loops": ("for x in [1] do ", "1", " end"),
    "receives": ("receive do x -> ", "1", " after 1 -> 2 end"),
    "closures": ("fn(x) -> ", "1", " end"),
    "closures with blocks": ("fn(x) do ", "1", " end"),
    "functions": ("fn g(x) do ", "1", " end"),
    "trailing closures": ("f() do ", "1", " end"),
    "modules": ("module M do pub fn g() = 1 ", "", " end"),
    "structs in blocks": ("if true do struct S do a :: Int end ", "1", " end"),
    "interpolations": ('"${', "1", '}"'),
    "options": ("Some(", "1", ")"),
    "pipes into closures": ("1 |> fn(x) -> ", "x", " end"),
    "types": ("let x :: List<", "Int", "> = []"),
    "patterns": ("case 1 do Some(", "x", ") -> 1 _ -> 2 end"),
}
SINGLE = {"types": ("let x :: ", "List<", "Int", ">", " = []"),
          "patterns": ("case None do ", "Some(", "x", ")", " -> 1 _ -> 2 end")}  # fmt: skip


def nested(name: str, depth: int) -> str:
    before, after = "", ""
    opening, middle, closing = NESTED[name]
    if name in SINGLE:
        before, opening, middle, closing, after = SINGLE[name]
    body = before + opening * depth + middle + closing * depth + after
    return f"fn f(x) = x\nfn main() do\n{body}\nend\n"


@pytest.mark.slow
@pytest.mark.parametrize("name", NESTED)
@pytest.mark.parametrize("depth", [3, 18, *slow(60, 199, 2000)])
def test_deeply_nested_constructs(name: str, depth: int) -> None:
    check(name, nested(name, depth))


def test_no_input_exceeded_the_time_budget() -> None:
    """Check the times that the other tests recorded. This must be the last test in the file."""
    for kind, (seconds, text) in sorted(slowest.items(), key=lambda item: -item[1][0])[:5]:
        print(f"{seconds:6.2f} s  {kind}: {text[:60]!r}")
        assert seconds < scaled(SECONDS), (kind, text)
