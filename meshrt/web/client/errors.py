"""What programs are told of a request that failed.

The class stands before the text: `TIMEOUT: `, `DNS_FAILURE: `, `TLS_ERROR: `, or none. It comes
from the exception at the root, never from words in a message.
"""

from __future__ import annotations

import socket
import ssl
from collections.abc import Iterator

from meshrt.crash_report import system_text
from meshrt.system.redaction import redact_url

INVALID_HANDLE = "invalid request handle"
CLOSED = "client is closed"
INVALID_PROXY = "invalid proxy URL in an environment variable such as HTTPS_PROXY"


MAX_URL = 65536
"""The maximum length of a URL, in characters."""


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
            return f"DNS_FAILURE: {cause.strerror or cause}"
        if isinstance(cause, UnicodeError) and "idna" in str(cause):
            return "DNS_FAILURE: that is no name of a host"
        if isinstance(cause, ssl.SSLError):
            return f"TLS_ERROR: {_tls_text(cause)}"
        if isinstance(cause, OSError) and cause.errno is not None:
            return system_text(cause)
    # What a server has sent stands behind the reason, as Python writes bytes.
    text = str(failure).partition(": bytearray(")[0]
    return redact_url(text) or "the connection failed"


def timed_out(ms: int) -> str:
    """The error text of a request that took longer than it may."""
    return f"TIMEOUT: no answer within {ms} ms"


def _causes(failure: BaseException) -> Iterator[BaseException]:
    """A failure and what led to it. Of attempts at several addresses the last one speaks."""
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
