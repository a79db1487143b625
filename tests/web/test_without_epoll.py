"""Tests for the fallback on systems without `epoll`, which uses one Trio task per socket."""

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.web.http_client import Client, parse_responses, request

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "http.mpl"

# This hides `epoll` from the reactor only. Trio still uses it.
LAUNCHER = """
import sys, types
from meshrt.process.sockets import reactor as hub
hub.select = types.SimpleNamespace()
from meshc.cli import main
sys.exit(main(["run", sys.argv[1]]))
"""


@pytest.fixture(scope="module")
def port() -> Iterator[int]:
    command = [sys.executable, "-c", LAUNCHER, str(PROGRAM)]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as server:
        assert server.stderr is not None
        yield int(server.stderr.readline().rpartition(":")[2])
        server.terminate()


def test_pipelined_requests_and_large_responses_are_served(port: int) -> None:
    with Client(port) as client, Client(port) as other:
        client.send(b"".join(request(f"/query?q={n}") for n in range(200)))
        assert [client.read_response().body for _ in range(200)] == [f"[{n}]" for n in range(200)]
        client.send(request("/big") + request("/slow", fields="Connection: close\r\n"))
        assert other.request("/after").body == "after"
        assert client.read_response().body == "0123456789" * (1 << 20)
        assert parse_responses(client.read_to_end()) == [(200, "slow")]


def test_short_lived_and_half_closed_connections_are_served(port: int) -> None:
    for _ in range(50):
        with Client(port) as client:
            assert client.request("/after").body == "after"
    with Client(port) as client:
        client.send(request("/after"))
        client.end()
        assert parse_responses(client.read_to_end()) == [(200, "after")]
