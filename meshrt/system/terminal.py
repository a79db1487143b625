"""Text for terminals and logs: escaping of untrusted strings, and ANSI control sequences.

Untrusted text must not start a line of its own, control the terminal (CWE-117, CWE-150) or reorder
the text around it (CVE-2021-42574). Every program loads this module, so it does not import `re`.
"""

lazy import unicodedata

from meshrt.system.redaction import MAX_LINE, redact
from meshrt.values.to_string import CONTROLS

CLEAR_SCREEN = "\x1b[H\x1b[2J"
ERASE_TO_END_OF_LINE = "\x1b[K"

_ESCAPES = {char: f"\\u{ord(char):04x}" for char in CONTROLS}
_ESCAPES |= {"\n": "\\n", "\r": "\\r", "\t": "\\t"}


def is_control(char: str) -> bool:
    """Return whether `char` is a control character in the sense of `escape_controls`."""
    return char in _ESCAPES


def escape_controls(text: str, *, keep: str = "") -> str:
    r"""Return `text` with a visible escape, such as `\n` or `\u001b`, for each control character.

    This covers C0, DEL, C1, U+2028, U+2029, the bidirectional controls and lone surrogates, which
    represent the undecodable bytes of a file name. The characters in `keep` are not escaped.

    The escapes are those of JSON, and backslashes are unchanged. A single line of JSON therefore
    retains its value, and escaping is idempotent.
    """
    if text.isprintable():
        return text
    # On long text, these searches are several times faster than `str.translate`.
    for char, escape in _ESCAPES.items():
        if char in text and char not in keep:
            text = text.replace(char, escape)
    return text.encode("utf-8", "backslashreplace").decode()


def escape_lines(text: str) -> str:
    """Escape the control characters in multi-line text, except for newlines and tabs."""
    return escape_controls(text, keep="\n\t")


def safe_line(text: str, limit: int = MAX_LINE) -> str:
    """Return `redact(text, limit)` as one line without control characters."""
    return escape_controls(redact(text, limit))


def cell_width(char: str) -> int:
    """Return the number of terminal cells that a printable character occupies: 0, 1 or 2."""
    if " " <= char <= "~":
        return 1
    if unicodedata.combining(char) or unicodedata.category(char) in ("Mn", "Me", "Cf"):
        return 0
    return 2 if unicodedata.east_asian_width(char) in ("W", "F") else 1


def apply_style(text: str, style: str) -> str:
    """Return `text` in a style, given as SGR parameters (ECMA-48): `"1;31"` is bold red.

    An empty style leaves the text unchanged.
    """
    return f"\x1b[{style}m{text}\x1b[0m" if style else text
