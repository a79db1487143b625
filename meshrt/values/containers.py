"""The table of containers: the values that consist of other Mesh values.

Code that copies, searches, serializes or prints arbitrary values reads this table, so a new
container needs one entry. Equality, hashing and `display` use the methods of each class instead
(`meshrt.values.structural`), and the wire format has its own tags.
"""

from itertools import chain
lazy from collections.abc import Callable, Iterable, Iterator
lazy from typing import Any, Final

from meshrt.values.adt import Struct, Variant
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set

__mesh_preemptible__ = True


class Container:
    """The operations on one kind of container.

    Attributes:
        parts: Returns the parts of a value in order. A collection yields them lazily, so a caller
            that stops early does not pay for the rest. The keys and values of a map alternate.
        rebuild: Creates a value from its class and a list of parts, which it takes ownership of.
            To keep the unknown fields of a struct, pass its `mesh_constructor` as the class.
        brackets: The text before and after the parts. It is empty for structs and variants, whose
            brackets include their names: see `brackets_of`.
        item_size: The number of parts in one item of a collection, or 0 for other containers. All
            items of a collection have the same type.
    """

    __slots__ = ("brackets", "item_size", "parts", "rebuild")

    def __init__(
        self,
        parts: Callable[[Any], Iterable[Any]],
        rebuild: Callable[[Any, list[Any]], Any],
        brackets: tuple[str, str] = ("", ""),
        item_size: int = 0,
    ) -> None:
        self.parts = parts
        self.rebuild = rebuild
        self.brackets = brackets
        self.item_size = item_size


def _map_parts(value: Map) -> Iterator[Any]:
    # Lazy iteration costs more than a copy of a few pairs.
    return chain.from_iterable(value.pairs() if len(value) <= 32 else value.items())


def _rebuild_map(_cls: type, parts: list[Any]) -> Map:
    halves = iter(parts)
    return Map.from_pairs(zip(halves, halves, strict=True))


CONTAINERS: Final[dict[type, Container]] = {
    tuple: Container(iter, lambda _, parts: tuple(parts), ("(", ")")),
    List: Container(iter, lambda _, parts: List.adopt(parts), ("[", "]"), 1),
    Queue: Container(iter, lambda _, parts: Queue(List.adopt(parts)), ("Queue[", "]"), 1),
    Set: Container(Set.iterate_keys, lambda _, parts: Set.from_iterable(parts), ("#{", "}"), 1),
    Map: Container(_map_parts, _rebuild_map, ("%{", "}"), 2),
}
"""The containers other than structs and variants, by class."""

COMPOSITE: Final = Container(
    lambda value: value.__class__.mesh_parts(value), lambda cls, parts: cls(*parts)
)
"""The entry of all structs and variants."""

_COMPOSITE_BASES: Final = (Struct, Variant)


def container_of(cls: type) -> Container | None:
    """Return the entry for the values of a class, or None if they are not containers."""
    return CONTAINERS.get(cls) or (COMPOSITE if issubclass(cls, _COMPOSITE_BASES) else None)


def brackets_of(value: Any) -> tuple[str, str] | None:
    """Return the text before and after the parts of a value, or None if it has no parts."""
    container = container_of(value.__class__)
    if container is not COMPOSITE:
        return container.brackets if container is not None and value else None
    if not value.__match_args__:
        return None
    name = value.mesh_name
    return (f"{name} {{", "}") if isinstance(value, Struct) else (f"{name}(", ")")
