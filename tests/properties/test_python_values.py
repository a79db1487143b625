"""Values of random nested types reach Python as Python values, and return unchanged."""

import dataclasses
import pickle
from collections import deque
from datetime import datetime
from decimal import Decimal
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

import pytest

import meshc.importer
from meshrt.cluster.terms.stored import encode_state
from meshrt.python.conversion.classes import MeshType
from meshrt.values import Err, Ok, Some
from tests.support.python_host import python_host
from tests.support.tiers import sampled_seeds

# Each type has an expression, and the name of the class that Python must see.
LEAVES = [
    ("Int", "7", "int"),
    ("Bool", "false", "bool"),
    ("String", '"null"', "str"),
    ("Atom", ":ok", "str"),
    ("Decimal", "Decimal.from(2)", "Decimal"),
    ("DateTime", 'DateTime.from_iso8601("2024-01-02T03:04:05Z").unwrap()', "datetime"),
    ("Json", 'Json.parse("[1.5]").unwrap()', "float"),
    ("Json", 'Json.parse("null").unwrap()', "NoneType"),
    ("()", "()", "NoneType"),
    ("Option<Int>", "None", "NoneType"),
]
WRAPPERS = [
    ("Option<$>", "Some($)"),
    ("List<$>", "[$]"),
    ("Queue<$>", "Queue.new().push($)"),
    ("Set<$>", "Set.from_list([$])"),
    ("Map<Int, $>", "Map.from_list([(0, $)])"),
    ("Map<$, Int>", "Map.from_list([($, 0)])"),
    ("(Int, $)", "(0, $)"),
    ("Result<$, Int>", "Ok($)"),
    ("Result<Int, $>", "Err($)"),
    ("Box<$>", "Box { value: $ }"),
    ("Tree<$>", "Branch([Leaf($)])"),
]
PRELUDE = """
pub struct Box<T> do
  value :: T
end
pub type Tree<T> do
  Leaf(T)
  Branch(List<Tree<T>>)
end deriving(Eq, Hash, Debug)
@python("f(value)", :here) fn apply<T>(f :: Python, value :: T) -> T
"""


def rebuilt(value: Any, leaves: list[str]) -> Any:
    """Copy a value through its public interface, and collect the class names of its leaves."""
    cls: Any = value.__class__
    if dataclasses.is_dataclass(value) or isinstance(cls, MeshType):
        return cls(*[rebuilt(getattr(value, name), leaves) for name in cls.__match_args__])
    if cls in (list, tuple, set, frozenset, deque):
        return cls([rebuilt(item, leaves) for item in value])
    if isinstance(value, dict):
        return cls({rebuilt(key, leaves): rebuilt(item, leaves) for key, item in value.items()})
    if cls in (Ok, Err) or (cls is Some and isinstance(value._0, Some | None)):
        return cls(rebuilt(value._0, leaves))
    assert isinstance(value, int | float | str | Decimal | datetime | None)
    if cls is not int or value:
        leaves.append(cls.__name__)
    return value


@pytest.mark.parametrize("seed", sampled_seeds(range(32), 32))
def test_round_trip_shows_python_values_and_keeps_the_stored_form(
    seed: int, tmp_path: Path
) -> None:
    random = Random(seed)
    source = PRELUDE
    for at, (type_, value, _) in enumerate(LEAVES):
        for outer_type, outer_value in random.choices(WRAPPERS, k=random.randint(1, 4)):
            type_ = outer_type.replace("$", type_)
            value = outer_value.replace("$", value)
        source += (
            f"pub struct S{at} do\n  field :: {type_}\nend deriving(Eq)\n"
            f"pub fn make{at}() -> S{at} = S{at} {{ field: {value} }}\n"
            f"pub fn pass{at}(f :: Python) = S{at} {{ field: apply(f, make{at}().field) }}\n"
        )
    (tmp_path / "shapes.mpl").write_text(source)
    with python_host(tmp_path):
        shapes = meshc.importer.install(tmp_path / "shapes.mpl")
        for at, (_, _, leaf) in enumerate(LEAVES):
            leaves: list[str] = []
            original = getattr(shapes, f"make{at}")()
            for copy in (
                rebuilt(original, leaves),
                getattr(shapes, f"pass{at}")(partial(rebuilt, leaves=leaves)),
                pickle.loads(pickle.dumps(original)),
            ):
                assert (copy, hash(copy)) == (original, hash(original))
                assert encode_state(copy.mesh_value) == encode_state(original.mesh_value)
            assert leaves == [leaf, leaf]
