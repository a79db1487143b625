"""Attacks by a malicious member that knows the cookie.

The attacked node must keep its guarantees to other peers, and log each problem in one line.
"""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.connection import TOOL
from meshrt.cluster.wire.framing import ONE
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    CallStatus,
    Entry,
    Exit,
    Link,
    Monitor,
    MonitorExit,
    RegisterCommit,
    Send,
    Spawn,
    SpawnReply,
    StatusRequest,
    Unregister,
    WireReason,
)
from tests.cluster.hostile_member import CREATION, OWN, Hostile, against
from tests.cluster.mesh_programs import Program

KILL = WireReason("killed", "killed")

Run = Callable[..., Program]


@pytest.fixture
def fortress(run: Run) -> Program:
    program = run("fortress")
    program.expect("not for others")
    program.expect("not public")
    program.match("fortress@.*")
    return program


def test_only_public_functions_can_be_spawned(fortress: Program) -> None:
    async def test(hostile: Hostile) -> None:
        own = PidTriple(OWN, CREATION, 1)
        for name in ("secret", "main", "__mesh_main__", "guard_names", "Global.register"):
            hostile.send(Spawn(1, own, False, name, 0, "()", ()))
            reply = await hostile.receive(SpawnReply)
            assert (reply.ok, "undefined function" in reply.text) == (False, True)
        # The argument count must match the arity, and the signature must match the function's.
        hostile.send(Spawn(2, own, False, "twice", 1, "(Int)", ()))
        assert not (await hostile.receive(SpawnReply)).ok
        hostile.send(Spawn(3, own, False, "twice", 1, "(String)", ("x",)))
        assert not (await hostile.receive(SpawnReply)).ok
        assert await hostile.call("twice", "(Int)", "Int", 4) == CallReply(5, CallStatus.OK, 8, "")

    against(fortress, test)


def test_ill_typed_value_crashes_only_the_receiving_process(fortress: Program) -> None:
    async def test(hostile: Hostile) -> None:
        adder = hostile.names["adder"]
        hostile.send(Monitor(PidTriple(OWN, CREATION, 1), adder, 9))
        hostile.send(Send(adder.number, adder.creation, (1, "x")))
        down = await hostile.receive(MonitorExit)
        assert "a value of the wrong type" in down.reason.text
        reply = await hostile.call("owner", "(Main.Account)", "String", 5)
        assert reply.text.startswith("panic: a value of the wrong type")
        assert await hostile.call("twice", "(Int)", "Int", 4) == CallReply(5, CallStatus.OK, 8, "")

    against(fortress, test)
    fortress.error("Mesh panic at .*: a value of the wrong type")


def test_messages_with_forged_senders_are_ignored(fortress: Program) -> None:
    async def test(hostile: Hostile) -> None:
        guard = hostile.names["guard"]
        stale = PidTriple(guard.node, guard.creation ^ 1, guard.number)
        forged = PidTriple(OWN, CREATION + 1, 1)
        for sender in (PidTriple("other@h", 1, 1), guard, forged):
            hostile.send(Exit(sender, guard, KILL, False), Exit(sender, guard, KILL, True))
            hostile.send(Link(sender, guard), Monitor(sender, guard, 4))
        # Signals over a nonexistent link or monitor, and messages for another incarnation.
        own = PidTriple(OWN, CREATION, 1)
        hostile.send(Exit(own, guard, KILL, True), Exit(own, stale, KILL, False))
        hostile.send(Send(guard.number, stale.creation, ("say", "for another")))
        hostile.send(MonitorExit(own, guard, 1, KILL))
        # Changes to another node's names, and registrations of processes that the member does not
        # own.
        entry = _entry("guard", guard.node, guard)
        hostile.send(Unregister(0, "guard", 1), RegisterCommit(1, entry))
        hostile.send(RegisterCommit(2, _entry("stolen", OWN, guard)))
        hostile.send(RegisterCommit(3, _entry("stolen", OWN, forged)))
        hostile.send(Send(guard.number, guard.creation, ("say", "still here")))
        assert await hostile.call("twice", "(Int)", "Int", 4) == CallReply(5, CallStatus.OK, 8, "")

    against(fortress, test)
    assert fortress.first_line() == "guard: still here"


def test_malformed_frame_closes_the_session_and_is_logged(fortress: Program) -> None:
    async def test(hostile: Hostile) -> None:
        # A single-message frame with an unknown message tag.
        await hostile.connection._stream.send(bytes([ONE, 0, 0, 0, 2]) + b"\x91\x05")
        await hostile.lost.wait()

    against(fortress, test)
    assert f"connection to {OWN} closed: unknown kind of message" in fortress.error_line()
    assert f"lost {OWN}" in fortress.error_line()


def _entry(name: str, home: str, pid: PidTriple) -> Any:
    return Entry(name, pid, home, home, 1, 1)


def test_tool_is_disconnected_for_a_concurrent_request_or_a_function_call(
    fortress: Program,
) -> None:
    async def requests_twice(tool: Hostile) -> None:
        tool.send(StatusRequest(1))
        tool.send(StatusRequest(2))
        await tool.lost.wait()
        assert len(tool.received) <= 1

    async def calls_function(tool: Hostile) -> None:
        # A tool has no session and no processes. It may not send member messages, and it may call
        # only the runtime's introspection functions.
        tool.send(Call(5, 1, "twice", 1, "(Int)", "Int", (4,)))
        await tool.lost.wait()
        assert tool.received == []

    async def still_responds(hostile: Hostile) -> None:
        assert await hostile.call("twice", "(Int)", "Int", 4) == CallReply(5, CallStatus.OK, 8, "")

    for _ in range(3):
        against(fortress, requests_twice, flags=TOOL)
        against(fortress, calls_function, flags=TOOL)
    against(fortress, still_responds)


@pytest.fixture(autouse=True)
def no_traceback(fortress: Program) -> Any:
    yield
    assert "Traceback" not in "\n".join(fortress.errors)
    assert fortress.process.poll() is None
