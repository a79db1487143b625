"""The unambiguous printer, for the REPL, crash reports, failed assertions and snapshots.

It uses Mesh source syntax where there is one. Unlike `inspect`, whose output the language defines,
it escapes all control characters, keeps the colon of an atom, and shows the content of bytes.
The traversal uses an explicit stack, so it handles any depth.

Crash reports add a limit and redaction (`meshrt.process.observe.value_preview`), and snapshots
ignore the program's impls (`meshrt.testing.exact_printer`). An opaque class defines
`mesh_contents()` if its display omits something.
"""

from itertools import chain, cycle
lazy from collections.abc import Callable, Iterable, Iterator
lazy from typing import Any, Final

from meshrt.values.atom import Atom
from meshrt.values.containers import COMPOSITE, container_of
from meshrt.values.structural import LEAVES
from meshrt.values.to_string import CONTROLS, display, untyped_text
lazy from meshrt.values.containers import Container

__mesh_preemptible__ = True

# The backslash is first, because the other escapes add backslashes.
_ESCAPES: Final = {
    "\\": "\\\\",
    '"': '\\"',
    "\n": "\\n",
    "\t": "\\t",
    "\r": "\\r",
    "${": "\\${",
    "#{": "\\#{",
}


class Printer:
    """A printer. Subclasses change the order of parts, and the text of opaque values and secrets.

    Attributes:
        impls: The class attributes that replace the structure of a struct or variant, in order of
            precedence: `mesh_inspect` for an `impl Debug`, and `mesh_display` for `Display`.
    """

    def __init__(self, *impls: str) -> None:
        self.impls = impls

    def format(self, *values: Any, limit: int | None = None) -> str:
        """Return `values`, separated by commas. Raises what their impls raise.

        Output of more than `limit` characters is cut there, and `…` is appended. The printer stops
        reading at the limit, so the cost does not depend on the size of the values.
        """
        pieces, length = [], 0
        for piece in self._pieces(values, limit):
            pieces.append(piece)
            length += len(piece)
            if limit is not None and length > limit:
                return "".join(pieces)[:limit] + "…"
        return "".join(pieces)

    def format_opaque(self, value: Any) -> str:
        """Format a value that is neither a scalar nor a container, such as a pid."""
        return display(value)

    def parts(self, value: Any, container: Container) -> Iterable[Any]:
        """Return the parts of `value` in the order in which they are printed."""
        return container.parts(value)

    def redact(self, text: str) -> str:
        """Return a string, or the text of an impl or an opaque value, without its secrets.

        The text is not cut yet, so that a secret that crosses the limit can be recognized.
        """
        return text

    def _pieces(self, values: Iterable[Any], limit: int | None) -> Iterator[str]:
        # For each open container, its remaining parts with their prefixes, and its closing text.
        stack = [(zip(_separators(1), values, strict=False), "")]
        while stack:
            for prefix, value in stack[-1][0]:
                yield prefix
                container = container_of(value.__class__)
                text = self.format_with_impl(value) if container is COMPOSITE else None
                if container is not None and text is None:
                    opening, prefixes, closing = _punctuation(value, container)
                    yield opening
                    stack.append(
                        (zip(prefixes, self.parts(value, container), strict=False), closing)
                    )
                    break
                yield self.format_leaf(value, limit) if text is None else self.redact(text)
            else:
                yield stack.pop()[1]

    def format_with_impl(self, value: Any) -> str | None:
        """Return the text from an impl of a struct or variant, or None to print its fields."""
        for name in self.impls:
            impl: Callable[[Any], str] | None = getattr(value.__class__, name)
            if impl is not None:
                return untyped_text(impl, value)
        return None

    def format_leaf(self, value: Any, limit: int | None) -> str:
        """Format a value that is not a container. Text beyond `limit` characters may be omitted."""
        cls = value.__class__
        if cls is str:
            return format_scalar(self.redact(value)[:limit])
        if cls is bytes:
            # Latin-1 maps each byte to one character. The margin is for `redact`.
            content = value[: None if limit is None else 4 * limit].decode("latin-1")
            return format_scalar(self.redact(content).encode("latin-1", "ignore"))
        return format_scalar(value) if cls in LEAVES else self.redact(self.format_opaque(value))


format_value: Final = Printer("mesh_inspect").format
"""Format values with `Printer.format`. A type's `impl Debug` replaces its structure."""


def _separators(item_size: int) -> Iterator[str]:
    return chain(("",), cycle((" => ", ", ") if item_size == 2 else (", ",)))


def _punctuation(value: Any, container: Container) -> tuple[str, Iterable[str], str]:
    """Return the opening text of a container, the prefix of each part, and the closing text."""
    if container is COMPOSITE:
        # A layout alternates between punctuation and the positions of fields.
        layout = value.mesh_debug_layout
        return "", layout[::2], layout[-1]
    opening, closing = container.brackets
    return opening, _separators(container.item_size), closing


def format_scalar(value: Any) -> str:
    """Format a String, Bytes, Float, Int, Bool, atom or `()`."""
    cls = value.__class__
    if cls is str:
        return _quote(value)
    if cls is bytes:
        return f"Bytes({value.hex()})"
    return format_atom(value.name) if cls is Atom else display(value)


def format_atom(name: str) -> str:
    """Format the atom `name`. Python code and other nodes can create names that need quotes."""
    return f":{name if name.isidentifier() else _quote(name)}"


def _quote(text: str) -> str:
    for sequence, escape in _ESCAPES.items():
        text = text.replace(sequence, escape)
    if not text.isprintable():
        for char in sorted(set(text)):
            if char in CONTROLS or "\ud800" <= char <= "\udfff":
                text = text.replace(char, f"\\u{{{ord(char):x}}}")
    return f'"{text}"'
