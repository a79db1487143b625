"""Programs that connect to WebSocket servers."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import Thread

import pytest
from websockets.exceptions import ConnectionClosed
from websockets.sync.server import ServerConnection, serve

from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.scripted_server import Server, answer, reset

PROGRAM = """
fn heard(conn, text) do
  println("heard ${text}")
  case text do
    "close" -> Ws.close(conn)
    "fail" -> panic("no")
    "exit" -> exit(0)
    "much" -> String.length("${for _ in 0..400 do Ws.send(conn, "x".repeat(100000)) end}")
    _ -> Ws.send(conn, String.to_upper(text))
  end
end

fn closed(conn :: Int, code :: Int, reason :: String) do
  println("closed ${code} ${reason} ${Ws.send(conn, "late")}")
end

fn main() do
  case Ws.connect("URL", heard, closed) do
    Ok(conn) -> Ws.send(conn, "first")
    Err(reason) -> do
      println(reason)
      0
    end
  end
end
"""


@pytest.fixture
def run(tmp_path: Path) -> Callable[..., tuple[list[str], str]]:
    """What the program prints when it connects to a URL, and its errors."""

    def run(url: str, **variables: str) -> tuple[list[str], str]:
        path = tmp_path / "program.mpl"
        path.write_text(PROGRAM.replace("URL", url))
        kept = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        environment = {**kept, "XDG_CACHE_HOME": str(tmp_path / "cache"), **variables}
        done = forking.meshc(["run", "--no-color", str(path)], tmp_path, environment)
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines(), done.stderr

    return run


Run = Callable[..., tuple[list[str], str]]


@contextmanager
def listening(handler: Callable[[ServerConnection], None], **options: object) -> Iterator[int]:
    """A server whose connections `handler` serves: its port."""
    with serve(handler, "localhost", 0, **options) as server:  # type: ignore[arg-type]
        Thread(target=server.serve_forever, daemon=True).start()
        yield server.socket.getsockname()[1]
        server.shutdown()


def test_a_conversation(run: Run) -> None:
    heard: list[str | bytes] = []

    def converse(connection: ServerConnection) -> None:
        heard.append(connection.recv())
        for message in ("tea", "ä".encode(), "x" * 100_000):
            connection.send(message)
            heard.append(connection.recv())
        connection.close(4000, "enough")

    with listening(converse) as port:
        lines, errors = run(f"ws://localhost:{port}/")
    assert lines == [
        *("heard tea", "heard ä", f"heard {'x' * 100_000}"),
        "closed 4000 enough -1",
    ]
    assert heard == ["first", "TEA", "Ä", "X" * 100_000]
    assert errors == ""


@pytest.mark.parametrize(
    ("word", "code", "reason"),
    [("close", 1000, ""), ("fail", 1011, "internal error"), ("exit", 1001, "")],
)
def test_the_program_ends_the_connection(run: Run, word: str, code: int, reason: str) -> None:
    ends: list[tuple[int, str]] = []

    def converse(connection: ServerConnection) -> None:
        connection.recv()
        connection.send(word)
        with pytest.raises(ConnectionClosed) as caught:
            connection.recv()
        assert caught.value.rcvd is not None
        ends.append((caught.value.rcvd.code, caught.value.rcvd.reason))

    with listening(converse) as port:
        lines, errors = run(f"ws://localhost:{port}/")
    closed = [] if word == "exit" else [f"closed {code} {reason} -1"]
    assert lines == [f"heard {word}", *closed]
    assert ends == [(code, reason)]
    assert ("panicked" in errors) is (word == "fail")


def test_who_speaks_waits_for_a_server_that_reads(run: Run) -> None:
    sizes: list[int] = []

    def converse(connection: ServerConnection) -> None:
        connection.recv()
        connection.send("much")
        sizes.extend(len(connection.recv()) for _ in range(400))

    with listening(converse) as port:
        assert run(f"ws://localhost:{port}/") == (["heard much", "closed 1000  -1"], "")
    assert sizes == [100_000] * 400


def test_a_lost_connection(run: Run) -> None:
    def vanish(connection: ServerConnection) -> None:
        connection.recv()
        connection.socket.shutdown(2)

    with listening(vanish) as port:
        assert run(f"ws://localhost:{port}/") == (["closed 1006  -1"], "")


def test_servers_that_refuse(run: Run) -> None:
    with Server(lambda _request: answer(403)) as server:
        url = server.url.replace("http", "ws")
        assert run(url) == (["http status: 403"], "")
        server.respond = lambda _request: reset
        (line,), errors = run(url)
    assert line
    assert errors == ""


def test_certificates_are_checked(run: Run, tmp_path: Path) -> None:
    import ssl

    authority = TestAuthority(tmp_path / "authority")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.files("localhost"))

    def converse(connection: ServerConnection) -> None:
        connection.recv()

    with listening(converse, ssl=context) as port:
        url = f"wss://localhost:{port}/"
        assert run(url, SSL_CERT_FILE=str(authority.path)) == (["closed 1000  -1"], "")
        (line,), _ = run(url)
    assert line.startswith("TLS_ERROR: certificate verify failed: ")
