"""Serialization of values and functions between the OS processes of one program."""

import itertools
import math
import sys
from collections.abc import Iterator
from types import CodeType
from typing import Any

import pytest

from meshc.build.pipeline import compile_program
from meshc.discovery import Inputs, discover
from meshrt.process.api import NULL_PID, Process, Suspending, scheduler
from meshrt.process.core.named_dictionaries import DICTIONARIES
from meshrt.process.multicore import serialization
from meshrt.process.multicore.serialization import NotPortable, decode, encode, is_portable
from meshrt.regex.pattern import Regex
from meshrt.system.loading.loader import install
from meshrt.values import NONE, Atom, Err, Ok, Some
from meshrt.values.collections.iter import Iter
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.range import Range
from meshrt.values.collections.set import Set
from meshrt.values.decimal import decimal_of
from meshrt.values.dictionaries import Dictionary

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
    """Compile and load `PROGRAM`, and yield its module namespace."""
    file = tmp_path_factory.mktemp("program") / "main.mpl"
    file.write_text(PROGRAM)
    inputs: Inputs = discover(str(file))
    program, _ = compile_program(inputs)
    codes: dict[str, CodeType] = program.codes
    install(codes)
    module = __import__("mesh.main", fromlist=["main"])
    module.__mesh_init__()
    # Function values may suspend, so calling them requires a running process.
    scheduler.running = Process(1, None)
    yield module.__dict__
    scheduler.running = None
    install({})


def round_trip(value: Any) -> Any:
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
def test_builtin_values_round_trip(value: Any) -> None:
    assert round_trip(value) == value
    assert repr(round_trip(value)) == repr(value)


def test_identity_of_singletons_and_shared_values_is_preserved() -> None:
    assert round_trip(Atom("ok")) is Atom("ok")
    assert round_trip(NONE) is NONE
    shared = List.of(1)
    first, second = round_trip((shared, shared))
    assert first is second


def test_user_defined_types_round_trip(names: dict[str, Any]) -> None:
    for make in ("item", "shapes"):
        value = names[make]()
        assert round_trip(value) == value
        assert round_trip(value).__class__ is value.__class__


def test_regex_round_trips() -> None:
    pattern = round_trip(Regex(r"(\d+)", "i"))
    assert pattern == Regex(r"(\d+)", "i")
    assert pattern.captures("a 12") == ["12", "12"]


def test_deserialized_list_has_its_own_buffer() -> None:
    """Lists share buffers and update them in place when unshared, so a copy must not alias."""
    whole = List.of(1, 2, 3)
    part = round_trip(whole.take(2))
    assert part.append(9) == List.of(1, 2, 9)
    assert whole == List.of(1, 2, 3)


def test_functions_and_closures_round_trip(names: dict[str, Any]) -> None:
    assert round_trip(names["twice"]) is names["twice"]
    assert round_trip(names["adds"](5))(2) == 7
    assert round_trip(names["applies"](names["adds"](1)))(2) == 3
    assert round_trip(names["counts"]())(4) == 4
    assert round_trip(names["scaled"])(2) == 6


def test_suspending_wrapper_round_trips(names: dict[str, Any]) -> None:
    function = round_trip(Suspending(names["twice"]))
    assert function.__class__ is Suspending
    assert function.generator is names["twice"]


def test_functions_with_side_effects_are_not_portable(names: dict[str, Any]) -> None:
    for function in (names["says"], names["printing"](), names["waits"]()):
        assert not is_portable(function)
        with pytest.raises(NotPortable):
            encode(function)


def test_closure_is_portable_only_if_its_captures_are(names: dict[str, Any]) -> None:
    assert is_portable(names["applies"](names["says"]))
    with pytest.raises(NotPortable):
        encode(names["applies"](names["says"]))
    from meshrt.std.list import length
    from meshrt.std.prelude import println

    assert round_trip(names["applies"](length))(List.of(1, 2)) == 2
    with pytest.raises(NotPortable):
        encode(names["applies"](println))


@pytest.mark.parametrize(
    "value", [NULL_PID, Iter(iter([1])), object(), List.of(NULL_PID)], ids=type
)
def test_process_local_values_are_not_portable(value: Any) -> None:
    with pytest.raises(NotPortable):
        encode(value)


def test_deeply_nested_value_is_not_portable() -> None:
    deep = None
    # An earlier test may have raised the limit.
    for _ in range(max(100_000, sys.getrecursionlimit())):
        deep = (deep,)
    with pytest.raises(NotPortable):
        encode(deep)


def test_value_that_is_slow_to_serialize_is_not_portable(monkeypatch: pytest.MonkeyPatch) -> None:
    many = List.adopt([str(n) for n in range(50_000)])
    assert decode(encode(many, timeout=60)) == many
    clock = itertools.count()
    monkeypatch.setattr(serialization, "thread_time", lambda: next(clock))
    with pytest.raises(NotPortable):
        encode(many)


def test_dictionary_is_copied_by_name(monkeypatch: pytest.MonkeyPatch) -> None:
    item = Dictionary("Shape for Int", {"area": lambda n: n})

    def of_box(inner: Dictionary) -> Dictionary:
        return Dictionary("Shape for Box", {"area": lambda box: inner["area"](box[0])}, inner)

    monkeypatch.setitem(DICTIONARIES, item.name, ("math", item))
    monkeypatch.setitem(DICTIONARIES, "Shape for Box", ("math", of_box))
    assert round_trip(of_box(item))["area"]([3]) == 3
    with pytest.raises(NotPortable, match="Shape for Int"):
        round_trip(Dictionary(item.name, {}, has_default=False))
