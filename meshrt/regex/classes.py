"""Character classes, represented as the contents of an RE2 bracket expression.

Each class has two forms. The ASCII form is for ASCII input, where `\\w`, `\\d` and `\\s` can be the
small classes that RE2 matches fastest. The Unicode form is for all input.

Operations that RE2 cannot express, such as nested complements and intersections, are computed on
lists of ranges. The members of a class are obtained from RE2 and cached, so that this module and
RE2 always agree.
"""

lazy from collections.abc import Callable, Iterable

from meshrt.regex.re2_binding import EngineError, compile_pattern, search
from meshrt.values.collections.chunked import join_values

type Ranges = list[tuple[int, int]]

__mesh_preemptible__ = True

_LAST = 0x10FFFF

# The Unicode property White_Space, and \w of Unicode's technical standard 18.
_SPACE = r"\t-\r \x{85}\p{Z}"
_WORD = (
    r"\p{L}\p{M}\p{Nd}\p{Nl}\p{Pc}\x{200C}\x{200D}"
    r"\x{24B6}-\x{24E9}\x{1F130}-\x{1F149}\x{1F150}-\x{1F169}\x{1F170}-\x{1F189}"
)

_CATEGORIES = {
    name.replace("_", ""): short
    for short, name in (
        *(("L", "letter"), ("Lu", "uppercase_letter"), ("Ll", "lowercase_letter")),
        *(("Lt", "titlecase_letter"), ("Lm", "modifier_letter"), ("Lo", "other_letter")),
        *(("M", "mark"), ("Mn", "nonspacing_mark"), ("Mc", "spacing_mark")),
        *(("Me", "enclosing_mark"), ("N", "number"), ("Nd", "decimal_number")),
        *(("Nl", "letter_number"), ("No", "other_number"), ("P", "punctuation")),
        *(("Pc", "connector_punctuation"), ("Pd", "dash_punctuation")),
        *(("Ps", "open_punctuation"), ("Pe", "close_punctuation")),
        *(("Pi", "initial_punctuation"), ("Pf", "final_punctuation")),
        *(("Po", "other_punctuation"), ("S", "symbol"), ("Sm", "math_symbol")),
        *(("Sc", "currency_symbol"), ("Sk", "modifier_symbol"), ("So", "other_symbol")),
        *(("Z", "separator"), ("Zs", "space_separator"), ("Zl", "line_separator")),
        *(("Zp", "paragraph_separator"), ("C", "other"), ("Cc", "control")),
        *(("Cf", "format"), ("Co", "private_use"), ("Nd", "digit")),
        *(("Cn", "unassigned"), ("Lc", "cased_letter")),
    )
}
# RE2 has no category Cn, and leaves it out of C.
_ASSIGNED = r"\p{L}\p{M}\p{N}\p{P}\p{S}\p{Z}\p{C}"
_NOT_OTHER = _ASSIGNED.removesuffix(r"\p{C}")
_LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"


class CharSet:
    """A set of characters. `ascii` and `unicode` are the contents of RE2 bracket expressions."""

    __slots__ = ("ascii", "unicode")

    def __init__(self, ascii_form: str, unicode_form: str | None = None) -> None:
        self.ascii = ascii_form
        self.unicode = ascii_form if unicode_form is None else unicode_form

    @property
    def differs(self) -> bool:
        return self.ascii != self.unicode


WORD = CharSet(r"\w", _WORD)
DIGIT = CharSet(r"\d", r"\p{Nd}")
SPACE = CharSet(r"\t-\r ", _SPACE)
ANY = CharSet(r"\x{0}-\x{10FFFF}")
POSIX = frozenset(
    {
        *("alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print"),
        *("punct", "space", "upper", "word", "xdigit"),
    }
)


def single(character: str) -> str:
    """Escape a character for RE2. The result is valid inside and outside of brackets."""
    if character.isascii() and (character.isalnum() or character == "_"):
        return character
    return f"\\x{{{ord(character):X}}}"


def span(first: str, last: str) -> str:
    return f"{single(first)}-{single(last)}"


def union(sets: Iterable[CharSet]) -> CharSet:
    parts = list(sets)
    return CharSet("".join([s.ascii for s in parts]), "".join([s.unicode for s in parts]))


def with_ascii_cases(chars: CharSet) -> CharSet:
    """Return the set with the other case of each of its ASCII letters added."""
    if not chars.ascii:
        return chars
    member = compile_pattern(f"[{chars.ascii}]")
    letters = [letter for letter in _LETTERS if search(member, letter.encode(), 0)]
    return union([chars, CharSet("".join(letters).swapcase())])


def complement(chars: CharSet, fold: bool = False) -> CharSet:
    """Return the complement of a set. With `fold`, case folding is applied first."""
    return _by_ranges([chars], fold, lambda ranges: _complement(ranges[0]))


def combine(operator: str, left: CharSet, right: CharSet, fold: bool) -> CharSet:
    """Return the intersection (`&&`), difference (`--`) or symmetric difference (`~~`)."""

    def compute(ranges: list[Ranges]) -> Ranges:
        a, b = ranges
        if operator == "&&":
            return _intersection(a, b)
        only_left = _intersection(a, _complement(b))
        if operator == "--":
            return only_left
        return sorted(only_left + _intersection(b, _complement(a)))

    return _by_ranges([left, right], fold, compute)


