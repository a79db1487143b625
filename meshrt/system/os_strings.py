"""Lossless conversion of file names, program arguments and environment variables to Strings.

The operating system allows any bytes in these. Each byte that is not valid UTF-8 becomes the
private-use character U+10FE00 + byte, and becomes that byte again on the way back. Python uses lone
surrogates for this (PEP 383), but those are not valid in UTF-8, JSON, SQL or messages between
nodes.
"""

import sys
from os import fsdecode, fsencode

_BYTES = range(0x80, 0x100)
_ESCAPE = 0x10FE00
_SURROGATE = 0xDC00

_UNESCAPED = {_ESCAPE + byte: _SURROGATE + byte for byte in _BYTES}
_ESCAPED = {surrogate: chr(escape) for escape, surrogate in _UNESCAPED.items()}
# An escape character in a real name is escaped byte by byte, so different names never collide.
_ESCAPED |= {
    escape: "".join([chr(_ESCAPE + byte) for byte in chr(escape).encode()]) for escape in _UNESCAPED
}


def from_os(name: str) -> str:
    """Return the String for a name as Python's `os` module returns it."""
    if name.isascii():
        return name
    return fsencode(name).decode("utf-8", "surrogateescape").translate(_ESCAPED)


def to_os(text: str) -> str:
    """Return the name for Python's `os` module that the String `text` represents.

    Raises ValueError if Python code has put a surrogate into `text` that represents no byte."""
    if text.isascii():
        return text
    return fsdecode(text.translate(_UNESCAPED).encode("utf-8", "surrogateescape"))


def with_slashes(path: str) -> str:
    """Return a path with `/` as its only separator. Only Windows has another one."""
    return path.replace("\\", "/") if sys.platform == "win32" else path
