"""Random patterns, and a model of the values that they match."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from hypothesis import strategies as st

from meshrt.values import NONE, Some
from meshrt.values.collections.list import List

SHAPE = "type Shape do\n  Dot\n  Line(Bool)\n  Box(Int, Bool)\nend\n"
TYPES: dict[str, str] = {
    "Bool": "Bool",
    "Int": "Int",
    "Shape": "Shape",
    "Bool?": "Bool?",
    "Bools": "List<Bool>",
    "Shapes": "(Shape, Shape)",
    "Mixed": "(Bool?, List<Bool>)",
}
PARTS: dict[str, list[tuple[str, list[str]]]] = {
    "Shape": [("Dot", []), ("Line", ["Bool"]), ("Box", ["Int", "Bool"])],
    "Bool?": [("None", []), ("Some", ["Bool"])],
    "Shapes": [("tuple", ["Shape", "Shape"])],
    "Mixed": [("tuple", ["Bool?", "Bools"])],
}


@dataclass(frozen=True)
class ModelValue:
    """A model value: a constructor and its fields. A literal is a constructor with no fields."""

    of: str
    parts: tuple[Any, ...] = ()


def universe(kind: str) -> list[ModelValue]:
    if kind == "Bool":
        return [ModelValue("true"), ModelValue("false")]
    if kind == "Int":
        return [ModelValue("0"), ModelValue("1"), ModelValue("2")]
    if kind == "Bools":
        bools = universe("Bool")
        sizes = [itertools.product(bools, repeat=size) for size in range(5)]
        return [ModelValue("list", parts) for parts in itertools.chain(*sizes)]
    return [
        ModelValue(name, parts)
        for name, kinds in PARTS[kind]
        for parts in itertools.product(*map(universe, kinds))
    ]


def python_value(model: ModelValue, names: dict[str, Any]) -> Any:
    parts = [python_value(part, names) for part in model.parts]
    if model.of == "tuple":
        return tuple(parts)
    if model.of == "list":
        return List.of(*parts)
    constants: dict[str, Any] = {"true": True, "false": False, "None": NONE}
    if model.of in constants:
        return constants[model.of]
    if model.of.isdigit():
        return int(model.of)
    if model.of == "Some":
        return Some(*parts)
    return names[model.of](*parts) if parts else names[model.of]


# The source of a pattern, and a predicate for the values that it matches.
Pattern = tuple[str, Any]


@st.composite
def patterns(draw: st.DrawFn, kind: str, depth: int = 0) -> Pattern:
    choice = draw(st.integers(0, 9))
    if choice < 2 or depth > 3:
        return "_", lambda _: True
    if choice == 2:
        parts = [draw(patterns(kind, depth + 1)) for _ in range(draw(st.integers(2, 3)))]
        text = " | ".join(f"{part[0]}" for part in parts)
        plain = kind not in ("Bools",) and " :: " not in text
        if plain:
            return text, lambda model: any(matches(model) for _, matches in parts)
    if kind in ("Bool", "Int"):
        literal = draw(st.sampled_from(["true", "false"] if kind == "Bool" else ["0", "1", "2"]))
        return literal, lambda model: model.of == literal
    if kind == "Bools":
        items = [
            draw(patterns("Bool", 4 - draw(st.integers(0, 1))))
            for _ in range(draw(st.integers(0, 3)))
        ]
        exact = not items or draw(st.booleans())
        sources = [text for text, _ in items]
        if exact and sources and sources[-1].endswith("| _"):
            # The compiler rejects this form, which looks like a head and a tail.
            sources[-1] = "_"
        whole = f"[{', '.join(sources)}]" if exact else " :: ".join([*sources, "_"])

        def matches_list(model: ModelValue) -> bool:
            enough = len(model.parts) == len(items) if exact else len(model.parts) >= len(items)
            return enough and all(m(p) for (_, m), p in zip(items, model.parts, strict=False))

        return whole, matches_list
    name, kinds = draw(st.sampled_from(PARTS[kind]))
    inside = [draw(patterns(k, depth + 1)) for k in kinds]
    arguments = ", ".join(text for text, _ in inside)
    source = f"({arguments})" if name == "tuple" else f"{name}({arguments})" if kinds else name

    def matches(model: ModelValue) -> bool:
        return model.of == name and all(m(p) for (_, m), p in zip(inside, model.parts, strict=True))

    return source, matches


@dataclass(frozen=True)
class Chosen:
    kind: str
    rows: tuple[tuple[Pattern, int | None], ...]
    """The arms. Each is a pattern and the bound of its guard `k > bound`, or None if unguarded."""


@st.composite
def choices(draw: st.DrawFn) -> Chosen:
    kind = draw(st.sampled_from(sorted(TYPES)))
    count = draw(st.integers(1, 7))
    guards = st.one_of(st.none(), st.none(), st.integers(0, 3))
    return Chosen(kind, tuple((draw(patterns(kind)), draw(guards)) for _ in range(count)))


def arms(chosen: Chosen) -> Iterator[str]:
    for number, ((text, _), guard) in enumerate(chosen.rows):
        when = "" if guard is None else f" when k > {guard}"
        yield f"    {text}{when} -> {number}\n"


def expected(chosen: Chosen, model: ModelValue, k: int) -> int:
    for number, ((_, matches), guard) in enumerate(chosen.rows):
        if matches(model) and (guard is None or k > guard):
            return number
    return -1
