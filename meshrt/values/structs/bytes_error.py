"""`BytesError`: the opaque error of the `Bytes` functions for integers and repetition."""

from _operator import attrgetter

from meshrt.values.adt import Struct


class BytesError(Struct):
    """An error that is displayed as its message."""

    __slots__ = ("message",)

    mesh_type = mesh_name = "BytesError"
    mesh_derives = frozenset({"Eq", "Hash", "Display", "Debug"})
    mesh_types = ("String",)
    mesh_display = mesh_inspect = attrgetter("message")

    def __init__(self, message: str) -> None:
        self.message = message
