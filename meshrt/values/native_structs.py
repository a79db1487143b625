"""Fast equality and hashing for structs whose fields are all native.

Such structs are used directly as keys of a `PersistentDict`. These methods run in the middle of
operations on the shared dict, so this module is not preemptible.
"""

from _operator import attrgetter
lazy from typing import Any


def install_native_equality(cls: Any, slots: tuple[str, ...]) -> None:
    """Install `__eq__` and `__hash__` methods on `cls` that use the fields in `slots`."""
    if len(slots) not in (2, 3):
        fields = attrgetter(*slots)
        cls.__eq__ = lambda self, other: other.__class__ is cls and fields(self) == fields(other)
        cls.__hash__ = lambda self: hash(fields(self))
        return
    # Most such keys are coordinates. Direct attribute access is twice as fast as `attrgetter`, and
    # renaming the attributes in a template's code is 100 times faster than compiling new code.
    names = dict(zip("abc", slots, strict=False))
    cls.__eq__, cls.__hash__ = methods = _of_two(cls) if len(slots) == 2 else _of_three(cls)
    for method in methods:
        code = method.__code__
        method.__code__ = code.replace(co_names=tuple(names.get(n, n) for n in code.co_names))


def _of_two(cls: Any) -> tuple[Any, Any]:
    def equal(self: Any, other: Any) -> Any:
        return other.__class__ is cls and self.a == other.a and self.b == other.b

    return equal, lambda self: hash((self.a, self.b))


def _of_three(cls: Any) -> tuple[Any, Any]:
    def equal(self: Any, other: Any) -> Any:
        is_same_class = other.__class__ is cls
        return is_same_class and self.a == other.a and self.b == other.b and self.c == other.c

    return equal, lambda self: hash((self.a, self.b, self.c))
