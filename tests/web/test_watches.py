"""`HTTP.watch` over real sockets, as a WebSocket and as server-sent events."""

import re
import signal
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.websocket_frames import client_frame
from tests.web.http_client import Client, port_of, request
from tests.web.watch_clients import SCRIPT, EventFollower, Follower, SocketFollower
from tests.web.websocket_client import handshake

PROGRAM = Path(__file__).parent / "programs/watches.mpl"

Follow = Callable[[int, str], Follower]
both_transports = pytest.mark.parametrize("follow", [SocketFollower, EventFollower])


@pytest.fixture(scope="module")
def server() -> Iterator[Program]:
    with killing_programs():
        yield Program(PROGRAM)


@pytest.fixture(scope="module")
def port(server: Program) -> int:
    return port_of(server)


@pytest.fixture
def room(request: pytest.FixtureRequest) -> str:
    return "".join(filter(str.isalnum, request.node.name))


def put(port: int, room: str, card: str, text: str) -> None:
    with Client(port) as client:
        response = client.request(f"/cards/{room}/{card}", method="POST", body=text.encode())
        assert response.status == 204


@both_transports
def test_first_patch_replaces_the_root_and_later_ones_have_the_edit(
    port: int, room: str, follow: Follow
) -> None:
    put(port, room, "a", "milk")
    with follow(port, f"/page/{room}?name=ann") as page:
        page.next_value()
        put(port, room, "b", "tea")
        page.next_value()
    assert page.patches == [
        '[{"op":"replace","path":"","value":{"cards":{"a":"milk"},"names":["ann"]}}]',
        '[{"op":"add","path":"/cards/b","value":"tea"}]',
    ]


@both_transports
def test_disconnect_removes_the_presence(port: int, room: str, follow: Follow) -> None:
    with follow(port, f"/page/{room}?name=ann") as page:
        with follow(port, f"/page/{room}?name=bob"):
            page.wait_for(lambda value: sorted(value["names"]) == ["ann", "bob"])
        page.wait_for(lambda value: value["names"] == ["ann"])


@both_transports
def test_exit_signal_closes_a_connection(port: int, room: str, follow: Follow) -> None:
    with follow(port, f"/page/{room}?name=ann") as page:
        with follow(port, f"/revocable/{room}?name=bob") as revoked, Client(port) as client:
            revoked.wait_for(lambda value: sorted(value["names"]) == ["ann", "bob"])
            page.wait_for(lambda value: value == revoked.value)
            assert client.request(f"/revoke/{room}").status == 204
            revoked.expect_close(1011)
        page.wait_for(lambda value: value["names"] == ["ann"])


@both_transports
@pytest.mark.parametrize("route", ["note", "generic"])
def test_json_with_line_breaks_is_one_message(
    port: int, room: str, follow: Follow, route: str
) -> None:
    put(port, room, "note", '{"a":\r\n\n[1,\r2]}')
    with follow(port, f"/{route}/{room}") as note:
        assert note.next_value() == {"a": [1, 2]}


@pytest.mark.slow
@both_transports
def test_slow_client_skips_values_and_gets_the_last(port: int, room: str, follow: Follow) -> None:
    with follow(port, f"/page/{room}") as slow, follow(port, f"/page/{room}") as fast:
        slow.next_value()
        for number in range(60):
            text = f"{number:>1000000}"
            put(port, room, "a", text)
            while fast.next_value()["cards"] != {"a": text}:
                pass
        slow.wait_for(lambda value: value == fast.value)
        assert len(slow.patches) < 40


@pytest.mark.slow
@both_transports
@pytest.mark.parametrize(
    ("route", "message"), [("share", "cannot encode inf as JSON"), ("quotient", "division by zero")]
)
def test_failure_closes_every_client_and_is_reported_once(
    follow: Follow, route: str, message: str
) -> None:
    with killing_programs(), ExitStack() as stack:
        program = Program(PROGRAM)
        port = port_of(program)
        followers = [stack.enter_context(follow(port, f"/{route}/red")) for _ in range(3)]
        assert [follower.next_value() for follower in followers] == [1, 1, 1]
        put(port, "red", "a", "milk")
        for follower in followers:
            follower.expect_close(1011)
        _, _, errors = program.end(signal.SIGTERM)
    assert len(re.findall(rf" at .*:\d+: {message}", errors)) == 1, errors


@pytest.mark.slow
def test_shutdown_closes_both_transports_without_the_grace_period() -> None:
    with killing_programs():
        program = Program(PROGRAM, MESH_HTTP_DRAIN_MS="8000")
        port = port_of(program)
        with (
            SocketFollower(port, "/note/red") as socket,
            EventFollower(port, "/note/red") as events,
            Client(port) as idle,
        ):
            assert socket.next_value() is events.next_value() is None
            program.process.send_signal(signal.SIGTERM)
            socket.expect_close(1001)
            events.expect_close(1001)
            assert idle.request("/missing").status == 404
        status, _, errors = program.end()
    assert (status, len(errors.splitlines())) == (128 + signal.SIGTERM, 1), errors


