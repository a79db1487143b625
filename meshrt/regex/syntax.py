"""The regex parser.

Error messages match those of Rust's `regex-syntax` crate where it has an equivalent.
"""

from meshrt.regex import classes
from meshrt.regex.class_parser import read_class
from meshrt.regex.classes import CharSet, single
from meshrt.regex.nodes import Alternate, Assertion, Chars, Concat, Group, Node, Pattern, Repeat
from meshrt.regex.reader import Flags, PatternReader, RegexSyntaxError

__all__ = ["RegexSyntaxError", "parse"]

__mesh_preemptible__ = True

_MAX_DEPTH = 120
"""The nesting of groups in a regular expression.

Limit (library, levels): The pattern is invalid.
"""

_MAX_LENGTH = 100_000
"""The length of a regular expression.

Limit (library, characters): The pattern is invalid: `Regex.compile` returns an `Err`, and a literal
is a compile error.
"""

_MAX_STACKED_REPETITIONS = 8
"""The repetition operators in a row in a regular expression, as in `a{2}{3}`.

Limit (library, operators): The pattern is invalid.
"""

_LARGEST_COUNT = 0xFFFF_FFFF
_FLAGS = {"i": "fold", "m": "lines", "s": "dot_all", "U": "swap", "u": "unicode", "x": "verbose"}
_NAME_START = frozenset("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_")
_NAME = _NAME_START | frozenset("0123456789.[]")


def parse(pattern: str, flags: str = "") -> Pattern:
    """Parse a pattern with the initial `flags`, a subset of `ims`. Raises `RegexSyntaxError`."""
    return _Parser(pattern, flags).parse()


