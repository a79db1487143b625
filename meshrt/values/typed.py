"""Typed values: operands that carry the dictionary of their static type into the runtime.

The runtime formats, compares, hashes and iterates a value through methods of its class. That is not
enough for an impl that needs its type arguments, so the compiler wraps such an operand in a
`TypedValue`, whose methods call a dictionary. The dictionary of a container is a `Structure`, which
wraps the parts in turn. It does so one level at a time, so values can have any depth.
"""

from itertools import cycle
lazy from collections.abc import Callable, Iterator
lazy from typing import Any

from meshrt.values.adt import iterate_result, order_by
from meshrt.values.builtin import Err, Some
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.containers import container_of
from meshrt.values.dictionaries import Dictionary, is_default
from meshrt.values.structural import CUSTOM_EQUALITY, equal
from meshrt.values.to_string import inspect

__mesh_preemptible__ = True

# The class attributes that hold the impls which take the place of a structure, by its operation.
_IMPLS = {
    "display": ("mesh_display",),
    "debug": ("mesh_display", "mesh_inspect"),
    "inspect": ("mesh_inspect",),
    "equal": (),
    "order": ("mesh_order",),
    "hash": ("mesh_hash",),
}


class Structure(Dictionary):
    """The dictionary of a collection, a tuple, or a type with a derived implementation.

    It has no methods. `parts` has an entry for each variant, and the dictionaries of a collection's
    parts repeat. `operation` is the purpose of the dictionary, as a key of `_IMPLS`.
    """

    __slots__ = ("operation",)

    def __init__(self, *arguments: Any, operation: str, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.operation = operation

    def unfold(self, value: Any) -> Any:
        """Return a copy of `value` whose parts are typed, or `value` if an impl handles it."""
        cls, variants = value.__class__, self.parts()
        parts = variants.get("") or variants.get(value.mesh_name, ())
        # An impl can be in a module that the code with this dictionary does not import.
        has_impl = any(getattr(cls, name, None) for name in _IMPLS[self.operation])
        has_impl |= self.operation == "equal" and cls in CUSTOM_EQUALITY
        if has_impl or all(map(is_default, parts)):
            return value
        container = container_of(cls)
        assert container is not None
        return container.rebuild(cls, [*map(typed, container.parts(value), cycle(parts))])


class _Operand:
    """A value with a dictionary. Python's own equality and hashing use its identity."""

    __slots__ = ("dictionary", "value")

    def __init__(self, value: Any, dictionary: Any) -> None:
        self.value = value
        self.dictionary = dictionary


def _operator(name: str) -> Callable[..., Any]:
    return lambda *operands: operands[0].dictionary[name](*(part.value for part in operands))


class TypedValue(_Operand):
    """A value with the dictionary of an impl. See `meshrt.values.adt.implement` for the methods."""

    __slots__ = ()

    __add__, __sub__, __mul__ = map(_operator, ("add", "sub", "mul"))
    __truediv__, __mod__, __neg__ = map(_operator, ("div", "mod", "neg"))

    def mesh_display(self) -> str:
        text: str = (self.dictionary.get("to_string") or self.dictionary["inspect"])(self.value)
        return text

    def mesh_pairs(self, other: TypedValue) -> tuple[()] | None:
        return () if self.dictionary["eq"](self.value, other.value) else None

    def mesh_order(self, other: TypedValue) -> int:
        order = order_by(self.dictionary, lambda a, b: equal(self._part(a), self._part(b)))
        return order(self.value, other.value)

    def mesh_hash(self) -> int:
        number: int = self.dictionary["hash"](self.value)
        return number

    @property
    def mesh_next(self) -> Callable[[TypedValue], Any] | None:
        advance = self.dictionary.get("next")
        return advance and (lambda iterator: advance(iterator.value))

    def __iter__(self) -> Iterator[Any]:
        start = self.dictionary.get("iter")
        return iterate_result(self if start is None else self._part(start(self.value)))

    def _part(self, value: Any) -> Any:
        """Return a value with the other dictionary that ordering or iteration needs."""
        return typed(value, self.dictionary.parts()[""][0])


class _Folded(_Operand):
    """A value with a `Structure`. It acts as a container whose only part is the unfolded value."""

    __slots__ = ()

    def mesh_parts(self) -> tuple[Any]:
        return (self.dictionary.unfold(self.value),)

    def mesh_tokens(self) -> list[Any]:
        (value,) = self.mesh_parts()
        return [inspect(value) if self.dictionary.operation == "inspect" else value]

    def mesh_pairs(self, other: _Folded) -> Iterator[tuple[Any, Any]] | None:
        # Comparing a collection with an empty one must take constant time.
        if isinstance(self.value, List | Map | Queue) and len(self.value) != len(other.value):
            return None
        return zip(self.mesh_parts(), other.mesh_parts(), strict=True)


def typed(value: Any, dictionary: Dictionary | None) -> Any:
    """Return `value` with its dictionary, or unchanged if its class selects the same code."""
    if is_default(dictionary):
        return value
    return (_Folded if dictionary.__class__ is Structure else TypedValue)(value, dictionary)


def typed_items(items: List, dictionary: Dictionary | None) -> List:
    """Apply `typed` to each item of a list."""
    if is_default(dictionary):
        return items
    return List.adopt([typed(item, dictionary) for item in items])


def typed_results(function: Callable[..., Any], dictionary: Dictionary | None) -> Any:
    """Return a function that applies `typed` to each result of `function`."""
    if is_default(dictionary):
        return function
    return lambda *arguments: typed(function(*arguments), dictionary)


def typed_error(result: Any, dictionary: Dictionary | None) -> Any:
    """Apply `typed` to the error in an `Err`, and return any other value unchanged."""
    return Err(typed(result._0, dictionary)) if result.__class__ is Err else result


def untyped(value: Any) -> Any:
    """Undo `typed` for a value, for the items of a list, or for the payload of a `Some`."""
    if value.__class__ is List and value and isinstance(value[0], _Operand):
        return List.adopt([item.value for item in value])
    if value.__class__ is Some and isinstance(value._0, _Operand):
        return Some(value._0.value)
    return value.value if isinstance(value, _Operand) else value
