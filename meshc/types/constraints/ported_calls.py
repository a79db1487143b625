"""Help for calls of library functions whose result has another type in the original Mesh."""

from collections.abc import Collection

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.origins import Origins

_RETURNS_BYTES = "`{}` returns Bytes, not a Result as in the original Mesh"
_RETURNS_TEXT = (
    "`{}` returns hexadecimal text, not Bytes as in the original Mesh: use the text, or decode it "
    "with `Bytes.from_hex`"
)

# The result type in the original Mesh, and the help.
_DIFFERENCES = {
    "Bytes.slice": (
        "Result",
        f"{_RETURNS_BYTES}. Its last argument is an end, not a length: write "
        "`Bytes.slice(data, start, start + length)`. It clamps both indexes",
    ),
    "Bytes.concat": ("Result", f"{_RETURNS_BYTES}: use the value directly"),
    "Bytes.from_list": ("Result", f"{_RETURNS_BYTES}. It panics for a number outside 0 to 255"),
    "Crypto.sha256": ("Bytes", _RETURNS_TEXT),
    "Crypto.sha512": ("Bytes", _RETURNS_TEXT),
}


def ported_call_help(origins: Origins, span: Span, used_as: Collection[str]) -> list[str]:
    """Return help if the value at `span` comes from such a call, and is used as in the original.

    `span` may also be that of a pattern. `used_as` has the names of the types that the use accepts.
    """
    value = origins.expression(span)
    if isinstance(value, tree.PConstructor):
        value = origins.subject_of(value)
    if isinstance(value, tree.Block) and value.statements:
        value = value.statements[-1]
    if isinstance(value, tree.Name):
        value = origins.value_of(value)
    function = origins.library_callee(value)
    if function not in _DIFFERENCES:
        return []
    original_type, text = _DIFFERENCES[function]
    return [text.format(function)] if original_type in used_as else []
