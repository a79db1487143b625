"""HTTP routing and middleware composition.

Exact patterns take precedence over patterns with parameters, and those over patterns that end with
`/*`, regardless of the order of registration. Patterns and paths are compared in their canonical
spelling (see `targets`), which is also the one that middleware sees. Two requests with the same
method and the same `Request.path` therefore have the same route.

`Routes` composes the handlers and the middleware when the server starts. For each method, it has a
map of the exact paths and one regular expression for all other routes. Paths vary, so nothing is
cached by path.
"""

import re
from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, replace
from typing import Any, Final

from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.request_parser import BadRequest, HttpError, Target
from meshrt.web.http.response_writer import failure_response, plain, rejection
from meshrt.web.http.targets import PLAIN_PATH, canonical_path, decode_segment, has_dot_segment
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Request
lazy from meshrt.web.http.response import Response

Handler = Callable[..., Any]
Route = tuple[str | None, str, Handler, int]

_NO_PARAMETERS: Final[Mapping[str, str]] = {}


class Router:
    """An immutable list of routes and middleware, in order of registration."""

    __slots__ = ("middleware", "routes")

    def __init__(
        self, routes: tuple[Route, ...] = (), middleware: tuple[Handler, ...] = ()
    ) -> None:
        self.routes = routes
        self.middleware = middleware

    def with_route(
        self, method: str | None, pattern: str, handler: Handler, upload: int = 0
    ) -> Router:
        """Return a copy with a new route. A `method` of None matches any. See `Target.upload`."""
        return Router((*self.routes, (method, pattern, handler, upload)), self.middleware)

    def with_middleware(self, middleware: Handler) -> Router:
        """Return a copy with `middleware` as the innermost layer."""
        return Router(self.routes, (*self.middleware, middleware))

    def clustered_names(self) -> list[str]:
        """Return the names under which other nodes know the handlers of the clustered routes."""
        steps = (
            handler.generator for _, _, handler, _ in self.routes if isinstance(handler, Suspending)
        )
        return [handler.clustered_name for handler in steps if hasattr(handler, "clustered_name")]

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        routes = tuple(
            (method, pattern, _snapshot_part(handler), upload)
            for method, pattern, handler, upload in self.routes
        )
        return {"routes": routes, "middleware": self.middleware}

    def mesh_display(self) -> str:
        """Return the display form."""
        return f"#Router<{len(self.routes)} routes>"


def _snapshot_part(handler: Handler) -> object:
    """Return a handler's bound object if it has content, such as a folder, or the handler."""
    if isinstance(handler, Suspending):
        owner = getattr(handler.generator, "__self__", None)
        if hasattr(owner, "mesh_contents"):
            return owner
    return handler


@dataclass(frozen=True, slots=True)
class _PatternRoute:
    """A route with parameters or a wildcard. `regex` has a group for each of `names`."""

    method: str | None
    regex: str
    names: list[str]
    ignores_slash: bool
    target: Target


class _Table:
    """The routes that accept a method. The first one that matches a path takes precedence.

    Attributes:
        exact: The routes without parameters or a wildcard, by path.
        regex: One alternative for each other route, which ends with an empty group.
        patterns: For the number of that group, the route and the group of each parameter.
    """

    __slots__ = ("exact", "patterns", "regex")

    def __init__(self, exact: list[tuple[str, Target]], patterns: list[_PatternRoute]) -> None:
        self.exact = dict(reversed(exact))
        self.regex = re.compile("|".join(f"{route.regex}()" for route in patterns) or "(?!)")
        self.patterns: dict[int | None, tuple[_PatternRoute, list[tuple[int, str]]]] = {}
        last = 0
        for route in patterns:
            groups = list(enumerate(route.names, last + 1))
            last += len(groups) + 1
            self.patterns[last] = route, groups