class _Parser:
    """A recursive descent parser for one pattern."""

    def __init__(self, pattern: str, flags: str) -> None:
        self._reader = PatternReader(pattern)
        for letter in flags:
            setattr(self._reader.flags, _FLAGS[letter], True)
        self._groups = 0
        self._names: dict[str, int] = {}
        self._boundary = False
        self._depth = 0

    def parse(self) -> Pattern:
        reader = self._reader
        if len(reader.text) > _MAX_LENGTH:
            reader.text = reader.text[:60]
            reader.fail(f"the pattern is longer than {_MAX_LENGTH} characters", 0, 60)
        root = self._alternatives()
        if reader.at < len(reader.text):
            reader.fail("unopened group", reader.at, reader.at + 1)
        return Pattern(root, self._groups, self._names, self._boundary)

    # Alternation, concatenation and repetition.

    def _alternatives(self) -> Node:
        choices = [self._sequence()]
        while self._reader.accept("|"):
            choices.append(self._sequence())
        return choices[0] if len(choices) == 1 else Alternate(choices)

    def _sequence(self) -> Node:
        reader = self._reader
        parts: list[Node] = []
        while True:
            reader.skip_whitespace()
            following = reader.peek()
            if not following or following in "|)":
                return parts[0] if len(parts) == 1 else Concat(parts)
            start = reader.at
            if following in "*+?" or (following == "{" and not parts):
                reader.fail("repetition operator missing expression", start, start + 1)
            node = self._item()
            if node is not None:
                parts.append(self._parse_repetitions(node))

    def _parse_repetitions(self, node: Node) -> Node:
        reader = self._reader
        for _ in range(_MAX_STACKED_REPETITIONS + 1):
            reader.skip_whitespace()
            start = reader.at
            if reader.accept("*"):
                min_count, max_count = 0, None
            elif reader.accept("+"):
                min_count, max_count = 1, None
            elif reader.accept("?"):
                min_count, max_count = 0, 1
            elif reader.accept("{"):
                min_count, max_count = self._counts(start)
            else:
                return node
            greedy = not reader.accept("?")
            node = Repeat(node, min_count, max_count, greedy != reader.flags.swap)
        reader.fail("too many repetition operators in a row", start, reader.at)

    def _counts(self, start: int) -> tuple[int, int | None]:
        reader = self._reader
        min_count = self._count(start)
        max_count: int | None = min_count
        if reader.accept(","):
            max_count = None if reader.peek() == "}" else self._count(start)
        if not reader.accept("}"):
            reader.fail("unclosed counted repetition", start, reader.at)
        if max_count is not None and max_count < min_count:
            reader.fail(
                "invalid repetition count range, the start must be <= the end", start, reader.at
            )
        return min_count, max_count

    def _count(self, start: int) -> int:
        reader = self._reader
        while reader.peek().isspace():
            reader.at += 1
        first = reader.at
        while reader.peek() and reader.peek() in "0123456789":
            reader.at += 1
        digits = reader.text[first : reader.at]
        while reader.peek().isspace():
            reader.at += 1
        if not digits:
            if not reader.peek():
                reader.fail("unclosed counted repetition", start, reader.at)
            reader.fail("repetition quantifier expects a valid decimal", first, first + 1)
        if len(digits) > 10 or int(digits) > _LARGEST_COUNT:
            reader.fail("decimal literal invalid", first, reader.at)
        return int(digits)

    def _item(self) -> Node | None:
        """Parse one item of a sequence. Return None if it only sets flags."""
        reader = self._reader
        start = reader.at
        character = reader.text[reader.at]
        reader.at += 1
        flags = reader.flags
        if character == "(":
            return self._group(start)
        if character == "[":
            chars, negated = read_class(reader, start)
            return Chars(chars, flags.unicode_fold, negated)
        if character == ".":
            if flags.dot_all:
                return Chars(classes.ANY, False)
            return Chars(CharSet(single("\n")), False, negated=True)
        if character == "^":
            return Assertion("line start" if flags.lines else "start")
        if character == "$":
            return Assertion("line end" if flags.lines else "end")
        if character == "\\":
            return self._escape(start)
        return self._literal(character)

    def _literal(self, character: str) -> Chars:
        flags = self._reader.flags
        if flags.fold and not flags.unicode and character.isascii() and character.isalpha():
            return Chars(CharSet(character + character.swapcase()), False)
        return Chars(CharSet(single(character)), flags.unicode_fold, text=character)

    def _escape(self, start: int) -> Node:
        reader = self._reader
        letter = reader.peek()
        if letter == "A":
            reader.at += 1
            return Assertion("start")
        if letter == "z":
            reader.at += 1
            return Assertion("end")
        if letter and letter in "bB":
            reader.at += 1
            if reader.peek() == "{":
                reader.fail("special word boundaries are not supported", start, reader.at + 1)
            if not reader.flags.unicode:
                # RE2 also finds `\B` between the bytes of one character.
                self._boundary |= letter == "B"
                return Assertion("ascii word" if letter == "b" else "not ascii word")
            self._boundary = True
            return Assertion("word" if letter == "b" else "not word")
        set_escape = reader.read_set_escape(start)
        if set_escape is not None:
            return Chars(set_escape[0], reader.flags.unicode_fold, set_escape[1])
        return self._literal(reader.read_character_escape(start))

    # Groups.

    def _group(self, start: int) -> Node | None:
        reader = self._reader
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            reader.fail(f"exceeds the maximum nesting of {_MAX_DEPTH} groups", start, start + 1)
        before = reader.flags.copy()
        number = 0
        if reader.accept("?"):
            if reader.text.startswith(("=", "!", "<=", "<!"), reader.at):
                reader.fail(
                    "look-around, including look-ahead and look-behind, is not supported",
                    start,
                    reader.at + 2,
                )
            if reader.accept(">"):
                reader.fail("atomic groups are not supported", start, reader.at)
            if reader.text.startswith(("P=", "P>", "P&"), reader.at):
                reader.fail("backreferences are not supported", start, reader.at + 2)
            if reader.accept("P<") or reader.accept("<"):
                number = self._register_group(self._name(start))
            elif self._set_flags(start):
                self._depth -= 1
                return None
        else:
            number = self._register_group("")
        body = self._alternatives()
        if not reader.accept(")"):
            reader.fail("unclosed group", start, start + 1)
        reader.flags = before
        self._depth -= 1
        return Group(body, number) if number else body

    def _register_group(self, name: str) -> int:
        self._groups += 1
        if name:
            self._names[name] = self._groups
        return self._groups

    def _name(self, start: int) -> str:
        reader = self._reader
        end = reader.text.find(">", reader.at)
        if end < 0:
            reader.fail("unclosed capture group name", start, len(reader.text))
        name = reader.text[reader.at : end]
        if not name:
            reader.fail("empty capture group name", reader.at, end + 1)
        if name[0] not in _NAME_START or not _NAME.issuperset(name):
            reader.fail("invalid capture group character", reader.at, end)
        if name in self._names:
            reader.fail("duplicate capture group name", reader.at, end)
        reader.at = end + 1
        return name

    def _set_flags(self, start: int) -> bool:
        """Parse `i-s:` or `i-s)`. Return True if the flags apply to the rest of the outer group."""
        reader = self._reader
        flags: Flags = reader.flags.copy()
        value = True
        last = ""
        while True:
            letter = reader.peek()
            if not letter:
                reader.fail("unclosed group", start, start + 1)
            reader.at += 1
            if letter == ":" or letter == ")":
                if last == "-":
                    reader.fail("dangling flag negation operator", reader.at - 2, reader.at - 1)
                if letter == ")" and not last:
                    reader.fail("repetition operator missing expression", start + 1, start + 2)
                reader.flags = flags
                return letter == ")"
            if letter == "-":
                if not value:
                    reader.fail("flag negation operator repeated", reader.at - 1, reader.at)
                value = False
            elif letter in _FLAGS:
                setattr(flags, _FLAGS[letter], value)
            else:
                reader.fail("unrecognized flag", reader.at - 1, reader.at)
            last = letter
