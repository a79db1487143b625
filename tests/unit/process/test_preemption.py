"""Pre-emption: actors that compute do not hold up the others, and nothing is lost by it."""

from __future__ import annotations

import signal
import threading
from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process import Process
from meshrt.process.core.scheduler import PREEMPTED
from meshrt.process.scheduling import preemption
from tests.support.cpu_time import scaled

Program = Callable[..., Any]

# An actor that answers, and a client that asks it so many times.
ECHO = """
def echo(me):
    while True:
        (yield from receive(me)).send("pong")

def ask(me, server, times):
    for _ in range(times):
        server.send(me)
        assert (yield from receive(me)) == "pong"
"""


@pytest.fixture
def preemptions(monkeypatch: pytest.MonkeyPatch) -> list[Process]:
    """The processes that were pre-empted, one entry each time."""
    seen: list[Process] = []
    leave = Process.switch_out

    def counted(self: Process, why: object) -> Any:
        if why is PREEMPTED:
            seen.append(self)
        return leave(self, why)

    monkeypatch.setattr(Process, "switch_out", counted)
    return seen


@pytest.fixture
def fast_ticks(monkeypatch: pytest.MonkeyPatch) -> None:
    """A tick of 0.2 ms: the handler runs at as many different places as can be had."""
    monkeypatch.setattr(preemption, "TICK", 0.0002)


# Emitted code that computes without end, and has no `yield` in it.
ENDLESS = {
    "a loop without calls": "while True: pass",
    "a loop that computes": "x = 1\n    while True: x = x * 3 % 1_000_003",
    "recursion": "while True: burn(12)",
    "deep recursion": "sink(1000)",
    "a callback of the library": (
        "xs = List.of(1, 2, 3)\n    while True: xs = List_.map_items(xs, burn)"
    ),
    "an endless callback of the library": "List_.map_items(List.of(1), lambda x: forever(me))",
    "a callback of a sort": "while True: sorted([3, 1, 2], key=burn)",
    "the library's structures": "m = Map()\n    while True: m = m.put(len(m) % 50, 1)",
}


@pytest.mark.parametrize("name", ENDLESS)
@pytest.mark.parametrize("number", [1, 3])
def test_an_endless_computation_holds_nobody_up(
    program: Program, preemptions: list[Process], name: str, number: int
) -> None:
    ran = program(
        ECHO
        + f"""
from meshrt.values import List, Map
from meshrt.std import list as List_

def sink(n):
    return sink(n - 1) if n else forever(None)

def busy(me):
    {ENDLESS[name]}

def main(me):
    busies = [spawn(busy) for _ in range({number})]
    server = spawn(echo)
    for _ in range(4):
        yield from me.sleep(1)
        yield from ask(me, server, 50)
    log.append((yield from select(me, lambda m: True, 2)) is TIMEOUT)
    Timer_.send_after(me, 1, "timer")
    log.append((yield from receive(me)))
    log.append(all(pid.alive for pid in busies))
    for pid in busies:
        pid.interrupt(KILLED)
"""
    )
    assert (ran.status, ran.error, ran.log) == (0, "", [True, "timer", True])
    assert preemptions


LONG = {
    "sorting": "List_.sort_ascending(items)",
    "sorting by a key": "List_.sort_by(items, abs)",
    "a text": "display(items)",
    "pairs": "List_.zip_items(items, items)",
    "two maps": "entries.merge(others)",
    "a map": "Map.from_pairs((item, None) for item in items)",
}


@pytest.mark.parametrize("name", LONG)
def test_a_long_call_of_the_library_holds_nobody_up(
    program: Program, preemptions: list[Process], fast_ticks: None, name: str
) -> None:
    ran = program(f"""
from meshrt.values import List, Map, display
from meshrt.std import list as List_

items = List.adopt([n * 7919 % 1_000_003 for n in range(300_000)])
entries, others = (Map.from_pairs(zip(range(n, n + 300_000), items)) for n in (0, 150_000))

def main(me):
    {LONG[name]}
    log.append("done")
""")
    assert ran.log == ["done"]
    # There may be one as soon as it has returned.
    assert len(preemptions) > 3


