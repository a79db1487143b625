"""The service runtime, tested without the compiler: calls, casts, replies and failures."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.observe.process_info import position

Program = Callable[..., Any]

TILL = """
from meshrt.process.behaviours.service import Service, Request

def on_peek(me, cash):
    return cash, cash

def on_slow(me, cash, ms):
    yield from me.sleep(ms)
    return cash + 1, cash

def on_set(me, cash, new):
    return new

def on_fail(me, cash, text):
    raise Panic(text)

def on_own(me, cash):
    return cash, me

Till = Service("Main.Till")
peek = Till.call("peek", on_peek, inline=BRIEF)
slow = Till.call("slow", on_slow, suspends=True)
fail = Till.call("fail", on_fail, inline=BRIEF)
own = Till.call("own", on_own, inline=BRIEF)
put = Till.cast("set", on_set, "(Int)", inline=BRIEF)

def caller(me, boss, call, *arguments):
    boss.send(("answer", (yield from call(me, *arguments))))
"""


@pytest.fixture(params=["brief", "queued"])
def till(program: Program, request: pytest.FixtureRequest) -> Program:
    brief = str(request.param == "brief")
    return lambda source: program(TILL.replace("BRIEF", brief) + source)


def test_calls_and_casts_read_and_update_the_state(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(10)
    log.append((yield from peek(me, pid)))
    put(pid, 20)
    log.append((yield from peek(me, pid)))
    log.append((yield from slow(me, pid, 1)))
    log.append((yield from peek(me, pid)))
    log.append((yield from own(me, pid)) is pid)
""")
    assert (ran.status, ran.log, ran.error) == (0, [10, 20, 20, 21, True], "")


def test_call_before_the_service_starts_is_served(till: Program) -> None:
    ran = till("""
def main(me):
    yield from settle(me)
    first = Till.start(1)
    log.append((yield from peek(me, first)))
    log.append((yield from peek(me, first)))
""")
    assert ran.log == [1, 1]


def test_requests_are_handled_in_order_of_arrival(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    for n in range(5):
        spawn(caller, me, slow, pid, 1)
        yield from me.sleep(1)
    log.append((yield from peek(me, pid)))
    for n in range(5):
        log.append((yield from receive(me)))
""")
    assert ran.log == [5, *[("answer", n) for n in range(5)]]


def test_handler_panic_crashes_the_service_and_its_callers(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    ref = me.watch(pid)
    spawn(caller, me, slow, pid, 3_600_000)
    yield from settle(me)
    watched = [spawn(caller, me, fail, pid, "broken")]
    yield from settle(me)
    watched += [spawn(caller, me, peek, pid) for _ in range(2)]
    yield from settle(me)
    for process in watched:
        me.watch(process)
    end_sleep(pid)
    for _ in range(5):
        message = yield from receive(me)
        log.append(message if len(message) == 2 else (message[1] == ref, message[3]))
""")
    ran.log.remove(("answer", 0))
    assert sorted(ran.log) == [(False, "service call failed: broken")] * 3 + [(True, "broken")]
    assert ran.status == 0


def test_idle_service_far_down_in_a_file_has_the_position_of_its_handler(program: Program) -> None:
    main = """
def main(me):
    pid = Till.start(0)
    yield from settle(me)
    log.append(position(pid)[1:])
"""
    ran = program("\n" * 5000 + TILL.replace("BRIEF", "True") + main, position=position)
    assert ran.log == [("program.mpl", 5004)]


