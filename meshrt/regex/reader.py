"""The regex scanner: positions, flags, escape sequences and syntax errors."""

lazy from typing import NoReturn

from meshrt.regex import classes
from meshrt.regex.classes import CharSet, property_set

__mesh_preemptible__ = True

_INCOMPLETE = "incomplete escape sequence, reached end of pattern prematurely"
_HEX = "0123456789abcdefABCDEF"
_CONTROLS = {"a": "\a", "f": "\f", "t": "\t", "n": "\n", "r": "\r", "v": "\v"}
_HEX_DIGITS = {"x": 2, "u": 4, "U": 8}

_MAX_CLASS_SIZE = 1 << 20
"""The total length of a regular expression's character classes, written out as ranges. `[\\W]`
alone takes about 14,000 characters.

Limit (library, characters): The pattern is invalid.

The length is that in RE2's syntax.
"""


class RegexSyntaxError(ValueError):
    """A syntax error in a pattern, with its `message` and its span from `start` to `stop`."""

    def __init__(self, pattern: str, message: str, start: int, stop: int) -> None:
        self.message = message
        self.start = start
        self.stop = max(stop, start + 1)
        super().__init__(_format_error(pattern, message, start, self.stop))


def _format_error(pattern: str, message: str, start: int, stop: int) -> str:
    """Format an error with the offending line and carets under the span."""
    begin = pattern.rfind("\n", 0, start) + 1
    end = pattern.find("\n", begin)
    line = pattern[begin:] if end < 0 else pattern[begin:end]
    carets = "^" * max(1, min(stop - begin, len(line) + 1) - (start - begin))
    return f"regex parse error:\n    {line}\n    {' ' * (start - begin)}{carets}\nerror: {message}"


class Flags:
    """The flags in effect at a position in a pattern."""

    __slots__ = ("dot_all", "fold", "lines", "swap", "unicode", "verbose")

    def __init__(self) -> None:
        self.fold = self.lines = self.dot_all = self.swap = self.verbose = False
        self.unicode = True

    @property
    def unicode_fold(self) -> bool:
        """Whether the engine ignores case. RE2 always does so by the rules of Unicode."""
        return self.fold and self.unicode

    def copy(self) -> Flags:
        other = Flags()
        for name in self.__slots__:
            setattr(other, name, getattr(self, name))
        return other


class PatternReader:
    """A cursor in a pattern, with the flags in effect there."""

    def __init__(self, pattern: str) -> None:
        self.text = pattern
        self.at = 0
        self.flags = Flags()
        self._class_size = 0

    def fail(self, message: str, start: int, stop: int) -> NoReturn:
        raise RegexSyntaxError(self.text, message, start, stop)

    def peek(self) -> str:
        """Return the next character, or "" at the end."""
        return self.text[self.at : self.at + 1]

    def accept(self, text: str) -> bool:
        if not self.text.startswith(text, self.at):
            return False
        self.at += len(text)
        return True

    def class_item(self, chars: CharSet) -> CharSet:
        """Return a set that was just read, with both ASCII cases if `(?i-u)` is in effect."""
        self._class_size += len(chars.unicode)
        if self._class_size > _MAX_CLASS_SIZE:
            self.fail("the character classes are too large", self.at - 1, self.at)
        is_ascii_fold = self.flags.fold and not self.flags.unicode
        return classes.with_ascii_cases(chars) if is_ascii_fold else chars

    def skip_whitespace(self) -> None:
        """Skip whitespace and comments if the flag `x` is set."""
        if not self.flags.verbose:
            return
        while self.peek():
            if self.peek().isspace():
                self.at += 1
            elif self.peek() == "#":
                end = self.text.find("\n", self.at)
                self.at = len(self.text) if end < 0 else end + 1
            else:
                return

    # Escape sequences. The backslash at `start` has already been consumed.

    def read_set_escape(self, start: int) -> tuple[CharSet, bool] | None:
        """Parse a class escape such as `\\d` or `\\P{L}`.

        Returns the set and whether it is negated, or None for any other escape.
        """
        letter = self.peek()
        if letter and letter in "dDsSwW":
            self.at += 1
            char_set = {"d": classes.DIGIT, "s": classes.SPACE, "w": classes.WORD}[letter.lower()]
            return (char_set if self.flags.unicode else CharSet(char_set.ascii)), letter.isupper()
        if letter and letter in "pP":
            self.at += 1
            return self._property(start, letter == "P")
        return None

    def _property(self, start: int, negated: bool) -> tuple[CharSet, bool]:
        name = self.peek()
        if not name:
            self.fail(_INCOMPLETE, start, self.at)
        self.at += 1
        if name == "{":
            end = self.text.find("}", self.at)
            if end < 0:
                self.fail("unclosed Unicode property", start, len(self.text))
            name = self.text[self.at : end]
            self.at = end + 1
        if name.startswith("^"):
            name, negated = name[1:], not negated
        kind, different, value = name.partition("!=")
        if different:
            name, negated = f"{kind}={value}", not negated
        char_set = property_set(name.replace(":", "="))
        if char_set is None:
            self.fail("Unicode property not found", start, self.at)
        return self.class_item(char_set), negated

    def read_character_escape(self, start: int) -> str:
        """Parse an escape that represents a single character."""
        letter = self.peek()
        if not letter:
            self.fail(_INCOMPLETE, start, self.at)
        self.at += 1
        if letter in "0123456789":
            self.fail("backreferences are not supported", start, self.at)
        if letter in _CONTROLS:
            return _CONTROLS[letter]
        if letter in _HEX_DIGITS:
            return self._hex(start, _HEX_DIGITS[letter])
        if letter.isascii() and not letter.isalnum() and letter not in "<>":
            return letter
        self.fail("unrecognized escape sequence", start, self.at)

    def _hex(self, start: int, count: int) -> str:
        if self.accept("{"):
            end = self.text.find("}", self.at)
            if end < 0:
                self.fail(_INCOMPLETE, start, self.at)
            digits = self.text[self.at : end]
            self.at = end + 1
        else:
            digits = self.text[self.at : self.at + count]
            self.at += len(digits)
            if len(digits) < count:
                self.fail(_INCOMPLETE, start, self.at)
        if not digits or len(digits) > 8 or any(digit not in _HEX for digit in digits):
            self.fail("invalid hexadecimal digit", start, self.at)
        code = int(digits, 16)
        if code > 0x10FFFF or 0xD800 <= code < 0xE000:
            self.fail("hexadecimal literal is not a Unicode scalar value", start, self.at)
        return chr(code)
