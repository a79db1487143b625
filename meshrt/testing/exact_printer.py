"""The exact printer, which formats different values differently.

It ignores impls of `Debug` and `Display`, because they may omit fields. An opaque library value
whose display omits something provides `mesh_contents()`, which returns its parts by name. Only
values without comparable content have no exact text: functions, iterators and connections.
"""

lazy from hashlib import sha256
lazy from typing import Any, Final

from meshrt.values import Range, display
from meshrt.values.printer import Printer, format_scalar
from meshrt.values.python_objects import object_text
from meshrt.values.sql_strings import NULL, Blob

__mesh_preemptible__ = True


class ExactPrinter(Printer):
    """The printer that hides no part of a value."""

    def format_with_impl(self, value: Any) -> str | None:
        if not hasattr(value, "mesh_codec"):
            return None
        # A `:data` value can have megabytes, so a digest represents its content.
        digest = sha256(value.bytes).hexdigest()[:32]
        return f"{value.mesh_name}({len(value.bytes)} bytes, SHA-256 {digest})"

    def format_leaf(self, value: Any, limit: int | None) -> str:
        # These Strings equal ordinary ones, but a database and `Sql` distinguish them.
        if value is NULL:
            return "Sql.null()"
        if isinstance(value, Blob):
            return f"Sql.from_bytes({super().format_leaf(value.data, limit)})"
        return super().format_leaf(value, limit)

    def format_opaque(self, value: Any) -> str:
        cls = value.__class__
        if hasattr(cls, "mesh_contents"):
            contents = value.mesh_contents().items()
            fields = (f"{name}: {self.format(part)}" for name, part in contents)
            return f"#{cls.__name__} {{ {', '.join(fields)} }}"
        if cls.__module__.startswith("meshrt.") or callable(value):
            text = display(value)
            if cls is Range or text.startswith(("#", "<")):
                return text
        else:
            text = self.format_python(value)
        # Without the class and the quotes, a Decimal or a regex could look like other values.
        return f"#{cls.__name__}({format_scalar(text)})"

    def format_python(self, value: Any) -> str:
        """Return the text of a Python object, which may omit parts of it."""
        return object_text(value, repr)


format_exactly: Final = ExactPrinter().format
"""Format values with `Printer.format`, on one line and without hiding any part."""
