"""Cookies (RFC 6265 and draft-ietf-httpbis-rfc6265bis). Values are percent-encoded."""

import re
from collections.abc import Iterable
from datetime import UTC, datetime
from email.utils import format_datetime
from typing import Final
from urllib.parse import quote, unquote

from meshrt.values import Panic
from meshrt.web.http.request_parser import TOKEN, valid_text

_LARGEST: Final = 4096
"""The size of the name and the encoded value of a cookie.

Limit (web, bytes): `HTTP.set_cookie` panics, because browsers silently drop a larger cookie.
"""

_FLAG: Final = ("true|false", '"true" or "false"')

# For each attribute, in the order of output: the pattern of its value, and a description of that.
# Browsers ignore a value of more than 1024 bytes.
_ATTRIBUTES: Final = {
    "Path": (r"/[!-:<-~]{0,1023}", "a percent-encoded path that starts with / and has no ;"),
    "Domain": (r"[A-Za-z0-9._-]{1,254}", "a domain name in ASCII"),
    "HttpOnly": _FLAG,
    "SameSite": ("Strict|Lax|None", '"Strict", "Lax" or "None"'),
    "Max-Age": (r"[0-9]{1,19}", "a number of seconds"),
    "Expires": (r"[0-9]{4}-.+", 'an ISO 8601 time with an offset, such as "2030-01-01T00:00:00Z"'),
    "Secure": _FLAG,
    "Partitioned": _FLAG,
}


def cookie(name: str, value: str, seconds: int, attributes: Iterable[tuple[str, str]] = ()) -> str:
    """Return the value of a `Set-Cookie` field. See `HTTP.set_cookie` for the arguments.

    Panics if the cookie is malformed, or if browsers would drop it.
    """
    if TOKEN.fullmatch(name) is None:
        raise _error(f"{name!r} is not a valid cookie name")
    try:
        value = quote(value[: _LARGEST + 1], safe="")
    except UnicodeEncodeError:
        raise _error(f"the value of {name} is not valid Unicode") from None
    if len(name) + len(value) > _LARGEST:
        raise _error(f"{name} is larger than {_LARGEST} bytes when encoded, so browsers drop it")
    chosen = {"Path": "/", "HttpOnly": "true", "SameSite": "Lax"}
    chosen.update(_validate_attribute(*attribute) for attribute in attributes)
    if seconds >= 0 and chosen.setdefault("Max-Age", str(seconds)) != str(seconds):
        raise _error("Max-Age contradicts the argument for the seconds")
    lower = name.lower()
    if lower.startswith("__host-") and ("Domain" in chosen or chosen["Path"] != "/"):
        raise _error("a __Host- cookie must have the Path / and no Domain")
    needs_secure = (
        lower.startswith(("__host-", "__secure-"))
        or chosen["SameSite"] == "None"
        or chosen.get("Partitioned") == "true"
    )
    if needs_secure and chosen.setdefault("Secure", "true") != "true":
        raise _error(
            "SameSite=None, Partitioned and the prefixes __Host- and __Secure- need Secure"
        )
    parts = [f"{name}={value}"]
    for key, rule in _ATTRIBUTES.items():
        if rule is not _FLAG and key in chosen:
            parts.append(f"{key}={chosen[key]}")
        elif chosen.get(key) == "true":
            parts.append(key)
    return "; ".join(parts)


def _validate_attribute(name: str, value: str) -> tuple[str, str]:
    """Return an attribute with its standard spelling. Panics if it is invalid."""
    key = next((key for key in _ATTRIBUTES if key.lower() == name.lower()), None)
    if key is None:
        raise _error(f"unknown attribute {name!r}. Use one of {', '.join(_ATTRIBUTES)}")
    pattern, description = _ATTRIBUTES[key]
    checked: str | None = value if re.fullmatch(pattern, value) else None
    if checked and key == "Expires":
        checked = _http_date(value)
    if checked is None:
        raise _error(f"{key} must be {description}, not {value!r}")
    return key, checked


def _http_date(text: str) -> str | None:
    """Convert an ISO 8601 time to an HTTP date. Return None if it is invalid or has no offset."""
    try:
        time = datetime.fromisoformat(text)
        return format_datetime(time.astimezone(UTC), usegmt=True) if time.tzinfo else None
    except ValueError, OverflowError:
        return None


def _error(message: str) -> Panic:
    return Panic(f"HTTP.set_cookie: {message}")


def find(field: str, name: str) -> str | None:
    """Return the decoded value of the cookie `name` in a `Cookie` field, or None.

    If several cookies have that name, return the first, which has the longest path. Raises
    `BadRequest` if the value is not UTF-8.
    """
    for pair in field.split(";"):
        cookie_name, equals, value = pair.strip(" \t").partition("=")
        if equals and cookie_name == name:
            return valid_text(unquote(value.strip('"'), errors="surrogateescape"), "a cookie")
    return None
