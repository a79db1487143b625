"""Tests for HTTP route matching."""

import pytest

from meshrt.web.http.request_parser import Head, Request
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router, Routes


def router(*routes: tuple[str | None, str]) -> Router:
    made = Router()
    for number, (method, pattern) in enumerate(routes, 1):
        made = made.with_route(method, pattern, lambda _request, n=number: Response(200, str(n)))
    return made


def dispatch(router: Router, method: str, path: str) -> tuple[str, dict[str, str]]:
    target = Routes(router).find(method, path)
    return str(target.handler(Request(Head(method, path), None)).body), dict(target.parameters)


MIXED = router((None, "/*"), ("GET", "/u/:id"), ("GET", "/u/me"))


@pytest.mark.parametrize(
    ("routes", "method", "path", "expected"),
    [
        (MIXED, "GET", "/u/me", ("3", {})),
        (MIXED, "GET", "/u/7/", ("2", {"id": "7"})),
        (MIXED, "GET", "//u//7", ("2", {"id": "7"})),
        (MIXED, "HEAD", "/u/7", ("2", {"id": "7"})),
        (MIXED, "POST", "/u/7", ("1", {})),
        (router((None, "/api/*")), "GET", "/api", ("1", {})),
        (router((None, "/api/*")), "GET", "/api/", ("1", {})),
        (router((None, "/api/*")), "GET", "/api/a/b", ("1", {})),
        (router((None, "/api/*")), "GET", "/apis", ("Not Found", {})),
        (router(("GET", "/a")), "POST", "/a", ("Method Not Allowed", {})),
        (router(("GET", "/a")), "GET", "/a/", ("Not Found", {})),
        (router((None, "/a/:x/:x")), "GET", "/a/1/2", ("1", {"x": "2"})),
        (router((None, "/a/:x/*")), "GET", "/a/1/2/3", ("1", {"x": "1"})),
        (router((None, "/a/*/b")), "GET", "/a/*/b", ("1", {})),
        (router(("GET", "/a"), (None, "/a")), "PUT", "/a", ("2", {})),
        (router((None, "/a"), ("GET", "/a")), "GET", "/a", ("1", {})),
        (router((None, "/:x/:y/b"), (None, "/a/:z/c")), "GET", "/a/1/c", ("2", {"z": "1"})),
        (router((None, "/:x"), (None, "/:y/:z")), "GET", "/1/2", ("2", {"y": "1", "z": "2"})),
        (router(("GET", "/:x"), (None, "/:y")), "GET", "/1", ("1", {"x": "1"})),
        (router(("GET", "/:x"), (None, "/:y")), "PURGE", "/1", ("2", {"y": "1"})),
        (router((None, "/a/%41")), "GET", "/a/A", ("1", {})),
    ],
)
def test_request_matches_the_expected_route(
    routes: Router, method: str, path: str, expected: tuple[str, object]
) -> None:
    assert dispatch(routes, method, path) == expected


@pytest.mark.parametrize(
    ("method", "path", "allowed"),
    [
        ("DELETE", "/u/me", "GET, HEAD, PATCH, POST, PUT"),
        ("POST", "/u/7", "GET, HEAD, PATCH"),
        ("HEAD", "/u", "PATCH"),
    ],
)
def test_wrong_method_gets_405_with_the_methods_of_all_matching_routes(
    method: str, path: str, allowed: str
) -> None:
    routes = router(("PUT", "/u/me"), ("POST", "/u/me"), ("GET", "/u/:id"), ("PATCH", "/u/*"))
    response = Routes(routes).find(method, path).handler(Request(Head(method, path), None))
    assert (response.status, response.fields) == (405, (("Allow", allowed),))


def test_a_router_can_be_extended_twice() -> None:
    shared = router((None, "/a"))
    first = shared.with_route(None, "/b", lambda _request: Response(200, "b"))
    second = shared.with_route(None, "/c", lambda _request: Response(200, "c"))
    assert dispatch(first, "GET", "/c")[0] == dispatch(second, "GET", "/b")[0] == "Not Found"
    assert dispatch(first, "GET", "/a") == dispatch(second, "GET", "/a") == ("1", {})
