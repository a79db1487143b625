"""Conversions are compiled once for each type, and keep the checks of each value."""

import gc
import inspect
import pickle
import weakref
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.python import Mismatch
from meshrt.python.conversion import marshalling
from meshrt.python.conversion.marshalling import to_mesh, to_python
from tests.support.python_host import python_host

SOURCE = """
pub struct Odd do
  int :: Int
  str :: String
  value :: List<Int> = [1]
  record :: Bool = true
end deriving(Eq)

pub struct Tree<T> do
  item :: T
  children :: List<Tree<T>>
end

pub fn same(odd :: Odd) -> Odd = odd

pub fn leaf(n :: Int) -> Tree<Int> = Tree { item: n, children: [] }

pub fn grow(trees :: List<Tree<Int>>) -> Result<Tree<Int>, String> do
  Ok(Tree { item: 0, children: trees })
end
"""


@pytest.fixture(scope="module")
def shapes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    root: Path = tmp_path_factory.mktemp("host")
    (root / "shapes.mpl").write_text(SOURCE)
    with python_host(root):
        yield meshc.importer.install(root / "shapes.mpl")


def test_second_conversion_of_a_type_compiles_nothing(
    shapes: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    def convert(n: int) -> list[int]:
        tree = shapes.grow([shapes.leaf(n), {"item": n + 1, "children": []}, shapes.Tree(0, [])])
        return [child.item for child in tree.children]

    assert convert(1) == [1, 2, 0]
    for name in ("_compile_writer", "_declared_reader", "_items_reader", "compile_constructor"):
        monkeypatch.delattr(marshalling, name)
    assert convert(5) == [5, 6, 0]


def test_constructor_keeps_its_signature_and_defaults(shapes: Any) -> None:
    for _ in range(2):
        assert [*inspect.signature(shapes.Odd).parameters] == ["int", "str", "value", "record"]
        odd = shapes.same(shapes.Odd(1, str="a"))
        assert (odd.int, odd.str, odd.value, odd.record) == (1, "a", [1], True)
    assert pickle.loads(pickle.dumps(odd)) == odd
    with pytest.raises(TypeError, match=r"Odd.__new__\(\) missing 1 required .* 'str'"):
        shapes.Odd(1)


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ((2**63, "a"), "expected Int, found an int beyond 64 bits"),
        ((-(2**63) - 1, "a"), "expected Int, found an int beyond 64 bits"),
        ((True, "a"), "expected Int, found bool: True"),
        ((1, b"a"), "expected String, found bytes: b'a'"),
        ((1, "a", [2**63]), "expected Int, found an int beyond 64 bits"),
        ((1, "a", [0] * 100 + [2**63]), "expected Int, found an int beyond 64 bits"),
        ((1, "a", [0] * 100 + ["1"]), "expected Int, found str: '1'"),
        ((1, "a", [], 1), "expected Bool, found int: 1"),
    ],
)
def test_constructor_checks_each_field(shapes: Any, fields: tuple[Any, ...], message: str) -> None:
    with pytest.raises(Mismatch, match=message):
        shapes.Odd(*fields)


def test_subclass_can_wrap_the_constructor(shapes: Any) -> None:
    class Doubled(shapes.Tree):  # type: ignore[misc]
        def __new__(cls, item: int) -> Any:
            return super().__new__(cls, 2 * item, [])

    assert [Doubled(1).item, Doubled(2).item, shapes.Tree(3, []).item] == [2, 4, 3]


def test_converted_field_is_read_only(shapes: Any) -> None:
    odd = shapes.Odd(1, "a")
    with pytest.raises(AttributeError, match="readonly attribute"):
        odd.value = []
    with pytest.raises(AttributeError, match="readonly attribute"):
        del odd.value


@pytest.mark.parametrize("size", [1, 100])
def test_list_from_python_is_copied(size: int) -> None:
    items = [0] * size
    converted = to_mesh(items, ("List", "Int"))
    items[0] = 1
    assert converted.to_python() == [0] * size


def test_class_of_a_python_object_is_not_retained() -> None:
    cls = type("Temporary", (), {})
    to_python(cls())
    reference = weakref.ref(cls)
    del cls
    gc.collect()
    assert reference() is None
