"""The classification of failed requests for a program that retries them."""

import re
from typing import Final

# The first line has the categories of this client and of the original Mesh. This client reports a
# failed connection in the words of the operating system, and Windows has its own words.
_TRANSIENT: Final = re.compile(
    r"TIMEOUT[_:]|DNS_FAILURE:|CONNECT_FAILURE:"
    r"|Connection refused|No route to host|Host is (down|unreachable)|Network is (down|unreachable)"
    r"|.*\(os error 100(50|51|61|64|65)\)\Z"
)

# These methods do not change the server's state (RFC 9110, section 9.2.1).
_SAFE_METHODS: Final = ("GET", "HEAD", "OPTIONS")


def classify(method: str, error: str) -> str:
    """Return the result of `Http.retry_class` for a method in upper case."""
    if not _TRANSIENT.match(error):
        return "do_not_retry"
    return "safe_retry" if method in _SAFE_METHODS else "unsafe_retry"
