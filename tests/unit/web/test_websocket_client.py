"""End-to-end tests of Mesh programs that use the WebSocket client."""

import os
import runpy
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import Event, Thread

import pytest
import trio
from websockets.exceptions import ConnectionClosed
from websockets.sync.server import ServerConnection, serve

from meshrt.std import ws_client
from meshrt.web.client.errors import INVALID_PROXY, RequestError
from meshrt.web.websocket import client, frames
from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.scripted_server import Server, answer, reset
from tests.support.tunnels import SocksProxy, tunnel
from tests.support.websocket_frames import client_frame

PROGRAM = """
fn talk(socket :: Pid<Frame>) do
  receive do
    Text(text) ->
      println("heard ${text}")
      send(socket, Text(String.to_upper(text)))
      talk(socket)
    Binary(data) -> println("heard ${data}")
    Close(reason) -> println("closed ${reason}")
  end
end

fn main() do
  case Ws.connect("URL", fn frame -> frame end) do
    Ok(socket) ->
      send(socket, Text("first"))
      talk(socket)
    Err(reason) -> println(reason)
  end
end
"""


@pytest.fixture
def run(tmp_path: Path) -> Callable[..., tuple[list[str], str]]:
    """Return a function that runs a program against a URL and returns stdout lines and stderr."""

    def run(url: str, program: str = PROGRAM, **variables: str) -> tuple[list[str], str]:
        path = tmp_path / "program.mpl"
        path.write_text(program.replace("URL", url))
        kept = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        environment = {**kept, "XDG_CACHE_HOME": str(tmp_path / "cache"), **variables}
        done = forking.meshc(["run", "--no-color", str(path)], tmp_path, environment)
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines(), done.stderr

    return run


Run = Callable[..., tuple[list[str], str]]


@contextmanager
def listening(handler: Callable[[ServerConnection], None], **options: object) -> Iterator[int]:
    """Run a WebSocket server with `handler`, and yield its port."""
    with serve(handler, "localhost", 0, **options) as server:  # type: ignore[arg-type]
        Thread(target=server.serve_forever, daemon=True).start()
        yield server.socket.getsockname()[1]
        server.shutdown()


def test_client_exchanges_messages_until_the_server_closes(run: Run) -> None:
    heard: list[str | bytes] = []

    def converse(connection: ServerConnection) -> None:
        heard.append(connection.recv())
        for message in ("tea", "ä", "x" * 100_000):
            connection.send(message)
            heard.append(connection.recv())
        connection.close(4000, "enough")

    with listening(converse) as port:
        lines, errors = run(f"ws://localhost:{port}/")
    assert lines == [
        *("heard tea", "heard ä", f"heard {'x' * 100_000}"),
        "closed 4000 enough",
    ]
    assert heard == ["first", "TEA", "Ä", "X" * 100_000]
    assert errors == ""


@pytest.mark.slow
def test_lost_connection_closes_with_1006(run: Run) -> None:
    def vanish(connection: ServerConnection) -> None:
        connection.recv()
        connection.socket.shutdown(2)

    with listening(vanish) as port:
        assert run(f"ws://localhost:{port}/") == (["closed 1006"], "")


@pytest.mark.slow
def test_binary_message_is_sent(run: Run) -> None:
    def echo(connection: ServerConnection) -> None:
        connection.send(connection.recv())

    program = PROGRAM.replace('Text("first")', "Binary(Bytes.from_list([137, 255]))")
    with listening(echo) as port:
        assert run(f"ws://localhost:{port}/", program) == (["heard Bytes(2)"], "")


@pytest.mark.slow
def test_a_connection_closes_although_the_server_sent_more(run: Run) -> None:
    def flood(connection: ServerConnection) -> None:
        connection.recv()
        # The owner exits after the first message, and the others exceed its window.
        with connection.protocol_mutex:
            connection.socket.sendall(b"\x82\x00" * 1000)
        with suppress(ConnectionClosed):
            connection.recv()

    with listening(flood) as port:
        lines, _ = run(f"ws://localhost:{port}/")
    assert lines == ["heard Bytes(0)"]


