"""The exit signal of a `Node.spawn_link` that fails."""

from dataclasses import replace
from typing import Any

import pytest

from meshrt.cluster.node import api
from meshrt.cluster.node.driver import Node
from meshrt.cluster.wire.messages import Spawn, SpawnReply
from meshrt.process.core.function_references import identified
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.spawning import spawn
from meshrt.process.core.system_messages import EXIT
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers


@pytest.mark.parametrize("traps_exits", [False, True])
@pytest.mark.parametrize("failure", ["bad name", "full", "refused", "lost", "timeout"])
def test_caller_receives_one_exit_signal(failure: str, traps_exits: bool) -> None:
    reason = "refused: undefined function" if failure == "refused" else "noconnection"
    where = {"bad name": "nonsense", "full": "a@h:1"}.get(failure, "b@h:1")
    results: list[object] = []

    def caller(me: Process) -> Steps:
        me.trap_exit = traps_exits
        pid = yield from api.spawn(me, where, True, identified(caller, ("f", 0, "()", "")), ())
        results.extend([pid, *me.mailbox, *me.links])

    def test(me: Process, node: Node, _hung: Line, peer: Any) -> Steps:
        cluster, timeout = node.cluster, node.cluster.settings.spawn_time
        cluster.settings = replace(cluster.settings, spawn_time=0.01)
        me.watch(spawn(caller))
        while where == peer.peer.name and not isinstance(peer.sent[-1], Spawn):
            yield from me.sleep(1)
        if failure == "refused":
            reply = SpawnReply(peer.sent[-1].request, False, 0, "undefined function")
            cluster.receive(peer, reply, node.now)
        elif failure == "lost":
            cluster.connection_lost(peer, "reset", node.now)
        elif failure == "timeout":
            cluster.tick(node.now + timeout)
        node.flush()
        results.append((yield from me.receive())[-1])

    with_peers(test)
    assert results == ([NULL_PID, (EXIT, NULL_PID, reason), "normal"] if traps_exits else [reason])
