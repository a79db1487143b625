"""Cookies (RFC 6265). What a program puts into one may be any text: it is percent-encoded."""

from __future__ import annotations

from urllib.parse import quote, unquote

from meshrt.values import Panic
from meshrt.web.http.request_parser import TOKEN


def cookie(name: str, value: str, seconds: int) -> str:
    """The value of a `Set-Cookie` field. Panics if `name` is no token."""
    if TOKEN.fullmatch(name) is None:
        raise Panic(f"HTTP.set_cookie: {name!r} is no name of a cookie")
    age = f"; Max-Age={seconds}" if seconds >= 0 else ""
    return f"{name}={quote(value, safe='')}; Path=/; HttpOnly; SameSite=Lax{age}"


def find(field: str, name: str) -> str | None:
    """The value of a cookie in a `Cookie` field: of several the first, which has the longest
    path."""
    for pair in field.split(";"):
        found, equals, value = pair.strip(" \t").partition("=")
        if equals and found == name:
            return unquote(value.strip('"'))
    return None
