"""Exceptions from the special methods of Python objects."""

import re
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.python import MeshPanic

KEYED = ["Map", "Map.get", "Set", "uniq", "frequencies", "hash"]


@pytest.fixture(scope="module")
def objects() -> Any:
    """Import `objects.mpl` as a package."""
    return meshc.importer.install(Path(__file__).parent / "objects.mpl")


class Faulty:
    """An object whose special methods raise `failure`."""

    def __init__(self, failure: type[Exception]) -> None:
        self.failure = failure

    def fail(self, *_arguments: object) -> Any:
        raise self.failure("broken")

    __eq__ = __hash__ = __str__ = fail


@pytest.mark.parametrize("operation", ["==", "contains", "index_of", "struct =="])
def test_exception_from_a_native_eq_method_is_a_panic(objects: Any, operation: str) -> None:
    with pytest.raises(MeshPanic, match=r"^comparing a Python `Decimal` raised InvalidOperation"):
        objects.apply(operation, Decimal("sNaN"), Decimal("sNaN"))


@pytest.mark.parametrize("operation", KEYED)
@pytest.mark.parametrize(
    ("key", "text"), [(Decimal("sNaN"), "Cannot hash"), ([1], "unhashable type: 'list'")], ids=str
)
def test_unhashable_key_is_a_panic(objects: Any, operation: str, key: object, text: str) -> None:
    expected = f"^hashing or comparing a Python object failed: TypeError: .*{re.escape(text)}"
    with pytest.raises(MeshPanic, match=expected):
        objects.apply(operation, key, key)


@pytest.mark.parametrize("failure", [KeyError, StopIteration, ZeroDivisionError])
def test_exception_is_not_confused_with_one_raised_by_the_runtime(
    objects: Any, failure: type[Exception]
) -> None:
    for operation in ("==", "contains", "text", "nested text", *KEYED):
        with pytest.raises(MeshPanic, match=f"a Python .* {failure.__name__}: '?broken"):
            objects.apply(operation, Faulty(failure), Faulty(failure))


def test_item_of_the_wrong_type_panics_with_the_name_of_the_declaration(objects: Any) -> None:
    with pytest.raises(MeshPanic, match=r"^numbers: expected Int, found str: 'a'$"):
        objects.apply("iterate", ["a"], None)
