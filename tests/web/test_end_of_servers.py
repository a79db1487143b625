"""Tests for graceful shutdown and startup failures of HTTP and WebSocket servers."""

import signal
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.http_client import Client, port_of, request
from tests.web.websocket_client import PATIENT_SHUTDOWN, Peer

pytestmark = pytest.mark.slow

SERVER = """
fn slow(request) do
  println("asked")
  let line = IO.read_line()
  HTTP.response(200, "finished")
end

fn main() do
  HTTP.serve(HTTP.router() |> HTTP.on_get("/slow", slow) |> HTTP.on_get("/", \
fn r -> HTTP.response(200, "quick") end), 0)
end
"""


@pytest.fixture
def start(tmp_path):  # type: ignore[no-untyped-def]
    with killing_programs():

        def run(text: str) -> Program:
            path = tmp_path / "server.mpl"
            path.write_text(text)
            return Program(path, constants=PATIENT_SHUTDOWN)

        yield run


def test_in_flight_requests_complete_on_shutdown(start: Callable[[str], Program]) -> None:
    program = start(SERVER)
    port = port_of(program)
    with Client(port) as idle, Client(port) as busy:
        assert idle.request("/").body == "quick"
        busy.send(request("/slow"))
        program.expect("asked")
        program.process.send_signal(signal.SIGTERM)
        assert idle.read_to_end() == b""
        with pytest.raises(OSError):
            Client(port)
        program.write("go on")
        response = busy.read_response()
        assert (response.body, response.fields["connection"]) == ("finished", "close")
        assert busy.read_to_end() == b""
    assert program.end() == (143, [], f"[mesh-rt] HTTP server listening on [::]:{port}\n")


def test_websocket_clients_receive_1001_on_shutdown(start: Callable[[str], Program]) -> None:
    program = start(
        "fn main() do\n"
        '  Ws.serve(fn conn -> Ws.send(conn, "hi") end, fn conn, '
        "text -> 1 end, fn conn -> 1 end, 0)\n"
        "end\n"
    )
    with Peer(port_of(program)) as peer:
        assert peer.receive_text() == "hi"
        program.process.send_signal(signal.SIGTERM)
        assert peer.wait_for_close() == b"\x03\xe9"
    assert program.end()[0] == 143


TALKING = """
fn heard(conn :: Int, text :: String) do
  println(text)
  let line = IO.read_line()
  Ws.send(conn, "finished")
end

fn left(_ :: Int, code :: Int, _ :: String) do
  println("left ${code}")
end

fn main() do
  Ws.serve(fn _ -> 1 end, heard, left, 0)
end
"""


def test_running_websocket_handler_completes_on_shutdown(start: Callable[[str], Program]) -> None:
    program = start(TALKING)
    port = port_of(program)
    with Peer(port) as idle, Peer(port) as busy:
        busy.send_text("first")
        program.expect("first")
        busy.send_text("second")
        program.process.send_signal(signal.SIGTERM)
        assert idle.wait_for_close() == b"\x03\xe9"
        program.expect("left 1001")
        with pytest.raises(OSError):
            Peer(port)
        program.write("go on")
        assert busy.receive_text() == "finished"
        program.expect("second")
        program.write("go on")
        assert busy.wait_for_close() == b"\x03\xe9"
    status, lines, _ = program.end()
    assert (status, lines) == (143, ["left 1001"])


CLIENT = """
actor owner() do
  let socket = Ws.connect("URL", fn frame -> frame end).unwrap()
  println("connected")
  let line = IO.read_line()
  send(socket, Text("finished"))
  receive do
    frame -> println("${frame}")
  end
end

fn main() = spawn(owner)
"""


def test_websocket_client_finishes_its_work_on_shutdown(start: Callable[[str], Program]) -> None:
    server = start(TALKING)
    client = start(CLIENT.replace("URL", f"ws://localhost:{port_of(server)}"))
    client.expect("connected")
    client.process.send_signal(signal.SIGTERM)
    client.write("go on")
    server.expect("finished")
    assert client.end() == (143, ["Close(1001)"], "")
    server.write("go on")
    server.expect("left 1001")


def test_port_in_use_exits_the_program(start: Callable[[str], Program]) -> None:
    port = port_of(start(SERVER))
    second = start(SERVER.replace("), 0)", f"), {port})"))
    status, _, errors = second.end()
    assert status == 1
    assert errors == (
        f"[mesh-rt] Failed to start HTTP server on [::]:{port}: "
        "Address already in use (os error 98)\n"
    )


def test_failed_server_in_another_process_exits_the_program(
    start: Callable[[str], Program],
) -> None:
    program = start("""
actor sockets() do
  Ws.serve(fn conn -> 1 end, fn conn, text -> 1 end, fn conn -> 1 end, 65536)
end

fn main() do
  spawn(sockets)
  HTTP.serve(HTTP.router(), 0)
end
""")
    status, _, errors = program.end()
    assert status == 1
    assert "Failed to start WebSocket server" in errors