@pytest.mark.slow
def test_close_arrives_when_frames_are_queued_after_invalid_text(tmp_path: Path) -> None:
    def converse(connection: ServerConnection) -> None:
        connection.recv()
        connection.socket.sendall(b"\x81\x01\xff" + b"\x81\x01a" * 100)
        with suppress(ConnectionClosed):
            connection.recv()

    meshc = forking.meshc_with({"meshrt.web.websocket.client.PEER_TIMEOUT": 2.0})
    environment = {**os.environ, "no_proxy": "*", "XDG_CACHE_HOME": str(tmp_path / "cache")}
    with listening(converse) as port:
        (tmp_path / "program.mpl").write_text(PROGRAM.replace("URL", f"ws://localhost:{port}/"))
        command = [*meshc, "run", "program.mpl"]
        done = forking.run(
            command, cwd=tmp_path, env=environment, capture_output=True, timeout=120, check=True
        )
    assert done.stdout == b"closed 1007 invalid UTF-8\n"


@pytest.mark.parametrize(
    "url", ["wz://ci:secret@localhost/", "ws://ci:secret/x@localhost/", "ws://ci:secret@[::1/"]
)
def test_errors_hide_the_password(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(RequestError, match=r"^invalid URL: w.://\*\*\*@"):
        client._check_url(url)
    monkeypatch.setattr(client, "proxy_for", lambda *_: url.replace("ws:", "http:"))
    with pytest.raises(RequestError, match=r"^invalid proxy URL [^:]*$"):
        trio.run(client._ProxiedConnect("ws://localhost/").open_tcp_stream)


@pytest.mark.slow
def test_proxy_is_chosen_as_for_http_requests(run: Run, tmp_path: Path) -> None:
    authority = TestAuthority(tmp_path / "authority", has_key_usage=False)
    with (
        listening(ServerConnection.recv) as port,
        SocksProxy() as socks,
        Server(tunnel, authority.files("localhost")) as secure,
    ):
        url, closed = f"ws://127.0.0.1:{port}/", (["closed 1000"], "")
        assert run(url, ALL_PROXY=socks.url, NO_PROXY="127.0.0.0/8") == closed
        assert socks.targets == []
        assert run(url, ALL_PROXY=socks.url) == closed
        assert run(url, HTTPS_PROXY=secure.url, SSL_CERT_FILE=str(authority.path)) == closed
        assert run(url, ALL_PROXY="gopher://localhost") == ([INVALID_PROXY], "")
    assert socks.targets == [request.target for request in secure.requests] == [f"127.0.0.1:{port}"]


@pytest.mark.slow
def test_failed_handshake_is_an_error(run: Run) -> None:
    with Server(lambda _request: answer(403)) as server:
        url = server.url.replace("http", "ws")
        assert run(url) == (["http status: 403"], "")
        server.respond = lambda _request: reset
        (line,), errors = run(url)
    assert line
    assert errors == ""


@pytest.mark.slow
def test_certificates_are_checked(run: Run, tmp_path: Path) -> None:
    import ssl

    authority = TestAuthority(tmp_path / "authority")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.files("localhost"))

    def converse(connection: ServerConnection) -> None:
        connection.recv()

    with listening(converse, ssl=context) as port:
        url = f"wss://localhost:{port}/"
        assert run(url, SSL_CERT_FILE=str(authority.path)) == (["closed 1000"], "")
        (line,), _ = run(url)
    assert line.startswith("TLS_ERROR: certificate verify failed: ")


OWNER = """
actor owner() do
  let socket = Ws.connect("URL", Some, options: Ws.protocols(Ws.options(), ["v1"])).unwrap()
  send(socket, Text("${Ws.subprotocol(socket)} ${Process.info(socket).get("label")}"))
  listen(socket)
end

actor listen(socket :: Pid<Frame>) do
  receive do
    Some(Text("quit")) -> send(socket, Text("last"))
    Some(Text("fail")) -> panic("no")
    Some(Text("exit")) -> exit(0)
    Some(Text("wait")) ->
      Timer.sleep(1000)
      listen(socket)
    Some(Text("close")) ->
      send(socket, Close("é".repeat(100)))
      listen(socket)
    Some(Close(reason)) -> println(reason)
    frame ->
      println("${frame}")
      listen(socket)
  end
end

fn main() = spawn(owner)
"""


