"""`Tuple`: access to the elements of tuples of any size.

The signatures here are placeholders. The type checker infers the actual element types.
"""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import Panic

__mesh_preemptible__ = True


@mesh("Tuple.first", "(Tuple) -> A")
def first(value: tuple[Any, ...]) -> Any:
    """Return the first element of a tuple.

    Example: Tuple.first(("a", 1))  # => "a"
    """
    return value[0]


@mesh("Tuple.second", "(Tuple) -> A")
def second(value: tuple[Any, ...]) -> Any:
    """Return the second element of a tuple.

    Example: Tuple.second(("a", 1))  # => 1
    """
    return value[1]


@mesh("Tuple.nth", "(Tuple, Int) -> A")
def nth(value: tuple[Any, ...], index: int) -> Any:
    """Return the element at a zero-based index. Panics if the index is out of bounds.

    Example: Tuple.nth((4, 5, 6), 2)  # => 6
    """
    if 0 <= index < len(value):
        return value[index]
    raise Panic(f"Tuple.nth: index {index} out of bounds (len {len(value)})")


@mesh("Tuple.size", "(Tuple) -> Int")
def size(value: tuple[Any, ...]) -> int:
    """Return the number of elements.

    Example: Tuple.size((1, 2, 3))  # => 3
    """
    return len(value)
