"""Presence on the node of a key."""

from collections.abc import Generator
from typing import Any

from meshrt.cluster.node.api import program_node
from meshrt.cluster.watches.presence import Presence, stamp_of
from meshrt.process.core.process import Process
from meshrt.values import List
from tests.unit.durable.entities.driving import result_of


def test_roster_under_the_former_name_of_this_node_is_not_present() -> None:
    def announce_twice(me: Process) -> Generator[Any, Any, list[object]]:
        yield from ()
        presence, former = Presence("Room.visitors", lambda: None), stamp_of(me, 1)
        program_node()
        for stamp in (former, stamp_of(me, 1)):
            presence.announce(stamp, List.of("ann"))
        return [*presence.values]

    assert result_of(announce_twice) == ["ann"]
