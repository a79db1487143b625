"""Values and functions on their way between processes of one program."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator
from types import CodeType
from typing import Any

import pytest

from meshc.build.pipeline import compile_program
from meshc.discovery import Inputs, discover
from meshrt.loader import install
from meshrt.multicore import serialization
from meshrt.multicore.serialization import NotPortable, decode, encode, is_portable
from meshrt.process import NULL_PID, Process, Suspending, scheduler
from meshrt.regex.pattern import Regex
from meshrt.values import NONE, Atom, Err, Ok, Some
from meshrt.values.collections.iter import Iter
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.range import Range
from meshrt.values.collections.set import Set
from meshrt.values.decimal import decimal_of

PROGRAM = """
struct Item do
  name :: String
  price :: Int
end

type Shape do
  Dot
  Rect(Int, Int)
end

let scale = 3

fn twice(n) = n * 2
fn scaled(n) = n * scale
fn says(n) = println("${n}")
fn through(f, n) = f(n)

fn item() = Item { name: "tea", price: 4 }
fn shapes() = [Dot, Rect(1, 2)]
fn adds(by) = fn n -> n + by end
fn applies(f) = fn n -> f(n) end
fn waits() = fn n -> Timer.sleep(n) end
fn printing() = fn n -> says(n) end
fn counts() do
  fn down(0) = 0
  fn down(n) = 1 + down(n - 1)
  down
end
fn main() do
  println("${Job.map([1], twice)}")
end
"""


@pytest.fixture(scope="module")
def names(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Any]]:
    """The definitions of a compiled program."""
    file = tmp_path_factory.mktemp("program") / "main.mpl"
    file.write_text(PROGRAM)
    inputs: Inputs = discover(str(file))
    program, _ = compile_program(inputs)
    codes: dict[str, CodeType] = program.codes
    install(codes)
    module = __import__("mesh.main", fromlist=["main"])
    module.__mesh_init__()
    # Function values may be ones that wait.
    scheduler.running = Process(1, None)
    yield module.__dict__
    scheduler.running = None
    install({})


def returned(value: Any) -> Any:
    return decode(encode(value))


@pytest.mark.parametrize(
    "value",
    [
        *(None, True, 7, -(2**63), 2.5, math.inf, "text", "\ud800", b"bytes", (1, ("a", None))),
        *(Atom("ok"), NONE, Some(Ok(1)), Err("no"), Range(1, 9), decimal_of("1.50")),
        List.of(1, "a", List.of()),
        Map.from_pairs([("b", 1), ("a", List.of(2))]),
        Set.from_iterable([3, 1, 2]),
        Queue(List.of(1, 2)),
    ],
    ids=repr,
)
def test_values(value: Any) -> None:
    assert returned(value) == value
    assert repr(returned(value)) == repr(value)


def test_values_that_are_one_stay_one() -> None:
    assert returned(Atom("ok")) is Atom("ok")
    assert returned(NONE) is NONE
    shared = List.of(1)
    first, second = returned((shared, shared))
    assert first is second


def test_types_of_the_program(names: dict[str, Any]) -> None:
    for make in ("item", "shapes"):
        value = names[make]()
        assert returned(value) == value
        assert returned(value).__class__ is value.__class__


def test_a_pattern() -> None:
    pattern = returned(Regex(r"(\d+)", "i"))
    assert pattern == Regex(r"(\d+)", "i")
    assert pattern.captures("a 12") == ["12", "12"]


def test_a_list_is_a_copy() -> None:
    """Lists share what they are made of, and change it in place when nobody else has it."""
    whole = List.of(1, 2, 3)
    part = returned(whole.take(2))
    assert part.append(9) == List.of(1, 2, 9)
    assert whole == List.of(1, 2, 3)


def test_functions(names: dict[str, Any]) -> None:
    assert returned(names["twice"]) is names["twice"]
    assert returned(names["adds"](5))(2) == 7
    assert returned(names["applies"](names["adds"](1)))(2) == 3
    assert returned(names["counts"]())(4) == 4
    assert returned(names["scaled"])(2) == 6


def test_a_function_that_may_wait_for_all_that_is_known(names: dict[str, Any]) -> None:
    function = returned(Suspending(names["twice"]))
    assert function.__class__ is Suspending
    assert function.generator is names["twice"]


def test_functions_that_stay(names: dict[str, Any]) -> None:
    for function in (names["says"], names["printing"](), names["waits"]()):
        assert not is_portable(function)
        with pytest.raises(NotPortable):
            encode(function)


def test_what_a_function_captures_decides_too(names: dict[str, Any]) -> None:
    assert is_portable(names["applies"](names["says"]))
    with pytest.raises(NotPortable):
        encode(names["applies"](names["says"]))
    from meshrt.std.list import length
    from meshrt.std.prelude import println

    assert returned(names["applies"](length))(List.of(1, 2)) == 2
    with pytest.raises(NotPortable):
        encode(names["applies"](println))


@pytest.mark.parametrize(
    "value", [NULL_PID, Iter(iter([1])), object(), List.of(NULL_PID)], ids=type
)
def test_what_belongs_to_a_process_stays(value: Any) -> None:
    with pytest.raises(NotPortable):
        encode(value)


def test_nesting_without_end() -> None:
    deep = None
    for _ in range(100_000):
        deep = (deep,)
    with pytest.raises(NotPortable):
        encode(deep)


def test_what_takes_long_to_write_down_stays(monkeypatch: pytest.MonkeyPatch) -> None:
    many = List.adopt([str(n) for n in range(50_000)])
    assert decode(encode(many, timeout=60)) == many
    clock = itertools.count()
    monkeypatch.setattr(serialization, "thread_time", lambda: next(clock))
    with pytest.raises(NotPortable):
        encode(many)
