"""`HTTP`: the HTTP server, with routing, middleware and responses (the client is `Http`)."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.web.http.response import Response
lazy from meshrt.cluster.watches.definition import Watch
lazy from meshrt.durable.continuity import routes
lazy from meshrt.process.api import Process, Suspending
lazy from meshrt.process.sockets.listener import require_ip_address
lazy from meshrt.process.sockets.tls import context
lazy from meshrt.values import NONE, Map, Some, Variant
lazy from meshrt.values.json.encode import json_value
lazy from meshrt.values.structs.http_response import HttpBytesResponse, HttpResponse
lazy from meshrt.values.to_string import stored_text
lazy from meshrt.web.http import middleware as http_middleware
lazy from meshrt.web.http import server, test_client
lazy from meshrt.web.http.admin import with_admin_routes
lazy from meshrt.web.http.cookies import cookie
lazy from meshrt.web.http.idempotency import plain_key, request_id
lazy from meshrt.web.http.middleware import access_log
lazy from meshrt.web.http.request_parser import Request
lazy from meshrt.web.http.routes import Router
lazy from meshrt.web.http.static_files import FileResponse, Folder
lazy from meshrt.web.http.streams import Streamed
lazy from meshrt.web.http.uploads import Upload
lazy from meshrt.web.watches.route import watch_response
lazy from meshrt.web.watches.script import script_response
lazy from meshrt.web.websocket.options import DEFAULTS, Options


@mesh("HTTP.router", "() -> Router", process=True)
def router() -> Router:
    """Create an empty router.

    Example: let router = HTTP.router() |> HTTP.on_get("/", hello)
    """
    return Router()


@mesh("HTTP.route", "(Router, String, (Request) -> Response) -> Router", process=True)
def route(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route that matches a path pattern with any method, and return the new router.

    In the pattern, `:name` matches one path segment (see `Request.param`), and a trailing `/*`
    matches the rest of the path. Other characters match with or without percent-encoding.

    Example: HTTP.route(router, "/files/*", fn r -> HTTP.response(200, Request.path(r)) end)
    """
    return router.with_route(None, pattern, handler)


