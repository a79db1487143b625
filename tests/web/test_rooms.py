"""Rooms with members on several nodes."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

from tests.cluster.mesh_programs import Member, Program, killing_programs
from tests.web.http_client import port_of
from tests.web.websocket_client import Peer

PROGRAM = Path(__file__).parent / "programs" / "rooms.mpl"


def test_a_broadcast_reaches_the_room_on_other_nodes() -> None:
    with killing_programs():
        programs = [Program(PROGRAM, name) for name in ("a", "b")]
        names = [program.match("0 (.*)").group(1) for program in programs]
        programs[0].write(names[1])
        programs[0].expect("connected 0")
        bystander = Member("bystander")
        programs[0].write(bystander.name)
        programs[0].expect("connected 0")
        with Peer(port_of(programs[0])) as here, Peer(port_of(programs[1])) as there:
            # From here on both are in the room.
            assert [here.heard(), there.heard()] == ["welcome", "welcome"]
            for number in range(20):
                here.say(f"one {number}")
            assert [there.heard() for _ in range(20)] == [f"one {number}" for number in range(20)]
            there.say("two")
            assert here.heard() == "two"
            here.say("much")
            for _ in range(500):
                text = there.heard()
                # It has more to do than to read.
                sha256(text.encode() * 20)
                assert text == "x" * 100_000
            there.say("three")
            assert here.heard() == "three"
