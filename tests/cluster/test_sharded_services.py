"""Sharded services on real nodes: large states, stuck handlers, killed hosts and a hostile peer."""

import json
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from meshrt.cluster.wire.messages import (
    CallReply,
    Incarnation,
    Message,
    Request,
    ShardDone,
    ShardEntries,
    ShardKeys,
    ShardMember,
    ShardOperation,
    ShardPart,
    ShardSlot,
    ShardStates,
    ShardView,
    WaitingEntry,
    WireSnapshot,
)
from meshrt.values.failure import Cause
from tests.cluster.hostile_member import OWN, Hostile, address, against
from tests.cluster.mesh_programs import TIMEOUT, Program, describe_all, killing_programs
from tests.support.free_ports import free_ports
from tests.support.proxy import Proxy

PROGRAM = Path(__file__).parent / "programs" / "sharded.mpl"
CELL = "Main.Cell"


@pytest.fixture(autouse=True)
def _programs() -> Iterator[None]:
    with killing_programs():
        yield


def start(name: str, *peers: Program, role: str = "host") -> Program:
    program = Program(
        PROGRAM,
        ticktime=60.0,
        NAME=f"{name}@127.0.0.1:0",
        PEERS=",".join(map(address, peers)),
        MESH_NODE_ROLES=role,
        MESH_SHUTDOWN_TIMEOUT_MS="600000",
    )
    program.match(f"{name}@.*")
    return program


def ask(program: Program, command: str) -> Any:
    program.write(command)
    return json.loads(program.first_line())


def await_homes(web: Program, is_expected: Callable[[set[str]], bool]) -> list[str]:
    """Return the node of each key, once the set of these nodes `is_expected`."""
    deadline = time.monotonic() + TIMEOUT
    while not is_expected(set(homes := ask(web, "homes"))):
        assert "failed" not in homes
        assert time.monotonic() < deadline, describe_all()
    return homes


@pytest.mark.slow
def test_large_states_a_stuck_key_and_a_killed_host_affect_only_their_own_keys() -> None:
    first = start("first")
    web = start("web", first, role="web")
    ask(web, "fill")
    stuck_keys = range(-8, 0)
    for key in stuck_keys:
        ask(web, f"hang {key}")
    second, third = start("second", first), start("third", first)
    await_homes(web, lambda names: len(names) == 3)

    first.process.send_signal(signal.SIGTERM)
    await_homes(web, lambda names: names == {address(second), address(third)})
    assert all(ask(web, "intact"))
    # The node is still waiting to move its stuck keys.
    assert first.process.poll() is None
    first.kill()
    assert all(ask(web, "intact"))
    # A call in the moment of the loss may fail, but no later one.
    ask(web, "home -1")
    assert {ask(web, f"home {key}") for key in stuck_keys} <= {address(second), address(third)}

    # Now the host is killed as soon as its move has begun.
    homes = ask(web, "homes")
    second.process.send_signal(signal.SIGTERM)
    moving = homes.index(address(second), 6)
    deadline = time.monotonic() + TIMEOUT
    while ask(web, f"home {moving}") == address(second):
        assert time.monotonic() < deadline, describe_all()
    second.kill()
    deadline = time.monotonic() + TIMEOUT
    while set(later := ask(web, "homes")) != {address(third)}:
        assert all(now == home for now, home in zip(later, homes, strict=True) if "third" in home)
        assert time.monotonic() < deadline, describe_all()
    intact = ask(web, "intact")
    assert intact[moving]
    assert all(is_kept for is_kept, home in zip(intact, homes, strict=True) if "third" in home)


@pytest.mark.slow
@pytest.mark.parametrize("allowance", [40_000, 15_000_000])
def test_connection_that_closes_during_a_move_loses_no_state(allowance: int) -> None:
    (port,) = free_ports(1)
    with closing(Proxy(port)) as proxy:
        name = f"old@127.0.0.1:{proxy.port}"
        old = Program(
            PROGRAM,
            ticktime=60.0,
            NAME=name,
            MESH_NODE_ROLES="host",
            MESH_NODE_BIND=f"127.0.0.1:{port}",
        )
        old.match("old@.*")
        ask(old, "fill")
        proxy.allowance = allowance
        new = start("new", old)
        deadline = time.monotonic() + TIMEOUT
        while address(new) not in ask(old, "homes"):
            assert time.monotonic() < deadline, describe_all()
        _, _, errors = old.end(signal.SIGTERM)
        assert proxy.allowance is None
        assert all(ask(new, "intact"))
        assert "their state" not in errors
        assert "restores" not in errors


@pytest.mark.slow
def test_clock_of_a_key_does_not_go_back_on_a_younger_node() -> None:
    old = start("old")
    ask(old, "fill")
    ask(old, "stopwatch")
    young = start("young", old)
    before = ask(old, "stopwatch")
    old.end(signal.SIGTERM)
    assert 0 < before <= ask(young, "stopwatch")


def view(number: int) -> ShardView:
    return ShardView(number, (ShardMember(OWN, 0, False, ()),), 0, 1, True)


