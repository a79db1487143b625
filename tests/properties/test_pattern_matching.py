"""Property tests that compare compiled `case` expressions with a naive sequential matcher.

For every value in a small domain, the generated code must select the same arm as the matcher. The
compiler must report unreachable arms as redundant, and unmatched values as missing cases.
"""

from typing import Any

import pytest
from hypothesis import given, settings

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer
from tests.properties.patterns import (
    SHAPE,
    TYPES,
    Chosen,
    arms,
    choices,
    expected,
    python_value,
    universe,
)
from tests.support.tiers import examples

pytestmark = pytest.mark.slow


def typed_and_lowered(text: str) -> tuple[dict[str, Any], list[Any]]:
    source = Source("test.mpl", text)
    module, problems = parse(source)
    assert problems == [], text
    typed, findings = infer(ModuleScope("Main", source, module, entry=True), {})
    names: dict[str, Any] = {}
    if not any(f.severity == "error" for f in findings):
        exec(compile(generate(typed, analyse([typed])), "test", "exec"), names)
    return names, findings


@settings(max_examples=examples(150))
@given(choices())
def test_first_matching_arm_runs(chosen: Chosen) -> None:
    body = f"case value do\n{''.join(arms(chosen))}    _ -> 0 - 1\n  end"
    head = f"(value :: {TYPES[chosen.kind]}, k :: Int) -> Int do"
    text = (
        f"{SHAPE}fn returned{head}\n  {body}\nend\n"
        f"fn assigned{head}\n  let found = {body}\n  found\nend\n"
    )
    names, findings = typed_and_lowered(text)
    assert names, [f.message for f in findings]
    for model in universe(chosen.kind):
        value = python_value(model, names)
        for k in range(5):
            want = expected(chosen, model, k)
            assert names["returned"](value, k) == want, text
            assert names["assigned"](value, k) == want, text


@settings(max_examples=examples(150))
@given(choices())
def test_missing_and_redundant_arms_are_reported(chosen: Chosen) -> None:
    text = (
        f"{SHAPE}fn f(value :: {TYPES[chosen.kind]}, k :: Int) -> Int do\n"
        f"  case value do\n{''.join(arms(chosen))}  end\nend\n"
    )
    _, findings = typed_and_lowered(text)
    codes = [f.code for f in findings]
    values = universe(chosen.kind)
    unguarded = [(matches, guard is None) for (_, matches), guard in chosen.rows]
    open_ended = chosen.kind == "Int" or "Box" in "".join(arms(chosen))
    covered = all(any(m(v) for m, plain in unguarded if plain) for v in values)
    if not open_ended and " :: " not in text:
        assert ("E0012" not in codes) == covered, text
    redundant = sum(
        all(
            any(m(v) for m, plain in unguarded[:at] if plain) or not unguarded[at][0](v)
            for v in values
        )
        for at in range(len(unguarded))
    )
    if not open_ended:
        assert codes.count("W0001") == redundant, text
