"""`WsMessage`: the result of `WsClient.recv`."""

from meshrt.values.adt import Struct


class WsMessage(Struct):
    """A message whose `kind` is "text", "binary" or "close". Only "close" has a close code."""

    __slots__ = ("kind", "data", "close_code", "close_reason")  # noqa: RUF023 - in order

    mesh_type = "WsMessage"
    mesh_name = "WsMessage"
    mesh_types = ("String", "Bytes", "Int", "String")
    mesh_derives = frozenset({"Eq", "Hash", "Debug"})

    def __init__(self, kind: str, data: bytes, close_code: int, close_reason: str) -> None:
        self.kind = kind
        self.data = data
        self.close_code = close_code
        self.close_reason = close_reason