def test_handler_panic_in_an_idle_service_fails_the_call(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    yield from settle(me)
    try:
        yield from fail(me, pid, "broken")
    except Panic as panic:
        log.append(panic.message)
    log.append(pid.exit_reason.text)
    log.append(pid.alive)
""")
    assert ran.log == ["service call failed: broken", "broken", False]
    assert ran.error == "Mesh panic at program.mpl:15: broken\n"


def test_handler_that_signals_itself_and_panics_fails_only_its_caller(till: Program) -> None:
    ran = till(
        """
def on_note(me, cash, how):
    if how == "send":
        me.send("note")
    else:
        me.exit(me, SHUTDOWN, linked=False)
    raise Panic("after a note")

note = Till.call("note", on_note, inline=BRIEF)

def client(me, boss, pid, how):
    try:
        yield from note(me, pid, how)
    except Panic as panic:
        boss.send(panic.message)

def main(me):
    for how in ("send", "exit"):
        pid = Till.start(0)
        yield from me.sleep(1)
        spawn(client, me, pid, how)
        log.append((yield from receive(me)))
    # Nobody else gets a failure.
    for _ in range(5):
        spawn(caller, me, peek, Till.start(3))
        log.append((yield from receive(me)))
""".replace("BRIEF", "True")
    )
    assert ran.log[0] == "service call failed: after a note"
    assert ran.log[1] in ("service call failed: after a note", "service call failed: shutdown")
    assert ran.log[2:] == [("answer", 3)] * 5
    assert ran.error.count("\n") <= 2


@pytest.mark.parametrize("reason", ["KILLED", "SHUTDOWN"])
def test_stopping_a_service_fails_its_callers(till: Program, reason: str) -> None:
    ran = till(f"""
def main(me):
    pid = Till.start(0)
    watched = [spawn(caller, me, slow, pid, 100000)]
    yield from settle(me)
    watched += [spawn(caller, me, peek, pid), spawn(caller, me, peek, pid)]
    yield from settle(me)
    for process in watched:
        me.watch(process)
    pid.exit(me, {reason}, linked=False)
    for _ in watched:
        message = yield from receive(me)
        log.append(message[3])
    try:
        yield from peek(me, pid)
    except Panic as panic:
        log.append(panic.message)
""")
    text = reason.lower()
    assert ran.log == [f"service call failed: {text}"] * 3 + ["service call failed: noproc"]


def test_call_to_a_crashed_service_names_the_original_crash(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    for _ in range(2):
        try:
            yield from fail(me, pid, "empty")
        except Panic as panic:
            log.append((panic.message, panic.crash_site))
""")
    (_, site), later = ran.log
    assert site and later == ("service call failed: noproc", site)


def test_call_fails_if_the_service_is_killed_before_handling_it(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    yield from settle(me)
    process = spawn(caller, me, slow, pid, 1)
    killer = spawn(lambda me: pid.interrupt(KILLED))
    me.watch(process)
    message = yield from receive(me)
    log.append(message[3])
""")
    assert ran.log == ["service call failed: killed"]


def test_reply_to_a_dead_caller_is_dropped(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    process = spawn(caller, me, slow, pid, 3_600_000)
    yield from settle(me)
    process.exit(me, KILLED, linked=False)
    yield from settle(me)
    end_sleep(pid)
    log.append((yield from peek(me, pid)))
    log.append(len(me.mailbox))
""")
    assert ran.log == [1, 0]


def test_abandoned_call_retains_its_arguments(till: Program) -> None:
    # Request objects are reused, but not while a service has yet to handle them.
    ran = till("""
def on_note(me, cash, text):
    log.append(text)
    yield me.yield_turn()
    return cash, None

note = Till.call("note", on_note, suspends=True)

def client(me, boss, pid):
    yield from note(me, pid, "first")
    me.begin(lambda: note(me, pid, "last"))
    boss.send("first")
    yield from note(me, pid, "given up")

def main(me):
    pid = Till.start(0)
    process = spawn(client, me, pid)
    yield from receive(me)
    spawn(caller, me, slow, pid, 5)
    yield me.yield_turn()
    process.exit(me, SHUTDOWN, linked=False)
    me.watch(process)
    while process.alive:
        yield from receive(me)
""")
    assert ran.log == ["first", "given up", "last"]


def test_completed_request_releases_its_arguments(till: Program) -> None:
    ran = till("""
import weakref

class Thing:
    pass

def on_take(me, cash, thing):
    for _ in (): pass
    return cash, None

take = Till.call("take", on_take)

def main(me):
    pid = Till.start(0)
    thing = Thing()
    known = weakref.ref(thing)
    yield from take(me, pid, thing)
    del thing
    yield from peek(me, pid)
    yield from own(me, pid)
    log.append(known() is None)
""")
    assert ran.log == [True]


