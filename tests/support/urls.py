"""HTTP requests for tests that discard error responses."""

from urllib.error import HTTPError
from urllib.request import Request, urlopen


def read_url(request: str | Request, timeout: float) -> bytes:
    """Return the body of the response. Raises `OSError`, also for an error status."""
    try:
        with urlopen(request, timeout=timeout) as response:
            return bytes(response.read())
    except HTTPError as error:
        # The exception holds the connection, and warns if the collector has to close it.
        error.close()
        raise
