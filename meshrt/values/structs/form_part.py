"""`FormPart`: a field or a file of an HTML form."""

from meshrt.values.adt import Struct, Variant


class FormPart(Struct):
    """A part of a form. `filename` is an `Option<String>`, which is `None` unless it is a file."""

    __slots__ = ("name", "filename", "content_type", "body")  # noqa: RUF023 - in order

    mesh_type = "FormPart"
    mesh_name = "FormPart"
    mesh_types = ("String", ("Option", "String"), "String", "Bytes")
    mesh_derives = frozenset({"Eq", "Hash", "Debug"})

    def __init__(self, name: str, filename: Variant, content_type: str, body: bytes) -> None:
        self.name = name
        self.filename = filename
        self.content_type = content_type
        self.body = body
