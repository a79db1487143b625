"""Dictionaries: the implementations of interfaces that generic code gets as hidden arguments.

The compiler selects each dictionary by type (P. Wadler and S. Blott, "How to make ad-hoc
polymorphism less ad hoc", POPL 1989). Python code has no Mesh types, so it omits these arguments.
Their default is then a `ClassDictionary`, which selects the impl by the class of each receiver.
"""

from functools import partial
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values.panic import MissingType, Panic

__mesh_preemptible__ = True


class Dictionary(dict[str, "Callable[..., Any]"]):
    """The methods of one interface for one type, by name.

    Args:
        name: The interface and the type. It identifies the dictionary on every node.
        methods: The functions, which already have their own dictionaries.
        arguments: The dictionaries for the type parameters in `name`.
        parts: A function that returns the other dictionaries that `meshrt.values.typed` needs, by
            the name of a variant or by "". It is a function because they can refer to this one.
        has_default: Whether a `ClassDictionary` calls the same code, if it does for `arguments`.
    """

    __slots__ = ("arguments", "has_default", "name", "parts")

    def __init__(
        self,
        name: str,
        methods: dict[str, Callable[..., Any]],
        *arguments: Any,
        parts: Callable[[], dict[str, tuple[Dictionary | None, ...]]] = dict,
        has_default: bool = True,
    ) -> None:
        super().__init__(methods)
        self.name = name
        self.arguments = arguments
        self.parts = parts
        self.has_default = has_default


class NamedFunction(partial["Any"]):
    """A JSON encoder or decoder that is passed as a dictionary. See `Dictionary`."""

    name: str
    arguments: tuple[Any, ...]
    has_default = False


def named(name: str, function: Callable[..., Any], *arguments: Any) -> NamedFunction:
    """Return `function` with the name and the arguments that identify it on every node."""
    result = NamedFunction(function)
    result.name, result.arguments = name, arguments
    return result


class ClassDictionary(dict[str, "Callable[..., Any]"]):
    """The dictionary of an interface for callers that know no types.

    Args:
        name: The name of the interface.
        receivers: The position of `self` in each method that has one.
    """

    def __init__(self, name: str, receivers: dict[str, int]) -> None:
        super().__init__()
        self._name = name
        self._receivers = receivers
        self._impls: dict[type, list[Dictionary]] = {}
        self._deferred: list[tuple[Callable[[], type], Dictionary]] = []
        self._by_class: dict[type, Dictionary | None] = {}

    def add(self, dictionary: Dictionary, *classes: type) -> None:
        """Use `dictionary` for the instances of `classes` and of their subclasses."""
        for cls in classes:
            others = [other for other in self._impls.get(cls, ()) if other.name != dictionary.name]
            self._impls[cls] = [*others, dictionary]
        self._by_class = {}

    def defer(self, dictionary: Dictionary, find_class: Callable[[], type]) -> None:
        """Like `add`, but only if a lookup fails, and only for a class without an impl."""
        self._deferred.append((find_class, dictionary))

    def find(self, cls: type) -> Dictionary | None:
        """Return the dictionary for a class, or None. Raise Panic if several impls share it."""
        if cls in self._by_class:
            return self._by_class[cls]
        for find_class, dictionary in () if cls in self._impls else self._deferred:
            try:
                self._impls.setdefault(find_class(), [dictionary])
            except Panic:
                # The package is not installed, so the receiver is not one of its objects.
                continue
        impls = next((self._impls[base] for base in cls.__mro__ if base in self._impls), [])
        if len(impls) > 1:
            names = " and ".join(sorted(impl.name for impl in impls))
            raise MissingType(f"a value without a static type cannot select between {names}")
        match = self._by_class[cls] = impls[0] if impls else None
        return match

    def __missing__(self, method: str) -> Callable[..., Any]:
        at = self._receivers.get(method)
        if at is None:
            raise MissingType(
                f"the static method `{method}` needs a type that the caller does not know"
            )

        def call(*arguments: Any) -> Any:
            dictionary = self.find(cls := arguments[at].__class__)
            if dictionary is None:
                raise Panic(f"a value of class {cls.__name__} does not implement {self._name}")
            return dictionary[method](*arguments)

        self[method] = call
        return call


UNKNOWN = ClassDictionary("", {})
"""The default dictionary of the built-in traits that have only static methods."""


def is_default(argument: Any) -> bool:
    """Return whether lookup by class has the same effect as a dictionary argument."""
    if isinstance(argument, Dictionary):
        return argument.has_default and all(map(is_default, argument.arguments))
    return argument is None or argument.__class__ is ClassDictionary


def identity(value: Any) -> Any:
    """Implement `From<T>` for `T` itself."""
    return value
