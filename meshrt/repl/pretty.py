"""Value printing for the REPL, in Mesh source syntax where possible.

Unlike in Debug output, nested strings are quoted, floats always have a decimal point, and atoms
have their colon.
"""

from __future__ import annotations

from typing import Any, Final

from meshrt.process.core.system_messages import content_of
from meshrt.system.terminal import is_control
from meshrt.values import Atom, List, Map, Queue, Set, Struct, Variant, inspect
from meshrt.values.preemption_marks import preemptible_in_callback

# Values that are nested more deeply fall back to `inspect`.
_DEPTH: Final = 100


@preemptible_in_callback
def shown(value: Any, depth: int = 0) -> str:
    """Format `value` for the REPL."""
    value = content_of(value)
    cls = value.__class__
    if depth >= _DEPTH:
        return inspect(value)
    if cls is str:
        return _quoted(value)
    if cls is float:
        text = inspect(value)
        return text + ".0" if text.lstrip("-").isdigit() else text
    if cls is Atom:
        return f":{value.name}"
    if cls is tuple:
        return f"({_listed(value, depth)})"
    if cls is List:
        return f"[{_listed(value, depth)}]"
    if cls is Queue:
        return f"Queue[{_listed(value, depth)}]"
    if cls is Set:
        return f"#{{{_listed(value, depth)}}}"
    if cls is Map:
        pairs = (f"{shown(k, depth + 1)} => {shown(v, depth + 1)}" for k, v in value.pairs())
        return f"%{{{', '.join(pairs)}}}"
    if isinstance(value, Struct | Variant) and cls.mesh_inspect is None:
        return "".join(
            part if at % 2 == 0 else shown(part, depth + 1)
            for at, part in enumerate(value.mesh_lay_out(cls.mesh_debug_layout))
        )
    return inspect(value)


@preemptible_in_callback
def _listed(values: Any, depth: int) -> str:
    return ", ".join([shown(value, depth + 1) for value in values])


def _quoted(text: str) -> str:
    for plain, written in (
        ("\\", "\\\\"),
        ('"', '\\"'),
        ("\n", "\\n"),
        ("\t", "\\t"),
        ("\r", "\\r"),
    ):
        text = text.replace(plain, written)
    text = text.replace("${", "\\${")
    if not text.isprintable():
        for char in filter(is_control, sorted(set(text))):
            text = text.replace(char, f"\\u{{{ord(char):x}}}")
    return f'"{text}"'
