"""Error messages for failed HTTP requests.

A message may start with a category: `TIMEOUT: `, `DNS_FAILURE: ` or `TLS_ERROR: `. The category is
derived from the type of the underlying exception rather than from its message. The timeout of a
stage has a category of its own, such as `TIMEOUT_BODY: `.
"""

import socket
import ssl
from collections.abc import Iterator

from meshrt.system.descriptors import real_cause
from meshrt.system.os_errors import system_text
from meshrt.system.redaction import redact_url

INVALID_HANDLE = "invalid request handle"
CLOSED = "client is closed"
INVALID_PROXY = (
    "invalid proxy URL in HTTP_PROXY, HTTPS_PROXY or ALL_PROXY. "
    "It must have a host, and the scheme http, https, socks5 or socks5h"
)


MAX_URL = 65536
"""The length of a URL in the HTTP and WebSocket clients.

Limit (web, characters): The result is an `Err`.
"""

MAX_HOST = 255
"""The length of a host name in `Ws.connect` and `Tcp.connect`.

Limit (tcp, characters): The result is an `Err`.

This is the longest DNS name (RFC 1035). The IDNA encoding of a longer one would stall the node.
"""


def out_of_range(subject: str, value: int, first: int, last: int) -> str | None:
    """Return the error message for an option that is not from `first` to `last`, or else None."""
    if first <= value <= last:
        return None
    return f"{subject} must be from {first} to {last}, but it is {value}"


class RequestError(Exception):
    """A request has failed. The argument is the error message for the program."""


def invalid_url(url: str) -> str:
    """Return the error message for an invalid URL, without its credentials.

    The messages of URL parsers are not used, because they can quote a part of the password."""
    if len(url) > MAX_URL:
        return f"invalid URL: longer than {MAX_URL} characters"
    return f"invalid URL: {redact_url(url)}"


def text_of(failure: BaseException) -> str:
    """Return the error message for a request that raised `failure`, without credentials."""
    if isinstance(failure, RequestError):
        return str(failure)
    for cause in _causes(failure):
        if isinstance(cause, TimeoutError):
            return f"TIMEOUT: {system_text(cause)}"
        if isinstance(cause, socket.gaierror):
            if (real := real_cause(cause)) is not cause:
                return system_text(real)
            return f"DNS_FAILURE: {cause.strerror or cause}"
        if isinstance(cause, UnicodeError) and getattr(cause, "encoding", "idna") == "idna":
            return "DNS_FAILURE: invalid host name"
        if isinstance(cause, ssl.SSLError):
            return f"TLS_ERROR: {_tls_text(cause)}"
        if isinstance(cause, OSError) and cause.errno is not None:
            return system_text(cause)
    # h11 appends the raw bytes that the server sent. Remove them.
    text = str(failure).partition(": bytearray(")[0]
    return redact_url(text) or "the connection failed"


def timed_out(ms: int) -> str:
    """Return the error message for a request that timed out after `ms` milliseconds."""
    return f"TIMEOUT: no response within {ms} ms"


def _causes(failure: BaseException) -> Iterator[BaseException]:
    """Yield `failure` and its chain of causes.

    For a group of connection attempts to several addresses, follow the last attempt.
    """
    cause: BaseException | None = failure
    while cause is not None:
        yield cause
        if isinstance(cause, BaseExceptionGroup):
            cause = cause.exceptions[-1]
        else:
            cause = cause.__cause__ or cause.__context__


def _tls_text(error: ssl.SSLError) -> str:
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"certificate verify failed: {error.verify_message}"
    return (error.reason or str(error)).replace("_", " ").lower()