def test_exit_signal_interrupts_a_blocked_caller_immediately(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(0)
    process = spawn(caller, me, slow, pid, 100000)
    yield from settle(me)
    me.watch(process)
    process.exit(me, SHUTDOWN, linked=False)
    message = yield from receive(me)
    log.append(message[3])
    pid.interrupt(KILLED)
""")
    assert ran.log == ["shutdown"]


@pytest.mark.parametrize(
    "target", ["NULL_PID", "idle_one", "other", "local(12345)", "dead_one", "me"]
)
def test_call_to_a_dead_or_wrong_process_fails(till: Program, target: str) -> None:
    ran = till(f"""
Other = Service("Main.Other")
other_peek = Other.call("peek", on_peek)

def main(me):
    idle_one, other = spawn(idle), Other.start(3)
    dead_one = Till.start(1)
    dead_one.interrupt(KILLED)
    while dead_one.alive:
        yield from me.sleep(1)
    put({target}, 5)
    try:
        yield from peek(me, {target})
    except Panic as panic:
        log.append(panic.message)
    log.append((yield from other_peek(me, other)))
    log.append(len(idle_one.mailbox))
    log.append(len(me.mailbox))
""")
    text = (
        "the process is not an instance of Till"
        if target in ("idle_one", "other", "me")
        else "noproc"
    )
    assert ran.log == [f"service call failed: {text}", 3, 0, 0]


@pytest.mark.parametrize(
    ("first", "interruption", "errors"),
    [
        ("fail, pid, 'empty'", "pass", ["Crashed(empty)", "NoProcess"]),
        ("slow, pid, 600_000", "pid.interrupt(KILLED)", ["Crashed(killed)", "NoProcess"]),
        ("slow, pid, 600_000", "pid.interrupt(NORMAL)", ["Crashed(normal)", "NoProcess"]),
    ],
)
def test_exit_crashes_only_the_call_whose_handler_has_begun(
    till: Program, first: str, interruption: str, errors: list[str]
) -> None:
    ran = till(f"""
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.reason import KILLED, NORMAL

def attempt(me, call, *arguments):
    try:
        yield from call(me, *arguments)
    except CallFailed as failure:
        log.append(repr(failure.error))

def main(me):
    pid = Till.start(7)
    yield from settle(me)
    spawn(attempt, {first})
    yield from settle(me)
    spawn(attempt, slow, pid, 0)
    yield from settle(me)
    {interruption}
    yield from settle(me)
""")
    assert ran.log == errors


def test_other_messages_are_dropped(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(7)
    for message in (1, None, "text", (), (1, 2), (Atom("$cast"), 1, 2), [1], ("a", "b", "c", "d"),
                    (Atom("$cast"), "Main.Till", "nothing", ()),
                    (Atom("$cast"), "Main.Other", "set", (1,)),
                    (Atom("$cast"), "Main.Till", "set", (1, 2, 3)),
                    (Atom("$cast"), "Main.Till", "peek", ()),
                    (Atom("$call"), "Main.Till", "peek", 5, ())):
        pid.send(message)
    log.append((yield from peek(me, pid)))
""")
    assert ran.log == [7]
    assert ran.error.count("Main.Till <0.2>: the service has no `receive` arm for it") == 1


