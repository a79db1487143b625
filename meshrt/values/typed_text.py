"""Formatting of containers whose parts have dictionaries.

`meshrt.values.to_string` selects an impl by the class of a value. That is not enough for an impl
that needs its type arguments, so the compiler describes the types of the parts with a `Structure`.
The output is otherwise the same. The traversal uses an explicit stack, so it handles any depth.
"""

from __future__ import annotations

from itertools import cycle

from meshrt.values.collections.list import List
from meshrt.values.dictionaries import Dictionary
from meshrt.values.to_string import separated_tokens, write

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Parts = dict[str, tuple[Dictionary | None, ...]]

__mesh_preemptible__ = True


class Structure(Dictionary):
    """The dictionary that formats a collection, a tuple, or a type with a derived implementation.

    Args:
        name, arguments, has_default: See `Dictionary`.
        parts: A function that returns the dictionaries of the parts, by the name of the variant, or
            "" for a type without variants. Those of a collection repeat, and None selects by class.
            It is a function because the dictionaries of recursive types refer to each other.
        is_debug: Whether an `impl Debug` of a part takes precedence over its `Display`.
    """

    __slots__ = ("_parts", "is_debug")

    def __init__(
        self,
        name: str,
        parts: Callable[[], Parts],
        *arguments: Any,
        is_debug: bool,
        has_default: bool = True,
    ) -> None:
        methods = {"to_string": self._format, "inspect": self._inspect}
        super().__init__(name, methods, *arguments, has_default=has_default)
        self._parts = parts
        self.is_debug = is_debug

    def _inspect(self, value: Any) -> str:
        layout = getattr(value, "mesh_debug_layout", None)
        return self._format(value, None if layout is None else value.mesh_lay_out(layout))

    def _format(self, value: Any, tokens: list[Any] | None = None) -> str:
        out: list[str] = []
        stack = self._expand(value, tokens)
        while stack:
            value, dictionary, is_debug = stack.pop()
            if dictionary is None:
                out.append(write([value], is_debug=is_debug))
            elif isinstance(dictionary, Structure):
                stack += dictionary._expand(value, None)
            else:
                out.append(dictionary["to_string"](value))
        return "".join(out)

    def _expand(self, value: Any, tokens: list[Any] | None) -> list[tuple[Any, Any, bool]]:
        """Return the tokens of `value` in reverse, each with its dictionary and `is_debug`."""
        if tokens is None:
            cls = value.__class__
            # An impl can be in a module that the code with this dictionary does not import.
            has_debug = self.is_debug and getattr(cls, "mesh_inspect", None)
            if has_debug or getattr(cls, "mesh_display", None):
                return [(value, None, self.is_debug)]
            tokens = _tokens(value)
        variants = self._parts()
        parts = cycle(variants.get("") or variants.get(value.mesh_name, ()))
        # Punctuation and parts alternate, but an empty collection has both brackets.
        entries = [
            (token, next(parts) if at % 2 and at < len(tokens) - 1 else None, self.is_debug)
            for at, token in enumerate(tokens)
        ]
        return entries[::-1]


def _tokens(value: Any) -> list[Any]:
    if value.__class__ is tuple:
        return separated_tokens("(", value, ")")
    if isinstance(value, List):
        # The list's own method joins Ints and Strings into one token.
        return separated_tokens("[", value.to_python(), "]")
    tokens: list[Any] = value.mesh_tokens()
    return tokens
