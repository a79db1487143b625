"""Tokenizer for date patterns such as `%d.%m.%Y %H:%M`, shared by formatting and parsing."""

__mesh_preemptible__ = True

NUMBERS = {
    **dict.fromkeys("mdHMSyI", 2),
    **dict.fromkeys("jL", 3),
    "f": 6,
    "Y": 4,
}
"""The numeric directives, with the number of digits of each."""

CODES = frozenset("aAbBpzZ") | NUMBERS.keys()

WEEKDAYS = ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday")
MONTHS = (
    *("January", "February", "March", "April", "May", "June", "July", "August", "September"),
    *("October", "November", "December"),
)

# The size limit of the pattern cache. Most programs use only a few literal patterns.
_LIMIT = 256
_token_cache: dict[str, tuple[FormatToken, ...]] = {}


class FormatToken:
    """A token of a pattern: literal `text` or a directive `code`. `short` omits leading zeros."""

    __slots__ = ("code", "short", "text")

    def __init__(self, text: str, code: str = "", short: bool = False) -> None:
        self.text = text
        self.code = code
        self.short = short


class UnknownCode(ValueError):
    """An unknown directive in a pattern. The message is the directive itself."""


def pieces(pattern: str) -> tuple[FormatToken, ...]:
    """Return the tokens of a pattern, using a cache. Raises UnknownCode."""
    tokens = _token_cache.get(pattern)
    if tokens is None:
        if len(_token_cache) >= _LIMIT:
            _token_cache.clear()
        tokens = _token_cache[pattern] = tuple(_split(pattern))
    return tokens


def _split(pattern: str) -> list[FormatToken]:
    text, *rest = pattern.split("%")
    tokens = [FormatToken(text)]
    at = 0
    while at < len(rest):
        part = rest[at]
        at += 1
        if not part and at < len(rest):
            # `%%` is a literal percent sign, and literal text follows it.
            tokens.append(FormatToken("%" + rest[at]))
            at += 1
            continue
        short = part[:1] == "-"
        end = 2 if short else 1
        code = part[end - 1 : end]
        if code not in CODES or not code or (short and code not in NUMBERS):
            raise UnknownCode(f"%{part[:end]}")
        tokens += [FormatToken("", code, short), FormatToken(part[end:])]
    return [piece for piece in tokens if piece.code or piece.text]
