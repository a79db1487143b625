"""What programs are told of a request that failed.

The class stands before the text: `TIMEOUT: `, `DNS_FAILURE: `, `TLS_ERROR: `, or none. It comes
from the exception at the root, never from words in a message.
"""

from __future__ import annotations

import socket
import ssl
from collections.abc import Iterator

from meshrt.crash_report import system_text

INVALID_HANDLE = "invalid request handle"
CLOSED = "client is closed"


def text_of(failure: BaseException) -> str:
    """The error text of a request that ended with `failure`."""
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
    return text or "the connection failed"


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
