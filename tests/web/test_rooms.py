"""Tests for WebSocket rooms and groups with members on several nodes."""

import time
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Member, Program, killing_programs
from tests.support.websocket_frames import client_frame
from tests.web.http_client import port_of
from tests.web.websocket_client import Peer

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "rooms.mpl"
NO_PINGS = {"meshrt.web.websocket.connection.PEER_TIMEOUT": 3600.0}
"""A client cannot answer a ping while the test reads from another client."""


def connected_nodes() -> list[Program]:
    programs = [Program(PROGRAM, name, constants=NO_PINGS) for name in ("a", "b")]
    names = [program.match("0 (.*)").group(1) for program in programs]
    programs[0].write(names[1])
    programs[0].expect("connected 0")
    return programs


def test_a_broadcast_reaches_the_room_on_other_nodes() -> None:
    with killing_programs():
        programs = connected_nodes()
        bystander = Member("bystander")
        programs[0].write(bystander.name)
        programs[0].expect("connected 0")
        ports = [port_of(program) for program in programs]
        with Peer(ports[0]) as here, Peer(ports[1]) as there:
            # The welcome message shows that a client has joined the room.
            assert [here.receive_text(), there.receive_text()] == ["welcome", "welcome"]
            for number in range(20):
                here.send_text(f"one {number}")
            assert [there.receive_text() for _ in range(20)] == [
                f"one {number}" for number in range(20)
            ]
            there.send_text("two")
            assert here.receive_text() == "two"
            here.send_text("much")
            for _ in range(500):
                text = there.receive_text()
                # Simulate a slow reader.
                time.sleep(0.002)
                assert text == "x" * 100_000
            there.send_text("three")
            assert here.receive_text() == "three"
            # The socket of a client does not accept a broadcast of this size in one write.
            large = b"x" * (5 << 20)
            with Peer(ports[0]) as near, Peer(ports[1]) as far:
                assert [near.receive_text(), far.receive_text()] == ["welcome", "welcome"]
                with Peer(ports[0]) as sender:
                    sender.send(b"\x81\xff" + len(large).to_bytes(8, "big") + bytes(4) + large)
                    for peer in (there, far, here, near):
                        assert peer.frame() == (1, large)


def test_binary_message_reaches_a_group_with_or_without_its_sender() -> None:
    with killing_programs():
        # The first server of each node has the callbacks.
        ports = [(port_of(program), port_of(program))[1] for program in connected_nodes()]
        with Peer(ports[0]) as sender, Peer(ports[0]) as near, Peer(ports[1]) as far:
            assert [peer.receive_text() for peer in (sender, near, far)] == ["welcome"] * 3
            sender.send(client_frame(2, b"\xff\x00"))
            assert near.frame() == far.frame() == (2, b"\xff\x00")
            # The socket of a client does not accept a message of this size in one write.
            large = bytes(5 << 20)
            sender.send(b"\x82\xff" + len(large).to_bytes(8, "big") + bytes(4) + large)
            assert near.frame() == far.frame() == (2, large)
            far.send_text("all")
            assert sender.frame() == near.frame() == far.frame() == (2, b"all")