@pytest.mark.slow
def test_idle_event_stream_gets_comments() -> None:
    with killing_programs():
        program = Program(
            PROGRAM, constants={"meshrt.web.watches.events.KEEP_ALIVE_INTERVAL": 0.01}
        )
        with (events := EventFollower(port_of(program), "/note/red")):
            events.next_value()
            assert [events.read_chunk(), events.read_chunk()] == [":\n\n", ":\n\n"]


def test_messages_of_the_client_are_ignored(port: int, room: str) -> None:
    with (note := SocketFollower(port, f"/note/{room}")):
        note.next_value()
        note.peer.send(client_frame(1, b"hello") + client_frame(2, b"") + client_frame(9, b"ping"))
        assert note.peer.frame() == (10, b"ping")
        note.peer.send(client_frame(8, b"\x03\xe8"))
        assert note.peer.frame() == (8, b"\x03\xe8")


def test_invalid_frame_closes_the_socket(port: int, room: str) -> None:
    with (note := SocketFollower(port, f"/note/{room}")):
        note.next_value()
        note.peer.send(client_frame(1, b"\xff"))
        note.expect_close(1007)


def test_close_frame_behind_the_handshake_is_answered(port: int, room: str) -> None:
    with Client(port) as client:
        client.send(handshake(f"/page/{room}") + client_frame(8, b"\x03\xe8"))
        assert client.read_head()[0] == 101
        assert client.read_to_end() == b"\x88\x02\x03\xe8"


def test_middleware_rejects_and_adds_headers(port: int, room: str) -> None:
    for target, status, guard in (("/page/secret", 401, None), (f"/page/{room}", 101, "passed")):
        with Client(port) as client:
            client.send(handshake(target))
            actual, fields = client.read_head()
            assert (actual, fields.get("x-guard")) == (status, guard)
    with (events := EventFollower(port, f"/page/{room}")):
        assert events.fields == {
            "content-type": "text/event-stream",
            "cache-control": "no-store",
            "x-accel-buffering": "no",
            "x-guard": "passed",
            "transfer-encoding": "chunked",
        }


@pytest.mark.parametrize(
    ("data", "status"),
    [
        (handshake("/note/red", Origin="https://evil.example"), 403),
        (request("/note/red", fields="Origin: https://evil.example\r\n"), 403),
        (handshake("/note/red", Origin="https://friend.example"), 101),
        (request("/note/red", fields="Origin: https://friend.example\r\n"), 200),
        (handshake("/note/red", Sec_WebSocket_Key="short"), 400),
        (request("/note/red", fields="Connection: Upgrade\r\nUpgrade: h2c\r\n"), 200),
    ],
    ids=["foreign socket", "foreign events", "socket", "events", "bad handshake", "h2c"],
)
def test_request_is_checked(port: int, data: bytes, status: int) -> None:
    with Client(port) as client:
        client.send(data)
        assert client.read_head()[0] == status


@pytest.mark.parametrize("create", [handshake, request])
def test_presence_that_is_too_large_gets_500_and_is_logged(
    server: Program, port: int, create: Callable[[str], bytes]
) -> None:
    with Client(port) as client:
        client.send(create(f"/page/red?name={'x' * 5000}"))
        assert client.read_head()[0] == 500
    server.error("cannot subscribe to Board.page: the presence .* the limit is 4096")


def test_subprotocol_is_negotiated(port: int) -> None:
    with Client(port) as client:
        client.send(handshake("/note/red", Sec_WebSocket_Protocol="v2, v1"))
        assert client.read_head()[1]["sec-websocket-protocol"] == "v1"


def test_head_request_has_no_body_and_keeps_the_connection(port: int) -> None:
    with Client(port) as client:
        response = client.request("/note/red", method="HEAD")
        assert (response.status, response.fields["content-type"]) == (200, "text/event-stream")
        assert client.request("/missing").status == 404


def test_http_1_0_gets_events_without_chunks(port: int, room: str) -> None:
    with Client(port) as client:
        client.send(f"GET /note/{room} HTTP/1.0\r\n\r\n".encode())
        assert client.read_head()[1]["connection"] == "close"
        event = b'data: [{"op":"replace","path":"","value":null}]\n\n'
        assert client.read_exactly(len(event)) == event


def test_script_is_revalidated_with_its_tag(port: int) -> None:
    with Client(port) as client:
        response = client.request("/watch.js")
        assert response.body == SCRIPT.read_text()
        assert response.fields["content-type"] == "text/javascript; charset=utf-8"
        assert response.fields["cache-control"] == "no-cache"
        for tag, status in ((response.fields["etag"], 304), ('W/"other"', 200)):
            assert client.request("/watch.js", fields=f"If-None-Match: {tag}\r\n").status == status
