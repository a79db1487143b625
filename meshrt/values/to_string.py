"""Conversion of values to strings: `display` for interpolation, and `inspect` for Debug.

The method `mesh_tokens(value)` expands a composite value into a flat list of values to display in
order. Punctuation is represented by strings, which display as themselves. The parts of the value
are at the odd positions, where `inspect` quotes a String. The traversal uses an explicit stack, so
it handles any depth.

A class's `mesh_display(value)` takes precedence. It comes from a user's `impl Display`, or from a
class outside this package, such as a pid.
"""

from types import NoneType
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values.atom import Atom
from meshrt.values.python_objects import object_text

__mesh_preemptible__ = True


WHITE_SPACE = (
    "\t\n\v\f\r \x85\xa0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008"
    "\u2009\u200a\u2028\u2029\u202f\u205f\u3000"
)
"""The characters that have the Unicode property White_Space."""

CONTROLS = "".join(
    chr(code)
    for codes in (
        range(0x20),  # C0
        range(0x7F, 0xA0),  # DEL and C1
        (0x2028, 0x2029),  # Line and paragraph separators
        (0x061C, 0x200E, 0x200F, *range(0x202A, 0x202F), *range(0x2066, 0x206A)),  # Bidi_Control
    )
    for code in codes
)
"""The characters that can start a line, control a terminal or reorder the text around them."""


def float_text(number: float) -> str:
    """Return the shortest digits that parse back to `number`, always with a point.

    Magnitudes from 1e16 and below 1e-4 have an exponent, as in `1.0e20` and `1.5e-7`. The special
    values are `NaN`, `inf` and `-inf`.
    """
    text = repr(number)
    if "e" not in text:
        return "NaN" if text == "nan" else text
    mantissa, _, exponent = text.partition("e")
    return f"{mantissa}{'' if '.' in mantissa else '.0'}e{int(exponent)}"


def positional_text(number: float) -> str:
    """Return the digits of `float_text` without an exponent or a trailing `.0`.

    SQL parameters and ids use this form. It must not change, because it is stored.
    """
    text = repr(number)
    if text[-2:] == ".0":
        return text[:-2]
    if "e" not in text:
        return "NaN" if text == "nan" else text
    mantissa, _, exponent = text.partition("e")
    sign = "-" if mantissa.startswith("-") else ""
    integer_part, _, fraction = mantissa.lstrip("-").partition(".")
    digits = integer_part + fraction
    point = len(integer_part) + int(exponent)
    if point <= 0:
        return f"{sign}0.{'0' * -point}{digits}"
    return sign + digits.ljust(point, "0")


_LEAF_TEXT: dict[type, Callable[[Any], str]] = {
    int: int.__repr__,
    float: float_text,
    bool: lambda value: "true" if value else "false",
    NoneType: lambda _: "()",
    Atom: lambda atom: atom.name,
    bytes: lambda data: f"Bytes({len(data)})",
}

_STORED_LEAF_TEXT = _LEAF_TEXT | {float: positional_text}


def display(value: Any) -> str:
    """Convert a value to a string, as string interpolation does."""
    cls = value.__class__
    if cls is str:
        text: str = value
        return text
    leaf = _LEAF_TEXT.get(cls)
    if leaf is not None:
        return leaf(value)
    return write([value])


def stored_text(value: Any) -> str:
    """Like `display`, for an id or a column, where a Float has its `positional_text`."""
    # An `SqlString` must keep its class.
    return value if isinstance(value, str) else write([value], leaves=_STORED_LEAF_TEXT)


NEEDS_TYPES: set[type] = set()
"""The classes with an impl that can return a wrong result if it gets no dictionaries."""


def error_text(value: Any) -> str:
    """Like `display`, for the message of a panic, whose value may lack its dictionary.

    A value whose impl needs one is shown with its fields, so that the original error is not lost.
    """
    return write([value], is_error=True)


def untyped_text(impl: Callable[[Any], str], value: Any) -> str | None:
    """Return the result of an impl that gets no dictionaries, or None if it cannot have one.

    The impl of a generic type may need its type arguments, or may not fit them.
    """
    if getattr(value, "mesh_parameters", 0) == 0:
        return impl(value)
    try:
        return None if NEEDS_TYPES and _needs_types(value) else impl(value)
    except Exception:
        return None


