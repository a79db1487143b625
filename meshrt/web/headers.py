"""The header map of a response, for the HTTP client and `HTTP.dispatch`."""

from collections.abc import Iterable

from meshrt.values import Map


def combine(fields: Iterable[tuple[str, str]]) -> Map:
    """Return the fields by lower-case name, joining repeated ones (RFC 9110, section 5.3)."""
    values: dict[str, list[str]] = {}
    for name, value in fields:
        values.setdefault(name.lower(), []).append(value)
    # A cookie may contain commas.
    return Map.from_pairs(
        (name, ("\n" if name == "set-cookie" else ", ").join(field_values))
        for name, field_values in values.items()
    )
