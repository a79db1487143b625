"""Binary bodies, invalid UTF-8, forms, and middleware that reads responses."""

import json
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.browser import running_browser
from tests.web.http_client import Client, port_of, request
from tests.web.websocket_client import handshake

PROGRAM = Path(__file__).parent / "programs" / "bodies.mpl"

BINARY = bytes(range(256)) * 300
MULTIPART = "Content-Type: multipart/form-data; boundary=x\r\n"
FORM = """<meta charset="utf-8">
<form method="post" action="/parts" enctype="multipart/form-data">
<input name="tüte" id="text"><input type="file" name="photo" id="photo">
<input type="file" name="nothing"><button>Send</button></form>"""


@pytest.fixture(scope="module")
def port(tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    folder = tmp_path_factory.mktemp("public")
    (folder / "form.html").write_text(FORM, encoding="utf-8")
    with killing_programs():
        yield port_of(Program(PROGRAM, str(folder)))


def described(name: str, filename: str, content_type: str, body: bytes) -> str:
    return f"{name} {filename} {content_type} {sha256(body).hexdigest()}"


def test_bytes_round_trip(port: int) -> None:
    with Client(port) as client:
        client.send(request("/bytes", method="POST", body=BINARY))
        assert client.read_head()[1]["content-type"] == "application/octet-stream"
        assert client.read_exactly(len(BINARY)) == BINARY
        client.send(request("/stream", method="POST", body=b"\xff\0"))
        assert client.read_head()[1]["content-type"] == "application/octet-stream"
        assert client.read_exactly(12) == b"2\r\n\xff\0\r\n0\r\n\r\n"


def test_compression_keeps_the_default_content_type(port: int) -> None:
    with Client(port) as client:
        gzip = "Accept-Encoding: gzip\r\n"
        client.send(request("/text", method="POST", body=b"1" * 2000, fields=gzip))
        fields = client.read_head()[1]
    assert fields["content-encoding"] == "gzip"
    assert fields["content-type"] == "application/json; charset=utf-8"


@pytest.mark.parametrize(
    ("data", "what"),
    [
        (request("/text", method="POST", body=b"\x89PNG"), "the request body"),
        (request("/form", method="POST", body=b"a=%FF"), "a form field"),
        (request("/form", method="POST", body=b"\xff=a"), "a form field"),
        (b"GET /header HTTP/1.1\r\nHost: x\r\nA: \xff\r\n\r\n", "the header A"),
        (b"GET /cookie HTTP/1.1\r\nHost: x\r\nCookie: a=\xff\r\n\r\n", "a cookie"),
        (request("/cookie", fields="Cookie: a=%ED%A0%80\r\n"), "a cookie"),
    ],
)
def test_text_accessors_respond_with_400_for_invalid_utf8(
    port: int, data: bytes, what: str
) -> None:
    with Client(port) as client:
        client.send(data)
        response = client.read_response()
        assert (response.status, response.body) == (400, f"Bad Request: {what} is not valid UTF-8")
        assert response.fields["x-status"] == "400"
        assert client.request("/header").body == "None"


@pytest.mark.parametrize("target", [b"/\xff", b"/header?a=\xff"])
def test_target_with_invalid_utf8_is_rejected(port: int, target: bytes) -> None:
    with Client(port) as client:
        client.send(b"GET %b HTTP/1.1\r\nHost: x\r\n\r\n" % target)
        assert client.read_response().status == 400


def test_invalid_utf8_that_the_handler_does_not_read_is_harmless(port: int) -> None:
    with Client(port) as client:
        client.send(b"GET /cookie HTTP/1.1\r\nHost: x\r\nB: \xff\r\nCookie: b=\xff; a=1\r\n\r\n")
        assert client.read_response().body == "Some(1)"


@pytest.mark.parametrize(
    ("target", "fields", "status"),
    [
        ("/nowhere", "", 404),
        ("/text", "", 405),
        ("/missing", "", 404),
        ("/panic", "", 500),
        ("/files/form.html", "", 200),
        ("/files/form.html", "If-None-Match: *\r\n", 304),
        ("/files/form.html", "Range: bytes=0-1\r\n", 206),
        ("/files/form.html", "Range: bytes=9999-\r\n", 416),
    ],
)
def test_middleware_sees_what_the_client_receives(
    port: int, target: str, fields: str, status: int
) -> None:
    with Client(port) as client:
        response = client.request(target, fields=fields)
    assert response.status == int(response.fields["x-status"]) == status
    assert response.fields["x-field"] == str(status)
    content_type = response.fields.get("content-type")
    assert response.fields["x-type"] == (f"Some({content_type})" if content_type else "None")


def test_headers_from_middleware_reach_a_websocket_client(port: int) -> None:
    with Client(port) as client:
        client.send(handshake("/live"))
        status, fields = client.read_head()
    assert (status, fields["x-status"]) == (101, "101")


def test_middleware_reads_the_body_unless_it_is_a_file(port: int) -> None:
    with Client(port) as client:
        assert client.request("/text", method="POST", body="ü".encode()).fields["x-length"] == "2"
        assert (
            client.request("/files/form.html").fields["x-length"]
            == "the body is a file or a stream"
        )


@pytest.mark.parametrize("target", ["/parts", "/upload"])
def test_multipart_form_is_parsed(port: int, target: str) -> None:
    body = (
        b'--x\r\nContent-Disposition: form-data; name="a"\r\n\r\n1\r\n'
        b'--x\r\nContent-Disposition: form-data; name="f"; filename="a.png"\r\n'
        b"Content-Type: image/png\r\n\r\n%b\r\n--x--\r\n" % BINARY
    )
    with Client(port) as client:
        assert client.request(target, method="POST", body=body, fields=MULTIPART).body.split(
            "\n"
        ) == [
            described("a", "None", "text/plain", b"1"),
            described("f", "Some(a.png)", "image/png", BINARY),
        ]
        form = client.request("/form", method="POST", body=body, fields=MULTIPART)
        assert json.loads(form.body) == {"a": "1"}
        assert client.request(target, method="POST", body=body[:-9], fields=MULTIPART).status == 400


@pytest.mark.external
def test_form_submitted_by_a_browser_is_parsed(port: int, tmp_path: Path) -> None:
    photo = tmp_path / 'grün "1".png'
    photo.write_bytes(BINARY)
    with running_browser() as browser:
        page = browser.open(f"http://localhost:{port}/files/form.html")
        field = page.command("Runtime.evaluate", expression="photo")["result"]["objectId"]
        page.command("DOM.setFileInputFiles", files=[str(photo)], objectId=field)
        page.type("#text", "Tee & 茶")
        page.wait_for_path("/parts")
        assert page.value("document.body.textContent").split("\n") == [
            described("tüte", "None", "text/plain", "Tee & 茶".encode()),
            described("photo", f"Some({photo.name})", "image/png", BINARY),
            described("nothing", "Some()", "application/octet-stream", b""),
        ]
