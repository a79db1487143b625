"""Parser for bracketed character classes: `[a-z&&[^aeiou]]`, `[[:alpha:]_]`, `[\\w--\\d]`."""

from meshrt.regex.classes import (
    POSIX,
    CharSet,
    combine,
    complement,
    single,
    span,
    union,
)
lazy from meshrt.regex.reader import PatternReader

__mesh_preemptible__ = True

_OPERATORS = ("&&", "--", "~~")

_MAX_PROPERTIES = 250
"""The Unicode properties in one character class of a regular expression.

Limit (library, properties): The pattern is invalid.

RE2 needs up to 0.2 ms for each property of a class, and cannot be preempted.
"""

_MAX_DEPTH = 100
"""The nesting of character classes in a regular expression, as in `[a[^b]]`.

Limit (library, levels): The pattern is invalid.
"""


def read_class(reader: PatternReader, start: int, depth: int = 1) -> tuple[CharSet, bool]:
    """Parse a class after its opening bracket at `start`. Return it and whether it is negated."""
    if depth > _MAX_DEPTH:
        reader.fail("character classes are nested too deeply", start, start + 1)
    reader.skip_whitespace()
    negated = reader.accept("^")
    reader.skip_whitespace()
    result = _operand(reader, start, depth, first=True)
    while not reader.accept("]"):
        operator = next((op for op in _OPERATORS if reader.accept(op)), None)
        if operator is None:
            reader.fail("unclosed character class", start, start + 1)
        right = _operand(reader, start, depth, first=False)
        result = combine(operator, result, right, reader.flags.unicode_fold)
    return result, negated


def _operand(reader: PatternReader, start: int, depth: int, first: bool) -> CharSet:
    """Parse the union of the items up to a set operator or the closing bracket.

    A closing bracket or hyphens at the very beginning of a class are literals.
    """
    items: list[CharSet] = []
    while first and reader.accept("-"):
        items.append(CharSet(single("-")))
    if first and not items and reader.accept("]"):
        items.append(CharSet(single("]")))
    while True:
        reader.skip_whitespace()
        following = reader.peek()
        if not following:
            reader.fail("unclosed character class", start, start + 1)
        if following == "]" or reader.text.startswith(_OPERATORS, reader.at):
            chars = union(items)
            if chars.unicode.count(r"\p") > _MAX_PROPERTIES:
                reader.fail("the character class has too many properties", start, start + 1)
            return chars
        items.append(reader.class_item(_item(reader, depth)))


def _item(reader: PatternReader, depth: int) -> CharSet:
    start = reader.at
    if reader.accept("["):
        named = _posix(reader)
        if named is not None:
            return named
        chars, negated = read_class(reader, start, depth + 1)
        return complement(chars, reader.flags.unicode_fold) if negated else chars
    first = _character(reader)
    reader.skip_whitespace()
    hyphen = reader.at
    # A hyphen before the closing bracket, or in the operator `--`, does not start a range.
    is_range = reader.accept("-")
    reader.skip_whitespace()
    if not is_range or reader.peek() in ("]", "-"):
        reader.at = hyphen
        return first if isinstance(first, CharSet) else CharSet(single(first))
    if isinstance(first, CharSet):
        reader.fail("invalid range boundary, must be a literal", start, hyphen)
    if not reader.peek():
        reader.fail("unclosed character class", start, start + 1)
    last = _character(reader)
    if isinstance(last, CharSet):
        reader.fail("invalid range boundary, must be a literal", start, reader.at)
    if first > last:
        reader.fail("invalid character class range, the start must be <= the end", start, reader.at)
    return CharSet(span(first, last))


def _character(reader: PatternReader) -> str | CharSet:
    """Parse a literal character or an escape sequence."""
    start = reader.at
    character = reader.peek()
    reader.at += 1
    if character != "\\":
        return character
    set_escape = reader.read_set_escape(start)
    if set_escape is not None:
        chars, negated = set_escape
        return complement(chars, reader.flags.unicode_fold) if negated else chars
    if reader.accept("b"):
        return "\b"
    return reader.read_character_escape(start)


def _posix(reader: PatternReader) -> CharSet | None:
    """Parse `[:name:]` after its opening bracket. Return None if it is not a POSIX class."""
    end = reader.text.find(":]", reader.at, reader.at + len(":^xdigit:]"))
    if reader.peek() != ":" or end < 0:
        return None
    name = reader.text[reader.at + 1 : end]
    negated = name.startswith("^")
    if name.lstrip("^") not in POSIX:
        return None
    reader.at = end + 2
    name = name.lstrip("^")
    if reader.flags.fold and not reader.flags.unicode and name in ("lower", "upper"):
        # The other case is added before the class is negated.
        name = "alpha"
    return CharSet(f"[:{'^' if negated else ''}{name}:]")
