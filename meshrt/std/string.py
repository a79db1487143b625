"""`String`: Unicode strings, indexed by character (Unicode scalar value).

Python's `strip`, `split`, `int` and `float` are more permissive than Mesh: they treat some control
characters as whitespace, and accept underscores and non-ASCII digits in numbers. The functions here
check for those cases.
"""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std.string_lazy_split import (
    LONG,
    replace_long,
    split_at,
    split_at_lines,
    split_at_whitespace,
)
from meshrt.values import NONE, List, Panic, Some, Variant, display
from meshrt.values.collections.chunked import (
    CHUNK_SIZE,
    convert_text,
    join_values,
    list_in_chunks,
    strip_text,
    stripped_end,
    stripped_start,
)
from meshrt.values.collections.chunked import join as join_in_pieces
from meshrt.values.collections.iter import cursor_of
from meshrt.values.number import parsed_float, parsed_int
from meshrt.values.to_string import WHITE_SPACE

__mesh_preemptible__ = True


@mesh("String.length", "(String) -> Int")
def length(text: str) -> int:
    """Return the number of characters (Unicode scalar values).

    Example: String.length("añb👍")  # => 4
    """
    return len(text)


@mesh("String.slice", "(String, Int, Int) -> String")
def slice_text(text: str, start: int, stop: int) -> str:
    """Return the characters from `start` up to, but not including, `stop`.

    Both indexes are clamped to the bounds of the string.

    Example: String.slice("Übermut", 1, 5)  # => "berm"
    """
    # Calls of `max` would take longer than the slice.
    return text[start if start >= 0 else 0 : stop if stop >= 0 else 0]


@mesh("String.to_bytes", "(String) -> Bytes")
def to_bytes(text: str) -> bytes:
    """Encode the string as UTF-8.

    Example: String.to_bytes("é").to_list()  # => [195, 169]
    """
    return text.encode("utf-8", "surrogatepass")


@mesh("String.contains", "(String, String) -> Bool")
def contains(text: str, part: str) -> bool:
    """Return whether `part` is a substring. Every string contains the empty string.

    Example: String.contains("banana", "nan")  # => true
    """
    return part in text


@mesh("String.starts_with", "(String, String) -> Bool")
def starts_with(text: str, prefix: str) -> bool:
    """Return whether the string starts with `prefix`.

    Example: String.starts_with("mesh", "me")  # => true
    """
    return text.startswith(prefix)


@mesh("String.ends_with", "(String, String) -> Bool")
def ends_with(text: str, suffix: str) -> bool:
    """Return whether the string ends with `suffix`.

    Example: String.ends_with("mesh", "me")  # => false
    """
    return text.endswith(suffix)


@mesh("String.trim", "(String) -> String")
def trim(text: str) -> str:
    """Remove leading and trailing whitespace.

    Example: String.trim(" a b\\n")  # => "a b"
    """
    return text.strip(WHITE_SPACE) if len(text) <= LONG else strip_text(text, WHITE_SPACE)


@mesh("String.trim_start", "(String) -> String")
def trim_start(text: str) -> str:
    """Remove leading whitespace.

    Example: String.trim_start(" a ")  # => "a "
    """
    return text.lstrip(WHITE_SPACE) if len(text) <= LONG else stripped_start(text, WHITE_SPACE)


@mesh("String.trim_end", "(String) -> String")
def trim_end(text: str) -> str:
    """Remove trailing whitespace.

    Example: String.trim_end(" a ")  # => " a"
    """
    return text.rstrip(WHITE_SPACE) if len(text) <= LONG else stripped_end(text, WHITE_SPACE)


@mesh("String.to_upper", "(String) -> String")
def to_upper(text: str) -> str:
    """Convert to upper case with the full Unicode mapping, which may change the length.

    Example: String.to_upper("straße")  # => "STRASSE"
    """
    return text.upper() if len(text) <= LONG else convert_text(str.upper, text)