class Routes:
    """The routing table of a router.

    Middleware receives a response in place of an exception of the class `caught`.
    """

    def __init__(self, router: Router, caught: type[Exception] = Exception) -> None:
        self._caught = caught
        self._middleware = router.middleware
        exact: list[tuple[str | None, str, Target]] = []
        parameterized: list[_PatternRoute] = []
        wildcards: list[_PatternRoute] = []
        for method, pattern, handler, upload in router.routes:
            wrapped = Target(self._wrap(handler), _NO_PARAMETERS, upload, route=pattern)
            segments = _segments(pattern)
            if pattern.endswith("/*"):
                wildcards.append(_compile(method, segments[:-1], wrapped, is_wildcard=True))
            elif any(segment.startswith(":") for segment in segments):
                parameterized.append(_compile(method, segments, wrapped, is_wildcard=False))
            else:
                exact.append((method, canonical_path(pattern), wrapped))

        def table(method: str | None) -> _Table:
            accepted = (None, "GET" if method == "HEAD" else method)
            return _Table(
                [(path, target) for name, path, target in exact if name in accepted],
                [route for route in parameterized + wildcards if route.method in accepted],
            )

        methods = sorted({method for method, *_ in router.routes if method} | {"HEAD"})
        self._tables = {method: table(method) for method in methods}
        self._other_methods = table(None)
        self._exact_paths = {path for _, path, _ in exact}
        self._parameterized = _Table([], parameterized).regex
        self._missing = Target(self._wrap(self._unmatched_response), _NO_PARAMETERS)

    def find(self, method: str, path: str, is_canonical: bool = False) -> Target:
        """Return the handler for a request, its canonical path and its decoded parameters.

        The handler is wrapped in the middleware. It responds with 400 if the path is invalid.
        With `is_canonical`, the path is only matched, and the parameters stay encoded.
        """
        table = self._tables.get(method, self._other_methods)
        if path in table.exact:
            return table.exact[path]
        if not (is_canonical or PLAIN_PATH.fullmatch(path)):
            return self._find_and_decode(method, path)
        if match := table.regex.fullmatch(path):
            route, groups = table.patterns[match.lastindex]
            if route.ignores_slash and path[-1] == "/":
                return self._find_without_slash(method, path)
            target = route.target
            parameters = {name: match[number] for number, name in groups}
            return Target(target.handler, parameters, target.upload, path, target.route)
        # Middleware must see one path for all methods, such as the OPTIONS of a CORS preflight.
        if (
            path.endswith("/")
            and path not in self._exact_paths
            and self._parameterized.fullmatch(path)
        ):
            return self._find_without_slash(method, path)
        return self._missing

    def _find_and_decode(self, method: str, path: str) -> Target:
        canonical = canonical_path(path)
        target = self.find(method, canonical, is_canonical=True)
        path = target.path or canonical
        try:
            handler, parameters = target.handler, _decode_parameters(path, target.parameters)
        except BadRequest as error:
            response = rejection(error)
            handler, parameters = self._wrap(lambda _: response), {}
        return Target(handler, parameters, target.upload, path, target.route)

    def _find_without_slash(self, method: str, path: str) -> Target:
        # The shorter path may have an exact route. Middleware that admits everyone to
        # `/users/login` must not admit `/users/login/` to the handler of `/users/:id`.
        return replace(self.find(method, path[:-1], is_canonical=True), path=path[:-1])

    def _unmatched_response(self, request: Request) -> Response:
        """Return 405 if the path has routes for other methods (RFC 9110, 15.5.6), and else 404."""
        path = request.head.path
        allowed = [name for name in self._tables if self.find(name, path).route]
        return plain(405, (("Allow", ", ".join(allowed)),)) if allowed else plain(404)

    def _wrap(self, handler: Handler) -> Handler:
        for middleware in reversed(self._middleware):
            handler = _around(middleware, _as_next(handler, self._caught))
        return handler


def _segments(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]


def _compile(
    method: str | None, segments: list[str], target: Target, *, is_wildcard: bool
) -> _PatternRoute:
    """Return a route that matches `segments`, followed by a final slash or by a wildcard.

    The quantifiers are possessive, so matching takes linear time.
    """
    start = "".join(
        "/([^/]++)" if part.startswith(":") else f"/{re.escape(canonical_path(part))}"
        for part in segments
    )
    rest = "(?:/.*)?" if is_wildcard else "/?"
    # `/*` also matches the target of `OPTIONS *`.
    regex = start + rest if segments else ".*"
    names = [part[1:] for part in segments if part.startswith(":")]
    return _PatternRoute(method, regex, names, not is_wildcard, target)


def _decode_parameters(path: str, segments: Mapping[str, str]) -> dict[str, str]:
    """Return the text of each parameter. Raises `BadRequest` if one or the path is invalid."""
    if has_dot_segment(path):
        raise BadRequest("the path has the segment . or ..")
    return {
        name: decode_segment(segment, f"the path parameter {name}")
        for name, segment in segments.items()
    }


def _around(middleware: Handler, following: Handler) -> Handler:
    """Return a handler that calls `middleware(request, following)`, and may suspend if it does."""
    if middleware.__class__ is Suspending:
        steps = middleware.generator

        def wait(me: Process, request: Request) -> Generator[Any, Any, Any]:
            return steps(me, request, following)  # type: ignore[no-any-return]

        return Suspending(wait)

    @preemptible_in_callback
    def run(request: Request) -> Any:
        return middleware(request, following)

    return run


def _as_next(handler: Handler, caught: type[Exception]) -> Handler:
    """Wrap a handler so that middleware sees the response that the client would receive."""

    @preemptible_in_callback
    def wait(me: Process, request: Request) -> Generator[Any, Any, Any]:
        try:
            return (yield from call(me, handler, request)).for_request(request)
        except HttpError:
            raise
        except caught as failure:
            return failure_response(failure, request)

    @preemptible_in_callback
    def run(request: Request) -> Any:
        try:
            return handler(request).for_request(request)
        except HttpError:
            raise
        except caught as failure:
            return failure_response(failure, request)

    return Suspending(wait) if handler.__class__ is Suspending else run
