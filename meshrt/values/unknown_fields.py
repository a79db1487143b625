"""Struct values with unknown fields: optional fields that another build has declared.

Such a value is an instance of a subclass of its struct's class, so other values need no room for
them. The subclass reports the declared class as its `__class__`, and inherits everything else. Only
`type(value)` and `mesh_constructor` differ, so equality, hashing, printing and patterns ignore the
fields. An update calls `value.mesh_constructor` instead of the class, which passes them on.

Runtime code must therefore dispatch on `value.__class__`, never on `type(value)`, and must copy a
struct with `value.mesh_constructor(*parts)`. The constructor holds the unknown fields as msgpack
bytes. The decoder needs three passes for a term with such fields, and one for most others. Its
first pass also gives up at a new atom, because the atom may be inside such a field.
"""

lazy from typing import Any, Final

lazy from meshrt.values.adt import Struct

__mesh_preemptible__ = True

EXTENDED_CLASSES: Final[dict[type[Struct], Any]] = {}
"""The subclass of each struct that has had a value with unknown fields."""


class ExtendedConstructor:
    """A constructor for values of the struct `cls` that have the same unknown fields.

    `data` is a msgpack map from the keys of those fields to their terms.
    """

    __slots__ = ("cls", "data")

    def __init__(self, cls: type[Struct], data: bytes) -> None:
        self.cls = cls
        self.data = data

    def __call__(self, *parts: Any) -> Any:
        value = (EXTENDED_CLASSES.get(self.cls) or _extend(self.cls))(*parts)
        value.mesh_constructor = self
        return value

    def __reduce__(self) -> tuple[Any, ...]:
        return ExtendedConstructor, (self.cls, self.data)


def keep_unknown_fields(state: Struct, value: Any, *path: int | str | tuple[str, int]) -> Any:
    """Return `value`, in which the struct at `path` has the unknown fields of `state`.

    Each step is the index in a tuple, the name of a field, or the name of a variant with the index
    in its payload. If `value` has another variant there, it is returned unchanged.
    """
    if not path:
        if value.mesh_constructor is state.mesh_constructor:
            return value
        return state.mesh_constructor(*value.mesh_parts(value))
    match path[0]:
        case int(index):
            item = keep_unknown_fields(state, value[index], *path[1:])
            return *value[:index], item, *value[index + 1 :]
        case str(name):
            create, index = value.mesh_constructor, value.mesh_fields.index(name)
        case name, index:
            if value.mesh_name != name:
                return value
            create = value.__class__
    return create(*keep_unknown_fields(state, tuple(value.mesh_parts(value)), index, *path[1:]))


def _extend(cls: type[Struct]) -> Any:
    members = {
        "__slots__": ("mesh_constructor",),
        "__class__": cls,
        "__module__": cls.__module__,
        "__reduce__": lambda value: (value.mesh_constructor, tuple(cls.mesh_parts(value))),
    }
    return EXTENDED_CLASSES.setdefault(cls, type(cls.__name__, (cls,), members))