@mesh("String.to_lower", "(String) -> String")
def to_lower(text: str) -> str:
    """Convert to lower case with the full Unicode mapping.

    Example: String.to_lower("ÅB")  # => "åb"
    """
    return text.lower() if len(text) <= LONG else _lower_long(text)


def _lower_long(text: str) -> str:
    """Return `text.lower()`, computed in chunks."""
    if "Σ" not in text:
        return convert_text(str.lower, text)
    # A sigma becomes ς at the end of a word, however many case-ignorable characters surround it. To
    # preserve that context, each chunk is padded with a letter on each side where the word
    # continues.
    pieces = [text[at : at + CHUNK_SIZE] for at in range(0, len(text), CHUNK_SIZE)]
    suffixes = [" "]
    for piece in reversed(pieces[1:]):
        suffixes.append("a" if f"aΣ{piece}{suffixes[-1]}".lower()[1] == "σ" else " ")
    lowered = []
    prefix = " "
    for piece in pieces:
        lowered.append(f"{prefix}{piece}{suffixes.pop()}".lower()[1:-1])
        prefix = "a" if f"{prefix}{piece}Σ".lower()[-1] == "ς" else " "
    return "".join(lowered)


@mesh("String.replace", "(String, String, String) -> String")
def replace(text: str, old: str, new: str) -> str:
    """Replace every occurrence of `old` with `new`, from left to right.

    An empty `old` matches before every character and at the end.

    Example: String.replace("banana", "an", "AN")  # => "bANANa"
    """
    return text.replace(old, new) if len(text) <= LONG else replace_long(text, old, new)


@mesh("String.split", "(String, String) -> List<String>")
def split(text: str, separator: str) -> List:
    """Split a string at every occurrence of `separator`.

    The result includes empty strings. An empty separator matches before every character and at the
    end.

    Example: String.split("a,,b", ",")  # => ["a", "", "b"]
    """
    return List.adopt(split_at(text, separator))


@mesh("String.join", "(List<String>, String) -> String")
def join(pieces: List, separator: str) -> str:
    """Join strings with `separator` between them.

    Example: String.join(["x", "", "y"], "+")  # => "x++y"
    """
    return join_in_pieces(pieces.to_python(), separator)


@mesh("String.to_int", "(String) -> Option<Int>")
def to_int(text: str) -> Variant:
    """Parse a decimal Int, ignoring surrounding whitespace.

    Returns `None` if the string is not an integer or does not fit in 64 bits.

    Example: String.to_int(" +12\\n")  # => Some(12)
    """
    return NONE if (number := parsed_int(text)) is None else Some(number)


@mesh("String.to_float", "(String) -> Option<Float>")
def to_float(text: str) -> Variant:
    """Parse the nearest Float, ignoring surrounding whitespace.

    It also accepts `NaN`, `inf` and `infinity`, in any case and with a sign, so check the range of
    an untrusted value. Returns `None` for any other text, and for a number that is too large for a
    Float.

    Example: String.to_float("-.5e1")  # => Some(-5.0)
    """
    return NONE if (number := parsed_float(text)) is None else Some(number)


@mesh("String.from", "(T) -> String where T: Display")
def from_value(value: Any) -> str:
    """Convert a value to a string, as string interpolation does.

    Example: String.from(2.50)  # => "2.5"
    """
    return display(value)


@mesh("String.collect", "(C) -> String where C: Iterable<String>")
def collect(source: Any) -> str:
    """Concatenate the remaining strings of an iterator.

    Example: String.collect(Iter.from(["p", "q"]))  # => "pq"
    """
    return "".join(cursor_of(source))


@mesh("String.is_empty", "(String) -> Bool")
def is_empty(text: str) -> bool:
    """Return whether the string is empty.

    Example: String.is_empty("")  # => true
    """
    return not text