def test_remote_requests_are_validated(till: Program) -> None:
    ran = till("""
from meshrt.process.behaviours.service import accept

class Client:
    reply = log.append

    def fail(self, failure):
        log.append((me, failure.error))

def main(process):
    global me
    me = process
    pid, other, client = Till.start(7), spawn(receive), Client()
    assert accept(pid, ("Main.Till", "set", "(Int)"), (8,), None) is None
    assert accept(pid, ("Main.Till", "peek", ""), (), client) is None
    assert accept(pid, ("Main.Till", "fail", ""), ("empty",), client) is None
    here = "does not match the remote signature"
    unknown = "refused: unknown call handler"
    foreign = "the process is not an instance of"
    for process, name, arguments, asks, why in (
        (pid, ("Main.Till", "unknown", "()"), (), client, f"{unknown} unknown()"),
        (pid, ("Main.Nil", "peek", ""), (), client, f"{foreign} Nil"),
        (pid, ("Main.Till", "peek", ""), (1,), client, f"refused: peek {here} peek"),
        (pid, ("Main.Till", "peek", ""), (), None, "refused: unknown cast handler peek"),
        (pid, ("Main.Till", "set", "(Int)"), (8,), client, f"{unknown} set(Int)"),
        (pid, ("Main.Till", "set", "(String)"), ("8",), None,
            f"refused: set(String) {here} set(Int)"),
        (other, ("Main.Till", "peek", ""), (), client, f"{foreign} Till"),
        (other, ("Main.Till", "set", ""), (8,), None, f"{foreign} Till"),
    ):
        assert str(accept(process, name, arguments, asks)) == why
    while len(log) < 2:
        yield from me.sleep(1)
    log.append(len(other.mailbox))
""")
    assert ran.log[0] == 8
    assert [repr(error) for _, error in ran.log[1:-1]] == ["Crashed(empty)"]
    assert ran.log[-1] == 0


def test_other_nodes_use_stored_names_and_messages_use_source_names(program: Program) -> None:
    ran = program("""
from meshrt.process.behaviours.service import Service, accept, record_timeout

Safe = Service("Main.Safe", stored_name="Old.Box")
Safe.cast("put", lambda me, state, n: log.append(n), "(Int)", source_name="deposit")

def main(me):
    pid, name = Safe.start(0), Safe.handlers["put"].full_name
    assert name == ("Old.Box", "put", "(Int)")
    assert accept(pid, ("Main.Safe", "put", "(Int)"), (1,), None) is not None
    assert accept(pid, name, (2,), None) is None
    while not log:
        yield from me.sleep(1)
    log.append(record_timeout(name, 5).text)
""")
    assert ran.log == [2, "Safe.deposit timed out after 5 ms"]


def test_a_service_cannot_call_itself(program: Program) -> None:
    ran = program("""
from meshrt.process.behaviours.service import Service

def on_again(me, state):
    return state, (yield from again(me, me))

Loop = Service("Main.Loop")
again = Loop.call("again", on_again, suspends=True)

def main(me):
    try:
        yield from again(me, Loop.start(0))
    except Panic as panic:
        log.append(panic.message)
""")
    assert ran.log == ["service call failed: service call failed: calling itself"]


def test_busy_caller_does_not_starve_other_processes(till: Program) -> None:
    ran = till("""
def eager(me, pid):
    while True:
        yield from peek(me, pid)

def main(me):
    pid = Till.start(0)
    spawn(eager, pid)
    for n in range(3):
        yield from me.sleep(1)
        log.append(n)
    raise Panic("enough")
""")
    assert ran.log == [0, 1, 2]


def test_handler_can_be_preempted(program: Program) -> None:
    ran = program("""
from meshrt.process.behaviours.service import Service

def on_burn(me, state):
    return state, burn(21)

Oven = Service("Main.Oven")
heat = Oven.call("burn", on_burn)

def main(me):
    pid = Oven.start(0)
    other = Oven.start(0)
    spawn(lambda me: (yield from heat(me, other)))
    log.append((yield from heat(me, pid)))
""")
    assert ran.log == [10946]


def test_non_suspending_code_can_call_a_service(till: Program) -> None:
    ran = till("""
def main(me):
    pid = Till.start(3)
    call = Suspending(peek)
    wait = Suspending(slow)
    log.append(sorted([1, 2], key=lambda n: -n * call(pid)))
    log.append([wait(pid, 1) for _ in range(3)])
    yield me.yield_turn()
""")
    assert ran.log == [[2, 1], [3, 4, 5]]
