"""Compiled code neither loses nor invents unknown fields, whatever the optimizer does with it.

Random programs update, rebuild and exchange structs. A model tracks which value has which mark: an
update keeps the mark of its base, and a literal has none.
"""

import random
from collections.abc import Callable
from typing import Any, NamedTuple

import msgpack
import pytest

from meshc.optimize.pipeline import ALL_PASSES
from meshrt.cluster.terms.stored import decode_term, encode_term
from tests.unit.durable.entities.two_builds import Build
from tests.unit.durable.entities.two_builds import build as build

pytestmark = pytest.mark.slow

KEY = "mark#abcdef"


class Inner(NamedTuple):
    x: int
    mark: int | None


class Outer(NamedTuple):
    n: int
    inner: Inner
    mark: int | None


def literal(n: int, inner: Inner) -> Outer:
    return Outer(n, inner, None)


# Each expression in the structs `A` and `B`, with its model.
EXPRESSIONS: dict[str, Callable[[Outer, Outer], Outer]] = {
    "A": lambda a, b: a,
    "%{A | n: A.n + 1}": lambda a, b: a._replace(n=a.n + 1),
    "%{A | n: B.n + B.inner.x}": lambda a, b: a._replace(n=b.n + b.inner.x),
    "%{A | inner: B.inner, n: B.n}": lambda a, b: b._replace(mark=a.mark),
    "%{A | inner: %{A.inner | x: A.n}}": lambda a, b: a._replace(inner=a.inner._replace(x=a.n)),
    "%{A | inner: Inner { x: A.inner.x }}": lambda a, b: a._replace(inner=Inner(a.inner.x, None)),
    "Outer { n: A.n, inner: A.inner }": lambda a, b: literal(a.n, a.inner),
    "Outer { n: A.n + 1, inner: B.inner }": lambda a, b: literal(a.n + 1, b.inner),
    "%{A | n: 2, inner: inner_of(Outer { n: A.n, inner: A.inner })}": lambda a, b: a._replace(n=2),
    "generic(A)": lambda a, b: a._replace(n=5),
    "reset_inner_ID(A)": lambda a, b: a._replace(inner=Inner(a.inner.x + 1, None)),
    "count_ID(A, 2)": lambda a, b: a._replace(n=a.n + 2, inner=a.inner._replace(x=1)),
    "reset_at_ID(A, 2, 1)": lambda a, b: literal(a.n + 2, a.inner),
    "reset_at_ID(A, 2, 9)": lambda a, b: a._replace(n=a.n + 2),
    "switch_ID(A, B, 2)": lambda a, b: b._replace(n=a.n + 1),
    "[1, 2].reduce(A, fn s, i -> %{s | n: s.n + i} end)": lambda a, b: a._replace(n=a.n + 3),
    "if B.n % 2 == 0 do %{A | n: 1} else Outer { n: A.n, inner: A.inner } end": lambda a, b: (
        a._replace(n=1) if b.n % 2 == 0 else literal(a.n, a.inner)
    ),
}

TYPES = """
struct Inner do x :: Int end
struct Outer do
  n :: Int
  inner :: Inner
end
pub fn inner_of(s :: Outer) = s.inner
pub fn generic(s) = %{s | n: 5}
"""

# Each program has its own copies, because one shared argument prevents all updates in place.
HELPERS = {
    "reset_inner_ID": """(s :: Outer) do
  let inner = s.inner
  %{s | inner: Inner { x: inner.x + 1 }}
end""",
    "count_ID": """(s :: Outer, i :: Int) -> Outer do
  if i == 0 do s else count_ID(%{s | n: s.n + 1, inner: %{s.inner | x: i}}, i - 1) end
end""",
    "reset_at_ID": """(s :: Outer, i :: Int, at :: Int) -> Outer do
  if i == 0 do
    s
  else if i == at do
    reset_at_ID(Outer { n: s.n + 1, inner: s.inner }, i - 1, at)
  else
    reset_at_ID(%{s | n: s.n + 1}, i - 1, at)
  end
end""",
    "switch_ID": """(s :: Outer, other :: Outer, i :: Int) -> Outer do
  if i == 0 do s else switch_ID(%{other | n: s.n + i - 1}, other, i - 1) end
end""",
}


def program(name: str, rng: random.Random, values: dict[str, Outer]) -> str:
    """Return a function of `a` and `b`, and apply its model to `values`."""
    lines = []
    # An update of a parameter creates a value with one owner, which the optimizer can reuse.
    for variable in values:
        if rng.random() < 0.8:
            lines.append(f"let {variable} = %{{{variable} | inner: %{{{variable}.inner | x: 3}}}}")
            inner = values[variable].inner._replace(x=3)
            values[variable] = values[variable]._replace(inner=inner)
    for _ in range(rng.randint(1, 3)):
        text, model = rng.choice([*EXPRESSIONS.items()])
        first, second = rng.sample("ab", 2)
        target = first if rng.random() < 0.8 else second
        lines.append(f"let {target} = {text.replace('A', first).replace('B', second)}")
        values[target] = model(values[first], values[second])
    body = "\n  ".join(lines)
    helpers = [f"fn {helper}{text}\n" for helper, text in HELPERS.items() if helper in body]
    function = f"pub fn {name}(a :: Outer, b :: Outer) do\n  {body}\n  (a, b)\nend\n"
    return "".join([*helpers, function]).replace("ID", name)


def model_of(value: Any) -> Outer:
    term = msgpack.unpackb(encode_term(value), strict_map_key=False)
    return Outer(term["n"], Inner(term["inner"]["x"], term["inner"].get(KEY)), term.get(KEY))


def value_of(model: Outer, sample: Any) -> Any:
    term = msgpack.unpackb(encode_term(sample), strict_map_key=False)
    term["n"], term["inner"]["x"] = model.n, model.inner.x
    for entries, mark in [(term, model.mark), (term["inner"], model.inner.mark)]:
        entries.update({} if mark is None else {KEY: mark})
    return decode_term(msgpack.packb(term))


@pytest.mark.parametrize(
    ("seed", "disabled"),
    [
        (0, ()),
        (1, ("ownership",)),
        (2, ALL_PASSES),
        *(pytest.param(seed, (), marks=pytest.mark.slow) for seed in range(3, 9)),
    ],
)
def test_updates_keep_unknown_fields_and_literals_have_none(
    build: Build, seed: int, disabled: tuple[str, ...]
) -> None:
    rng = random.Random(seed)
    cases = []
    for number in range(25 if disabled else 70):
        marks = [mark if rng.random() < 0.8 else None for mark in range(4)]
        inputs = [Outer(1, Inner(10, marks[0]), marks[1]), Outer(2, Inner(20, marks[2]), marks[3])]
        outputs = dict(zip("ab", inputs, strict=True))
        cases.append((program(f"f{number}", rng, outputs), inputs, [*outputs.values()]))
    names = ", ".join(f"f{number}" for number in range(len(cases)))
    entry = f"fn value() = (Outer {{ n: 0, inner: Inner {{ x: 0 }} }}, [{names}])"
    sample, functions = build("".join([TYPES, *(case[0] for case in cases), entry]), disabled)
    for function, (source, inputs, expected) in zip(functions, cases, strict=True):
        arguments = [value_of(model, sample) for model in inputs]
        assert [*map(model_of, function(*arguments))] == expected, source
        assert [*map(model_of, arguments)] == inputs, source