def test_who_waits_for_a_socket_does_not_wait_for_a_tick(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Beside an actor that computes without end, and is not interrupted for anything else."""
    monkeypatch.setattr(preemption, "TICK", 1e9)
    ran = program("""
from meshrt.process.scheduling import preemption

class Sockets:
    asked = looked = 0

    def pending(self):
        self.asked += 1
        return self.asked % 3 == 0

    def look(self):
        # What a request does: it wakes the process that waits for it.
        # The dispatcher may poll again before that process has run.
        if waiting.awaiting is self:
            self.looked += 1
            waiting.answer(self, self.looked)

def busy(me):
    while True: pass

def main(me):
    global waiting
    waiting, sockets = me, Sockets()
    preemption.watch_sockets(sockets)
    pid = spawn(busy)
    for _ in range(5):
        me.awaiting = sockets
        log.append((yield))
    preemption.watch_sockets(None)
    pid.interrupt(KILLED)
""")
    assert ran.log == [1, 2, 3, 4, 5]


def test_who_was_interrupted_in_a_short_turn_is_not_late(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As when many requests are answered at once: all wait for about as long."""
    # A turn has to be short compared with the signal interval, also on a slow machine.
    monkeypatch.setattr(preemption, "TICK", scaled(preemption.TICK))
    monkeypatch.setattr(preemption, "LOOK", scaled(preemption.LOOK))
    ran = program("""
class Sockets:
    def pending(self): return True
    def look(self): pass

turns = 0

def handler(me):
    global turns
    while turns < 4000:
        before = turns
        yield me.yield_turn()
        burn(15)
        turns += 1
        log.append(turns - before)

def main(me):
    preemption.watch_sockets(Sockets())
    for _ in range(40):
        spawn(handler)
    while turns < 4000:
        yield from me.sleep(1)
    preemption.watch_sockets(None)
""")
    # How many turns there were from one of a process to its next.
    waits = sorted(ran.log)
    # The system takes the processor away as well, and that looks like a long turn.
    assert waits[len(waits) * 9 // 10] < 80


def test_timers_do_not_wait_until_many_have_had_their_turn(program: Program) -> None:
    ran = program("""
from meshrt.process.core.scheduler import scheduler

class Sockets:
    def pending(self): return True
    def look(self): pass

turns = last = 0

def handler(me):
    global turns
    while len(log) < 20:
        yield me.yield_turn()
        burn(14)
        turns += 1

def fired(timer):
    global last
    log.append(turns - last)
    last = turns
    if len(log) < 20:
        scheduler.timers.start(monotonic(), fired)

def main(me):
    preemption.watch_sockets(Sockets())
    for _ in range(2000):
        spawn(handler)
    scheduler.timers.start(monotonic(), fired)
    while len(log) < 20:
        yield from me.sleep(1)
    preemption.watch_sockets(None)
""")
    # There are 512 turns between two looks of the dispatcher, if nothing interrupts them.
    assert sorted(ran.log)[len(ran.log) * 3 // 4] < 300


def test_who_lets_others_go_on_by_himself_is_left_alone(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As one does who queries a database in place all the time."""
    tries = 0
    set_timer = signal.setitimer

    def counted(which: int, seconds: float, interval: float) -> object:
        nonlocal tries
        tries += seconds == preemption._RETRY
        return set_timer(which, seconds, interval)

    def library_code() -> int:
        return sum(range(5000))

    monkeypatch.setattr(signal, "setitimer", counted)
    ran = program(
        """
def busy(me):
    while True:
        library_code()
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()

def main(me):
    pid = spawn(busy)
    for _ in range(50):
        yield from me.sleep(1)
    log.append("slept")
    pid.interrupt(KILLED)
""",
        library_code=library_code,
    )
    assert ran.log == ["slept"]
    # Some, if the machine does not let the program run in between. By force there are 100,000 and
    # more.
    assert tries < 5000


def test_who_had_to_be_forced_gets_no_second_tick_in_the_next_turn(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Or one that starts others without end would have twice their time, and they would pile up."""
    timers: list[float] = []
    monkeypatch.setattr(signal, "setitimer", lambda _which, seconds, *_: timers.append(seconds))
    ran = program(
        """
import sys

def main(me):
    spawn(lambda other: signal_in_library())
    signal_in_library()
    log.append(timers.count(preemption._RETRY))
    preemption._on_tick(0, sys._getframe())
    signal_in_library()
    log.append(timers.count(preemption._RETRY))
""",
        signal_in_library=lambda: preemption._on_tick(0, None),
        timers=timers,
    )
    assert (ran.log, ran.error) == ([0, 1], "")


def test_those_that_compute_share_the_processor(program: Program) -> None:
    ran = program("""
turns = [0, 0, 0]

def busy(me, number):
    while True:
        turns[number] += 1

def main(me):
    pids = [spawn(busy, number) for number in range(3)]
    while min(turns) == 0 or sum(turns) < 1000:
        yield from me.sleep(1)
    log.append("all")
    for pid in pids:
        pid.interrupt(KILLED)
""")
    assert ran.log == ["all"]


def test_a_computation_ends_with_its_result(
    program: Program, preemptions: list[Process], fast_ticks: None
) -> None:
    ran = program("""
def compute(me, n, to):
    total = 0
    for k in range(6):
        total += burn(n + k)
    to.send((n, total))

def main(me):
    for n in (8, 9, 10, 11, 12):
        spawn(compute, n, me)
    got = {}
    while len(got) < 5:
        n, total = yield from receive(me)
        got[n] = total
    log.append([got[n] == sum(burn(n + k) for k in range(6)) for n in sorted(got)])
""")
    assert ran.log == [[True] * 5]
    assert preemptions


def test_no_message_is_lost_or_moved_under_fire(
    program: Program, preemptions: list[Process], fast_ticks: None
) -> None:
    ran = program("""
COUNT = 1000

def sender(me, to, name):
    for number in range(COUNT):
        to.send((name, number))
        if number % 7 == 0:
            burn(number % 10)
        if number % 50 == 0:
            yield me.yield_turn()

def wanted(name, number):
    burn(3)
    return lambda message: message[0] == name and message[1] == number

def main(me):
    for name in "ab":
        spawn(sender, me, name)
    for number in range(0, COUNT, 2):
        # What is not wanted yet stays, in order, and is passed over again and again.
        yield from select(me, wanted("a", number))
        if number + 1 < COUNT:
            yield from select(me, wanted("a", number + 1), 60_000)
    for number in range(COUNT):
        assert (yield from receive(me)) == ("b", number)
    log.append(len(me.mailbox))
""")
    assert (ran.status, ran.error, ran.log) == (0, "", [0])
    assert preemptions


def test_a_scan_of_the_mailbox_is_not_interrupted_where_it_is_about_to_wait(
    program: Program, preemptions: list[Process], fast_ticks: None
) -> None:
    # Nearly all of the time goes into looking at messages that are not wanted, while others
    # send more.
    ran = program("""
NOISE, WANTED = 3000, 300

def sender(me, to, name, count):
    for number in range(count):
        to.send((name, number))
        yield me.yield_turn()

def main(me):
    spawn(sender, me, "noise", NOISE)
    spawn(sender, me, "wanted", WANTED)
    got = []
    for _ in range(WANTED):
        passed = None
        while True:
            if me.mailbox:
                message = me.mailbox.popleft()
            else:
                me.waiting = True
                message = yield
            if message[0] == "wanted":
                break
            if passed is None:
                passed = me.skip(message)
            else:
                passed.append(message)
        if passed is not None:
            me.restore_skipped(passed)
        got.append(message[1])
    log.append(got == list(range(WANTED)))
    got = []
    for _ in range(NOISE):
        got.append((yield from receive(me)))
    log.append(got == [("noise", number) for number in range(NOISE)])
""")
    assert (ran.status, ran.error, ran.log) == (0, "", [True, True])
    assert preemptions


def test_timeouts_under_fire(program: Program, fast_ticks: None) -> None:
    ran = program("""
def noise(me, to):
    number = 0
    while True:
        to.send(("noise", number))
        number += 1
        burn(8)
        yield from me.sleep(1)

def main(me):
    pids = [spawn(noise, me), spawn(forever)]
    for round in range(10):
        Timer_.send_after(me, 1, ("wanted", round))
        log.append((yield from select(me, lambda m: m == ("wanted", round), 60_000))[1])
        log.append((yield from select(me, lambda m: burn(5) < 0, 2)) is TIMEOUT)
    for pid in pids:
        pid.interrupt(KILLED)
    noises = [m[1] for m in me.mailbox]
    log.append(noises == list(range(len(noises))))
""")
    assert ran.log == [x for number in range(10) for x in (number, True)] + [True]


def test_shared_values_are_safe_under_fire(
    program: Program, preemptions: list[Process], fast_ticks: None
) -> None:
    # Lists and maps share buffers between versions: a change in the middle of another's change
    # would show.
    ran = program("""
from meshrt.values import List, Map

def grow(me, xs, m, name, to):
    for number in range(4000):
        xs = xs.append((name, number))
        m = m.put((name, number % 100), number)
    to.send((name, xs, m))

def main(me):
    xs, m = List.of(0, 1), Map().put("first", 1)
    for name in "abcd":
        spawn(grow, xs, m, name, me)
    for _ in range(4):
        name, ys, n = yield from receive(me)
        log.append(list(ys) == [0, 1] + [(name, number) for number in range(4000)])
        log.append(list(n.pairs()) == [("first", 1)] + [
            ((name, key), 3900 + key) for key in range(100)])
""")
    assert ran.log == [True] * 8
    assert preemptions


def test_suspending_callbacks_of_plain_code_under_fire(
    program: Program, preemptions: list[Process], fast_ticks: None
) -> None:
    ran = program(
        ECHO
        + """
def key(server):
    def asks(me, x):
        burn(8)
        yield from ask(me, server, 1)
        return burn(x)
    return Suspending(asks)

def sorts(me, server, to):
    xs = [7, 3, 9, 1, 8, 2, 12, 4]
    for _ in range(20):
        assert sorted(xs, key=key(server)) == sorted(xs)
    to.send("sorted")

def main(me):
    server = spawn(echo)
    for _ in range(4):
        spawn(sorts, server, me)
    for _ in range(4):
        log.append((yield from receive(me)))
"""
    )
    assert (ran.status, ran.error, ran.log) == (0, "", ["sorted"] * 4)
    assert preemptions


def test_foreign_code_is_not_interrupted(program: Program, fast_ticks: None) -> None:
    foreign: dict[str, Any] = {"__name__": "foreign", "inside": []}
    exec(
        """
def call(function, argument):
    inside.append(argument)
    result = function(argument)
    inside.pop()
    return result
""",
        foreign,
    )
    ran = program(
        """
def watcher(me, to):
    for _ in range(200):
        log.append(len(inside))
        yield me.yield_turn()
    to.send("watched")

def busy(me):
    while True:
        call(burn, 8)
        burn(8)

def main(me):
    pid = spawn(busy)
    spawn(watcher, me)
    yield from receive(me)
    pid.interrupt(KILLED)
""",
        call=foreign["call"],
        inside=foreign["inside"],
    )
    assert ran.log == [0] * 200


def test_the_timer_runs_only_while_there_is_work(program: Program) -> None:
    ran = program(
        """
async def look(to):
    # The dispatcher sleeps: one signal finds that, and is the last.
    while timer_of()[1]:
        await trio.sleep(0.001)
    scheduler.hooks.in_turn(to.send, "no timer")

def main(me):
    while timer_of()[1] == 0:
        pass
    scheduler.nursery.start_soon(look, me)
    log.append((yield from receive(me)))
    yield from me.sleep(1)
    log.append(timer_of()[1] > 0)
""",
        timer_of=lambda: signal.getitimer(signal.ITIMER_REAL),
    )
    assert ran.log == ["no timer", True]
    assert signal.getitimer(signal.ITIMER_REAL) == (0.0, 0.0)


def test_a_signal_is_put_off_while_nobody_computes(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(preemption, "TICK", 100.0)
    monkeypatch.setattr(preemption, "LOOK", 100.0)
    ran = program(
        """
from meshrt.process.core.scheduler import scheduler

def main(me):
    preemption.watch_sockets(object())
    for computes in (None, me):
        # As if most of the time had passed.
        preemption._state.armed_at -= 90
        signal.setitimer(signal.ITIMER_REAL, 10, 100)
        scheduler.resumed = computes
        preemption.arm()
        log.append(signal.getitimer(signal.ITIMER_REAL)[0] > 50)
    scheduler.resumed = None
    preemption.watch_sockets(None)
""",
        signal=signal,
    )
    assert ran.log == [True, False]


def test_the_signal_goes_back_to_its_owner(program: Program) -> None:
    def mine(_number: int, _frame: object) -> None:
        """Never called."""

    before = signal.signal(signal.SIGALRM, mine)
    try:
        program("def main(me):\n    burn(15)")
        assert signal.getsignal(signal.SIGALRM) is mine
    finally:
        signal.signal(signal.SIGALRM, before)


def test_a_program_in_another_thread_works_without_the_signal(program: Program) -> None:
    results: list[Any] = []

    def body() -> None:
        results.append(
            program(
                ECHO
                + """
def main(me):
    yield from ask(me, spawn(echo), 300)
    log.append(burn(18))
    yield from me.sleep(1)
"""
            )
        )

    thread = threading.Thread(target=body)
    thread.start()
    thread.join()
    assert (results[0].status, results[0].log) == (0, [2584])
