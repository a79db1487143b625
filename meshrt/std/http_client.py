"""`Http`: the HTTP client (the server is `HTTP`).

`Http.build(:get, url)` returns a request handle. Each builder function modifies that request and
returns the same handle, so calls can be chained or written as separate statements.
"""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.api import Process
lazy from meshrt.values import Atom, Err, Variant
lazy from meshrt.values.structs.http_client_metrics import HttpClientMetrics
lazy from meshrt.web.client import errors, exchange, streams
lazy from meshrt.web.client.metrics import COUNTERS
lazy from meshrt.web.client.pool import POOLS, make_pool
lazy from meshrt.web.client.requests import REQUESTS, Request
lazy from meshrt.web.client.retries import classify
lazy from meshrt.web.client.streams import start


@mesh("Http.build", "(Atom, String) -> Int")
def build(method: Atom, url: str) -> int:
    """Create a request, and return its handle for the other functions.

    The method, such as `:get`, `:post` or `:propfind`, is sent in upper case. Sending `:connect`
    returns `Err`.

    Example: let request = Http.build(:get, "https://example.com/hello")
    """
    return REQUESTS.add(Request(method.name.upper(), url))


def _builder(handle: int) -> Request:
    """Return a handle's request, or a throwaway one. Only sending reports an invalid handle."""
    return REQUESTS.get(handle) or Request("", "")


@mesh("Http.header", "(Int, String, String) -> Int")
def header(request: int, name: str, value: str) -> int:
    """Add a header to a request. A header that is added twice is sent twice.

    Example: Http.header(request, "Accept", "text/plain")
    """
    _builder(request).headers.append((name, value))
    return request


@mesh("Http.body", "(Int, String) -> Int")
def body(request: int, text: str) -> int:
    """Set the request body, replacing any previous body.

    Example: Http.build(:post, url) |> Http.body("text") |> Http.send()?
    """
    _builder(request).body = text
    return request


@mesh("Http.body_bytes", "(Int, Bytes) -> Int")
def body_bytes(request: int, data: bytes) -> int:
    """Set a binary request body, replacing any previous body.

    Example: Http.build(:put, url) |> Http.body_bytes(image) |> Http.send()?
    """
    _builder(request).body = data
    return request


@mesh("Http.json", "(Int, String) -> Int")
def json(request: int, text: str) -> int:
    """Set a JSON request body, such as a `json { … }` value, and the matching `Content-Type`.

    Example: Http.build(:post, url) |> Http.json(json { id: 1 }) |> Http.send()?
    """
    _builder(request).put_json(text)
    return request


@mesh("Http.query", "(Int, String, String) -> Int")
def query(request: int, name: str, value: str) -> int:
    """Add `name=value` to the query string of the request's URL, percent-encoding both.

    Example: Http.query(request, "q", "tea & cake")
    """
    _builder(request).add_query(name, value)
    return request


@mesh("Http.timeout", "(Int, Int) -> Int")
def timeout(request: int, ms: int) -> int:
    """Set the timeout of a request in milliseconds.

    It covers the whole exchange, including redirects and the body. The default is 30000, and a
    negative value disables the timeout. For `Http.stream` and `Http.download`, it applies only
    until the body starts.

    Example: request |> Http.timeout(2000) |> Http.send()?
    """
    _builder(request).timeout = ms
    return request


@mesh("Http.stage_timeout", "(Int, Atom, Int) -> Int")
def stage_timeout(request: int, stage: Atom, ms: int) -> int:
    """Limit one stage of a request to 1 to 120000 milliseconds. `Http.timeout` still applies.

    The stages are `:resolve` (the DNS lookup), `:connect` (the TCP connection, and again the TLS
    handshake), `:send`, `:first_byte` (until the headers of the response have arrived) and `:body`
    (all of it, also for a stream or a download). A redirect starts the stages again. The error of a
    stage starts with its name, as in `TIMEOUT_FIRST_BYTE: `. If the stage or the time is invalid,
    sending returns `Err`.

    Example: request |> Http.stage_timeout(:connect, 2000) |> Http.send()?
    """
    builder = _builder(request)
    builder.stage_timeouts = {**builder.stage_timeouts, stage.name: ms}
    return request


@mesh("Http.max_response_bytes", "(Int, Int) -> Int")
def max_response_bytes(request: int, size: int) -> int:
    """Limit the decompressed body of the response to `size` bytes. A larger body is an `Err`.

    The limit is from 1 byte to 64 MiB, and sending returns `Err` for any other. The default is 64
    MiB, except that streams and downloads have no limit.

    Example: request |> Http.max_response_bytes(4) |> Http.send()
             # => Err("the body is larger than 4 bytes")
    """
    _builder(request).max_body = size
    return request


