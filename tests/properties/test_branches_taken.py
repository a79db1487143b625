"""Branch coverage reports the arm that ran, however its patterns and guards were compiled."""

import sys
from types import FrameType
from typing import Any

import pytest
from hypothesis import given, settings

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.syntax.coverage_branches import entries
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


@settings(max_examples=examples(60))
@given(choices())
def test_coverage_reports_the_arm_taken(chosen: Chosen) -> None:
    source = Source(
        "test.mpl",
        f"{SHAPE}fn f(value :: {TYPES[chosen.kind]}, k :: Int) -> Int do\n"
        f"  case value do\n{''.join(arms(chosen))}    _ -> 0 - 1\n  end\nend\n",
    )
    module, _ = parse(source)
    typed, _ = infer(ModuleScope("Main", source, module, entry=True), {})
    names: dict[str, Any] = {}
    exec(compile(generate(typed, analyse([typed]), measured=True), "test", "exec"), names)
    body, *numbers = entries(source, module).values()
    for model in universe(chosen.kind):
        value = python_value(model, names)
        for k in range(5):
            want = expected(chosen, model, k)
            reported = _lines(names["f"], value, k) & {body, *numbers}
            assert reported == {body, numbers[want]}, source.text


def _lines(function: Any, *arguments: Any) -> set[int]:
    """Call `function` and return the line numbers that it executes."""
    found: set[int] = set()

    def trace(frame: FrameType, event: str, _argument: object) -> Any:
        if event == "line":
            found.add(frame.f_lineno)
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        function(*arguments)
    finally:
        sys.settrace(before)
    return found