def _needs_types(value: Any) -> bool:
    """Return whether a value or one of its parts has a class in `NEEDS_TYPES`."""
    stack = [value]
    while stack:
        part = stack.pop()
        if part.__class__ in NEEDS_TYPES:
            return True
        if part.__class__ is tuple:
            stack += part
        elif hasattr(part, "mesh_tokens"):
            stack += getattr(part.__class__, "mesh_parts", part.__class__.mesh_tokens)(part)
    return False


def inspect(value: Any, *, quotes: bool = True) -> str:
    """Return the Debug representation, which quotes Strings and names a struct's fields.

    An atom is quoted only if it is the whole value. Without `quotes`, the parts of a composite
    value are not quoted.
    """
    cls = value.__class__
    if cls is str or cls is Atom:
        return _quoted(display(value))
    layout = getattr(cls, "mesh_debug_layout", None)
    if layout is None:
        return write([value], is_debug=True, quotes=quotes)
    if cls.mesh_inspect is not None:
        text: str = cls.mesh_inspect(value)
        return text
    tokens = value.mesh_lay_out(layout)
    return write(_with_quotes(tokens) if quotes else tokens, is_debug=True, quotes=quotes)


def _quoted(text: str) -> str:
    text = text.replace("\\", "\\\\").replace('"', '\\"')
    if not text.isprintable():
        for char, escape in (("\n", "\\n"), ("\t", "\\t"), ("\r", "\\r"), ("\0", "\\0")):
            text = text.replace(char, escape)
    return f'"{text}"'


def _with_quotes(tokens: list[Any]) -> list[Any]:
    tokens[1::2] = [_quoted(part) if part.__class__ is str else part for part in tokens[1::2]]
    return tokens


def write(
    tokens: list[Any],
    *,
    is_debug: bool = False,
    is_error: bool = False,
    quotes: bool = False,
    leaves: dict[type, Callable[[Any], str]] = _LEAF_TEXT,
) -> str:
    """Join the text of `tokens`. With `is_debug`, an `impl Debug` takes precedence over Display.

    With `quotes`, the Strings inside composite values are quoted. `leaves` formats the scalars.
    """
    out: list[str] = []
    stack = tokens[::-1]
    while stack:
        value = stack.pop()
        cls = value.__class__
        if cls is str:
            out.append(value)
            continue
        leaf = leaves.get(cls)
        if leaf is not None:
            out.append(leaf(value))
            continue
        impl = getattr(cls, "mesh_inspect", None) if is_debug else None
        impl = impl or getattr(cls, "mesh_display", None)
        if impl is not None:
            text = untyped_text(impl, value) if is_error else impl(value)
            stack += value.mesh_lay_out(cls.mesh_debug_layout)[::-1] if text is None else (text,)
            continue
        if not is_debug and "Display" not in getattr(cls, "mesh_derives", ("Display",)):
            out.append(write([value], is_debug=True, is_error=is_error, leaves=leaves))
            continue
        tokens_of = getattr(cls, "mesh_tokens", None)
        if tokens_of is not None:
            tokens = (getattr(cls, "mesh_quotable", tokens_of) if quotes else tokens_of)(value)
        elif cls is tuple:
            tokens = separated_tokens("(", value, ")")
        else:
            tokens = [_opaque_text(value)]
        stack.extend(reversed(_with_quotes(tokens) if quotes else tokens))
    return "".join(out)


def _opaque_text(value: Any) -> str:
    is_ours = value.__class__.__module__.startswith("meshrt.")
    name = getattr(value, "__name__", "<lambda>" if is_ours else None) if callable(value) else None
    if name is not None:
        return f"#Function<{'closure' if name == '<lambda>' else name}>"
    # A Python object uses its own `str`.
    return f"#{value.__class__.__name__}" if is_ours else object_text(value)


def separated_tokens(opening: str, values: Any, closing: str) -> list[Any]:
    """Return the tokens for comma-separated `values` between `opening` and `closing`."""
    if not values:
        return [opening + closing]
    tokens: list[Any] = [", "] * (2 * len(values) + 1)
    tokens[1::2] = values
    tokens[0], tokens[-1] = opening, closing
    return tokens
