"""Incremental lexing: after an edit, only the items around the change are scanned again.

An item starts with a definition keyword in column 1, outside any string. The tokens on the two
sides of such a boundary are independent, provided that all strings and comments between two
boundaries are closed. Otherwise the whole file is scanned again.
"""

from bisect import bisect_left

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.token_kinds import CODE, ITEM_KEYWORDS, kind_set

_NL, _SSTART, _SEND = CODE["NL"], CODE["SSTART"], CODE["SEND"]
_ITEM = kind_set(*ITEM_KEYWORDS, "@ FROM")


def rescan(old: str, old_scan: Scan, text: str, problems: SyntaxErrors) -> Scan:
    """Return the result of `scan(text, problems)`, reusing tokens where possible.

    `old_scan` holds the tokens of the previous source `old`, which must have had no lexical errors.
    """
    same = common_prefix_length(old, text)
    limit = min(len(old), len(text)) - same
    same_end = common_prefix_length(old[::-1][:limit], text[::-1][:limit])
    first = bisect_left(old_scan.starts, same) - 1
    while first > 0 and not _begins_item(old, old_scan, first):
        first -= 1
    last = bisect_left(old_scan.starts, len(old) - same_end) + 1
    count = len(old_scan.kinds)
    while last < count and not _begins_item(old, old_scan, last):
        last += 1
    if first <= 0 or last >= count:
        return scan(text, problems)
    # Include the newline before the item, because some keywords are lexed differently after it.
    first -= 1
    moved = len(text) - len(old)
    start = old_scan.starts[first]
    part = text[start : old_scan.starts[last] + moved]
    part_errors = SyntaxErrors(Source(problems.source.path, part))
    kinds, starts, ends = scan(part, part_errors)
    if part_errors.reported:
        return scan(text, problems)
    return Scan(
        old_scan.kinds[:first] + kinds[:-1] + old_scan.kinds[last:],
        old_scan.starts[:first]
        + [at + start for at in starts[:-1]]
        + _shift_offsets(old_scan.starts, last, moved),
        old_scan.ends[:first]
        + [at + start for at in ends[:-1]]
        + _shift_offsets(old_scan.ends, last, moved),
    )


def _shift_offsets(offsets: list[int], first: int, by: int) -> list[int]:
    return [at + by for at in offsets[first:]] if by else offsets[first:]


def _begins_item(text: str, tokens: Scan, index: int) -> bool:
    if tokens.kinds[index] not in _ITEM or tokens.kinds[index - 1] != _NL:
        return False
    if text[tokens.starts[index] - 1] not in "\r\n":
        return False
    before = tokens.kinds[:index]
    return before.count(_SSTART) == before.count(_SEND)


def common_prefix_length(first: str, other: str) -> int:
    """Return the length of the common prefix of two strings."""
    low, high = 0, min(len(first), len(other))
    while low < high:
        middle = (low + high + 1) // 2
        if first[low:middle] == other[low:middle]:
            low = middle
        else:
            high = middle - 1
    return low
