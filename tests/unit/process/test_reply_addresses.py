"""The lifetime of reply addresses on one node."""

from __future__ import annotations

from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

from meshrt.cluster.remote.rpc_server import OpenCalls

Program = Callable[..., Any]

HOLDER = """
from meshrt.process.behaviours.service import Request, Service, call_within
from meshrt.process.core.process import ADDRESSES
from meshrt.process.core.spawning import spawned_count

addresses = []
Holder = Service("Main.Holder")
hold = Holder.call("hold", lambda me, state, reply: addresses.append(reply), defers=True)

def attempt(me, call, *arguments):
    try:
        log.append((yield from call(me, *arguments)))
    except Panic as panic:
        log.append(panic.message)

def await_addresses(me, count):
    while len(addresses) < count:
        yield from me.sleep(1)
"""


def test_address_exits_with_its_caller_and_is_not_a_process(program: Program) -> None:
    ran = program(
        HOLDER
        + """
def main(me):
    pid = Holder.start(0)
    callers = [spawn(hold, pid), spawn(call_within, None, hold, pid)]
    yield from await_addresses(me, 2)
    log.append((len(ADDRESSES), len(PROCESSES), spawned_count()))
    for caller in callers:
        me.watch(caller)
        caller.interrupt(SHUTDOWN)
        yield from receive(me)
    log.append(([address.alive for address in addresses], len(ADDRESSES), pid.role.pending))
"""
    )
    assert (ran.log, ran.error) == ([(2, 4, 4), ([False, False], 0, [])], "")


def test_stop_tells_a_held_call_from_a_queued_one(program: Program) -> None:
    ran = program(
        HOLDER
        + """
def main(me):
    pid = Holder.start(0)
    spawn(attempt, call_within, None, hold, pid)
    yield from await_addresses(me, 1)
    stop = Holder.handlers["Service"]
    pid.send(Request(stop, (), None))
    yield from attempt(me, hold, pid)
    log.append(len(ADDRESSES))
"""
    )
    exited = "service call failed: normal (the process exited without replying)"
    assert ran.log == [exited, "service call failed: noproc", 0]


def test_peer_that_repeats_a_request_number_abandons_the_earlier_call() -> None:
    calls, abandoned = OpenCalls(), []
    connection: Any = object()

    def request(name: str) -> Any:
        def abandon() -> None:
            abandoned.append(name)
            calls.remove(connection, 1)

        return SimpleNamespace(abandon=abandon)

    calls.add(connection, 1, request("first"))
    calls.add(connection, 1, request("second"))
    calls.cancel(connection, 2)
    assert abandoned == ["first"]
    calls.connection_closed(connection)
    assert abandoned == ["first", "second"]