@mesh("String.lines", "(String) -> List<String>")
def lines(text: str) -> List:
    """Split a string into lines at `\\n` or `\\r\\n`, removing the line endings.

    A trailing newline does not add an empty line.

    Example: String.lines("a\\r\\n\\nb\\n")  # => ["a", "", "b"]
    """
    return List.adopt(split_at_lines(text))


@mesh("String.words", "(String) -> List<String>")
def words(text: str) -> List:
    """Split a string at runs of whitespace. The result contains no empty strings.

    Example: String.words(" two words\\n")  # => ["two", "words"]
    """
    return List.adopt(split_at_whitespace(text))


@mesh("String.chars", "(String) -> List<String>")
def chars(text: str) -> List:
    """Split a string into characters (Unicode scalar values), each as a String.

    Example: String.chars("añ👍")  # => ["a", "ñ", "👍"]
    """
    return List.adopt(list_in_chunks(text, len(text)))


@mesh("String.pad_start", "(String, Int, String) -> String")
def pad_start(text: str, length: int, fill: str) -> str:
    """Pad the start of a string with `fill` until it has `length` characters.

    `fill` is repeated and truncated as needed. A string that is long enough is returned unchanged.

    Example: String.pad_start("7", 3, "0")  # => "007"
    """
    return text.rjust(length, fill) if len(fill) == 1 else _filling(length - len(text), fill) + text


@mesh("String.pad_start/2", "(String, Int) -> String")
def pad_start_with_spaces(text: str, length: int) -> str:
    """Pad the start of a string with spaces until it has `length` characters.

    Example: String.pad_start("7", 3)  # => "  7"
    """
    return text.rjust(length)


@mesh("String.pad_end", "(String, Int, String) -> String")
def pad_end(text: str, length: int, fill: str) -> str:
    """Pad the end of a string with `fill` until it has `length` characters.

    `fill` is repeated and truncated as needed. A string that is long enough is returned unchanged.

    Example: String.pad_end("ab", 7, "xyz")  # => "abxyzxy"
    """
    return text.ljust(length, fill) if len(fill) == 1 else text + _filling(length - len(text), fill)


@mesh("String.pad_end/2", "(String, Int) -> String")
def pad_end_with_spaces(text: str, length: int) -> str:
    """Pad the end of a string with spaces until it has `length` characters.

    Example: String.pad_end("tea", 5)  # => "tea  "
    """
    return text.ljust(length)


def _filling(length: int, fill: str) -> str:
    if length <= 0 or not fill:
        return ""
    repetitions, rest = divmod(length, len(fill))
    return fill * repetitions + fill[:rest]


@mesh("String.repeat", "(String, Int) -> String")
def repeat(text: str, times: int) -> str:
    """Repeat a string the given number of times.

    Example: String.repeat("ab", 3)  # => "ababab"
    """
    return text * times


@mesh("String.split_once", "(String, String) -> Option<(String, String)>")
def split_once(text: str, separator: str) -> Variant:
    """Split a string at the first `separator`, and return the parts before and after it.

    Returns `None` if the separator does not occur.

    Example: String.split_once("k=v=w", "=")  # => Some(("k", "v=w"))
    """
    return (
        (Some((parts[0], parts[2])) if (parts := text.partition(separator))[1] else NONE)
        if separator
        else Some(("", text))
    )


@mesh("String.index_of", "(String, String) -> Option<Int>")
def index_of(text: str, part: str) -> Variant:
    """Return the character index of the first occurrence of `part`, or `None`.

    Example: String.index_of("añb", "b")  # => Some(2)
    """
    return Some(at) if (at := text.find(part)) >= 0 else NONE


@mesh("String.at", "(String, Int) -> Option<String>")
def scalar_at(text: str, index: int) -> Variant:
    """Return the character at a zero-based index, or `None` if the index is out of bounds.

    Example: String.at("añb", 1)  # => Some("ñ")
    """
    return Some(text[index]) if 0 <= index < len(text) else NONE