@mesh("HTTP.on_get", "(Router, String, (Request) -> Response) -> Router", process=True)
def on_get(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route for GET requests. See `HTTP.route` for the pattern syntax.

    Example: HTTP.on_get(router, "/users/:id", show_user)
    """
    return router.with_route("GET", pattern, handler)


@mesh("HTTP.on_post", "(Router, String, (Request) -> Response) -> Router", process=True)
def on_post(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route for POST requests. See `HTTP.route` for the pattern syntax.

    Example: HTTP.on_post(router, "/users", fn r -> HTTP.response(201, Request.body(r)) end)
    """
    return router.with_route("POST", pattern, handler)


@mesh("HTTP.on_put", "(Router, String, (Request) -> Response) -> Router", process=True)
def on_put(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route for PUT requests. See `HTTP.route` for the pattern syntax.

    Example: HTTP.on_put(router, "/users/:id", update_user)
    """
    return router.with_route("PUT", pattern, handler)


@mesh("HTTP.on_patch", "(Router, String, (Request) -> Response) -> Router", process=True)
def on_patch(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route for PATCH requests. See `HTTP.route` for the pattern syntax.

    Example: HTTP.on_patch(router, "/users/:id", update_user)
    """
    return router.with_route("PATCH", pattern, handler)


@mesh("HTTP.on_delete", "(Router, String, (Request) -> Response) -> Router", process=True)
def on_delete(router: Router, pattern: str, handler: Callable[..., Any]) -> Router:
    """Add a route for DELETE requests. See `HTTP.route` for the pattern syntax.

    Example: HTTP.on_delete(router, "/users/:id", fn _ -> HTTP.response(204, "") end)
    """
    return router.with_route("DELETE", pattern, handler)


@mesh("HTTP.static", "(Router, String, String) -> Router", process=True)
def static(router: Router, prefix: str, folder: str) -> Router:
    """Add a route that serves the static files in `folder` under the path `prefix`.

    A request for a directory is redirected to its path with a final slash, which serves
    `index.html`. A path with `%2F` gets 404. Names that start with a dot are hidden, except
    `.well-known` at the top. `folder` can be a symbolic link that a deployment replaces while the
    server runs. Caching and ranges work as for `HTTP.file`.

    The extension determines `Content-Type`. A file without one is `application/octet-stream`, but
    `apple-app-site-association`, `oauth-authorization-server` and `openid-configuration` are JSON.

    If middleware protects some of the files, note that a file can have several paths: through
    `index.html`, a symbolic link or a case-insensitive file system.

    Example: HTTP.static(router, "/assets", "public")
    """
    prefix = "/" + prefix.strip("/")
    handler = Suspending(Folder(prefix, folder).handle_request)
    return router.with_route("GET", f"{prefix.rstrip('/')}/*", handler)


@mesh("HTTP.file", "(String) -> Response", process=True)
def file(path: str) -> Response:
    """Create a response that sends a file. The status is 404 if the file does not exist.

    The status is 503 if no file descriptor is free. Never build `path` from a request.

    The response has `Cache-Control: no-cache`, so a browser revalidates its copy before each use.
    For a file with a version in its name, set your own `Cache-Control`. Each header that you set
    replaces the default, and `Expires` also removes `no-cache`.

    The `ETag` is a hash of the content, so it is the same on every node. The compressed file has
    another tag. `Last-Modified` is omitted if it is in the future or before 2 January 1980, as in
    reproducible images.

    Preconditions and single ranges follow RFC 9110, section 13.2.2, and invalid dates are ignored.
    `If-Modified-Since` gets 304 only for an equal date, because an older file may be a rollback.

    Example: HTTP.on_get(router, "/", fn _ -> HTTP.file("public/index.html") end)
    """
    return FileResponse(path)


@mesh(
    "HTTP.stream",
    "(Int, Map<String, String>, ((String) -> Bool) -> A) -> Response",
    process=True,
)
def stream(status: int, headers: Map, function: Callable[..., Any]) -> Response:
    """Create a streaming response, for example for server-sent events.

    `function` receives a write function, which sends a string, blocks while the client is slow, and
    returns whether the client is still connected. If the client disconnects, the process exits
    within 6 seconds, even if it is waiting for a message. That closes the sockets that it has
    opened.

    Example: HTTP.stream(200, %{}, fn write -> write("one\\n") and write("two\\n") end)
    """
    return Streamed(status, tuple(headers.items()), function)


@mesh(
    "HTTP.stream_bytes",
    "(Int, Map<String, String>, ((Bytes) -> Bool) -> A) -> Response",
    process=True,
)
def stream_bytes(status: int, headers: Map, function: Callable[..., Any]) -> Response:
    """Create a streaming response like `HTTP.stream`, with a function that writes Bytes.

    The default `Content-Type` is `application/octet-stream`.

    Example: HTTP.stream_bytes(200, %{}, fn write -> write(Bytes.from_list([137, 80])) end)
    """
    return Streamed(status, tuple(headers.items()), function, binary=True)


@mesh(
    "HTTP.watch",
    "(Request, Watch<T>) -> Response where T: ToJson",
    process=True,
    options=("options",),
)
def watch(
    request: Request,
    watch: Watch,
    encode: Callable[[Any], str] | None = None,
    options: Options | None = None,
) -> Response:
    """Create a response that sends the current value of a watch, and then its changes.

    The response accepts a WebSocket if the request is a handshake, and otherwise sends server-sent
    events. Each message is a JSON Patch (RFC 6902), and the first one replaces the root. A slow
    client skips values, and gets the last one. `HTTP.watch_script` serves a client for browsers.

    The route must be safe to repeat. Once a minute, the server passes the request through the
    middleware and the handler again, without logging it. The connection stays open after the same
    watch with any `as:` value, a 5xx or a panic, which is reported as usual. Any other response
    closes it. Each repetition runs in a process of its own.

    The status is 403 if the request comes from a page of another origin. `options:` takes origins
    and subprotocols from `Ws.options`. If the watch panics or its value contains NaN or an
    infinity, the connection closes with an error. `HTTP.dispatch` returns only the first event.

    Example: HTTP.on_get(router, "/board", fn r -> HTTP.watch(r, Board.page("red")) end)
    """
    return watch_response(request, watch, encode or json_value, options or DEFAULTS)


@mesh("HTTP.watch_script", "(Request) -> Response", process=True)
def watch_script(request: Request) -> Response:
    """Serve the JavaScript module with which a page follows a route of `HTTP.watch`.

    The module exports `watch(url, onValue, onStatus)`, which reconnects until a request gets a 4xx
    other than 408 and 429, and `post(url, body)`, which sends requests in order and repeats them
    with an `Idempotency-Key`. In both, an `Int` from 2^53 on is a `BigInt`. The module has no
    dependencies, has JSDoc types, and also works over plain HTTP.

    Each value of `watch` shares its unchanged objects and arrays with the previous one, so React
    and similar libraries can skip those parts. `watch` disconnects when the user leaves the page,
    and connects again if the browser restores it. `post` copies its body, so later changes of the
    object have no effect.

    Example: HTTP.on_get(router, "/watch.js", HTTP.watch_script)
    """
    return script_response(request)


@mesh("HTTP.idempotency_key", "(Request, U) -> String where U: Display", process=True)
def idempotency_key(request: Request, user: object) -> str:
    """Return an id for the request's `Idempotency-Key` header, scoped to a user.

    Pass it as the `id:` of a call or a cast, or to `Workflow.start`, so that a repeated request
    takes effect once. `user` is a stable name or number of the authenticated user, or another value
    with `Display`. Different users never get the same id, so no user can block the requests of
    another, or read their replies.

    The key has 1 to 255 printable ASCII characters. It may be quoted, and must be if it has a comma
    or a quote. If the header is missing, repeated or invalid, the handler stops, also inside
    `Service.attempt`. Middleware and the client then get status 400 with the cause. In a job or
    another process, that failure is an ordinary panic, so get the id first.

    The id is `USER/KEY`, and this format will not change, so do not give other ids that form. The
    user is percent-encoded, except for ASCII letters, digits, spaces and `-._~@+:|=`. If it then
    exceeds 128 characters, it becomes `#` and its SHA-256 hash in hexadecimal. The key is not
    encoded.

    Example: HTTP.idempotency_key(request, "ann")  # => "ann/a1"
    """
    return request_id(request, stored_text(user))


@mesh("HTTP.idempotency_key/1", "(Request) -> Option<String>", process=True)
def unscoped_idempotency_key(request: Request) -> Variant:
    """Return the header `Idempotency-Key` if it has 1 to 255 visible ASCII characters.

    Two users can send the same key, so use `HTTP.idempotency_key(request, user)` for an `id:`.

    Example: HTTP.idempotency_key(request)  # => Some("a1")
    """
    key = plain_key(request)
    return NONE if key is None else Some(key)


@mesh("HTTP.request_id", "(Request) -> String", process=True)
def id_of_request(request: Request) -> str:
    """Return a random UUID that identifies the request, for example in log lines.

    Middleware and the handler get the same id, also on another node. The client cannot choose it,
    and a retry gets a new one. To recognize a retry, use `HTTP.idempotency_key`.

    Example: HTTP.request_id(request).length()  # => 36
    """
    return request.identify()


@mesh("HTTP.on_upload", "(Router, String, Int, (Request) -> Response) -> Router", process=True)
def on_upload(router: Router, pattern: str, max_bytes: int, handler: Callable[..., Any]) -> Router:
    """Add a route like `HTTP.route` that streams the request body to a temporary file.

    The body may have at most `max_bytes` bytes and is not held in memory. `Request.file` returns
    the path. The file is deleted when the handler returns, unless the handler has moved it.

    Example: HTTP.on_upload(router, "/videos", 1000000000, fn request do
               File.rename(Request.file(request), "video.mp4").unwrap()
               HTTP.response(201, "")
             end)
    """
    return router.with_route(
        None, pattern, Suspending(Upload(handler).handle_request), max(max_bytes, 1)
    )


@mesh("HTTP.compress", "(Router) -> Router", process=True)
def compress(router: Router) -> Router:
    """Add middleware that compresses responses if the client accepts compression.

    It applies to text responses and files, except short ones, and not to streams.

    Example: HTTP.router() |> HTTP.compress() |> HTTP.on_get("/", hello)
    """
    return router.with_middleware(Suspending(http_middleware.compress))


@mesh("HTTP.log", "(Router) -> Router", process=True)
def log(router: Router) -> Router:
    """Add middleware that writes an access log to standard error with `Log.info`.

    Each line has the method, the path, the client's address, the duration in milliseconds and the
    status.

    Example: HTTP.router() |> HTTP.log() |> HTTP.on_get("/", hello)
    """
    return router.with_middleware(Suspending(access_log))


@mesh("HTTP.admin", "(Router) -> Router", process=True)
def admin(router: Router) -> Router:
    """Add the routes `/metrics` (for Prometheus), `/healthz` and `/readyz` (see `Health.check`).

    The routes have no authentication, apart from the router's middleware. The environment variable
    `MESH_ADMIN` serves them on a separate port instead. If the Python package `prometheus_client`
    is missing, the program exits with status 1.

    Example: HTTP.serve(HTTP.admin(router), 8080)
    """
    return with_admin_routes(router, "HTTP.admin")


@mesh("HTTP.with_header", "(Response, String, String) -> Response", process=True)
def with_header(response: Response, name: str, value: str) -> Response:
    """Return the response with an additional header.

    Example: HTTP.response(200, "<h1>Hi</h1>") |> HTTP.with_header("Content-Type", "text/html")
    """
    return response.with_field(name, value)


@mesh("HTTP.set_cookie", "(Response, String, String, Int) -> Response", process=True)
def set_cookie(response: Response, name: str, value: str, seconds: int) -> Response:
    """Return the response with a cookie that expires after `seconds`.

    A value of 0 deletes the cookie, and a negative value creates a session cookie. The cookie has
    `Path=/`, `HttpOnly` and `SameSite=Lax`, and `Secure` if the server uses TLS or a proxy reports
    HTTPS in `X-Forwarded-Proto` or `Forwarded`. Panics if the name is invalid, or if the encoded
    cookie exceeds the 4096 bytes that browsers store.

    Example: HTTP.set_cookie(response, "id", "a b", 60) |> Response.header("Set-Cookie")
             # => Some("id=a%20b; Path=/; HttpOnly; SameSite=Lax; Max-Age=60")
    """
    return response.with_field("Set-Cookie", cookie(name, value, seconds))


@mesh(
    "HTTP.set_cookie/5",
    "(Response, String, String, Int, Map<String, String>) -> Response",
    process=True,
)
def set_cookie_with_attributes(
    response: Response, name: str, value: str, seconds: int, attributes: Map
) -> Response:
    """Set a cookie like `HTTP.set_cookie`, with attributes (RFC 6265) that replace the defaults.

    The attributes are `Path`, `Domain`, `Max-Age`, `Expires` (ISO 8601), `SameSite` (`Strict`,
    `Lax` or `None`), and `HttpOnly`, `Secure` and `Partitioned` (`true` or `false`). Panics if an
    attribute is invalid.

    Example: HTTP.set_cookie(response, "id", "7", -1, %{"Path" => "/app", "Secure" => "true"})
    """
    return response.with_field("Set-Cookie", cookie(name, value, seconds, attributes.items()))


@mesh(
    "HTTP.use",
    "(Router, (Request, (Request) -> Response) -> Response) -> Router",
    process=True,
)
def use(router: Router, middleware: Callable[..., Any]) -> Router:
    """Add middleware that wraps all handlers of the router.

    The middleware receives the request and a `next` function. It can call `next` to run the
    handler, or return its own response. The middleware that is added first runs outermost.

    Example: HTTP.use(router, fn r, next -> HTTP.with_header(next(r), "X-Shop", "1") end)
    """
    return router.with_middleware(middleware)


@mesh("HTTP.clustered", "((Request) -> Response) -> (Request) -> Response", process=True)
def make_clustered_route(name: str, count: int, handler: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a route handler so that any node of the cluster can run it (for compatibility).

    Write `HTTP.clustered(handler)` or `HTTP.clustered(count, handler)` directly in the route. If a
    node is lost during a request, another one runs the handler again, up to `count` nodes in total
    (2 by default). With a `count` of 1, the handler runs at most once. It must be a public
    function. A program that is not a node runs it locally.

    Kept for compatibility. Use a plain handler, and put a load balancer before the nodes.

    Example: HTTP.on_get(router, "/", HTTP.clustered(hello))
    """
    # Generated code passes the name under which other nodes look up the handler.
    return routes.make_clustered_route(name, count, handler)


@mesh("HTTP.dispatch", "(Router, String, String, String) -> HttpResponse", suspends=True)
def dispatch(
    me: Process, router: Router, method: str, target: str, body: str
) -> Generator[Any, Any, HttpResponse]:
    """Return the router's response to a request, without a network, for tests.

    The response has no `Date`. Panics if the handler panics, or if the body of the response is not
    UTF-8.

    Example: HTTP.dispatch(router, "GET", "/hello", "").body  # => "hello"
    """
    return (yield from test_client.dispatch(me, router, method, target, body))


@mesh(
    "HTTP.dispatch/5",
    "(Router, String, String, String, Map<String, String>) -> HttpResponse",
    suspends=True,
)
def dispatch_with_headers(
    me: Process, router: Router, method: str, target: str, body: str, headers: Map
) -> Generator[Any, Any, HttpResponse]:
    """Dispatch a request like `HTTP.dispatch`, with request headers.

    Example: HTTP.dispatch(router, "GET", "/hello", "", %{"Accept" => "*/*"}).status  # => 200
    """
    return (yield from test_client.dispatch(me, router, method, target, body, headers))


@mesh(
    "HTTP.dispatch_bytes",
    "(Router, String, String, Bytes) -> HttpBytesResponse",
    suspends=True,
)
def dispatch_bytes(
    me: Process, router: Router, method: str, target: str, body: bytes
) -> Generator[Any, Any, HttpBytesResponse]:
    """Dispatch a request like `HTTP.dispatch`, with binary request and response bodies.

    Example: HTTP.dispatch_bytes(router, "PUT", "/logo", image).status  # => 201
    """
    return (yield from test_client.dispatch_bytes(me, router, method, target, body))


@mesh(
    "HTTP.dispatch_bytes/5",
    "(Router, String, String, Bytes, Map<String, String>) -> HttpBytesResponse",
    suspends=True,
)
def dispatch_bytes_with_headers(
    me: Process, router: Router, method: str, target: str, body: bytes, headers: Map
) -> Generator[Any, Any, HttpBytesResponse]:
    """Dispatch a request like `HTTP.dispatch_bytes`, with request headers.

    Example: HTTP.dispatch_bytes(router, "PUT", "/logo", image, %{"Content-Type" => "image/png"})
    """
    return (yield from test_client.dispatch_bytes(me, router, method, target, body, headers))


@mesh("HTTP.serve", "(Router, Int) -> ()", suspends=True)
def serve(me: Process, router: Router, port: int) -> Generator[Any, Any]:
    """Listen on a port and serve each connection in its own process.

    Returns only after `Process.request_shutdown`, when the requests in flight have finished or 10
    seconds have passed. Port 0 picks a free port, which is reported on standard error. If the port
    cannot be opened, the program exits with status 1.

    Example: HTTP.serve(router, 8080)
    """
    yield from server.serve(me, router, port)


@mesh("HTTP.serve/3", "(Router, Int, String) -> ()", suspends=True)
def serve_address(me: Process, router: Router, port: int, address: str) -> Generator[Any, Any]:
    """Serve like `HTTP.serve`, but listen on one address only.

    With `127.0.0.1`, only programs on this machine can connect.

    Example: HTTP.serve(router, 8080, "127.0.0.1")
    """
    yield from server.serve(me, router, port, address=address)


@mesh("HTTP.serve_tls", "(Router, Int, String, String) -> ()", suspends=True)
def serve_tls(
    me: Process, router: Router, port: int, certificate: str, key: str
) -> Generator[Any, Any]:
    """Serve HTTPS, like `HTTP.serve` with TLS.

    `certificate` and `key` are the paths of the certificate chain and the private key, in PEM. If
    they cannot be loaded, the program exits with status 1. Every cookie gets the attribute
    `Secure`.

    Example: HTTP.serve_tls(router, 443, "chain.pem", "key.pem")
    """
    yield from server.serve(me, router, port, context(certificate, key))


@mesh("HTTP.serve_on", "(Router, String, Int) -> ()", suspends=True)
def serve_on(me: Process, router: Router, address: str, port: int) -> Generator[Any, Any]:
    """Serve like `HTTP.serve(router, port, address)`, on an IPv4 or IPv6 address.

    If `address` is anything else, such as a host name, the program exits with status 1.

    Example: HTTP.serve_on(router, "127.0.0.1", 8080)
    """
    require_ip_address("HTTP", address, port)
    yield from server.serve(me, router, port, address=address)


@mesh("HTTP.serve_tls_on", "(Router, String, Int, String, String) -> ()", suspends=True)
def serve_tls_on(
    me: Process, router: Router, address: str, port: int, certificate: str, key: str
) -> Generator[Any, Any]:
    """Serve like `HTTP.serve_tls`, but listen on one address only, as `HTTP.serve_on` does.

    Example: HTTP.serve_tls_on(router, "::1", 443, "chain.pem", "key.pem")
    """
    require_ip_address("HTTPS", address, port)
    yield from server.serve(me, router, port, context(certificate, key), address)


@mesh("HTTP.response", "(Int, String) -> Response", process=True)
def response(status: int, body: str) -> Response:
    """Create a response with a status code and a body.

    Its `Content-Type` is JSON unless `HTTP.with_header` sets another one.

    Example: HTTP.response(201, json { id: 7 })
    """
    return Response(status, body)


@mesh("HTTP.response_bytes", "(Int, Bytes) -> Response", process=True)
def response_bytes(status: int, body: bytes) -> Response:
    """Return a response with a binary body.

    Its `Content-Type` is `application/octet-stream` unless `HTTP.with_header` sets another one.

    Example: HTTP.response_bytes(200, image) |> HTTP.with_header("Content-Type", "image/png")
    """
    return Response(status, body)


@mesh("HTTP.response_with_headers", "(Int, String, Map<String, String>) -> Response", process=True)
def response_with_headers(status: int, body: str, headers: Map) -> Response:
    """Create a response with custom headers, which replace default headers of the same name.

    Example: HTTP.response_with_headers(303, "", %{"Location" => "/login"})
    """
    return Response(status, body, tuple(headers.items()))


@mesh(
    "HTTP.response_bytes_with_headers",
    "(Int, Bytes, Map<String, String>) -> Response",
    process=True,
)
def response_bytes_with_headers(status: int, body: bytes, headers: Map) -> Response:
    """Create a response like `HTTP.response_with_headers`, with a binary body.

    Example: HTTP.response_bytes_with_headers(200, image, %{"Content-Type" => "image/png"})
    """
    return Response(status, body, tuple(headers.items()))
