"""`HTTP`: two calls that fetch a text outright. `Http` does the same with all details."""

from __future__ import annotations

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process import Process
    from meshrt.values import Variant
    from meshrt.web.client.requests import Request


@mesh("HTTP.get", "(String) -> Result<String, String>", suspends=True)
def get(me: Process, url: str) -> Generator[Any, Any, Variant]:
    """The body of a page. A status of 400 or more is an error: `Err("http status: 404")`. The
    whole exchange may take 30 seconds.

    Example: HTTP.get("file.txt") == Err("invalid URL: file.txt")
    """
    from meshrt.web.client.requests import Request

    return (yield from _fetch(me, Request("GET", url)))


@mesh("HTTP.post", "(String, String) -> Result<String, String>", suspends=True)
def post(me: Process, url: str, body: str) -> Generator[Any, Any, Variant]:
    """Sends a JSON text, and gives the body of the answer, as `HTTP.get` does.

    Example: HTTP.post("http://", json { id: 1 }) == Err("invalid URL: http://")
    """
    from meshrt.web.client.requests import Request

    request = Request("POST", url)
    request.put_json(body)
    return (yield from _fetch(me, request))


def _fetch(me: Process, request: Request) -> Generator[Any, Any, Variant]:
    from meshrt.web.client.exchange import fetch_text

    outcome: Variant = yield from me.trio(fetch_text, request)
    return outcome
