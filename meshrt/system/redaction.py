"""Redaction of secrets, for text that is printed or logged.

It hides the credentials in URLs, the secrets that `secret_patterns` recognizes, and the values of
secret environment variables.

URLs are not parsed, because error messages mostly quote the URLs that a parser has rejected.
Ambiguous text is hidden: a message that lacks a host name is better than a leaked password.

Each sink redacts its text in one place, so the code that produces the text does not have to:

    log records and crash reports    `meshrt.system.log`
    spans                            `meshrt.process.observe.tracing.spans.take_finished`
    metric labels                    `meshrt.process.observe.metrics.Metric.snapshot`
    admin tools and the dashboard    `meshrt.cluster.admin.admin_client`

A sink cannot recognize a URL that was cut before its `@`. Shorten text with `abbreviate` or
`redact`, and never with a slice.

Every program loads this module, so it imports `re` only when it meets a possible secret.
"""

import os
lazy import re
lazy from collections.abc import Sequence
lazy from re import Match, Pattern
lazy from typing import Any

lazy from meshrt.system.secret_patterns import QUOTED, UNQUOTED

# A record of `Log` can be long. The regular expression engine runs signal handlers.
__mesh_preemptible__ = True

MAX_LINE = 16_384
"""The length of a line of a crash report or an error message.

Limit (operating, characters): The line is truncated, with a note.
"""

# The number of characters after a limit that are searched for the rest of a URL.
_MARGIN = 1024

# Each match of `secret_patterns` contains one of these in lowercase, and so does each secret name.
_CLUES = (
    *("pass", "secret", "auth", "key", "token", "cookie", "credential", "pwd"),
    *("eyj", "bearer", "%2f%2f", "\\u0026"),
)

# The ends of the names of secret fields and environment variables, without `_` and `-`.
_SECRET_ENDINGS = (
    *("password", "passwd", "passphrase", "secret", "token", "cookie", "authorization"),
    *("apikey", "accesskey", "privatekey", "secretkey"),
)

# The secrets in the environment, by the number of variables at the time of the search.
_environment_secrets: dict[int, list[str]] = {}

# The names include those that OpenTelemetry's semantic conventions hide in `url.full`.
_SECRET_NAME = (
    r"sig|(?:[\w.-]{0,40}[_.-])?(?:pass|auth|key)|[\w.-]{0,40}"
    r"(?:password|passwd|pwd|secret|token|api[_-]?key|signature|credential|access(?:key)?id)"
)
# An `&` belongs to the value unless another parameter follows. A closing quote does not. The first
# alternative skips a password that contains something like a parameter.
_SECRET_PARAMETER = (
    rf"""(?i)//[^\s/?#;"']*@|[?&;#](?:{_SECRET_NAME})="""
    r"""(?P<secret>(?:[^\s&"'`]|&(?![\w.-]{1,40}=)|["'`](?![,.:;)\]]{0,3}(?:\s|$)))+)"""
)
# The `//` of a URL, which JSON may escape as `\/\/`.
_SLASHES = r"/\\*+/"
# A host at the end of a JSON string. With a port, the text could be the start of a password.
_CLOSED_HOST = r'[\w.-]++\\*+"[,}\]]'
# A word. If it ends in `//user:text`, where the text is not a port, the password may contain
# spaces, so the word extends to a nearby `@` on the same line.
_WORD = (
    rf"(?>[^\s/]|/(?!\\*+/(?!{_CLOSED_HOST})"
    r"""[^\s/:@\[]*:(?![0-9]+\b)[^\s@]{1,200}[ \t][^\n@]{0,200}@))++"""
    rf"(?:{_SLASHES}[^\n@]*@\S*)?"
)
_AUTHORITY = rf"{_SLASHES}/*+(?=([^/?#]*))"
_HOST_AND_PORT = r"(?:localhost|[\w-]+(?:\.[\w-]+)+):[0-9]{1,5}|\[[\w:.%]+\](?::\d+)?"
_WITHOUT_SCHEME = r"""(?:\w+=)?["'`(<]*+(?=[\w.%+-]+:[^@])"""
_STRING_WITHOUT_SCHEME = r'"(?=[\w.%+-]++:(?!\\*+/\\*+/)[^"@]*+(?:@|\Z))'
_TOKEN_SCHEMES = ("http:", "https:", "ws:", "wss:")


