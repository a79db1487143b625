"""Which handler a path is for, and what middleware makes of it.

Exact patterns come before those with parameters, and these before those that end with `/*`, in
whatever order they were registered. Paths are compared as they come: nothing is decoded.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Generator, Mapping
from typing import TYPE_CHECKING, Any, Final

from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.request_parser import HttpError, Target
from meshrt.web.http.response_writer import failure_response, plain

if TYPE_CHECKING:
    from meshrt.process.core.process import Process
    from meshrt.web.http.request_parser import Request
    from meshrt.web.http.response import Response

Handler = Callable[..., Any]
Route = tuple[str | None, str, Handler, int]

_NO_PARAMETERS: Final[Mapping[str, str]] = {}


class Router:
    """Routes and middleware, in order of registration. Never changed: adding makes a new one."""

    __slots__ = ("middleware", "routes")

    def __init__(
        self, routes: tuple[Route, ...] = (), middleware: tuple[Handler, ...] = ()
    ) -> None:
        self.routes = routes
        self.middleware = middleware

    def with_route(
        self, method: str | None, pattern: str, handler: Handler, upload: int = 0
    ) -> Router:
        """With one more. `method`: None for any. `upload`: see `Target`."""
        return Router((*self.routes, (method, pattern, handler, upload)), self.middleware)

    def with_middleware(self, middleware: Handler) -> Router:
        """With one more, inside of those that it has."""
        return Router(self.routes, (*self.middleware, middleware))

    def idle(self) -> list[str]:
        """The routes that never match, and why."""
        found = []
        seen: set[tuple[str | None, object]] = set()
        for method, pattern, _, _ in self.routes:
            key: object = pattern
            if pattern.endswith("/*") or "/:" in f"/{pattern}":
                segments = (":" if part.startswith(":") else part for part in _segments(pattern))
                key = tuple(segments)
            if key == pattern and pattern != "*" and not pattern.startswith("/"):
                found.append(f"{method or 'any method'} {pattern}: a path begins with `/`")
            elif (method, key) in seen or (None, key) in seen:
                found.append(
                    f"{method or 'any method'} {pattern}: an earlier route takes all of it"
                )
            seen.add((method, key))
        return found

    def mesh_display(self) -> str:
        """Its text form."""
        return f"#Router<{len(self.routes)} routes>"


class Routes:
    """The routing table of a router.

    Middleware receives a response in place of an exception of the class `caught`.
    """

    def __init__(self, router: Router, caught: type[Exception] = Exception) -> None:
        self._caught = caught
        self._middleware = router.middleware
        self._exact: dict[str, list[tuple[str | None, Target]]] = {}
        self._parameters: list[tuple[str | None, list[str], Target]] = []
        self._wildcards: list[tuple[str | None, list[str], Target]] = []
        for method, pattern, handler, upload in router.routes:
            wrapped = Target(self._wrap(handler), _NO_PARAMETERS, upload)
            segments = _segments(pattern)
            if pattern.endswith("/*"):
                self._wildcards.append((method, segments[:-1], wrapped))
            elif any(segment.startswith(":") for segment in segments):
                self._parameters.append((method, segments, wrapped))
            else:
                self._exact.setdefault(pattern, []).append((method, wrapped))
        self._methods = sorted({method for method, *_ in router.routes if method} | {"HEAD"})
        self._missing = Target(self._wrap(self._unmatched), _NO_PARAMETERS)

    def find(self, method: str, path: str) -> Target:
        """The handler, inside of its middleware, and the parameters that the path has for it."""
        if method == "HEAD":
            method = "GET"
        for wanted, target in self._exact.get(path, ()):
            if wanted is None or wanted == method:
                return target
        segments = _segments(path)
        for wanted, pattern, target in self._parameters:
            if (wanted is None or wanted == method) and len(pattern) == len(segments):
                found = _match(pattern, segments)
                if found is not None:
                    return Target(target.handler, found, target.upload, _as_matched(path, pattern))
        for wanted, pattern, target in self._wildcards:
            if (wanted is None or wanted == method) and len(pattern) <= len(segments):
                found = _match(pattern, segments)
                if found is not None:
                    return Target(target.handler, found, target.upload, _as_matched(path, pattern))
        return self._missing

    def _unmatched(self, request: Request) -> Response:
        """Return 405 if the path has routes for other methods (RFC 9110, 15.5.6), and else 404."""
        path = request.head.path
        allowed = [name for name in self._methods if self.find(name, path) is not self._missing]
        return plain(405, (("Allow", ", ".join(allowed)),)) if allowed else plain(404)

    def _wrap(self, handler: Handler) -> Handler:
        for middleware in reversed(self._middleware):
            handler = _around(middleware, _as_next(handler, self._caught))
        return handler


def _segments(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]


def _as_matched(path: str, pattern: list[str]) -> str:
    """A path without the slashes that a pattern has passed over: middleware that guards `/admin/`
    has to know `//admin/7` for what it is taken for."""
    return re.sub("/+", "/", path, count=len(pattern)) if pattern and "//" in path else path


def _match(pattern: list[str], segments: list[str]) -> dict[str, str] | None:
    found = {}
    for part, segment in zip(pattern, segments, strict=False):
        if part.startswith(":"):
            found[part[1:]] = segment
        elif part != segment:
            return None
    return found


def _around(middleware: Handler, following: Handler) -> Handler:
    """`middleware(request, following)` as a handler, which may wait if that may."""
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
