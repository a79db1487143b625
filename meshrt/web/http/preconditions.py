"""Conditional requests (RFC 9110, section 13) and range requests (section 14), without I/O.

The headers of a GET or HEAD request are evaluated in the order of section 13.2.2. First, `If-Match`
or else `If-Unmodified-Since` can cause 412. Next, `If-None-Match` or else `If-Modified-Since` can
cause 304. Last, a single `Range` of a GET request causes 206, unless `If-Range` has neither the
current tag nor the current date.
"""

import re
from datetime import UTC
from email.utils import parsedate_to_datetime
from typing import Final, NamedTuple

lazy from meshrt.web.http.request_parser import Head

_TAG: Final = re.compile(r'(?:W/)?"[^"]*"')
_RANGE: Final = re.compile(r"bytes=([0-9]{0,18})-([0-9]{0,18})")


class Validators(NamedTuple):
    """The values of a response's `ETag` and `Last-Modified`. The date may be empty."""

    tag: str
    date: str = ""


def evaluate(head: Head, current: Validators) -> int:
    """Return 304 or 412 if a precondition is false, and otherwise 200 (section 13.2.2)."""
    if head.method not in ("GET", "HEAD"):
        # The handler has already had its effect, and the conditions do not refer to its response.
        return 200
    fields = head.fields
    modified = _seconds(current.date)
    limit = _seconds(fields.get("if-unmodified-since", ""))
    if (tags := fields.get("if-match")) is not None:
        if tags != "*" and not any(_is_identical(tag, current.tag) for tag in _TAG.findall(tags)):
            return 412
    elif modified is not None and limit is not None and modified > limit:
        return 412
    if (tags := fields.get("if-none-match")) is not None:
        weak_tags = [tag.removeprefix("W/") for tag in _TAG.findall(tags)]
        is_cached = tags == "*" or current.tag.removeprefix("W/") in weak_tags
    else:
        # Only an equal date counts, because a rollback restores an earlier one (section 13.1.3).
        since = _seconds(fields.get("if-modified-since", ""))
        is_cached = since is not None and since == modified
    return 304 if is_cached else 200


def select_range(head: Head, size: int, current: Validators) -> tuple[int, int] | None:
    """Return the start and end offsets of the requested range, or None if it is unsatisfiable.

    A request with multiple ranges or an outdated `If-Range` selects all `size` bytes.
    """
    match = _RANGE.fullmatch(head.fields.get("range", ""))
    if match is None or match[0] == "bytes=-" or head.method != "GET":
        return 0, size
    if (known := head.fields.get("if-range")) is not None and not any(
        _is_identical(known, validator) for validator in current if validator
    ):
        return 0, size
    first, last = match.groups()
    if not first:
        return (max(0, size - int(last)), size) if int(last) and size else None
    if last and int(last) < int(first):
        return 0, size
    if int(first) >= size:
        return None
    return int(first), min(size, int(last) + 1) if last else size


def _is_identical(first: str, second: str) -> bool:
    """Compare two validators strongly: a weak tag matches nothing (section 8.8.3.2)."""
    return first == second and not first.startswith("W/")


def _seconds(date: str) -> float | None:
    """Return the Unix time of an HTTP date, or None if it is invalid or a list of dates."""
    try:
        time = parsedate_to_datetime(date)
    except ValueError, OverflowError:
        return None
    # A date in the format of `asctime` has no time zone, and is in UTC.
    return None if date.count(",") > 1 else time.replace(tzinfo=time.tzinfo or UTC).timestamp()
