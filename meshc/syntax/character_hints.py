"""Hints for characters that have a meaning in other languages, but start no token in Mesh."""

import re

_CLOSURE = "a closure is written `fn x -> … end`"
# Each pattern is matched at the character, and the first match provides the hint.
_HINTS = {
    r"['`]": 'strings are written with double quotes: "text"',
    r"\$": '`$` is only valid inside strings: "${value}"',
    r"~": "a regex is written ~r/pattern/",
    r"\\\\": "default arguments are not supported; add an overload, as in `fn f(a) = f(a, 2)`",
    r"\\[ \t]*(?:[\r\n#]|\Z)": (
        "to continue a line, end it with an operator; no backslash is needed"
    ),
    r"\\[\w ]+->": _CLOSURE,
    r"\^(\w+)": r"there is no pin operator; compare in a guard: `actual when actual == \1 -> …`",
    r"&([\w.]+)/\d": r"there is no capture operator; pass the function by name: `\1`",
    r"& ?(?:[&\d(\[{%\"]|[\w.]+\([^\r\n]*&\d)": f"there is no capture operator; {_CLOSURE}",
    r"&": "there are no references or captures; remove the `&`",
}
_OPERATOR_HINTS = {
    "&": "write `and` for Bools, or `Int.bit_and(a, b)` for bits",
    "^": "there is no `^` operator; write `Int.pow(a, b)`, `Math.pow(a, b)` or `Int.bit_xor(a, b)`",
}


def character_hint(text: str, at: int, *, follows_operand: bool) -> str | None:
    """Return a hint for the invalid character at offset `at`, or None.

    `follows_operand` is true if a binary operator could be at this position.
    """
    if follows_operand and text[at] in _OPERATOR_HINTS:
        return _OPERATOR_HINTS[text[at]]
    for pattern, hint in _HINTS.items():
        if found := re.compile(pattern).match(text, at):
            return found.expand(hint)
    return None
