"""The JSON encoder and decoder for `DateTime`, which is a string in the format of RFC 3339."""

lazy from typing import Any

from meshrt.values.calendar.iso8601 import format_instant, parse_instant
from meshrt.values.json.decode import JsonMismatch
lazy from meshrt.values.calendar.civil import Instant

__mesh_preemptible__ = True


def json_datetime(instant: Instant) -> str:
    """Encode an instant as `DateTime.to_iso8601` does."""
    return f'"{format_instant(instant)}"'


def json_to_datetime(tree: Any) -> Instant:
    """Decode a string as `DateTime.from_iso8601` does. Raises JsonMismatch."""
    instant = parse_instant(tree) if tree.__class__ is str else None
    if instant is None:
        raise JsonMismatch('expected DateTime, such as "2024-03-10T06:00:00Z"')
    return instant
