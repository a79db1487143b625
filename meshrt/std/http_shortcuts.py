"""`HTTP`: the client shortcuts `HTTP.get` and `HTTP.post`. The full client is `Http`."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.api import Process
lazy from meshrt.values import Variant
lazy from meshrt.web.client.exchange import fetch_text
lazy from meshrt.web.client.requests import Request


@mesh("HTTP.get", "(String) -> Result<String, String>", suspends=True)
def get(me: Process, url: str) -> Generator[Any, Any, Variant]:
    """Send a GET request and return the response body.

    A status of 400 or above is an error, such as `Err("http status: 404")`. The request times out
    after 30 seconds. For more control, use the `Http` module.

    Example: HTTP.get("https://example.com/hello")  # => Ok("hello")
    """
    return (yield from _fetch(me, Request("GET", url)))


@mesh("HTTP.post", "(String, String) -> Result<String, String>", suspends=True)
def post(me: Process, url: str, body: str) -> Generator[Any, Any, Variant]:
    """Send a POST request with a JSON body and return the response body.

    Errors and the timeout are the same as for `HTTP.get`.

    Example: HTTP.post("https://example.com/users", json { name: "Ada" })  # => Ok("created")
    """
    request = Request("POST", url)
    request.put_json(body)
    return (yield from _fetch(me, request))


def _fetch(me: Process, request: Request) -> Generator[Any, Any, Variant]:
    outcome: Variant = yield from me.trio(fetch_text, request)
    return outcome
