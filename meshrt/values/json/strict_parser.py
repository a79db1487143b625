"""A strict JSON parser (RFC 8259) in Python that reports exact errors.

`meshrt.values.json.parse` falls back to this parser when the C scanner rejects the input or might
accept invalid JSON. Messages and positions match Rust's serde_json, in which the column is the
number of bytes consumed on the line.
"""

lazy from typing import Any, NoReturn

from meshrt.values.json.numerals import integer_or_numeral

__mesh_preemptible__ = True

MAX_DEPTH = 127
"""The nesting of arrays and objects in a JSON document.

Limit (library, levels): The document is invalid, so `Json.parse` and `Json.decode` return an `Err`.
"""

_WHITESPACE = " \t\n\r"
_DIGITS = "0123456789"
_ESCAPES = {
    '"': '"',
    "\\": "\\",
    "/": "/",
    "b": "\b",
    "f": "\f",
    "n": "\n",
    "r": "\r",
    "t": "\t",
}
_NAMES = {"t": ("true", True), "f": ("false", False), "n": ("null", None)}


class JsonSyntaxError(ValueError):
    """Invalid JSON. The message describes the error and its position."""


class Reader:
    """A recursive-descent parser for one document.

    `Reader(text).document()` returns the document or raises JsonSyntaxError.
    """

    def __init__(self, text: str) -> None:
        self._text = text
        self._at = 0

    def document(self) -> Any:
        value = self._value(0)
        self._skip()
        if self._at < len(self._text):
            self._fail("trailing characters", self._at + 1)
        return value

    # -- positions

    def _fail(self, message: str, read: int) -> NoReturn:
        """Raise JsonSyntaxError at the position after the first `read` characters."""
        before = self._text[:read]
        line = before.count("\n") + 1
        column = len(before[before.rfind("\n") + 1 :].encode("utf-8", "surrogatepass"))
        raise JsonSyntaxError(f"{message} at line {line} column {column}")

    def _fail_at_eof(self, construct: str) -> NoReturn:
        self._fail(f"EOF while parsing {construct}", len(self._text))

    def _skip(self) -> str:
        """Skip whitespace and return the next character, or `""` at the end of the input."""
        text = self._text
        at = self._at
        while at < len(text) and text[at] in _WHITESPACE:
            at += 1
        self._at = at
        return text[at : at + 1]

    # -- values

    def _value(self, depth: int) -> Any:
        first = self._skip()
        if first == '"':
            self._at += 1
            return self._string()
        if first == "{" or first == "[":
            if depth == MAX_DEPTH:
                self._fail("recursion limit exceeded", self._at + 1)
            self._at += 1
            return self._object(depth + 1) if first == "{" else self._array(depth + 1)
        if first in _NAMES:
            return self._name(*_NAMES[first])
        if first == "-" or (first and first in _DIGITS):
            return self._number()
        if not first:
            self._fail_at_eof("a value")
        self._fail("expected value", self._at + 1)

    def _name(self, name: str, value: Any) -> Any:
        for position, expected in enumerate(name):
            character = self._text[self._at + position : self._at + position + 1]
            if not character:
                self._fail_at_eof("a value")
            if character != expected:
                self._fail("expected ident", self._at + position + 1)
        self._at += len(name)
        return value

    def _array(self, depth: int) -> list[Any]:
        items: list[Any] = []
        following = self._skip()
        while following != "]":
            if items:
                if not following:
                    self._fail_at_eof("a list")
                if following != ",":
                    self._fail("expected `,` or `]`", self._at + 1)
                self._at += 1
                following = self._skip()
                if following == "]":
                    self._fail("trailing comma", self._at + 1)
            if not following:
                self._fail_at_eof("a value" if items else "a list")
            if run := self._run("[]", depth):
                items += run
            else:
                items.append(self._value(depth))
            following = self._skip()
        self._at += 1
        return items

    def _object(self, depth: int) -> dict[str, Any]:
        members: dict[str, Any] = {}
        following = self._skip()
        while following != "}":
            if members:
                if not following:
                    self._fail_at_eof("an object")
                if following != ",":
                    self._fail("expected `,` or `}`", self._at + 1)
                self._at += 1
                following = self._skip()
                if following == "}":
                    self._fail("trailing comma", self._at + 1)
            if not following:
                self._fail_at_eof("an object")
            if following != '"':
                self._fail("key must be a string", self._at + 1)
            if run := self._run("{}", depth):
                members.update(run)
            else:
                key = self._key()
                members[key] = self._value(depth)
            following = self._skip()
        self._at += 1
        return members

    def _key(self) -> str:
        """Read the key of a member and the colon after it."""
        self._at += 1
        key = self._string()
        following = self._skip()
        if not following:
            self._fail_at_eof("an object")
        if following != ":":
            self._fail("expected `:`", self._at + 1)
        self._at += 1
        return key

    def _run(self, brackets: str, depth: int) -> Any:
        """Read several elements or members at once, if a subclass has a faster way.

        `brackets` is `[]` or `{}`, and `depth` is the nesting depth of that container. Return a
        list or a dict, or None if nothing was read.
        """
        return None

    # -- numbers

    def _number(self) -> Any:
        text = self._text
        start = self._at
        is_integer = True
        if text[self._at] == "-":
            self._at += 1
        if text.startswith("0", self._at):
            self._at += 1
            if text[self._at : self._at + 1] in tuple(_DIGITS):
                self._fail("invalid number", self._at + 1)
        else:
            self._some_digits()
        if text.startswith(".", self._at):
            is_integer = False
            self._at += 1
            self._some_digits()
        if text[self._at : self._at + 1] in ("e", "E"):
            is_integer = False
            self._at += 1
            if text[self._at : self._at + 1] in ("+", "-"):
                self._at += 1
            self._some_digits()
        number = text[start : self._at]
        return integer_or_numeral(number) if is_integer else number.encode()

    def _some_digits(self) -> None:
        text = self._text
        start = at = self._at
        while at < len(text) and text[at] in _DIGITS:
            at += 1
        self._at = at
        if at == start:
            if at == len(text):
                self._fail_at_eof("a value")
            self._fail("invalid number", at + 1)

    # -- strings

    def _string(self) -> str:
        """Parse the rest of a string after its opening quote."""
        text = self._text
        parts: list[str] = []
        start = at = self._at
        while True:
            if at == len(text):
                self._fail_at_eof("a string")
            character = text[at]
            if character == '"':
                parts.append(text[start:at])
                self._at = at + 1
                return "".join(parts)
            if character == "\\":
                parts.append(text[start:at])
                self._at = at + 1
                parts.append(self._escape())
                start = at = self._at
            elif character < " ":
                control = r"control character (\u0000-\u001F) found while parsing a string"
                self._fail(control, at + 1)
            else:
                at += 1

    def _escape(self) -> str:
        """Parse an escape sequence after its backslash, and return the character."""
        text = self._text
        if self._at == len(text):
            self._fail_at_eof("a string")
        letter = text[self._at]
        self._at += 1
        if letter != "u":
            plain = _ESCAPES.get(letter)
            if plain is None:
                self._fail("invalid escape", self._at)
            return plain
        unit = self._hex()
        if 0xDC00 <= unit < 0xE000:
            self._fail("lone leading surrogate in hex escape", self._at)
        if not 0xD800 <= unit < 0xDC00:
            return chr(unit)
        for expected in "\\u":
            if self._at == len(text):
                self._fail_at_eof("a string")
            if text[self._at] != expected:
                self._fail("unexpected end of hex escape", self._at + 1)
            self._at += 1
        low = self._hex()
        if not 0xDC00 <= low < 0xE000:
            self._fail("lone leading surrogate in hex escape", self._at)
        return chr(0x10000 + ((unit - 0xD800) << 10) + (low - 0xDC00))

    def _hex(self) -> int:
        text = self._text
        if len(text) - self._at < 4:
            self._fail_at_eof("a string")
        digits = text[self._at : self._at + 4]
        self._at += 4
        if not all(digit in "0123456789abcdefABCDEF" for digit in digits):
            self._fail("invalid escape", self._at)
        return int(digits, 16)
