"""The tokens of a text that was changed: only the items around the change are read again.

An item begins with a word of its own in column 1, outside of strings. What precedes such a place
tells nothing of what follows, and the other way round, as long as all strings and comments between
two of them are closed; else the whole text is read.
"""

from __future__ import annotations

from bisect import bisect_left

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.token_kinds import CODE, kind_set

_NL, _SSTART, _SEND = CODE["NL"], CODE["SSTART"], CODE["SEND"]
_ITEM = kind_set(
    "fn def pub struct type interface impl actor service supervisor module import @ FROM"
)


def rescan(old: str, known: Scan, text: str, problems: SyntaxErrors) -> Scan:
    """As `scan(text, problems)`, where `known` are the tokens of the text `old`, which had no
    errors."""
    same = common(old, text)
    limit = min(len(old), len(text)) - same
    same_end = common(old[::-1][:limit], text[::-1][:limit])
    first = bisect_left(known.starts, same) - 1
    while first > 0 and not _begins_item(old, known, first):
        first -= 1
    last = bisect_left(known.starts, len(old) - same_end) + 1
    count = len(known.kinds)
    while last < count and not _begins_item(old, known, last):
        last += 1
    if first <= 0 or last >= count:
        return scan(text, problems)
    # The line end before an item is read with it, for words have other meanings behind one.
    first -= 1
    moved = len(text) - len(old)
    start = known.starts[first]
    part = text[start : known.starts[last] + moved]
    own = SyntaxErrors(Source(problems.source.path, part))
    kinds, starts, ends = scan(part, own)
    if own.found:
        return scan(text, problems)
    return Scan(
        known.kinds[:first] + kinds[:-1] + known.kinds[last:],
        known.starts[:first]
        + [at + start for at in starts[:-1]]
        + _moved(known.starts, last, moved),
        known.ends[:first] + [at + start for at in ends[:-1]] + _moved(known.ends, last, moved),
    )


def _moved(offsets: list[int], first: int, by: int) -> list[int]:
    return [at + by for at in offsets[first:]] if by else offsets[first:]


def _begins_item(text: str, known: Scan, index: int) -> bool:
    if known.kinds[index] not in _ITEM or known.kinds[index - 1] != _NL:
        return False
    if text[known.starts[index] - 1] not in "\r\n":
        return False
    before = known.kinds[:index]
    return before.count(_SSTART) == before.count(_SEND)


def common(one: str, other: str) -> int:
    """How many characters two texts have in common at their beginnings."""
    low, high = 0, min(len(one), len(other))
    while low < high:
        middle = (low + high + 1) // 2
        if one[low:middle] == other[low:middle]:
            low = middle
        else:
            high = middle - 1
    return low
