"""`BytesError`: the opaque error of the `Bytes` functions for integers and repetition."""

from meshrt.values.adt import Struct


class BytesError(Struct):
    """An error that is displayed as its message."""

    __slots__ = ("message",)

    mesh_type = mesh_name = "BytesError"
    mesh_derives = frozenset({"Eq", "Hash", "Display", "Debug"})
    mesh_types = ("String",)

    def __init__(self, message: str) -> None:
        self.message = message

    def mesh_display(self) -> str:
        """Return the message."""
        return self.message

    mesh_inspect = mesh_display
