"""`HTTP.serve` drains and returns once a signal or the program has set the shutdown flag."""

import signal
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.certificates import TestAuthority
from tests.web.http_client import Client, port_of, request
from tests.web.websocket_client import Peer

pytestmark = pytest.mark.slow

type Start = Callable[..., Program]

ROUTER = """
fn slow(_request) do
  println("asked")
  let _ = IO.read_line()
  HTTP.response(200, "finished")
end

fn stuck(_request) do
  println("asked")
  Timer.sleep(600000)
  HTTP.response(200, "too late")
end

fn stop(_request) do
  Process.request_shutdown()
  HTTP.response(200, "stopping")
end

actor echo(socket :: Pid<Frame>) do
  receive do
    Close(_) -> ()
    frame ->
      send(socket, frame)
      echo(socket)
  end
end

fn router() do
  HTTP.router()
    |> HTTP.on_get("/", fn _ -> HTTP.response(200, "quick") end)
    |> HTTP.on_get("/slow", slow)
    |> HTTP.on_get("/stuck", stuck)
    |> HTTP.on_get("/stop", stop)
    |> HTTP.on_get("/socket", fn r -> Ws.upgrade(r, fn f -> f end, fn s -> spawn(echo, s) end) end)
end
"""

SERVING = """
Process.install_shutdown_signals()
HTTP.serve(router(), 0, "127.0.0.1")
println("returned ${Process.shutdown_requested()}")
"""


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    def run(main: str, definitions: str = "", **constants: object) -> Program:
        path = tmp_path / "server.mpl"
        path.write_text(f"{ROUTER}{definitions}\nfn main() do\n{main}\nend\n")
        return Program(path, constants=constants, MESH_HTTP_DRAIN_MS="0")

    with killing_programs():
        yield run


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT], ids=lambda n: n.name)
def test_signal_finishes_requests_before_serve_returns(start: Start, number: int) -> None:
    program = start(SERVING)
    port = port_of(program)
    with Client(port) as idle, Client(port) as busy:
        assert idle.request("/").body == "quick"
        busy.send(request("/slow"))
        program.expect("asked")
        program.process.send_signal(number)
        assert idle.read_to_end() == b""
        with pytest.raises(OSError):
            Client(port)
        # Without the flag, a second signal would exit at once.
        program.process.send_signal(number)
        assert not program.unseen()
        program.write("continue")
        response = busy.read_response()
        assert (response.body, response.fields["connection"]) == ("finished", "close")
    assert program.end()[:2] == (0, ["returned true"])


def test_handler_stops_all_servers(start: Start, tmp_path: Path) -> None:
    certificate, key = TestAuthority(tmp_path).files("localhost")
    program = start(
        f'let tls = Job.async(fn -> HTTP.serve_tls(router(), 0, "{certificate}", "{key}") end)\n'
        "HTTP.serve(router(), 0)\n"
        'println("${Job.await(tls)}")'
    )
    ports = dict(program.error(r"(HTTPS?) server .*:(\d+)$").groups() for _ in range(2))
    with Client(int(ports["HTTP"])) as client:
        assert client.request("/stop").body == "stopping"
    assert program.end()[:2] == (0, ["Ok(())"])


SUPERVISED = """
supervisor App do
  child web do
    start: fn -> spawn(fn -> HTTP.serve(router(), 0, "127.0.0.1") end) end
  end
end
"""


def test_supervisor_does_not_restart_a_server_that_has_returned(start: Start) -> None:
    program = start("Process.install_shutdown_signals()\nspawn_link(App)\n()", SUPERVISED)
    port_of(program)
    assert program.end(signal.SIGTERM)[:2] == (0, [])


def test_request_that_outlasts_the_timeout_is_closed(start: Start) -> None:
    timeout = {"meshrt.web.http.drain.FINISHING_SECONDS": 0.05}
    program = start(SERVING + "let _ = IO.read_line()\nProcess.exit(3)", **timeout)
    with Client(port_of(program)) as client:
        client.send(request("/stuck"))
        program.expect("asked")
        program.process.send_signal(signal.SIGTERM)
        program.expect("returned true")
        assert client.read_to_end() == b""
    program.write("continue")
    assert program.end()[0] == 3


def test_open_websocket_does_not_keep_the_program_alive(start: Start) -> None:
    program = start(SERVING)
    with Peer(port_of(program), "/socket") as peer:
        program.process.send_signal(signal.SIGTERM)
        assert peer.wait_for_close() == b"\x03\xe9"
    assert program.end()[:2] == (0, ["returned true"])


def test_node_exits_after_a_signal_once_main_has_returned(start: Start) -> None:
    program = start(
        "Process.install_shutdown_signals()\n"
        'Node.start("flag@127.0.0.1:0", "a cookie for tests")\n'
        'println("started")'
    )
    program.expect("started")
    assert program.end(signal.SIGTERM)[:2] == (0, [])


def test_busy_loop_sees_the_signal(start: Start) -> None:
    program = start(
        "Process.install_shutdown_signals()\n"
        'println("looping")\n'
        "while not Process.shutdown_requested() do\n()\nend\n"
        'println("left")'
    )
    program.expect("looping")
    assert program.end(signal.SIGTERM)[:2] == (0, ["left"])


def test_server_drains_if_main_sees_the_signal_first_and_returns(start: Start) -> None:
    program = start(
        "Process.install_shutdown_signals()\n"
        'spawn(fn do\nHTTP.serve(router(), 0, "127.0.0.1")\nprintln("returned")\nend)\n'
        "let _ = IO.read_line()\n"
        'println("looping")\n'
        "while not Process.shutdown_requested() do\n()\nend"
    )
    port_of(program)
    program.write("continue")
    program.expect("looping")
    assert program.end(signal.SIGTERM)[:2] == (0, ["returned"])


def test_signal_stops_a_program_that_only_reads_the_flag(start: Start) -> None:
    program = start(SERVING.replace("Process.install_shutdown_signals()", ""))
    port_of(program)
    assert program.end(signal.SIGTERM)[:2] == (143, [])