@mesh("String.count", "(String, String) -> Int")
def count(text: str, part: str) -> int:
    """Count the non-overlapping occurrences of `part`.

    An empty `part` matches before every character and at the end.

    Example: String.count("banana", "an")  # => 2
    """
    return text.count(part)


@mesh("String.remove_prefix", "(String, String) -> String")
def remove_prefix(text: str, prefix: str) -> str:
    """Remove one occurrence of `prefix` from the start of the string, if present.

    Example: String.remove_prefix("v1.2", "v")  # => "1.2"
    """
    return text.removeprefix(prefix)


@mesh("String.remove_suffix", "(String, String) -> String")
def remove_suffix(text: str, suffix: str) -> str:
    """Remove one occurrence of `suffix` from the end of the string, if present.

    Example: String.remove_suffix("a.mpl.mpl", ".mpl")  # => "a.mpl"
    """
    return text.removesuffix(suffix)


@mesh("String.reverse", "(String) -> String")
def reverse(text: str) -> str:
    """Reverse the characters (Unicode scalar values) of a string.

    Example: String.reverse("añb")  # => "bña"
    """
    return text[::-1]


@mesh("String.capitalize", "(String) -> String")
def capitalize(text: str) -> str:
    """Convert the first character to upper case and the rest to lower case.

    Example: String.capitalize("éLAN vital")  # => "Élan vital"
    """
    if len(text) <= LONG:
        return text.capitalize()
    return text[0].title() + _lower_long(text)[len(text[0].lower()) :]


@mesh("String.codes", "(String) -> List<Int>")
def codes(text: str) -> List:
    """Return the Unicode code points of a string.

    Example: String.codes("Añ")  # => [65, 241]
    """
    return List.adopt(list_in_chunks(map(ord, text), len(text)))


@mesh("String.from_codes", "(List<Int>) -> String")
def from_codes(numbers: List) -> str:
    """Create a string from Unicode code points.

    Panics if a number is not a Unicode scalar value.

    Example: String.from_codes([65, 241])  # => "Añ"
    """
    return text_of_codes(numbers.to_python())


def text_of_codes(codes: list[int]) -> str:
    """Implement `String.from_codes` for a Python list."""
    # Check the first code, because an exception costs as much as converting a short string.
    if codes and 0 <= codes[0] < 256:
        try:
            return bytes(codes).decode("latin-1")
        except ValueError:
            pass
    try:
        text = "".join(map(chr, codes)) if len(codes) <= CHUNK_SIZE else join_values(chr, codes, "")
        if not text.isascii():
            text.encode()  # Fails for a surrogate.
    except ValueError, OverflowError:
        wrong = next(n for n in codes if not 0 <= n <= 0x10FFFF or 0xD800 <= n <= 0xDFFF)
        message = f"String.from_codes: {wrong} is not a Unicode scalar value"
        raise Panic(message) from None
    return text


@mesh("String.is_digit", "(String) -> Bool")
def is_digit(text: str) -> bool:
    """Return whether the string is not empty and contains only the digits 0 to 9.

    Example: String.is_digit("2024")  # => true
    """
    return text.isascii() and text.isdigit()


@mesh("String.is_alpha", "(String) -> Bool")
def is_alpha(text: str) -> bool:
    """Return whether the string is not empty and contains only Unicode letters.

    Example: String.is_alpha("Ωmega")  # => true
    """
    return text.isalpha()


@mesh("String.is_space", "(String) -> Bool")
def is_space(text: str) -> bool:
    """Return whether the string is not empty and contains only whitespace.

    Example: String.is_space(" \\t")  # => true
    """
    # Python also counts four control characters that lack Unicode's property White_Space.
    return text.isspace() and not (
        "\x1c" in text or "\x1d" in text or "\x1e" in text or "\x1f" in text
    )
