"""Tests for the canonical path of a request, and the decoding of its parameters and its query."""

from collections.abc import Generator
from pathlib import Path
from random import Random
from typing import Any
from urllib.parse import quote

import pytest

from meshrt.process.core.suspending import Suspending, call
from meshrt.std import http_server
from meshrt.std import request as accessors
from meshrt.values import NONE, Map, Some
from meshrt.web.http.request_parser import BadRequest, Head, Request, RequestParser
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router, Routes
from meshrt.web.http.targets import PLAIN_PATH, canonical_path, has_dot_segment
from tests.support.inline_process import ME, in_place, result_of
from tests.support.project_files import write_files

WORDS = (
    *("7", "me", "admin", "ida@example.org", "a b", "a+b", "grün", "日本", "%40", "100%", "a\nb"),
    *("!$&'()*,;=:", '"<>[]^`{|}', "?#", "~_-", "...", ".a", "a."),
)


@pytest.fixture(autouse=True)
def without_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.web.http.static_files.in_pool", in_place)


def router_of(*patterns: str, method: str = "GET") -> Router:
    router = Router()
    for pattern in patterns:
        router = router.with_route(method, pattern, lambda _request: Response(200, "handled"))
    return router


def parse(router: Router, target: str, method: str = "GET") -> Head:
    parsed = RequestParser(Routes(router).find).read(
        f"{method} {target} HTTP/1.1\r\nHost: x\r\n\r\n".encode()
    )
    assert parsed is not None
    return parsed[0]


def respond(router: Router, target: str, method: str = "GET") -> Response:
    head = parse(router, target, method)
    response: Response = result_of(call(ME, head.handler, Request(head, None)))
    return response


def spell(random: Random, text: str, *, reserved: str = "%/?") -> str:
    """Return `text` with random escapes, and always with those of `reserved`."""
    return "".join(
        character
        if character > " " and character not in reserved and random.random() < 0.6
        else "".join(random.choice(("%%%02x", "%%%02X")) % byte for byte in character.encode())
        for character in text
    )


def spell_path(random: Random, segments: list[str]) -> str:
    origin = random.choice(("", "", "http://x", "HTTPS://x:1"))
    reserved = "%/?#" if origin else "%/?"
    return origin + "".join(
        random.choice(("/", "/", "//", "///")) + spell(random, segment, reserved=reserved)
        for segment in segments
    )


@pytest.mark.parametrize("seed", range(10))
def test_all_spellings_give_one_path_and_the_original_text(seed: int) -> None:
    random = Random(seed)
    router = router_of("/admin/:id", "/grün/:id/a b", "/w/:id/*", "/a b/%2540/日本", "/*")
    for word in WORDS:
        for route, segments, parameters, endings in (
            ("/admin/:id", ["admin", word], {"id": word}, ("", "/", "//")),
            ("/grün/:id/a b", ["grün", word, "a b"], {"id": word}, ("", "/", "//")),
            ("/w/:id/*", ["w", word, "a/b", word], {"id": word}, ("",)),
            ("/a b/%2540/日本", ["a b", "%40", "日本"], {}, ("",)),
            ("/*", ["other", word, ""], {}, ("", "/")),
        ):
            target = spell_path(random, segments) + random.choice(endings)
            head = parse(router, target)
            path = "".join("/" + quote(segment, ":@!$&'()*+,;=") for segment in segments)
            assert (head.route, head.path, head.parameters) == (route, path, parameters), target


@pytest.mark.parametrize("seed", range(10))
def test_path_that_middleware_sees_determines_the_route(seed: int) -> None:
    random = Random(seed)
    patterns = ("/a", "/a/", "/a/b", "/a/b/", "/a/:x", "/:x", "/:x/b/", "/a/*", "/:x/b/*", "/*")
    pieces = ("/", "/", "/", "/a", "/b", "%61", "%2f", "%2e", ".", "%25", "%34", "1", "\\", "é")
    for _ in range(10):
        router = Router()
        for pattern in random.sample(patterns, 4):
            router = router.with_route(random.choice(("GET", "PUT")), pattern, id)
        routes = Routes(router)
        for _ in range(40):
            path = "/" + "".join(random.choices(pieces, k=random.randrange(5)))
            first = routes.find("GET", path)
            seen = first.path or path
            again = routes.find("GET", seen)
            assert (again.path or seen, again.route) == (seen, first.route), (router.routes, path)
            assert again.parameters == first.parameters


