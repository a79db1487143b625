"""Read-only fields for structs, variants and decimals, once Python code can reach them.

Each field's descriptor is replaced with a read-only descriptor of the same slot. The interpreter
reads both equally fast, whereas a `property` would slow down every read in compiled code. Python
has no syntax for such a descriptor, so this module calls CPython's stable ABI. Mesh code stores
through the aliases of `meshrt.values.slots`.
"""

from ctypes import (
    POINTER,
    PYFUNCTYPE,
    Structure,
    c_char_p,
    c_int,
    c_ssize_t,
    py_object,
    pythonapi,
)
lazy from typing import Any

from meshrt.values.adt import Struct, Variant
from meshrt.values.decimal import Decimal
from meshrt.values.slots import CLASS_HOOKS, alias_of
from meshrt.values.wide_integers import WideInteger

# `Py_tp_members` and `Py_READONLY` of the stable ABI.
_TP_MEMBERS = 72
_READONLY = 1


class _MemberDef(Structure):
    """`PyMemberDef` of the stable ABI."""

    _fields_ = (
        ("name", c_char_p),
        ("type", c_int),
        ("offset", c_ssize_t),
        ("flags", c_int),
        ("doc", c_char_p),
    )


_get_slot = PYFUNCTYPE(POINTER(_MemberDef), py_object, c_int)(("PyType_GetSlot", pythonapi))
_new_member = PYFUNCTYPE(py_object, py_object, POINTER(_MemberDef))(
    ("PyDescr_NewMember", pythonapi)
)


def protect_values() -> None:
    """Make the fields of all present and future value classes read-only."""
    CLASS_HOOKS.append(_protect)
    for cls in (Decimal, WideInteger, *Struct.__subclasses__(), *Variant.__subclasses__()):
        _protect(cls)


def _protect(cls: Any) -> None:
    count = len(cls.__slots__)
    if not count:
        return
    # A descriptor points into this array, so the class keeps it alive.
    cls.mesh_members = members = (_MemberDef * count)(*_get_slot(cls, _TP_MEMBERS)[:count])
    for member in members:
        member.flags |= _READONLY
        setattr(cls, member.name.decode(), _new_member(cls, member))
    cls.__setstate__ = _restore


def _restore(value: object, state: tuple[None, dict[str, Any]]) -> None:
    """Fill in a new object for `pickle` and `copy`, which would assign to its fields."""
    for slot, part in state[1].items():
        setattr(value, alias_of(slot), part)
