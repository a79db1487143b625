"""Dataclasses whose methods are generated on first use.

`dataclasses.dataclass` compiles up to six methods for each class, in every OS process. The compiler
has over 200 dataclasses, and a short compilation calls few of their methods.

The `dataclass` of this module has the most common options of the standard one. Only mypy enforces
`frozen`, so a frozen instance is as cheap to create and to serialize as a mutable one.
"""

import dataclasses
from functools import partial
from typing import TYPE_CHECKING

__all__ = ["dataclass"]

_NO_METHODS = {"init": False, "repr": False, "eq": False}
# The option of `dataclasses.dataclass` that generates each method.
_OPTIONS = {"__init__": "init", "__repr__": "repr", "__eq__": "eq", "__hash__": "unsafe_hash"}


class _DeferredMethod:
    """A placeholder that replaces itself with the generated method when it is first looked up."""

    def __init__(self, cls: type, name: str) -> None:
        self._class = cls
        self._name = name

    def __get__(self, instance: object, owner: type | None = None) -> object:
        cls, name = self._class, self._name
        # The standard library generates the method for a subclass, which inherits the fields.
        twin = type(cls.__name__, (cls,), {"__module__": cls.__module__})
        # Only with `slots` does `__init__` assign the default of a field with `init=False`.
        slots = any(not field.init for field in dataclasses.fields(cls))
        options = _NO_METHODS | {_OPTIONS[name]: True, "slots": slots}
        method = vars(dataclasses.dataclass(**options)(twin))[name]
        setattr(cls, name, method)
        return method.__get__(instance, owner)


def _declare(
    cls: type | None = None,
    /,
    *,
    eq: bool = True,
    frozen: bool = False,
    unsafe_hash: bool = False,
    kw_only: bool = False,
    slots: bool = False,
) -> object:
    if cls is None:
        return partial(
            _declare, eq=eq, frozen=frozen, unsafe_hash=unsafe_hash, kw_only=kw_only, slots=slots
        )
    cls = dataclasses.dataclass(**_NO_METHODS, kw_only=kw_only, slots=slots)(cls)
    is_hashable = unsafe_hash or (eq and frozen)
    wanted = {"__init__": True, "__repr__": True, "__eq__": eq, "__hash__": eq or is_hashable}
    for name, is_wanted in wanted.items():
        if is_wanted and vars(cls).get(name) is None:
            is_disabled = name == "__hash__" and not is_hashable
            setattr(cls, name, None if is_disabled else _DeferredMethod(cls, name))
    return cls


if TYPE_CHECKING:
    from dataclasses import dataclass
else:
    dataclass = _declare
