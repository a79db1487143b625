"""After SIGTERM, a server answers every client that has already connected."""

import signal
import socket
import ssl
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support.certificates import TestAuthority
from tests.web.http_client import Client, request
from tests.web.websocket_client import handshake

pytestmark = pytest.mark.slow

LARGE = 8 << 20

SERVER = f"""
fn wait(name :: String) do
  println(name)
  while !File.exists("${{Env.get("FOLDER", "")}}/go") do
    Timer.sleep(5)
  end
end

fn slow(_request) do
  wait("handling")
  HTTP.response(200, "slow")
end

fn stream(_request) do
  HTTP.stream(200, %{{}}, fn write ->
    wait("streaming")
    write("end")
  end)
end

fn router() do
  HTTP.router()
    |> HTTP.on_get("/", fn _ -> HTTP.response(200, "quick") end)
    |> HTTP.on_get("/large", fn _ -> HTTP.response(200, "x".repeat({LARGE})) end)
    |> HTTP.on_get("/slow", slow)
    |> HTTP.on_get("/stream", stream)
end

actor plain() do
  HTTP.serve(router(), 0)
end

fn main() do
  spawn(plain)
  HTTP.serve_tls(router(), 0, Env.get("CERTIFICATE", ""), Env.get("KEY", ""))
end
"""


def is_refused(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def assert_last_response(client: Client, body: str = "quick") -> None:
    response = client.read_response()
    assert (response.body, response.fields.get("connection")) == (body, "close")


def test_connected_clients_are_answered_and_told_to_close(tmp_path: Path) -> None:
    (tmp_path / "server.mpl").write_text(SERVER)
    authority = TestAuthority(tmp_path)
    certificate, key = authority.files("localhost")
    with killing_programs(), ExitStack() as clients:
        program = Program(
            tmp_path / "server.mpl",
            FOLDER=str(tmp_path),
            CERTIFICATE=certificate,
            KEY=key,
            MESH_HTTP_DRAIN_MS="8000",
        )
        ports = dict(program.error(r"(HTTPS?) server .*:(\d+)$").groups() for _ in range(2))
        port, secure_port = int(ports["HTTP"]), int(ports["HTTPS"])
        idle, silent, pipelining, large, streamed, handshaking = (
            clients.enter_context(Client(number)) for number in [port] * 5 + [secure_port]
        )
        assert "connection" not in idle.request("/").fields
        large.send(request("/large"))
        assert "connection" not in large.read_head()[1]
        streamed.send(request("/stream"))
        pipelining.send(request("/slow") + request("/") * 2)
        program.expect("streaming")
        program.expect("handling")

        program.process.send_signal(signal.SIGTERM)
        wait_until(lambda: is_refused(port) and is_refused(secure_port), "the ports have closed")
        (tmp_path / "go").touch()

        assert [pipelining.read_response().body for _ in range(2)] == ["slow", "quick"]
        assert_last_response(pipelining)

        # The heads of these responses were sent before the signal.
        assert len(large.read_exactly(LARGE)) == LARGE
        streamed.read_head()
        assert streamed.read_exactly(13) == b"3\r\nend\r\n0\r\n\r\n"
        for client in (idle, silent, streamed):
            client.send(request("/"))
            assert_last_response(client)
            client.end()

        # Input that arrives after the last response must not cause a reset.
        large.send(request("/"))
        assert large.read_to_end().endswith(b"quick")
        for _ in range(100):
            large.socket.sendall(request("/"))
        large.end()
        pipelining.end()

        context = ssl.create_default_context(cafile=str(authority.path))
        handshaking.socket = context.wrap_socket(handshaking.socket, server_hostname="localhost")
        handshaking.send(request("/"))
        assert_last_response(handshaking)
        clients.close()
        assert program.end()[0] == 128 + signal.SIGTERM


WEBSOCKETS = """
fn on_close(_connection) do
  Timer.sleep(20)
  println("closed")
end

fn main() = Ws.serve(fn _ -> 1 end, fn _, _ -> () end, on_close, 0)
"""


def test_websocket_clients_in_the_accept_queue_are_told_to_go_away(tmp_path: Path) -> None:
    (tmp_path / "server.mpl").write_text(WEBSOCKETS)
    with killing_programs(), ExitStack() as stack:
        program = Program(tmp_path / "server.mpl", MESH_HTTP_DRAIN_MS="8000")
        port = int(program.error(r"server .*:(\d+)$")[1])
        program.process.send_signal(signal.SIGSTOP)
        # The server accepts at most 64 connections for each event.
        *queued, silent = (stack.enter_context(Client(port)) for _ in range(200))
        for client in queued:
            client.send(handshake())
        program.process.send_signal(signal.SIGTERM)
        program.process.send_signal(signal.SIGCONT)
        wait_until(lambda: is_refused(port), "the port has closed")
        for client in (*queued, silent):
            if client is silent:
                client.send(handshake())
            assert client.read_head()[0] == 101
            assert client.read_exactly(4) == b"\x88\x02\x03\xe9"
        assert program.end()[0] == 128 + signal.SIGTERM
    assert program.output == ["closed"] * 200
