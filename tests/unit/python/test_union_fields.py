"""The class that a union field of a bound struct gets for a Mesh `String` or `Int`."""

from dataclasses import make_dataclass
from datetime import date
from enum import Enum
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest

from meshrt.python.conversion.class_fields import creator_of, fields_of_class


class Color(Enum):
    RED = "red"


class Size(Enum):
    ONE = 1


@pytest.mark.parametrize(
    ("hint", "value", "expected"),
    [
        (Color | str, "red", Color.RED),
        (str | Color | None, "red", Color.RED),
        (Color | str, "teal", "teal"),
        (list[Color | Size], ["red", 1], [Color.RED, Size.ONE]),
        (Size | bool, True, True),
        (UUID | date, "2024-01-31", date(2024, 1, 31)),
        (Path | str, "a", "a"),
    ],
)
def test_union_field_gets_the_member_that_fits(hint: Any, value: object, expected: object) -> None:
    cls = make_dataclass("Paint", [("value", hint)], namespace={"__module__": __name__})
    fields = fields_of_class(cls)
    assert fields is not None
    assert repr(creator_of(cls, fields)({"value": value}).value) == repr(expected)
