"""Tests for WebSocket backpressure, with clients that read slowly or not at all."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.http_client import port_of
from tests.web.websocket_client import Peer

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "pace.mpl"
LONG = "x" * 100_000


@pytest.fixture
def server(request: pytest.FixtureRequest) -> Iterator[Program]:
    timeout = getattr(request, "param", 0.1)
    with killing_programs():
        yield Program(
            PROGRAM, constants={"meshrt.web.websocket.backpressure.PEER_TIMEOUT": timeout}
        )


@pytest.mark.parametrize("server", [3600], indirect=True)
def test_sender_waits_for_a_slow_client_without_losing_messages(server: Program) -> None:
    with Peer(port_of(server)) as peer:
        for how in ("send", "broadcast"):
            peer.send_text(how)
            assert [peer.receive_text() for _ in range(401)] == [LONG] * 400 + ["done"]
            server.expect(f"{how}: %{{0 => 400}}")
        peer.send_text("once")
        assert peer.receive_text() == LONG * 400
        assert peer.receive_text() == "done"
    server.expect("left 1006 []")


@pytest.mark.parametrize("how", ["send", "once"])
def test_client_that_does_not_read_is_disconnected(server: Program, how: str) -> None:
    with Peer(port_of(server)) as peer:
        peer.send_text(how)
        server.error(r"WebSocket connection \d+ dropped: the peer is not reading")
        server.expect("left 1008 [does not read]")


@pytest.mark.parametrize("server", [3600], indirect=True)
def test_stalled_client_does_not_block_a_room(server: Program) -> None:
    """The buffer limit drops the stalled client. A short timeout could drop the other one too."""
    port = port_of(server)
    with Peer(port), Peer(port) as other:
        other.send_text("broadcast")
        assert [other.receive_text() for _ in range(401)] == [LONG] * 400 + ["done"]
        server.error(r"WebSocket connection \d+ dropped")
        server.expect("left 1008 [does not read]")
