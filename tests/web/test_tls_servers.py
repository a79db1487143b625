"""Tests for HTTP and WebSocket servers over TLS."""

import ssl
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.certificates import TestAuthority
from tests.support.websocket_frames import client_frame
from tests.web.http_client import Client, port_of, request
from tests.web.websocket_client import Peer, handshake

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "secure.mpl"
BURSTS = PROGRAM.with_name("bursts.mpl")


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> TestAuthority:
    return TestAuthority(tmp_path_factory.mktemp("authority"))


@pytest.fixture(scope="module")
def context(authority: TestAuthority) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=str(authority.path))


@pytest.fixture(scope="module")
def ports(authority: TestAuthority) -> Iterator[tuple[int, int]]:
    with killing_programs():
        program = Program(PROGRAM, *authority.files("localhost"))
        yield port_of(program), port_of(program)


def test_https_transfers_small_and_large_bodies(
    ports: tuple[int, int], context: ssl.SSLContext
) -> None:
    with Client(ports[1], context) as client:
        assert client.request("/echo", method="POST", body=b"abc").body == "abc"
        # This is more than OpenSSL reads or writes in one call.
        body = b"0123456789" * 100_000
        assert client.request("/echo", method="POST", body=body).body == body.decode()
        client.send(request("/big") * 2)
        for _ in range(2):
            assert client.read_response().body == "0123456789" * (1 << 20)


def test_cookies_are_secure(ports: tuple[int, int], context: ssl.SSLContext) -> None:
    with Client(ports[1], context) as client:
        cookie = client.request("/login").fields["set-cookie"]
    assert cookie == "id=7; Path=/; HttpOnly; SameSite=Lax; Secure"


@pytest.mark.parametrize(("server", "target"), [(0, "/"), (1, "/owned")])
def test_websocket_messages_round_trip_over_tls(
    ports: tuple[int, int], context: ssl.SSLContext, server: int, target: str
) -> None:
    with Peer(ports[server], target, context) as peer:
        # More frames than the owner may have unread, in one TLS record.
        peer.send(client_frame(1, b"b") * 1000)
        assert {peer.receive_text() for _ in range(1000)} == {"b"}
        for size in (5, 500_000):
            peer.send_text("a" * size)
            assert peer.receive_text() == "a" * size


def test_origins_are_checked_by_servers_and_routes(
    ports: tuple[int, int], context: ssl.SSLContext
) -> None:
    expected = {"https://x": 101, "https://app.example": 101, "http://x": 403, "https://y": 403}
    for port in ports:
        for origin, status in expected.items():
            with Client(port, context) as client:
                client.send(handshake("/live", Origin=origin))
                assert client.read_head()[0] == status


def test_stalled_or_invalid_handshake_does_not_block_other_clients(
    ports: tuple[int, int], context: ssl.SSLContext
) -> None:
    with Client(ports[1]) as silent, Client(ports[1]) as plain:
        plain.send(request("/big"))
        with suppress(ConnectionResetError):
            assert not plain.read_to_end().startswith(b"HTTP")
        with Client(ports[1], context) as client:
            assert client.request("/echo", method="POST", body=b"abc").body == "abc"
        silent.send(b"\x16\x03\x01")


def test_unusable_certificate_or_key_exits_the_program(
    authority: TestAuthority, tmp_path: Path
) -> None:
    certificate, key = authority.files("localhost")
    locked = authority.environment("locked", password=b"secret")["MESH_TLS_KEY"]
    reasons: list[tuple[str, str, Callable[[str], bool]]] = [
        ("none", "none", lambda why: why == "No such file or directory (os error 2)"),
        (certificate, locked, lambda why: why == "the private key is encrypted"),
        (key, certificate, lambda why: bool(why)),
    ]
    with killing_programs():
        for first, second, is_right in reasons:
            program = Program(PROGRAM, first, second)
            found = program.error(r"^\[mesh-rt\] Failed to load TLS certificates: (.*)$")
            assert is_right(found[1]), found[1]
            assert program.end()[0] == 1


def test_servers_use_a_renewed_certificate_but_not_a_half_written_one(tmp_path: Path) -> None:
    def connect_to_both(trusted: ssl.SSLContext) -> None:
        with Peer(ports[0], "/", trusted), Client(ports[1], trusted) as client:
            assert client.request("/echo", method="POST", body=b"abc").body == "abc"

    old = TestAuthority(tmp_path)
    certificate, key = old.files("localhost")
    with killing_programs():
        program = Program(PROGRAM, certificate, key)
        ports = port_of(program), port_of(program)
        Path(certificate).write_text(Path(certificate).read_text()[:300])
        connect_to_both(ssl.create_default_context(cafile=old.path))
        program.error("certificate renewal rejected, keeping the previous one")
        new = TestAuthority(tmp_path, "new")
        new.files("localhost")
        connect_to_both(ssl.create_default_context(cafile=new.path))


def test_graceful_stop_delivers_a_burst_of_mixed_sizes(
    authority: TestAuthority, context: ssl.SSLContext
) -> None:
    sizes = [1, 600, 20_000, 3, 300_000, 70_000] * 25
    with killing_programs():
        program = Program(BURSTS, *authority.files("localhost"))
        port = port_of(program)
        with Peer(port, "/", context) as sender, Peer(port, "/", context) as reader:
            assert [sender.receive_text(), reader.receive_text()] == ["welcome", "welcome"]
            sender.send_text(" ".join(map(str, sizes)))
            program.expect("published")
            program.process.terminate()
            assert [len(reader.receive_text()) for _ in sizes] == sizes
            assert reader.frame() == (8, b"\x03\xe9")


def test_publication_precedes_an_exit(authority: TestAuthority, context: ssl.SSLContext) -> None:
    with killing_programs():
        program = Program(BURSTS, *authority.files("localhost"))
        with Peer(port_of(program), "/", context) as peer:
            assert peer.receive_text() == "welcome"
            peer.send(client_frame(2, b""))
            assert peer.receive_text() == "last"