def test_fast_path_admits_only_canonical_paths() -> None:
    for text in (*map(chr, range(256)), "..", "%41"):
        for path in (f"/{text}", f"/a{text}/", f"/{text}/a"):
            if PLAIN_PATH.fullmatch(path):
                assert canonical_path(path) == path
                assert not has_dot_segment(path)


@pytest.mark.parametrize(
    ("target", "path", "route"),
    [
        ("/u/7/", "/u/7", "/u/:id"),
        ("/slash/7/", "/slash/7", "/slash/:id/"),
        ("/u/login/", "/u/login", "/u/login"),
        ("/u/home/", "/u/home/", "/u/home/"),
        ("/u/home", "/u/home", "/u/:id"),
        ("/exact/", "/exact/", ""),
        ("/w/a//", "/w/a/", "/w/*"),
        ("/w/", "/w/", "/w/*"),
    ],
)
def test_final_slash_is_lost_only_where_a_route_ignores_it(
    target: str, path: str, route: str
) -> None:
    head = parse(
        router_of("/u/:id", "/u/login", "/u/home/", "/slash/:id/", "/exact", "/w/*"), target
    )
    assert (head.path, head.route) == (path, route)


@pytest.mark.parametrize(
    ("target", "path"),
    [("/u/7/", "/u/7"), ("//%75/%37", "/u/7"), ("/u/home/", "/u/home/"), ("/w/a/", "/w/a/")],
)
def test_wrong_method_has_the_same_path_and_gets_405(target: str, path: str) -> None:
    router = router_of("/u/:id", "/u/home/", "/w/*", method="PUT")
    assert parse(router, target, "OPTIONS").path == path
    response = respond(router, target, "OPTIONS")
    assert (response.status, response.fields) == (405, (("Allow", "PUT"),))


@pytest.mark.parametrize(
    ("pattern", "target"),
    [
        ("/gr%c3%bcn", "/gr%C3%BCn"),
        ("/100%", "/100%"),
        ("/100%", "/100%25"),
        ("/%3Aliteral", "/:literal"),
        ("/a%2Fb/:id", "/a%2fb/7"),
        ("/[x]/*", "/%5bx]/y"),
    ],
)
def test_pattern_may_have_any_spelling(pattern: str, target: str) -> None:
    assert respond(router_of(pattern), target).body == "handled"


def test_asterisk_target_matches_only_the_root_wildcard() -> None:
    head = parse(router_of("/:id", "/*", method="OPTIONS"), "*", "OPTIONS")
    assert (head.path, head.route) == ("*", "/*")


@pytest.mark.parametrize(
    ("targets", "message"),
    [
        (
            ("/u/.", "/u/..", "/u/%2e", "/u/.%2E/", "/w/../u/7", "/w/%2e/x", "/none/../u/7"),
            "the path has the segment . or ..",
        ),
        (
            ("/u/a%2Fb", "/u/..%2f", "/u/a%5Cb", "/u/a\\b", "/u/%00"),
            "the path parameter id contains a slash, a backslash or NUL",
        ),
        (
            ("/u/%FF", "/u/%C0%AF", "/u/%ED%A0%80", "/u/%C3"),
            "the path parameter id is not valid UTF-8",
        ),
    ],
)
def test_invalid_path_gets_400_through_the_middleware(targets: list[str], message: str) -> None:
    def mark(request: Request, following: Any) -> Any:
        assert accessors.param(request, "id") is NONE
        return following(request).with_field("X-Seen", "yes")

    router = router_of("/u/:id", "/w/*").with_middleware(mark)
    for target in targets:
        response = respond(router, target)
        assert (response.status, response.body) == (400, f"Bad Request: {message}"), target
        assert ("X-Seen", "yes") in response.fields