def hide_passwords(text: str, *, keep_length: bool = False) -> str:
    """Return arbitrary text with each secret that can be recognized replaced by `***`.

    With `keep_length`, each hidden character becomes one `*`, so that columns stay aligned.
    """
    original = text
    for secret in _secrets_of_environment():
        if secret in text:
            text = text.replace(secret, _mask(secret, keep_length))
    if _contains_any(text.lower(), _CLUES):
        # A URL could extend over the name of a later string, and a word over the rest of a URL.
        text = hide_url_credentials(
            _hide_matches(QUOTED, text, keep_length), keep_length=keep_length
        )
        for pattern in UNQUOTED:
            text = _hide_matches(pattern, text, keep_length)
    else:
        text = hide_url_credentials(text, keep_length=keep_length)
    # A subclass of `str` keeps its type if it contains no secret.
    return original if text == original else text


def is_harmless(text: str) -> bool:
    """Return True if no part of `text` can be a secret, a URL or the name of a secret field.

    If `text` contains JSON, `redact_data` then leaves the document unchanged. One search of a whole
    record costs less than the redaction of each of its strings.
    """
    # An escape could disguise any of the other signs.
    if "\\" in text or "//" in text or ("?" in text and "/" in text):
        return False
    secrets = _secrets_of_environment()
    return not (_contains_any(_folded(text), _CLUES) or _contains_any(text, secrets))


def _contains_any(text: str, parts: Sequence[str]) -> bool:
    # The loop takes half the time of `any`.
    for part in parts:  # noqa: SIM110
        if part in text:
            return True
    return False


def _folded(name: str) -> str:
    return name.lower().replace("_", "").replace("-", "")


def _is_secret_name(name: str) -> bool:
    return _folded(name).endswith(_SECRET_ENDINGS)


def _secrets_of_environment() -> list[str]:
    """Return the values of secret variables and the passwords of URLs in others, longest first.

    It omits short values, words and paths, which also occur in harmless text. Reading the whole
    environment costs more than a log line, so it is read again only when its size has changed.
    """
    size = len(os.environ)
    if (secrets := _environment_secrets.get(size)) is None:
        values = [
            value.strip()
            if _is_secret_name(name)
            else value.partition("://")[2].rpartition("@")[0].partition(":")[2]
            for name, value in dict(os.environ).items()
        ]
        secrets = [v for v in values if len(v) >= (16 if v.isalpha() else 8) and v[0] != "/"]
        secrets.sort(key=len, reverse=True)
        _environment_secrets.clear()
        _environment_secrets[size] = secrets
    return secrets


def hide_url_credentials(text: str, *, keep_length: bool = False) -> str:
    """Apply `redact_url` to the lines of arbitrary text that contain a URL with `//`.

    Another line is redacted only if it repeats the password of such a URL before an `@`.

    Secret parameters are also hidden after a bare path, which is how urllib3 quotes a request.
    """
    if not _has_url(text):
        return _hide_parameters(text, keep_length) if "?" in text and "/" in text else text
    lines = text.split("\n")
    passwords = {password for line in lines if _has_url(line) for password in _passwords(line)}
    return "\n".join(
        redact_url(line, keep_length=keep_length)
        if _has_url(line) or not passwords.isdisjoint(_passwords(line))
        else _hide_parameters(line, keep_length)
        for line in lines
    )


def _has_url(text: str) -> bool:
    return "//" in text.replace("\\", "")


def _passwords(line: str) -> list[str]:
    """Return the text between each `@` and the last `:` before it."""
    return [part.rpartition(":")[2] for part in line.split("@")[:-1]]


