"""A forked Python child keeps none of the sockets of the node, its servers or its clients."""

import socket
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Member, Program
from tests.web.http_client import Client, port_of

pytestmark = pytest.mark.slow

CHILD = """
import os, stat, warnings

def listening_or_connected():
    "Return the number of TCP sockets in this OS process."
    import socket
    count = 0
    for name in os.listdir("/proc/self/fd"):
        try:
            if stat.S_ISSOCK(os.fstat(int(name)).st_mode):
                with socket.socket(fileno=os.dup(int(name))) as found:
                    count += found.family != socket.AF_UNIX
        except OSError:
            pass
    return count

def compare():
    warnings.simplefilter("ignore", DeprecationWarning)
    child = os.fork()
    if child == 0:
        os._exit(listening_or_connected())
    return [listening_or_connected(), os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])]
"""

SOURCE = f"""
@python("forked.compare") fn compare() -> List<Int>

actor server() do
  HTTP.serve(HTTP.router(), 0)
end

fn main() do
  Node.start("b@127.0.0.1:0", "{COOKIE}")
  spawn(server)
  println("connected ${{Node.connect(List.get(Env.args(), 0))}} as ${{Node.self()}}")
  IO.read_line()
  println("sockets ${{compare()}}")
end
"""


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
def test_child_has_no_tcp_sockets_and_the_parent_keeps_its_own(
    member: type[Member], program: Callable[..., Program], tmp_path: Path
) -> None:
    (tmp_path / "forked.py").write_text(CHILD)
    a = member("a")
    b = program("b", SOURCE, a.name)
    name = b.match("connected 0 as (.+)")[1]
    with Client(port_of(b)) as client:
        assert client.request("/").status == 404
        b.write("fork")
        # The node and the server each have a listener and a connection.
        b.expect("sockets [4, 0]")
        assert client.request("/").status == 404
    assert a.nodes() == [name]


CLIENTS = """
@python("forked.compare") fn compare() -> List<Int>

actor http(address :: String) do
  HTTP.get("http://${address}")
end

actor websocket(address :: String) do
  Ws.connect("ws://${address}", fn frame -> frame end)
end

actor database(address :: String) do
  Pg.connect("postgres://user@${address}/db")
end

fn main() do
  spawn(CLIENT, List.get(Env.args(), 0))
  IO.read_line()
  println("sockets ${compare()}")
end
"""


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
@pytest.mark.parametrize("client", ["http", "websocket", "database"])
def test_child_does_not_keep_the_socket_of_a_client(
    program: Callable[..., Program], tmp_path: Path, client: str
) -> None:
    if client == "database":
        pytest.importorskip("psycopg", exc_type=ImportError)
    (tmp_path / "forked.py").write_text(CHILD)
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(TIMEOUT)
        address = f"127.0.0.1:{server.getsockname()[1]}"
        parent = program("parent", CLIENTS.replace("CLIENT", client), address)
        with server.accept()[0] as connection:
            connection.settimeout(TIMEOUT)
            assert connection.recv(1)
            parent.write("fork")
            assert parent.match("sockets (.+)")[1] == "[1, 0]"