def test_rejected_upload_keeps_its_route_and_its_limit() -> None:
    head = parse(Router().with_route(None, "/u/:id", id, 1 << 30), "/u/%00", "PUT")
    assert (head.route, head.upload) == ("/u/:id", 1 << 30)


@pytest.mark.parametrize("seed", range(5))
def test_no_spelling_of_a_static_file_passes_its_guard(seed: int, tmp_path: Path) -> None:
    def guard(me: Any, request: Request, following: Any) -> Generator[Any, Any, Any]:
        if request.head.path.startswith("/gr%C3%BCn/private/"):
            return Response(403, "")
        return (yield from call(me, following, request))

    def status_of(target: str) -> int:
        head = parse(router, target)
        response: Response = result_of(call(ME, head.handler, Request(head, None)))
        return response.status

    write_files(tmp_path, {"private/a b": "", "public/a b": ""})
    router = http_server.static(Router(), "/grün", str(tmp_path)).with_middleware(Suspending(guard))
    random = Random(seed)
    for segments, status in (
        (["public", "a b"], 200),
        (["private", "a b"], 403),
        (["private/a b"], 404),
        (["/private", "a b"], 404),
        (["private\\a b"], 404),
        (["%70rivate", "a b"], 404),
        ([".", "private", "a b"], 400),
        (["public", "..", "private", "a b"], 400),
    ):
        target = spell_path(random, ["grün", *segments])
        assert status_of(target) == status, target


def test_redirect_to_a_directory_stays_on_the_host(tmp_path: Path) -> None:
    write_files(tmp_path, {"example.org/index.html": ""})
    response = respond(http_server.static(Router(), "/", str(tmp_path)), "//example.org?a=%2F")
    assert (response.status, response.fields) == (301, (("Location", "/example.org/?a=%2F"),))


def request_with(query: str) -> Request:
    return Request(Head("GET", "/", query), None)


@pytest.mark.parametrize("seed", range(10))
def test_both_query_accessors_return_the_original_text(seed: int) -> None:
    random = Random(seed)
    pairs = [random.choices((*WORDS, "", "a/b"), k=2) for _ in range(12)]
    fields = (
        "=".join(spell(random, text, reserved="%&=+") for text in pair).replace(
            "%20", random.choice(("%20", "+"))
        )
        for pair in pairs
    )
    request = request_with("&".join(fields))
    expected = dict(pairs)
    assert accessors.query_params(request) == Map(expected)
    for name in (*WORDS, ""):
        assert accessors.query(request, name) == (
            Some(expected[name]) if name in expected else NONE
        )


@pytest.mark.parametrize(
    ("query", "values"), [("", {}), ("&&q&", {"q": ""}), ("q=%FF&%71=a=b", {"q": "a=b"})]
)
def test_query_accessors_agree_on_incomplete_and_repeated_fields(
    query: str, values: dict[str, str]
) -> None:
    request = request_with(query)
    assert accessors.query_params(request) == Map(values)
    assert accessors.query(request, "q") == (Some(values["q"]) if values else NONE)
    assert accessors.query(request, "") is NONE


@pytest.mark.parametrize(("sent", "text"), [("100%", "100%"), ("%zz", "%zz"), ("%%34%31", "%41")])
def test_percent_sign_that_starts_no_escape_is_text(sent: str, text: str) -> None:
    head = parse(router_of("/u/:id"), f"/u/{sent}")
    assert (head.path, head.parameters) == (f"/u/{text.replace('%', '%25')}", {"id": text})
    assert accessors.query(request_with(f"q={sent}"), "q") == Some(text)


@pytest.mark.parametrize("text", ["%FF", "%C3"])
def test_invalid_query_fails_only_the_accessors_that_read_it(text: str) -> None:
    with pytest.raises(BadRequest, match="the query parameter q"):
        accessors.query(request_with(f"q={text}"), "q")
    for field in (f"other={text}", f"{text}=1"):
        request = request_with(f"q=1&{field}")
        assert accessors.query(request, "q") == Some("1")
        with pytest.raises(BadRequest, match="query parameter"):
            accessors.query_params(request)
