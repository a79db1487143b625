"""The summaries of library functions cover every Int that the functions return or pass on."""

from collections.abc import Iterator
from typing import Any

import pytest

from meshc.optimize.pipeline import ALL_PASSES
from meshc.ranges.intervals import INT_MAX
from meshc.ranges.stdlib_summaries import (
    CALLBACKS,
    MONOMORPHIC_SOURCES,
    PARAMETRIC,
    TRANSFER_FUNCTIONS,
    source_positions,
)
from meshc.types.constraints.stdlib_signatures import library_signature
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type
from meshrt.values.panic import Panic
from tests.fuzz.differential.compare import compile_typed, type_check

SUMMARIZED = sorted({*PARAMETRIC, *MONOMORPHIC_SOURCES, *CALLBACKS, *TRANSFER_FUNCTIONS})

# With the largest Int in these positions, the call is a type error or exhausts the memory.
EXCLUDED = {("List.repeat", 1), ("Range.new", 1), ("Tuple.nth", 1)}


def argument_of(type_: Type, number: int, *, succeeds: bool) -> str:
    """Return an expression whose Ints are all `number`. Type variables represent Int."""

    def part(inner: Type) -> str:
        return argument_of(inner, number, succeeds=succeeds)

    match type_:
        case TVar() | TCon("Int"):
            return str(number)
        case TTuple(items):
            return f"({', '.join(map(part, items))})"
        case TFun(params, result):
            uses = " + ".join(f"record(p{at} + 1)" for at in range(len(params)))
            names = ", ".join(f"p{at}" for at in range(len(params)))
            return f"fn {names} -> if {uses} == 0 do {part(result)} else {part(result)} end end"
        case TCon("Map", [key, value]):
            return f"%{{{part(key)} => {part(value)}}}"
        case TCon("Option", [item]):
            return f"Some({part(item)})" if succeeds else "List.at([0], 1)"
        case TCon("Result", [item, _]):
            return f"Ok({part(item)})" if succeeds else f"Option.ok_or(List.at([0], 1), {number})"
        case TCon(name, args):
            item = part(args[0]) if args else str(number)
            return {
                "Bool": str(succeeds).lower(),
                "List": f"[{item}, {item}]",
                "Queue": f"Queue.push(Queue.new(), {item})",
                "Range": f"({number - 2}..{number})",
                "Set": f"Set.from_list([{item}])",
                "String": '""',
                "Tuple": f"({number}, {number})",
            }[name]
    raise AssertionError(type_)


def overflowing(type_: Type, value: str, depth: int = 0) -> str:
    """Return statements that record each Int in `value` plus 2, which overflows for large Ints."""
    item, other = f"a{depth}", f"b{depth}"

    def part(inner: Type, name: str = item) -> str:
        return overflowing(inner, name, depth + 1)

    match type_:
        case TVar() | TCon("Int"):
            return f"let _ = record({value} + 2)"
        case TTuple([first, second]):
            return f"let ({item}, {other}) = {value}\n{part(first)}\n{part(second, other)}"
        case TCon("Map", [key, entry]):
            return f"for {{{item}, {other}}} in {value} do\n{part(key)}\n{part(entry, other)}\nend"
        case TCon("List" | "Set" | "Queue" | "Range", args):
            return f"for {item} in {value} do\n{part(args[0] if args else TCon('Int'))}\nend"
        case TCon("Option", [payload]):
            return f"let {item} = Option.unwrap({value})\n{part(payload)}"
        case TCon("Result", [payload, _]):
            return f"let {item} = case {value} do\nOk(n) | Err(n) -> n\nend\n{part(payload)}"
    return ""


def calls_of(name: str) -> Iterator[str]:
    """Yield function bodies that call `name` with the largest Int in each position in turn."""
    signature = library_signature(name)
    assert signature is not None
    params = list(signature.params)
    if name.startswith("Iter."):
        params[0] = TCon("List", (TCon("Int"),))
    has_failure = any(getattr(param, "name", "") in ("Option", "Result") for param in params)
    for extreme in (at for at in range(len(params)) if (name, at) not in EXCLUDED):
        for succeeds in (True, False) if has_failure else (True,):
            arguments = ", ".join(
                argument_of(param, INT_MAX if at == extreme else 1, succeeds=succeeds)
                for at, param in enumerate(params)
            )
            call = f"{name.partition('/')[0]}({arguments})"
            yield f"let result = {call}\n{overflowing(signature.result, 'result')}"


@pytest.mark.slow
def test_largest_int_in_any_argument_has_the_same_result_without_the_optimizer(
    capsys: pytest.CaptureFixture[str],
) -> None:
    bodies = [body for name in SUMMARIZED for body in calls_of(name)]
    text = 'pub fn record(n :: Int) do\nprintln("${n}")\n0\nend\n'
    text += "".join(f"pub fn case_{at}() do\n{body}\n()\nend\n" for at, body in enumerate(bodies))
    typed = type_check(text)

    def outputs(disabled: frozenset[str]) -> dict[str, str]:
        module: dict[str, Any] = {}
        exec(compile_typed(typed, disabled), module)
        by_body = {}
        for at, body in enumerate(bodies):
            try:
                module[f"case_{at}"]()
            # The runtime reports the KeyError of an inlined `Map.get` as a panic.
            except Panic, KeyError:
                print("panic")
            by_body[body] = capsys.readouterr().out
        return by_body

    assert outputs(frozenset()) == outputs(ALL_PASSES)


def test_every_parametric_function_has_a_summary() -> None:
    assert [name for name in sorted(PARAMETRIC) if source_positions(name) is None] == []


def test_sources_are_the_arguments_that_share_a_type_variable_with_the_result() -> None:
    assert source_positions("List.set") == (0, 2)
    assert source_positions("List.filter") == (0,)
    assert source_positions("Map.get_or") == (0, 2)
    assert source_positions("List.sum") is None