@mesh("Http.max_redirects", "(Int, Int) -> Int")
def max_redirects(request: int, count: int) -> int:
    """Set the number of redirects that the request follows, from 0 to 20. The default is 10.

    One more redirect is an `Err`, as is an invalid count. To get the redirect as a response, use
    `Http.follow_redirects`.

    Example: request |> Http.max_redirects(2) |> Http.send()?
    """
    _builder(request).max_redirects = count
    return request


@mesh("Http.follow_redirects", "(Int, Bool) -> Int")
def follow_redirects(request: int, follow: bool) -> int:
    """Set whether the request follows redirects, which it does by default.

    With `false`, the caller gets the redirect response and its `location` header.

    Example: request |> Http.follow_redirects(false) |> Http.send()?
    """
    _builder(request).follows_redirects = follow
    return request


@mesh("Http.send", "(Int) -> Result<HttpResponse, String>", suspends=True)
def send(me: Process, request: int) -> Generator[Any, Any, Variant]:
    """Send a request and return the response, which has the fields `status`, `body` and
    `headers`.

    Any status is `Ok`. A body that is invalid in its charset or larger than 64 MiB is an `Err`. A
    network error may start with `TIMEOUT: `, `DNS_FAILURE: ` or `TLS_ERROR: `. The client follows
    up to 10 redirects, and honours `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY`.

    `response.body_bytes` encodes the body in its charset again, so a byte order mark can differ.
    For binary data or the exact bytes, use `Http.send_bytes`.

    Example: let response = Http.send(Http.build(:get, "https://example.com/hello"))?
             (response.status, response.body)  # => (200, "hello")
    """
    return (yield from _send(me, None, request, is_binary=False))


@mesh("Http.send_bytes", "(Int) -> Result<HttpBytesResponse, String>", suspends=True)
def send_bytes(me: Process, request: int) -> Generator[Any, Any, Variant]:
    """Send a request like `Http.send`, but the `body` of the response is `Bytes`.

    The body is decompressed and otherwise unchanged.

    Example: Http.send_bytes(request)?.body.length()  # => 5
    """
    return (yield from _send(me, None, request, is_binary=True))


def _send(
    me: Process, client: int | None, request: int, *, is_binary: bool
) -> Generator[Any, Any, Variant]:
    if client is not None and client not in POOLS:
        return Err("invalid client handle")
    pool = exchange.one_shot() if client is None else POOLS[client]
    if pool is None:
        return Err(errors.CLOSED)
    builder = REQUESTS.take(request)
    if builder is None:
        return Err(errors.INVALID_HANDLE)
    function = exchange.send_bytes if is_binary else exchange.send
    outcome: Variant = yield from me.trio(function, pool, builder)
    return outcome


@mesh("Http.client", "() -> Int")
def client() -> int:
    """Create a client with a pool of keep-alive connections, for `Http.send_with`.

    Any number of processes may use it concurrently.

    Example: let client = Http.client()
    """
    return make_pool()


@mesh("Http.send_with", "(Int, Int) -> Result<HttpResponse, String>", suspends=True)
def send_with(me: Process, client: int, request: int) -> Generator[Any, Any, Variant]:
    """Send a request like `Http.send`, reusing an open connection of the client if possible.

    Example: Http.send_with(client, request)?.status  # => 200
    """
    return (yield from _send(me, client, request, is_binary=False))


@mesh("Http.send_bytes_with", "(Int, Int) -> Result<HttpBytesResponse, String>", suspends=True)
def send_bytes_with(me: Process, client: int, request: int) -> Generator[Any, Any, Variant]:
    """Send a request like `Http.send_with`, but the `body` of the response is `Bytes`.

    Example: Http.send_bytes_with(client, request)?.body.length()  # => 5
    """
    return (yield from _send(me, client, request, is_binary=True))


@mesh("Http.client_close", "(Int) -> ()", suspends=True)
def client_close(me: Process, client: int) -> Generator[Any, Any]:
    """Close the connections of a client. Requests that are in flight fail.

    Example: Http.client_close(client)
    """
    pool = POOLS.get(client)
    if pool is not None:
        POOLS[client] = None
        yield from me.trio(pool.close)


@mesh("Http.stream", "(Int, (String) -> String) -> Int", suspends=True)
def stream(me: Process, request: int, function: Callable[..., Any]) -> Generator[Any, Any, int]:
    """Send a request, and stream the response body to `function` in chunks.

    A chunk has at most 8192 bytes. Streaming continues until the function returns `"stop"`. The
    function runs in a new process, which keeps the program alive. Returns a handle for
    `Http.cancel`, or 0 if no response arrived. If the body is truncated or invalid in its charset,
    the stream stops and reports the error on standard error. It also reports a status of 400 or
    above. To handle these errors in the program, pass a third argument.

    Example: Http.stream(request, fn chunk -> if chunk.contains("END") do "stop" else "" end end)
    """
    return (yield from _stream(me, request, function, None, is_binary=False))


