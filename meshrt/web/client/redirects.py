"""Rules for following redirects (RFC 9110, section 15.4), without I/O."""

from typing import Final

import httpx2

from meshrt.web.client.errors import RequestError

_BODY_HEADERS: Final = frozenset(
    {b"content-encoding", b"content-language", b"content-length", b"content-type"}
)

# Any other header may be a credential. Without the conditional headers and `Range`, the request
# would mean something else.
_CROSS_ORIGIN_HEADERS: Final = _BODY_HEADERS | {
    *(b"accept", b"accept-encoding", b"accept-language", b"cache-control", b"user-agent"),
    *(b"if-match", b"if-modified-since", b"if-none-match", b"if-range", b"if-unmodified-since"),
    b"range",
}


def redirect_location(response: httpx2.Response) -> str | None:
    """Return the absolute URL to which a response redirects, or None if it has no valid one."""
    if not response.has_redirect_location:
        return None
    try:
        url = httpx2.URL(response.headers["Location"])
        if url.scheme and not url.host:
            # Browsers accept `https:/path`.
            url = url.copy_with(host=response.url.host)
        return str(response.url.join(url) if url.is_relative_url else url)
    except httpx2.InvalidURL, ValueError:
        return None


def redirect(request: httpx2.Request, status: int, url: httpx2.URL) -> httpx2.Request:
    """Return the request that follows a redirect to `url`.

    Another origin (scheme, host or port) gets only the headers that cannot be credentials. Raises
    RequestError for a redirect from HTTPS to HTTP."""
    if request.url.scheme == "https" and url.scheme == "http":
        raise RequestError(f"refused a redirect from HTTPS to http://{url.netloc.decode()}")
    headers = request.headers.raw
    # `port` is None for the default port of the scheme.
    if (url.scheme, url.host, url.port) != (request.url.scheme, request.url.host, request.url.port):
        headers = [pair for pair in headers if pair[0].lower() in _CROSS_ORIGIN_HEADERS]
    method, content = request.method, request.content
    if (status == 303 and method != "HEAD") or (status in (301, 302) and method == "POST"):
        method, content = "GET", b""
        headers = [pair for pair in headers if pair[0].lower() not in _BODY_HEADERS]
    return httpx2.Request(method, url, headers=headers, content=content or None)
