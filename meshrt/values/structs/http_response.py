"""`HttpResponse` and `HttpBytesResponse`: the responses of the HTTP client."""

from meshrt.values.adt import Struct
lazy from meshrt.values.charset_names import find_codec
lazy from meshrt.values.collections.map import Map


class HttpResponse(Struct):
    """A response with a String body. `headers` maps lower-case names to values."""

    __slots__ = ("status", "body", "headers")  # noqa: RUF023 - in order

    mesh_type = "HttpResponse"
    mesh_name = "HttpResponse"
    mesh_types = ("Int", "String", ("Map", "String", "String"))
    mesh_derives = frozenset({"Eq", "Hash", "Debug"})

    def __init__(self, status: int, body: str, headers: Map) -> None:
        self.status = status
        self.body = body
        self.headers = headers

    @property
    def body_bytes(self) -> bytes:
        """The body in the charset of the response, or in UTF-8 if that cannot represent it.

        It is computed, so that the body is stored once, and the shape of the struct stays the same.
        """
        codec = find_codec(dict(self.headers.items()).get("content-type", ""))
        try:
            return self.body.encode(codec)
        except UnicodeError:
            return self.body.encode("utf-8", "surrogatepass")


class HttpBytesResponse(Struct):
    """An `HttpResponse` whose body is `Bytes`."""

    __slots__ = ("status", "body", "headers")  # noqa: RUF023 - in order

    mesh_type = "HttpBytesResponse"
    mesh_name = "HttpBytesResponse"
    mesh_types = ("Int", "Bytes", ("Map", "String", "String"))
    mesh_derives = HttpResponse.mesh_derives

    def __init__(self, status: int, body: bytes, headers: Map) -> None:
        self.status = status
        self.body = body
        self.headers = headers

    @property
    def body_bytes(self) -> bytes:
        """The body."""
        return self.body