@mesh(
    "Http.stream/3", "(Int, (String) -> String, (Result<Int, String>) -> A) -> Int", suspends=True
)
def stream_then(
    me: Process, request: int, function: Callable[..., Any], on_done: Callable[..., Any]
) -> Generator[Any, Any, int]:
    """Stream a body like `Http.stream`, and then call `on_done` once.

    It receives `Ok(status)` if the whole body arrived, whatever the status, and otherwise
    `Err(reason)`. The reason is `"cancelled"` after `"stop"` or `Http.cancel`.

    Example: Http.stream(request, on_chunk, fn outcome -> println("finished: ${outcome}") end)
    """
    return (yield from _stream(me, request, function, on_done, is_binary=False))


@mesh("Http.stream_bytes", "(Int, (Bytes) -> String) -> Int", suspends=True)
def stream_bytes(
    me: Process, request: int, function: Callable[..., Any]
) -> Generator[Any, Any, int]:
    """Stream a body like `Http.stream`, but pass the chunks as `Bytes`.

    For compatibility, a function that uses its argument as a string receives strings, as from
    `Http.stream`.

    Example: Http.stream_bytes(request, on_bytes)
    """
    return (yield from _stream(me, request, function, None, is_binary=True))


@mesh(
    "Http.stream_bytes/3",
    "(Int, (Bytes) -> String, (Result<Int, String>) -> A) -> Int",
    suspends=True,
)
def stream_bytes_then(
    me: Process, request: int, function: Callable[..., Any], on_done: Callable[..., Any]
) -> Generator[Any, Any, int]:
    """Stream a body as `Bytes`, and then call `on_done` as `Http.stream` does.

    Example: Http.stream_bytes(request, on_bytes, fn outcome -> println("${outcome}") end)
    """
    return (yield from _stream(me, request, function, on_done, is_binary=True))


def _stream(
    me: Process,
    request: int,
    function: Callable[..., Any],
    on_done: Callable[..., Any] | None,
    *,
    is_binary: bool,
) -> Generator[Any, Any, int]:
    return (yield from start(me, REQUESTS.take(request), function, on_done, is_binary))


@mesh("Http.cancel", "(Int) -> ()", process=True)
def cancel(stream: int) -> None:
    """Cancel a stream before its next chunk. Does nothing if the stream has finished.

    Example: Http.cancel(Http.stream(request, on_chunk))
    """
    streams.cancel(stream)


@mesh("Http.download", "(Int, String) -> Result<Int, String>", suspends=True)
def download(me: Process, request: int, path: str) -> Generator[Any, Any, Variant]:
    """Send a request, write the response body to a file, and return its size in bytes.

    By default, the size is not limited. The file appears only when the download is complete. A
    status of 400 or above is an `Err`, as for `HTTP.get`. An existing file keeps its permissions,
    and a symbolic link is followed. A path that is not a regular file, such as a FIFO or a device,
    is an `Err`.

    Example: Http.download(request, "hello.txt")  # => Ok(5)
    """
    builder = REQUESTS.take(request)
    if builder is None:
        return Err("invalid request handle")
    outcome: Variant = yield from me.trio(streams.download, builder, path)
    return outcome


@mesh("Http.retry_class", "(Atom, String) -> String")
def retry_class(method: Atom, error: str) -> str:
    """Return whether to repeat a request that has failed with `error`.

    A timeout, a failed DNS lookup and a refused or unreachable connection are transient. For them,
    the result is `"safe_retry"` if the method is GET, HEAD or OPTIONS. For other methods it is
    `"unsafe_retry"`, because the server may have handled the request. For any other error it is
    `"do_not_retry"`.

    Example: Http.retry_class(:get, "TIMEOUT: no response within 50 ms")  # => "safe_retry"
    """
    return classify(method.name.upper(), error)


@mesh("Http.metrics", "() -> HttpClientMetrics", process=True)
def metrics() -> HttpClientMetrics:
    """Return the totals of all HTTP requests that this node has sent. Each field is an `Int`.

    `requests` counts a request with its redirects once, and `in_flight` counts those that are not
    over. `cancellations` counts stopped streams, and requests whose process was terminated.
    `response_bytes` counts decompressed bodies. The fields that end in `_micros` add up the time of
    the stages of `Http.stage_timeout`, and of whole requests. `first_byte_micros` includes the
    sending. A timeout counts in `timeouts`, and any other failure to connect in `dns_failures`,
    `connect_failures` or `tls_failures`.

    Example: Http.send(request)?
             Http.metrics().in_flight  # => 0
    """
    return COUNTERS.snapshot()