def waiting(kind: str, fields: bytes) -> ShardEntries:
    entry = WaitingEntry(Incarnation(OWN, 77), None, 1, 0, "", kind, fields)
    return ShardEntries(CELL, 1, False, (entry,))


ANNOUNCED = [view(1), ShardKeys(CELL, (1,))]
ONE_STATE = ShardStates(CELL, (1,), (7,), (0,), (9,), (b"\x01",), (True,), (0,), 1)

VIOLATIONS: list[tuple[str, list[Message]]] = [
    ("before the first ShardView", [ShardDone(1)]),
    ("a round that is out of order", [view(2), view(1)]),
    ("a round that is not agreed", [view(1), ShardDone(2)]),
    ("unknown sharded service", [view(1), ShardKeys("Main.Other", (1,))]),
    ("invalid key of Cell", [view(1), ShardKeys(CELL, ("one",))]),
    ("invalid key of Cell", [view(1), ShardPart(CELL, "one", b"")]),
    ("invalid key of Cell", [view(1), ShardKeys(CELL, (True,))]),
    ("was not announced", [view(1), ShardSlot(CELL, 1, WireSnapshot("saved", 7, 0, 9), 1)]),
    ("was not announced", [view(1), ShardSlot(CELL, (1,), None, 1)]),
    ("was not announced", [view(1), ONE_STATE]),
    ("malformed ShardStates", [*ANNOUNCED, ShardStates(CELL, (1,), (), (), (), (), (), (), 1)]),
    ("malformed snapshot", [*ANNOUNCED, ShardSlot(CELL, 1, WireSnapshot("other", 7, 0, 9), 1)]),
    ("malformed operation", [*ANNOUNCED, waiting("invoke", b"\x01")]),
    ("malformed operation", [view(1), ShardOperation(None, 1, CELL, 1, "exit", (7,), "")]),
    ("malformed data", [*ANNOUNCED, waiting("invoke", b"\xc1")]),
]


def test_peer_that_violates_the_protocol_is_disconnected_and_keys_keep_their_state() -> None:
    node = start("fortress")
    assert ask(node, "home 1") == address(node)
    for _, messages in VIOLATIONS:

        async def attack(hostile: Hostile, messages: list[Message] = messages) -> None:
            hostile.send(*messages)
            await hostile.lost.wait()

        against(node, attack)

    async def send_bad_requests(hostile: Hostile) -> None:
        hostile.send(view(1))
        for service, handler, arguments in [
            ("Main.Other", "home", (1,)),
            (CELL, "home", ()),
            (CELL, "home", ("one",)),
        ]:
            hostile.send(Request(9, 1, 0, 0, service, handler, "() -> String", arguments))
            assert (await hostile.receive(CallReply)).value[0] == Cause.INCOMPATIBLE

    against(node, send_bad_requests)
    assert ask(node, "home 1") == address(node)
    _, _, errors = node.end(signal.SIGTERM)
    assert all(text in errors for text, _ in VIOLATIONS), errors
    assert "Traceback" not in errors
    assert "Cell: 1 key loses its state, because no other node hosts the service" in errors


OVERSIZED = """\
@sharded(role: "host") service Log do
  fn init(_key :: Int) = 0

  call Add(_text :: String) :: Int do |count|
    (count + 1, count + 1)
  end

  cast Note(_text :: String) do |count|
    count + 1
  end

  call Address() :: Pid<String> do |count|
    (count, self())
  end

  receive do |count|
    _text -> count + 1
  end
end

actor obey() do
  let large = String.repeat("x", 67108864)
  for line in IO.lines() do
    case line do
      "call" -> println("${Job.await(Job.async(fn -> Log.add(1, large) end))}")
      "cast" -> println("${Job.await(Job.async(fn -> Log.note(1, large) end))}")
      "timer" ->
        Timer.send_after(Log.address(1, timeout: 60000), 1, large)
        ()
      _ -> println("${Service.attempt(fn -> Log.add(1, line, timeout: 60000) end).unwrap_or(0)}")
    end
  end
end

fn main() do
  Node.start("node${List.length(Env.args())}@127.0.0.1:0", "fortress")
  for peer in Env.args() do
    Node.connect(peer)
  end
  println(Node.self())
  spawn(obey)
end
"""


@pytest.mark.slow
def test_oversized_message_for_a_remote_key_affects_only_its_sender(
    program: Callable[..., Program],
) -> None:
    host = program("host", OVERSIZED, ticktime=60.0, MESH_NODE_ROLES="host")
    web = program("web", OVERSIZED, host.first_line(), ticktime=60.0, MESH_NODE_ROLES="web")
    web.first_line()
    # Calls fail until the node knows the host.
    deadline = time.monotonic() + TIMEOUT
    while ask(web, "small") == 0:
        assert time.monotonic() < deadline, describe_all()

    too_large = r"cannot send \d+ bytes to another node in one message: the limit is 67108864"
    for request in ("call", "cast"):
        web.write(request)
        web.match(rf"Err\(.*{too_large}.*\)")
        web.error(f"Mesh panic at .*{too_large}")
    # A timer has no process that could panic, so the node logs the error.
    web.write("timer")
    assert "panic" not in web.error(too_large).string
    assert ask(web, "small") == 2
