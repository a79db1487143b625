"""Redaction of the credentials in URLs, for text that is printed or logged.

URLs are not parsed, because error messages mostly quote the URLs that a parser has rejected.
Ambiguous text is hidden: a message that lacks a host name is better than a leaked password.
"""

from __future__ import annotations

import re

# An `&` belongs to the value unless another parameter follows. A closing quote does not.
_SECRET_PARAMETER = re.compile(
    r"""([?&;][\w.-]{0,40}(?:password|passwd|pwd|secret|token|api[_-]?key)=)"""
    r"""(?:[^\s&"'`]|&(?![\w.-]{1,40}=)|["'`](?![,.:;)\]]{0,3}(?:\s|$)))+""",
    re.IGNORECASE,
)
# A word. If it ends in `//user:text`, where the text is not a port, the password may contain
# spaces, so the word extends to a nearby `@` on the same line.
_WORD = re.compile(
    r"""(?:[^\s/]|/(?!/[^\s/:@\[]*:(?![0-9]+\b)[^\s@]{1,200}[ \t][^\n@]{0,200}@))++"""
    r"""(?://[^\n@]*@\S*)?"""
)
_AUTHORITY = re.compile(r"//++(?=([^/?#]*))")
_HOST_AND_PORT = re.compile(r"(?:localhost|[\w-]+(?:\.[\w-]+)+):[0-9]{1,5}|\[[\w:.%]+\](?::\d+)?")
_WITHOUT_SCHEME = re.compile(r"""(?:\w+=)?["'`(<]*+(?=[\w.%+-]+:[^@])""")
_TOKEN_SCHEMES = ("http:", "https:", "ws:", "wss:")


def redact_url(text: str, *, keep_length: bool = False) -> str:
    """Return `text` with the credentials of every URL in it replaced by `***`.

    Credentials are `user:password@` (RFC 3986, section 3.2.1), a lone `token@` in an HTTP or
    WebSocket URL, and the values of query parameters such as `password` and `access_token`. The
    user name is hidden with the password, because some services put a token there. The URL may be
    malformed, and the password may contain unescaped `@`, `/`, `?`, `#` and spaces.

    With `keep_length`, each hidden character becomes one `*`, so that columns stay aligned.
    The time is linear in the length of `text`.
    """

    def hide(found: str, start: int, end: int) -> str:
        return found[:start] + "*" * (end - start if keep_length else 3) + found[end:]

    def redact_word(match: re.Match[str]) -> str:
        word = match[0]
        end = word.rfind("@")
        start = _find_credentials(word[:end]) if end > 0 else None
        return word if start is None else hide(word, start, end)

    text = _SECRET_PARAMETER.sub(lambda match: hide(match[0], len(match[1]), len(match[0])), text)
    return _WORD.sub(redact_word, text) if "@" in text else text


def _find_credentials(text: str) -> int | None:
    """Return the index at which credentials start in `text`, which precedes a word's last `@`."""
    prefix = _WITHOUT_SCHEME.match(text.partition("//")[0])
    if prefix:
        return prefix.end()
    for match in _AUTHORITY.finditer(text):
        authority = match[1]
        is_complete = match.end(1) == len(text)
        if ":" in authority and (is_complete or not _HOST_AND_PORT.fullmatch(authority)):
            return match.end()
        scheme = text[max(0, match.start() - 6) : match.start()].lower()
        if (is_complete or "@" in authority) and scheme.endswith(_TOKEN_SCHEMES):
            return match.end()
    return None
