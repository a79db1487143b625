"""`HTTP.serve_on` and `HTTP.serve_tls_on`."""

import socket
import ssl
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.certificates import TestAuthority
from tests.web.http_client import Client

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "one_address.mpl"


@pytest.fixture(autouse=True)
def _kill_programs() -> Iterator[None]:
    with killing_programs():
        yield


def test_server_listens_on_the_address_and_gives_each_request_an_id() -> None:
    port = Program(PROGRAM, "127.0.0.1", "0").error(r"HTTP server listening on 127\.0\.0\.1:(\d+)")
    with Client(int(port[1])) as client:
        assert len({client.request("/").body for _ in range(3)}) == 3


def test_tls_server_listens_on_the_address(tmp_path: Path) -> None:
    authority = TestAuthority(tmp_path)
    program = Program(PROGRAM, "127.0.0.1", "0", *authority.files("localhost"))
    port = int(program.error(r"HTTPS server listening on 127\.0\.0\.1:(\d+)")[1])
    with Client(port, ssl.create_default_context(cafile=str(authority.path))) as client:
        assert client.request("/").status == 200


@pytest.mark.parametrize(
    "arguments",
    [
        *([address, "0"] for address in ("", "localhost", "127.1", "[::1]", "::1%lo", "é")),
        ["localhost", "0", "chain.pem", "key.pem"],
    ],
    ids=" ".join,
)
def test_address_must_be_an_ip_literal(arguments: list[str]) -> None:
    status, output, errors = Program(PROGRAM, *arguments).end()
    assert (status, output) == (1, [])
    assert f"server on {arguments[0]}:0: invalid address. Use an IP address" in errors


def test_port_that_cannot_be_opened_stops_the_program() -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        for port in (-1, 65536, taken.getsockname()[1]):
            status, output, errors = Program(PROGRAM, "127.0.0.1", str(port)).end()
            assert (status, output) == (1, [])
            assert f"Failed to start HTTP server on 127.0.0.1:{port}: " in errors
