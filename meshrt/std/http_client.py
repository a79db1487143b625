"""`Http`: the HTTP client. A request is put together step by step, and then sent.

`let request = Http.build(:get, url)` gives a handle; each further call changes that request and
gives the same handle, so that calls may stand in a row or follow one another.
"""

from __future__ import annotations

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from typing import Any

    from meshrt.process import Process
    from meshrt.values import Atom, Variant


@mesh("Http.build", "(Atom, String) -> Int")
def build(method: Atom, url: str) -> int:
    """A new request, as a handle for the other functions. The method is `:get`, `:post`, `:put`,
    `:patch`, `:delete`, `:head` or `:options`.

    Example: Http.build(:get, "http://localhost") != Http.build(:get, "http://localhost")
    """
    from meshrt.web.client.requests import REQUESTS, Request

    return REQUESTS.add(Request(method.name.upper(), url))


@mesh("Http.header", "(Int, String, String) -> Int")
def header(request: int, name: str, value: str) -> int:
    """Adds a header to a request. One that is added twice is sent twice.

    Example: Http.header(7, "Accept", "text/plain") == 7
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.get(request)
    if known is not None:
        known.headers.append((name, value))
    return request


@mesh("Http.body", "(Int, String) -> Int")
def body(request: int, text: str) -> int:
    """Gives a request a body, in place of the one it has.

    Example: Http.body(7, "text") == 7
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.get(request)
    if known is not None:
        known.body = text
    return request


@mesh("Http.json", "(Int, String) -> Int")
def json(request: int, text: str) -> int:
    """Gives a request a body that is JSON, such as a `json { … }` value, and says so in its
    `Content-Type`.

    Example: Http.json(7, json { id: 1 }) == 7
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.get(request)
    if known is not None:
        known.put_json(text)
    return request


@mesh("Http.query", "(Int, String, String) -> Int")
def query(request: int, name: str, value: str) -> int:
    """Adds `name=value` to the query of a request's URL, both escaped as they have to be.

    Example: Http.query(7, "q", "tea & cake") == 7
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.get(request)
    if known is not None:
        known.add_query(name, value)
    return request


@mesh("Http.timeout", "(Int, Int) -> Int")
def timeout(request: int, ms: int) -> int:
    """How many milliseconds the whole exchange may take, redirects and body included: 30000 unless
    this is called; none if negative. For `Http.stream` and `Http.download` the limit is over when
    the body begins.

    Example: Http.send(Http.timeout(Http.build(:get, "http://localhost"), 0))
        == Err("TIMEOUT: no answer within 0 ms")
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.get(request)
    if known is not None:
        known.timeout = ms
    return request


@mesh("Http.send", "(Int) -> Result<HttpResponse, String>", suspends=True)
def send(me: Process, request: int) -> Generator[Any, Any, Variant]:
    """Sends a request and waits for the answer, which has the fields `status`, `body` and
    `headers`. Any status is `Ok`. An error begins with `TIMEOUT: `, `DNS_FAILURE: ` or
    `TLS_ERROR: ` where it is one of these. Up to 10 redirects are followed; a body may have 64 MiB.
    `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` are heeded.

    Example: Http.send(7) == Err("invalid request handle")
    """
    from meshrt.values import Err
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.take(request)
    if known is None:
        return Err("invalid request handle")
    from meshrt.web.client.exchange import one_shot, send

    outcome: Variant = yield from me.trio(send, one_shot(), known)
    return outcome


@mesh("Http.client", "() -> Int")
def client() -> int:
    """A handle for `Http.send_with`, by which connections stay open for further requests. Any
    number of processes may use it at once.

    Example: Http.send_with(Http.client(), 7) == Err("invalid request handle")
    """
    from meshrt.web.client.pool import make_pool

    return make_pool()


@mesh("Http.send_with", "(Int, Int) -> Result<HttpResponse, String>", suspends=True)
def send_with(me: Process, client: int, request: int) -> Generator[Any, Any, Variant]:
    """As `Http.send`, over a connection that the client has open, if it has one.

    Example: Http.send_with(7, Http.build(:get, "http://localhost")) == Err("invalid client handle")
    """
    from meshrt.values import Err
    from meshrt.web.client.pool import POOLS
    from meshrt.web.client.requests import REQUESTS

    if client not in POOLS:
        return Err("invalid client handle")
    pool = POOLS[client]
    if pool is None:
        return Err("client is closed")
    known = REQUESTS.take(request)
    if known is None:
        return Err("invalid request handle")
    from meshrt.web.client.exchange import send

    outcome: Variant = yield from me.trio(send, pool, known)
    return outcome


@mesh("Http.client_close", "(Int) -> ()", suspends=True)
def client_close(me: Process, client: int) -> Generator[Any, Any, None]:
    """Closes the connections of a client. Requests that are under way fail.

    Example: Http.client_close(Http.client()) == ()
    """
    from meshrt.web.client.pool import POOLS

    pool = POOLS.get(client)
    if pool is not None:
        POOLS[client] = None
        yield from me.trio(pool.close)


@mesh("Http.stream", "(Int, (String) -> String) -> Int", suspends=True)
def stream(me: Process, request: int, function: Callable[..., Any]) -> Generator[Any, Any, int]:
    """Sends a request, and calls the function with one piece of the body after the other, of at
    most 8192 bytes, until it gives "stop". That is done by a process of its own, which keeps the
    program alive; the result is a handle for `Http.cancel`, or 0 if there was no answer.

    Example: Http.stream(7, fn _ -> "ok" end) == 0
    """
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.take(request)
    if known is None:
        return 0
    from meshrt.web.client.streams import start

    return (yield from start(me, known, function))


@mesh("Http.stream_bytes", "(Int, (String) -> String) -> Int", suspends=True)
def stream_bytes(
    me: Process, request: int, function: Callable[..., Any]
) -> Generator[Any, Any, int]:
    """The same as `Http.stream`.

    Example: Http.stream_bytes(7, fn _ -> "ok" end) == 0
    """
    return (yield from stream(me, request, function))


@mesh("Http.cancel", "(Int) -> ()", process=True)
def cancel(stream: int) -> None:
    """Stops a stream before the next piece. Nothing happens if it has ended.

    Example: Http.cancel(0) == ()
    """
    from meshrt.web.client.streams import cancel

    cancel(stream)


@mesh("Http.download", "(Int, String) -> Result<Int, String>", suspends=True)
def download(me: Process, request: int, path: str) -> Generator[Any, Any, Variant]:
    """Sends a request and writes the body to a file, whatever its size: the number of bytes. The
    file is there when it is whole. A status of 400 or more is an error, as for `HTTP.get`.

    Example: Http.download(7, "page.html") == Err("invalid request handle")
    """
    from meshrt.values import Err
    from meshrt.web.client.requests import REQUESTS

    known = REQUESTS.take(request)
    if known is None:
        return Err("invalid request handle")
    from meshrt.web.client.streams import download

    outcome: Variant = yield from me.trio(download, known, path)
    return outcome
