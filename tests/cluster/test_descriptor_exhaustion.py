"""A node survives while it cannot open any file or socket, and web clients cannot cause that."""

import resource
import signal
import socket
import sys
from collections.abc import Callable
from contextlib import ExitStack

import pytest

from tests.cluster.mesh_programs import Program
from tests.web.http_client import Client, port_of

pytestmark = pytest.mark.slow

SOURCE = """
fn double(n :: Int) -> Int = n * 2

actor crasher() do
  panic("crashed")
end

fn main() do
  Node.start("a@127.0.0.1:0", "cookie")
  println("started")
  let peer = IO.read_line().unwrap()
  println("${Node.call(peer, double, 1)} ${Node.ping(peer)}")
  println("${HTTP.get("http://localhost:1/").is_err()}")
  println("${Pg.connect("postgres://localhost:1/shop").is_err()}")
  println("${Job.map([1, 2], double)}")
  Log.error("logged ${Crypto.sha256("a")}")
  spawn(crasher)
end
"""


@pytest.mark.skipif(sys.platform != "linux", reason="needs prlimit(2)")
def test_errors_are_reported_without_free_file_descriptors(
    program: Callable[..., Program], monkeypatch: pytest.MonkeyPatch
) -> None:
    # A forked program would inherit the modules that the fork server has imported.
    monkeypatch.setenv("MESH_TEST_FORK", "0")
    node = program("exhausted", SOURCE, MESH_CRASH="full")
    node.expect("started")
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, 3))
    node.write("b@localhost:1")
    node.expect("Err(noconnection) false")
    node.expect("true")
    node.expect("true")
    node.expect("[Ok(2), Ok(4)]")
    node.error("logged")
    node.error("Mesh panic at .*: crashed")
    status, _, errors = node.end(signal.SIGTERM)
    assert status == 128 + signal.SIGTERM
    assert "internal error" not in errors


SERVER = """
actor reader() do
  let _ = IO.read_line()
  println("${File.read("/dev/null").is_ok()}")
end

fn main() do
  println("started")
  let _ = IO.read_line()
  spawn(reader)
  HTTP.router() |> HTTP.serve(0, "127.0.0.1")
end
"""


@pytest.mark.skipif(sys.platform != "linux", reason="needs prlimit(2)")
def test_web_clients_leave_file_descriptors_free(program: Callable[..., Program]) -> None:
    server = program("crowded", SERVER)
    server.expect("started")
    resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (100, 100))
    server.write("listen")
    port = port_of(server)
    with ExitStack() as clients:
        for _ in range(110):
            clients.enter_context(socket.create_connection(("127.0.0.1", port)))
        server.error("connection limit of 75 reached")
        server.write("read")
        server.expect("true")
    with Client(port) as client:
        assert client.request("/").status == 404
