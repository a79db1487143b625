"""The lifetime of reply addresses on one node."""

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


def test_address_of_a_call_that_has_timed_out_in_the_mailbox_is_dead(program: Program) -> None:
    ran = program(
        HOLDER
        + """
def block(me, state):
    while not log:
        yield from me.sleep(1)

pause = Holder.cast("pause", block, suspends=True)

def main(me):
    pid = Holder.start(0)
    pause(pid)
    yield from attempt(me, call_within, 1, hold, pid)
    yield from await_addresses(me, 1)
    log.append((addresses[0].alive, len(ADDRESSES)))
"""
    )
    assert (ran.log[1:], ran.error) == ([(False, 0)], "")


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


ASKER = """
from meshrt.process.behaviours.ask import start_ask
from meshrt.process.core.scheduler import scheduler

def echo(me, ms):
    while True:
        address = yield from receive(me)
        if ms:
            yield from me.sleep(ms)
        address.send("reply")

def ask(me, pid, ms):
    try:
        log.append((yield from start_ask(me, pid, lambda address: address, ms)))
    except Panic as panic:
        log.append(panic.failure.cause.name.lower())
"""


def test_timeout_of_an_ask_precedes_a_later_reply(program: Program) -> None:
    # Timers fire in the order of their deadlines, however slow the machine is.
    ran = program(
        ASKER
        + """
def main(me):
    for ms in (1, 150):
        yield from ask(me, spawn(echo, ms + 20), ms)
    yield from ask(me, spawn(echo, 110), 60_000)
    log.append(scheduler.timers.keep_alive())
"""
    )
    assert (ran.log, ran.error) == (["timeout", "timeout", "reply", False], "")


def test_unanswered_ask_keeps_the_program_alive_until_its_timeout(program: Program) -> None:
    ran = program(
        ASKER
        + """
def main(me):
    spawn(ask, spawn(silent), 150)
    yield me.yield_turn()

def silent(me):
    while True:
        yield from receive(me)
"""
    )
    assert (ran.log, ran.error) == (["timeout"], "")


def test_waiting_asks_share_one_timer_at_first(program: Program) -> None:
    ran = program(
        ASKER
        + """
def main(me):
    before = len(scheduler.timers)
    asks = [start_ask(me, spawn(echo, 0), lambda address: address, 60_000) for _ in range(10)]
    for steps in asks:
        next(steps)
    me.awaiting = None
    log.append(len(scheduler.timers) - before)
    for steps in asks:
        steps.close()
    yield me.yield_turn()
"""
    )
    assert (ran.log, ran.error) == ([1], "")
