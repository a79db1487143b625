"""`Tcp.connect`, with Python's `socket` and `ssl` as its servers."""

import os
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import TIMEOUT, Program, killing_programs
from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.free_ports import reserved_ports
from tests.web.tcp_peer import LARGE, read_to_end

CLIENT = Path(__file__).parent / "programs" / "tcp_client.mpl"


@pytest.fixture
def listener() -> Iterator[socket.socket]:
    with socket.create_server(("127.0.0.1", 0)) as listening, killing_programs():
        listening.settimeout(TIMEOUT)
        yield listening


def start(case: str, listener: socket.socket, **environment: str) -> Program:
    return Program(CLIENT, case, PORT=str(listener.getsockname()[1]), **environment)


def accept(listener: socket.socket) -> socket.socket:
    peer, _ = listener.accept()
    peer.settimeout(TIMEOUT)
    return peer


def test_failures_are_errors_and_leave_no_socket_open(listener: socket.socket) -> None:
    with reserved_ports(1) as (closed,):
        program = start("failures", listener, CLOSED=str(closed))
        program.expect("the port must be from 1 to 65535, but it is 65536")
        program.expect("the timeout must not be negative, but it is -1")
        program.match(r"Connection refused \(os error \d+\)")
    for _ in range(4):
        program.expect("DNS_FAILURE: invalid host name")
    # The caller of the first handshake is killed, and the second handshake times out.
    with accept(listener) as peer:
        assert peer.recv(1)
        program.write("kill")
        read_to_end(peer)
    program.expect("TIMEOUT: no connection within 300 ms")
    program.write("exit")
    assert program.end() == (0, [], "")


@pytest.mark.parametrize("case", ["exit", pytest.param("return", marks=pytest.mark.slow)])
def test_program_flushes_its_output_before_it_exits(listener: socket.socket, case: str) -> None:
    program = start(case, listener, SIZE=str(LARGE))
    with accept(listener) as peer:
        program.expect("sent")
        assert len(read_to_end(peer)) == LARGE
    assert program.end() == (0, [], "")


def test_flush_waits_for_a_slow_peer_and_reports_its_loss(listener: socket.socket) -> None:
    program = start("stream", listener, SIZE=str(LARGE))
    with accept(listener) as peer, peer.makefile("rb") as stream:
        assert len(stream.read(4 * LARGE)) == 4 * LARGE
    for line in ["true"] * 4 + ["false"] * 2:
        program.expect(line)
    assert program.end() == (0, [], "")


@pytest.mark.parametrize("is_trusted", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_tls_verifies_the_certificate_and_the_host_name(
    listener: socket.socket, tmp_path: Path, is_trusted: bool
) -> None:
    authority = TestAuthority(tmp_path)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.files("localhost"))
    roots = authority if is_trusted else TestAuthority(tmp_path / "other", "other")
    program = start("tls", listener, SSL_CERT_FILE=str(roots.path))
    for _ in range(1 if is_trusted else 2):
        with accept(listener) as peer, pytest.raises(OSError):
            context.wrap_socket(peer, server_side=True)
        program.match("TLS_ERROR: certificate verify failed: .*")
    if is_trusted:
        with context.wrap_socket(accept(listener), server_side=True) as secure:
            assert secure.recv(100) == b"hello\n"
            secure.sendall(b"one\r\ntwo")
            secure.unwrap()
        for frame in ("Text(one)", "Text(two)", "Close()"):
            program.expect(frame)
    assert program.end() == (0, [], "")


TESTS = """
fn same(frame :: Frame) = frame

actor greet(socket :: Pid<Frame>) do
  send(socket, Text("hello"))
  receive do
    _ -> ()
  end
end

for round in [1, 2] do
  test("round ${round}") do
    Tcp.serve(PORT, same, fn socket -> spawn(greet, socket) end, lines: true)
    Tcp.connect("localhost", PORT, same, lines: true).unwrap()
    assert_receive Text("hello"), 30000
  end
end
"""


def test_server_of_a_test_closes_with_it(tmp_path: Path) -> None:
    (tmp_path / "mesh.toml").write_text('[package]\nname = "tcp"\nversion = "0.1.0"\n')
    with reserved_ports(1) as (port,):
        (tmp_path / "tcp.test.mpl").write_text(TESTS.replace("PORT", str(port)))
        done = forking.meshc(["test", "tcp.test.mpl", "-j", "1"], tmp_path, dict(os.environ))
    assert (done.returncode, "2 passed" in done.stdout) == (0, True), done.stdout + done.stderr


def test_caller_must_receive_the_wrapped_frames(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(
        "fn main() do\n"
        '  Tcp.connect("localhost", 1, fn _ -> 1 end, lines: true).unwrap()\n'
        '  receive do\n    "text" -> ()\n  end\n'
        "end\n"
    )
    done = forking.meshc(["check", "main.mpl"], tmp_path, dict(os.environ))
    assert (done.returncode, "Int" in done.stderr, "String" in done.stderr) == (1, True, True)