def test_owner_receives_frames_and_close(run: Run) -> None:
    heard: list[str | bytes] = []

    def converse(connection: ServerConnection) -> None:
        heard.append(connection.recv())
        for message in (*map(str, range(100)), b"\xff"):
            connection.send(message)
        connection.close(4000, "enough")

    with listening(converse, subprotocols=["v1"]) as port:
        lines, errors = run(f"ws://me:secret@localhost:{port}/?token=secret", OWNER)
    texts = [f"Some(Text({n}))" for n in range(100)]
    assert (lines, errors) == ([*texts, "Some(Binary(Bytes(1)))", "4000 enough"], "")
    assert heard == [f"Some(v1) WebSocket to localhost:{port}"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("word", "expected"),
    [
        ("quit", ["last", (1000, "")]),
        ("fail", [(1011, "internal error")]),
        ("exit", [(1001, "")]),
        ("close", [(1000, f"{'é' * 60}…")]),
    ],
)
def test_owner_closes_the_socket(run: Run, word: str, expected: list[object]) -> None:
    heard: list[object] = []

    def converse(connection: ServerConnection) -> None:
        connection.recv()
        connection.send(word)
        with suppress(ConnectionClosed):
            heard.extend(connection)
        heard.append((connection.close_code, connection.close_reason))

    with listening(converse) as port:
        run(f"ws://localhost:{port}/", OWNER)
    assert heard == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("data", "closing"),
    [
        (b"\x81\x01\xff", "1007 invalid UTF-8"),
        (b"\x81\x01\xff\x88\x02\x03\xe8", "1007 invalid UTF-8"),
        (b"\x81\x7f" + (1 << 40).to_bytes(8, "big"), "1009"),
        (b"\x83\x00", "1002"),
    ],
)
def test_owner_receives_close_after_invalid_input(run: Run, data: bytes, closing: str) -> None:
    def converse(connection: ServerConnection) -> None:
        connection.recv()
        connection.socket.sendall(data)
        with suppress(ConnectionClosed):
            connection.recv()

    with listening(converse) as port:
        (line,), _ = run(f"ws://localhost:{port}/", OWNER)
    assert line.startswith(closing)


@pytest.mark.slow
def test_only_a_reading_client_times_out_without_a_pong(tmp_path: Path) -> None:
    def converse(connection: ServerConnection) -> None:
        connection.recv()
        # The server's reader needs this lock to reply to a ping.
        with connection.protocol_mutex:
            connection.socket.sendall(b"\x81\x04wait" + b"\x81\x01a" * 5000)
            finished.wait()

    finished = Event()
    names = ("PING_INTERVAL", "PEER_TIMEOUT")
    meshc = forking.meshc_with({f"meshrt.web.websocket.client.{name}": 0.2 for name in names})
    environment = {**os.environ, "no_proxy": "*", "XDG_CACHE_HOME": str(tmp_path / "cache")}
    with listening(converse) as port:
        (tmp_path / "program.mpl").write_text(OWNER.replace("URL", f"ws://localhost:{port}/"))
        command = [*meshc, "run", "program.mpl"]
        try:
            done = forking.run(
                command, cwd=tmp_path, env=environment, capture_output=True, timeout=120, check=True
            )
        finally:
            finished.set()
    assert done.stdout.splitlines() == [b"Some(Text(a))"] * 5000 + [b"1006"]


def test_only_the_client_needs_websockets(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in sys.modules if name.partition(".")[0] == "websockets"]:
        monkeypatch.setitem(sys.modules, name, None)
    monkeypatch.delitem(sys.modules, client.__name__)
    assert runpy.run_path(frames.__file__)["short_text"](client_frame(1, b"hello")) == "hello"
    with pytest.raises(StopIteration) as returned:
        next(ws_client.connect(None, "ws://localhost:1", print))
    assert returned.value.value._0.endswith("pip install 'mesh-lang-py[websocket]'")


@pytest.mark.slow
def test_polled_client_reports_the_missing_package(tmp_path: Path) -> None:
    (tmp_path / "websockets.py").write_text("raise ImportError(name='websockets')")
    path = tmp_path / "program.mpl"
    path.write_text(
        "fn main() do\n"
        '  println("${WsClient.connect("nonsense", WsClient.options())} ${WsClient.recv(1, 0)}")\n'
        "end\n"
    )
    environment = {**os.environ, "PYTHONPATH": str(tmp_path)}
    command = [sys.executable, "-m", "meshc", "run", str(path)]
    done = subprocess.run(command, capture_output=True, text=True, env=environment, timeout=120)
    assert done.stdout.endswith("[websocket]') Err(closed or unknown WebSocket handle)\n"), done
