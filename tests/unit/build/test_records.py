"""The compiler's dataclasses behave like the standard ones."""

import dataclasses
from collections.abc import Callable
from dataclasses import field, replace
from typing import Any

import pytest

from meshc import records


def observe(decorator: Callable[..., Any], options: dict[str, bool]) -> list[object]:
    @decorator(**options)
    class Base:
        first: int

    @decorator(**options)
    class Derived(Base):
        note: str = field(default="", compare=False)
        items: tuple[int, ...] = field(default_factory=tuple)
        constant: int = field(default=7, init=False, repr=False)

        def __post_init__(self) -> None:
            events.append("initialized")

    events: list[object] = []
    create: Any = Derived
    value, noted, other = create(first=1), create(first=1, note="a"), create(first=2)
    events += [repr(value).rpartition(".")[2], value.constant, value == noted, value == other]
    events += [value == Base(first=1), replace(noted, first=3).note, hasattr(value, "__dict__")]  # type: ignore[call-arg]
    for action in (lambda: hash(value) == hash(noted), lambda: create(1).first, create):
        try:
            events.append(action())
        except TypeError:
            events.append("rejected")
    return events


@pytest.mark.parametrize("slots", [False, True])
@pytest.mark.parametrize(
    "options",
    [
        {},
        {"eq": False},
        {"frozen": True},
        {"frozen": True, "eq": False},
        {"unsafe_hash": True},
        {"kw_only": True},
    ],
    ids=str,
)
def test_class_behaves_like_a_standard_dataclass(options: dict[str, bool], slots: bool) -> None:
    options = {**options, "slots": slots}
    assert observe(records.dataclass, options) == observe(dataclasses.dataclass, options)


def test_explicit_methods_are_kept() -> None:
    @records.dataclass(frozen=True)
    class Key:
        number: int

        def __hash__(self) -> int:
            return 42

        def __repr__(self) -> str:
            return "key"

    assert (hash(Key(1)), repr(Key(1))) == (42, "key")


def test_only_the_methods_that_are_used_are_generated() -> None:
    @records.dataclass
    class Point:
        x: int

    Point(1)
    generated = [name for name in ("__init__", "__repr__", "__eq__") if callable(vars(Point)[name])]
    assert generated == ["__init__"]
