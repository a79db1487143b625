"""`MESH_NODE_BIND`, and the warning for a node that listens only on loopback."""

import errno
import socket
from collections.abc import Callable
from contextlib import closing

import pytest

from meshrt.cluster.formation.bootstrap import bind_address, describe_bind_failure
from meshrt.cluster.wire.dialling import bind
from meshrt.cluster.wire.names import InvalidName, parse
from tests.cluster.mesh_programs import COOKIE, MEMBER, Member, Program, killing_programs
from tests.support.environment import only_variables
from tests.support.proxy import Proxy

NAME = parse("a@example.com:4370")


@pytest.mark.parametrize(
    ("text", "address"),
    [
        ("", ("example.com", 4370)),
        ("0.0.0.0", ("0.0.0.0", 4370)),
        (" 0.0.0.0:9000 ", ("0.0.0.0", 9000)),
        ("::", ("::", 4370)),
        ("[::1]:1", ("::1", 1)),
    ],
)
def test_port_defaults_to_that_of_the_name(text: str, address: tuple[str, int]) -> None:
    with only_variables(MESH_NODE_BIND=text):
        assert bind_address(NAME).address == address


@pytest.mark.parametrize("text", [":1", "h:", "h:0", "h:65536", "h:x", "[::", "a@h", "a b"])
def test_malformed_address_is_rejected(text: str) -> None:
    with only_variables(MESH_NODE_BIND=text), pytest.raises(InvalidName, match="expected HOST or"):
        bind_address(NAME)


UNAVAILABLE = OSError(errno.EADDRNOTAVAIL, "unavailable")


@pytest.mark.parametrize(
    ("name", "variable", "error", "ending"),
    [
        ("a@192.0.2.1:1", "", UNAVAILABLE, "set MESH_NODE_BIND=0.0.0.0"),
        ("a@[2001:db8::1]:1", "", UNAVAILABLE, "set MESH_NODE_BIND=::"),
        ("a@h:1", "", socket.gaierror(socket.EAI_NONAME, "unknown"), "set MESH_NODE_BIND=0.0.0.0"),
        ("a@h:1", "", OSError(errno.EADDRINUSE, "in use"), "cannot listen on a@h:1: in use"),
        ("a@h", "", OSError(errno.EADDRINUSE, "in use"), "port 9000. Write NAME@HOST:PORT"),
        ("a@h:1", "192.0.2.1", UNAVAILABLE, "192.0.2.1 (MESH_NODE_BIND): unavailable"),
        ("a@h:1", "::1:4370", UNAVAILABLE, "as in [fd00::1]:4370"),
    ],
)
def test_failed_bind_names_its_remedy(
    name: str, variable: str, error: OSError, ending: str
) -> None:
    with only_variables(MESH_NODE_BIND=variable):
        assert describe_bind_failure(parse(name), error).endswith(ending)


@pytest.mark.slow
def test_start_from_env_returns_the_remedy(program: Callable[..., Program]) -> None:
    name = "a@192.0.2.1:4370"
    source = 'fn main() = println("${Node.start_from_env()}")'
    a = program("a", source, MESH_NODE_NAME=name, MESH_PEERS=name, MESH_CLUSTER_COOKIE=COOKIE)
    a.match(rf"Err\(cannot listen on {name}: .* set MESH_NODE_BIND=0.0.0.0\)")


def test_ipv6_wildcard_also_accepts_ipv4() -> None:
    listener = bind(parse("a@[::]:0", allow_port_zero=True))
    try:
        socket.create_connection(("127.0.0.1", listener.port)).close()
        assert listener.loopback_warning("example.com") is None
    finally:
        for sock in listener._sockets:
            sock.close()


def test_loopback_warning_is_given_once_and_only_for_other_hosts() -> None:
    listener = bind(parse("a@127.0.0.1:0", allow_port_zero=True))
    try:
        assert listener.loopback_warning("", "127.0.0.2", "::1", "localhost", "a.localhost") is None
        assert "loopback address 127.0.0.1" in str(listener.loopback_warning("::1", "pod1"))
        assert listener.loopback_warning("pod2") is None
    finally:
        for sock in listener._sockets:
            sock.close()


@pytest.mark.slow
def test_node_keeps_its_name_and_listens_on_the_bind_address(port: int) -> None:
    with killing_programs():
        a = Program(MEMBER, MESH_NODE_BIND=f"127.0.0.1:{port}")
        # The address is reserved for documentation (RFC 5737), so no machine has it.
        a.write(f"main|start|a@192.0.2.1:1|{COOKIE}")
        a.expect("main: start 0 a@192.0.2.1:1")
        a.error("listening only on the loopback address 127.0.0.1")
        socket.create_connection(("127.0.0.1", port)).close()


@pytest.mark.slow
def test_node_behind_a_forwarded_port_joins_under_its_name(member: type[Member], port: int) -> None:
    with closing(Proxy(port)) as proxy:
        a, b = member("a", port=proxy.port, MESH_NODE_BIND=f"0.0.0.0:{port}"), member("b")
        assert b.call("connect", a.name) == "0"
        assert b.nodes() == [f"a@127.0.0.1:{proxy.port}"]


@pytest.mark.slow
def test_start_fails_with_a_malformed_bind_address(member: type[Member]) -> None:
    a = member("a", MESH_NODE_BIND="0.0.0.0:http")
    a.expect("main: start -2 ")
    a.error(r"cannot listen on 0.0.0.0:http \(MESH_NODE_BIND\): expected HOST")