def _by_ranges(
    sets: list[CharSet], fold: bool, compute: Callable[[list[Ranges]], Ranges]
) -> CharSet:
    ascii_form = _format_ranges(compute([_ranges(s.ascii, fold) for s in sets]))
    if not any(s.differs for s in sets):
        return CharSet(ascii_form)
    return CharSet(ascii_form, _format_ranges(compute([_ranges(s.unicode, fold) for s in sets])))


def property_set(name: str) -> CharSet | None:
    """Return the set of a Unicode property, named without braces, or None if it is unknown."""
    chars = _property(name)
    return None if chars is None else CharSet(_ascii_part(chars.unicode), chars.unicode)


def _ascii_part(inside: str) -> str:
    """Return the ASCII characters of a property, which compile much faster than all of them."""
    if inside not in _ascii_parts:
        member = compile_pattern(f"[{inside}]")
        codes = [code for code in range(128) if search(member, bytes([code]), 0)]
        firsts = [code for code in codes if code - 1 not in codes]
        lasts = [code for code in codes if code + 1 not in codes]
        _ascii_parts[inside] = _format_ranges(list(zip(firsts, lasts, strict=True)))
    return _ascii_parts[inside]


_ascii_parts: dict[str, str] = {}


def _property(name: str) -> CharSet | None:
    kind, marker, value = name.partition("=")
    if not marker:
        kind, value = "", name
    normalized_name = value.lower().replace("_", "").replace("-", "").replace(" ", "")
    if kind.lower() in ("", "gc", "generalcategory"):
        if normalized_name == "any":
            return ANY
        if normalized_name == "ascii":
            return CharSet(r"\x{0}-\x{7F}")
        if normalized_name in ("whitespace", "wspace"):
            return CharSet(_SPACE)
        if normalized_name in ("lowercase", "uppercase"):
            return _case_property(normalized_name)
        if normalized_name == "assigned":
            return CharSet(_ASSIGNED)
        short = _CATEGORIES.get(normalized_name) or normalized_name.capitalize()
        if short in ("C", "Cn"):
            return complement(CharSet(_NOT_OTHER if short == "C" else _ASSIGNED))
        if short == "Lc":
            return CharSet(r"\p{Lu}\p{Ll}\p{Lt}")
        if _is_valid_property(short) and len(short) <= 2:
            return CharSet(f"\\p{{{short}}}")
    if kind.lower() in ("", "sc", "script"):
        script = "_".join(word.capitalize() for word in value.replace(" ", "_").split("_"))
        if len(script) > 2 and _is_valid_property(script):
            return CharSet(f"\\p{{{script}}}")
    return None


def _case_property(name: str) -> CharSet:
    """Return the property Lowercase or Uppercase, which Python knows and RE2 does not."""
    # RE2 may know a later version of Unicode, and so more letters.
    has, letters = (str.islower, r"\p{Ll}") if name == "lowercase" else (str.isupper, r"\p{Lu}")
    ranges = _range_cache.get((name, False))
    if ranges is None:
        ranges = _range_cache[name, False] = [
            (code, code) for code in range(_LAST + 1) if has(chr(code))
        ]
    return CharSet(letters + _format_ranges(ranges))


# A cache of the properties that RE2 supports. Only valid names are added, so it is bounded.
_properties: set[str] = set()


def _is_valid_property(name: str) -> bool:
    if name in _properties:
        return True
    if not name.replace("_", "").isalpha():
        return False
    try:
        compile_pattern(f"\\p{{{name}}}")
    except EngineError:
        return False
    _properties.add(name)
    return True


# ---------------------------------------------------------------- Code point ranges

_everything = b""
_range_cache: dict[tuple[str, bool], Ranges] = {}
# Bound the cache, because a program may compile any number of untrusted patterns.
_MAX_CACHED = 256


def _ranges(inside: str, fold: bool) -> Ranges:
    """Return the sorted code point ranges that RE2 matches for a class."""
    cached_ranges = _range_cache.get((inside, fold))
    if cached_ranges is not None:
        return cached_ranges
    ranges: Ranges = []
    if inside:
        global _everything
        if not _everything:
            scalars = join_values(chr, range(0xD800), "") + join_values(
                chr, range(0xE000, _LAST + 1), ""
            )
            _everything = scalars.encode()
        runs = compile_pattern(f"(?{'i' if fold else ''}s:[{inside}]+)")
        at = 0
        while (spans := search(runs, _everything, at)) is not None:
            start, at = spans[0]
            text = _everything[start:at].decode()
            first, last = ord(text[0]), ord(text[-1])
            # The input has no surrogates, so a range may span the gap from U+D7FF to U+E000.
            ranges.append((first, last))
    if len(_range_cache) >= _MAX_CACHED:
        _range_cache.clear()
    _range_cache[inside, fold] = ranges
    return ranges


def _complement(ranges: Ranges) -> Ranges:
    gaps: Ranges = []
    following = 0
    for first, last in ranges:
        if first > following:
            gaps.append((following, first - 1))
        following = last + 1
    if following <= _LAST:
        gaps.append((following, _LAST))
    return gaps


def _intersection(left: Ranges, right: Ranges) -> Ranges:
    overlaps: Ranges = []
    i = j = 0
    while i < len(left) and j < len(right):
        first = max(left[i][0], right[j][0])
        last = min(left[i][1], right[j][1])
        if first <= last:
            overlaps.append((first, last))
        if left[i][1] < right[j][1]:
            i += 1
        else:
            j += 1
    return overlaps


def _format_ranges(ranges: Ranges) -> str:
    return "".join(f"\\x{{{first:X}}}-\\x{{{last:X}}}" for first, last in ranges)