def redact_data(value: Any) -> Any:
    """Apply `hide_passwords` to every string in nested lists, tuples and dicts, including keys.

    A string under a key such as `password` is hidden entirely. Call this before the data is
    encoded. Redaction of JSON could remove a quote or a backslash.
    """
    if isinstance(value, dict):
        return {redact_data(key): redact_field(key, item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return type(value)([redact_data(item) for item in value])
    return hide_passwords(value) if isinstance(value, str) else value


def redact_field(name: object, value: Any) -> Any:
    """Return `redact_data(value)`, or `***` for a string whose `name` marks it as a secret."""
    if not (isinstance(name, str) and isinstance(value, str) and value and _is_secret_name(name)):
        return redact_data(value)
    is_fencing_token = name == "token" and value.isdigit()
    return value if is_fencing_token else "***"


def redact(text: str, limit: int = MAX_LINE) -> str:
    """Return a message without its secrets.

    A message of more than `limit` characters is truncated, with a count of the omitted characters.
    """
    start, omitted = _redact_start(text, limit)
    return start + (f"… ({omitted} more characters)" if omitted else "")


def abbreviate(text: str, limit: int) -> str:
    """Return `text` unchanged if it has at most `limit` characters.

    Otherwise redact it, and cut it to at most `limit` characters, of which the last is `…`.
    """
    if len(text) <= limit:
        return text
    start, omitted = _redact_start(text, limit)
    return start[: limit - 1] + "…" if omitted else start


def _redact_start(text: str, limit: int) -> tuple[str, int]:
    """Return at most `limit` characters of the redacted text, and the number of omitted ones."""
    # The bound prevents a huge message from stalling other processes.
    searched = limit + _MARGIN
    if len(text) <= searched:
        hidden = hide_passwords(text)
    else:
        # The search may stop inside a long password, so assume that its `@` comes next.
        hidden = hide_passwords(text[:searched] + "@").removesuffix("@")
    return hidden[:limit], max(0, len(hidden) - limit) + max(0, len(text) - searched)


def redact_url(text: str, *, keep_length: bool = False) -> str:
    """Return `text` with the credentials of every URL in it replaced by `***`.

    Credentials are `user:password@` (RFC 3986, section 3.2.1), a lone `token@` in an HTTP or
    WebSocket URL, and the values of query parameters such as `password`, `access_token` and
    `X-Amz-Signature`. The user name is hidden with the password, because some services put a token
    there. The URL may be malformed, and the password may contain unescaped `@`, `/`, `?`, `#` and
    spaces.

    With `keep_length`, each hidden character becomes one `*`, so that columns stay aligned.
    The time is linear in the length of `text`.
    """

    def redact_word(match: Match[str]) -> str:
        word = match[0]
        end = word.rfind("@")
        start = _find_credentials(word[:end]) if end > 0 else None
        return word if start is None else _hide(word, start, end, keep_length)

    text = _hide_parameters(text, keep_length)
    return re.compile(_WORD).sub(redact_word, text) if "@" in text else text


def _hide_parameters(text: str, keep_length: bool) -> str:
    return _hide_matches(re.compile(_SECRET_PARAMETER), text, keep_length) if "=" in text else text


def _hide_matches(pattern: Pattern[str], text: str, keep_length: bool) -> str:
    """Hide the group `secret` in each match of `pattern` that has it."""

    def hide_secret(match: Match[str]) -> str:
        if match["secret"] is None:
            return match[0]
        start, end = (at - match.start() for at in match.span("secret"))
        return _hide(match[0], start, end, keep_length)

    return pattern.sub(hide_secret, text)


def _mask(secret: str, keep_length: bool) -> str:
    return "*" * (len(secret) if keep_length else 3)


def _hide(text: str, start: int, end: int, keep_length: bool) -> str:
    return text[:start] + _mask(text[start:end], keep_length) + text[end:]


def _find_credentials(text: str) -> int | None:
    """Return the index at which credentials start in `text`, which precedes a word's last `@`."""
    prefix = re.match(_WITHOUT_SCHEME, re.split(_SLASHES, text, maxsplit=1)[0].rstrip("\\"))
    if prefix:
        return prefix.end()
    # The first later string that has the form `user:password@`, once a JSON string has ended.
    bare_start = None
    is_json = False
    for match in re.finditer(_AUTHORITY, text):
        if bare_start is not None and bare_start < match.end():
            break
        # A final backslash escapes the slash of the path.
        authority = match[1].rstrip("\\") if "\\" in match[0] else match[1]
        if re.match(_CLOSED_HOST, authority):
            if not is_json:
                is_json = True
                string = re.compile(_STRING_WITHOUT_SCHEME).search(text, match.end())
                bare_start = string.end() if string else None
            continue
        is_complete = match.end(1) == len(text)
        if ":" in authority and (is_complete or not re.fullmatch(_HOST_AND_PORT, authority)):
            return match.end()
        scheme = text[max(0, match.start() - 16) : match.start()].rstrip("\\").lower()
        if (is_complete or "@" in authority) and scheme.endswith(_TOKEN_SCHEMES):
            return match.end()
    return bare_start
