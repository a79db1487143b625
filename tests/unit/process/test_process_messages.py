"""Spawning processes, and sending and receiving messages."""

from collections.abc import Callable
from itertools import groupby
from time import monotonic
from typing import Any

import pytest

Program = Callable[..., Any]


def test_main_can_be_a_non_suspending_function(program: Program) -> None:
    ran = program("def main(me):\n    log.append(str(me))")
    assert (ran.status, ran.log, ran.error) == (0, ["<0.1>"], "")


def test_messages_sent_before_the_process_starts_arrive_in_order(program: Program) -> None:
    ran = program("""
def collect(me, parent):
    for _ in range(5):
        log.append((yield from receive(me)))
    parent.send("done")

def main(me):
    pid = spawn(collect, me)
    for number in range(5):
        pid.send(number)
    assert (yield from receive(me)) == "done"
""")
    assert (ran.status, ran.log) == (0, [0, 1, 2, 3, 4])


def test_send_all_delivers_messages_in_order(program: Program) -> None:
    ran = program("""
def collect(me, parent):
    parent.send("ready")
    while (message := (yield from receive(me))) != "end":
        log.append(message)
    parent.send("done")

def main(me):
    pid = spawn(collect, me)
    pid.send_all(())
    pid.send_all((1, 2))
    pid.send_all((3,))
    assert (yield from receive(me)) == "ready"
    while not pid.waiting:
        yield me.yield_turn()
    pid.send_all(())
    assert pid.waiting
    pid.send_all((4, 5, 6))
    pid.send_all((7,))
    pid.send_all(("end",))
    assert (yield from receive(me)) == "done"
    while pid.alive:
        yield me.yield_turn()
    pid.send_all((8, 9))
""")
    assert (ran.status, ran.log, ran.error) == (0, [1, 2, 3, 4, 5, 6, 7], "")


def test_a_process_can_send_to_itself(program: Program) -> None:
    ran = program("""
def main(me):
    me.send(1)
    current().send(2)
    log.append((yield from receive(me)))
    log.append((yield from receive(me)))
""")
    assert (ran.status, ran.log) == (0, [1, 2])


def test_nil_is_a_valid_message(program: Program) -> None:
    ran = program("""
def answer(me, parent):
    parent.send(None)

def main(me):
    spawn(answer, me)
    log.append((yield from receive(me)))
""")
    assert ran.log == [None]


def test_messages_to_a_dead_process_are_dropped(program: Program) -> None:
    ran = program("""
def tiny(me, parent):
    parent.send("gone")

def main(me):
    pid = spawn(tiny, me)
    yield from receive(me)
    yield from settle(me)
    pid.send(1)
    NULL_PID.send(1)
    log.append((pid.alive, len(pid.mailbox), local(pid.number) == pid))
""")
    assert (ran.status, ran.log) == (0, [(False, 0, True)])


def test_pids_are_numbered_in_spawn_order(program: Program) -> None:
    ran = program("""
def main(me):
    log.append([spawn(idle).number for _ in range(3)])
""")
    assert ran.log == [[2, 3, 4]]


def test_new_process_runs_before_an_overdue_timeout_fires(program: Program) -> None:
    ran = program("""
def hold_up():
    while monotonic() <= scheduler.timers.next_due():
        pass

def main(me):
    spawn(lambda _: me.send("in time"))
    scheduler.post(hold_up)
    log.append((yield from select(me, lambda _: True, 1)))
""")
    assert (ran.log, ran.error) == (["in time"], "")


def test_process_with_a_large_mailbox_yields_to_others(program: Program) -> None:
    ran = program("""
def eater(me, name):
    yield from me.sleep(3_600_000)
    for number in range(300):
        yield from receive(me)
        log.append(name)

def main(me):
    pids = [spawn(eater, name) for name in "ab"]
    for pid in pids:
        for number in range(300):
            pid.send(number)
    yield from settle(me)
    for pid in pids:
        end_sleep(pid)
""")
    # A process receives about 128 queued messages per turn, then yields to the other.
    turns = [(name, len(list(group))) for name, group in groupby(ran.log)]
    first, second = turns[0][0], turns[1][0]
    sizes = (128, 129, 43)
    assert turns == [(name, size) for size in sizes for name in (first, second)]


def test_spawn_value_takes_any_function_value(program: Program) -> None:
    ran = program("""
def plain(text, parent):
    parent.send(text)

def waits(me, text, parent):
    yield from me.sleep(1)
    parent.send(text)

def main(me):
    spawn_value(plain, "plain", me)
    spawn_value(Suspending(waits), "waits", me)
    log.append((yield from receive(me)))
    log.append((yield from receive(me)))
""")
    assert (ran.status, ran.log) == (0, ["plain", "waits"])


class TestSelective:
    def test_oldest_match_is_received_and_the_rest_stay_in_order(self, program: Program) -> None:
        ran = program("""
def main(me):
    for number in (1, 10, 2, 20, 3):
        me.send(number)
    log.append((yield from select(me, lambda m: m >= 10)))
    log.append((yield from select(me, lambda m: m >= 10)))
    for _ in range(3):
        log.append((yield from receive(me)))
""")
        assert (ran.status, ran.log) == (0, [10, 20, 1, 2, 3])

    def test_each_message_is_tested_once(self, program: Program) -> None:
        ran = program("""
def feeder(me, to):
    for number in range(100):
        to.send(number)
        if number % 3 == 0:
            yield from me.sleep(1) if number % 30 == 0 else iter((True,))

def main(me):
    tested = []
    spawn(feeder, me)
    def match(message):
        tested.append(message)
        return message == 99
    yield from select(me, match)
    log.append(tested == list(range(100)))
    rest = []
    for _ in range(99):
        rest.append((yield from receive(me)))
    log.append(rest == list(range(99)))
""")
        assert (ran.status, ran.log) == (0, [True, True])

    def test_unmatched_direct_handoff_stays_ahead_of_later_messages(self, program: Program) -> None:
        ran = program("""
def feeder(me, to):
    to.send("handed over")
    to.send("queued")
    to.send("wanted")

def main(me):
    spawn(feeder, me)
    log.append((yield from select(me, lambda m: m == "wanted")))
    log.append((yield from receive(me)))
    log.append((yield from receive(me)))
""")
        assert ran.log == ["wanted", "handed over", "queued"]


class TestTimeouts:
    def test_receive_times_out(self, program: Program) -> None:
        ran = program("""
def main(me):
    begin = trio.current_time()
    log.append((yield from select(me, lambda m: True, 30)) is TIMEOUT)
    log.append(trio.current_time() - begin >= 0.03)
""")
        assert (ran.status, ran.log) == (0, [True, True])

    def test_message_takes_priority_over_timeout(self, program: Program) -> None:
        ran = program("""
def main(me):
    me.send(1)
    log.append((yield from select(me, lambda m: True, 0)))
    Timer_.send_after(me, 5, 2)
    log.append((yield from select(me, lambda m: True, 5000)))
    log.append((yield from select(me, lambda m: True, 1)) is TIMEOUT)
""")
        assert ran.log == [1, 2, True]

    def test_zero_timeout_polls_after_pending_sends_are_delivered(self, program: Program) -> None:
        ran = program("""
def echo(me):
    while True:
        parent = yield from receive(me)
        parent.send("pong")

def main(me):
    pid = spawn(echo)
    yield from settle(me)
    log.append((yield from select(me, lambda m: True, 0)) is TIMEOUT)
    pid.send(me)
    log.append((yield from select(me, lambda m: True, 0)))
    log.append((yield from select(me, lambda m: True, 0)) is TIMEOUT)
""")
        assert ran.log == [True, "pong", True]

    def test_negative_timeout_expires_at_once(self, program: Program) -> None:
        ran = program("""
def main(me):
    Timer_.send_after(me, 2000, "late")
    log.append((yield from select(me, lambda m: True, -1)) is TIMEOUT)
    me.send("queued")
    log.append((yield from select(me, lambda m: True, -1)))
""")
        assert ran.log == [True, "queued"]

    def test_unmatched_messages_do_not_extend_the_timeout(self, program: Program) -> None:
        ran = program("""
def nag(me, to):
    while True:
        yield from me.sleep(4)
        to.send("no")

def main(me):
    pid = spawn(nag, me)
    yield from settle(me)
    # The messages never stop, so a timeout that they extended would never expire.
    log.append((yield from select(me, lambda m: m == "yes", 40)) is TIMEOUT)
    log.append(len(me.mailbox) > 0)
    pid.interrupt(KILLED)
""")
        assert ran.log == [True, True]

    def test_timeout_fires_if_it_expires_while_a_message_is_being_matched(
        self, program: Program
    ) -> None:
        ran = program("""
def main(me):
    timeouts = 0
    for _ in range(30):
        Timer_.send_after(me, 2, "no")
        if (yield from select(me, lambda m: m == "yes", 2)) is TIMEOUT:
            timeouts += 1
    log.append(timeouts)
""")
        assert ran.log == [30]

    def test_zero_timeout_does_not_wait_for_a_later_message(self, program: Program) -> None:
        ran = program("""
def poll(me):
    log.append((yield from select(me, lambda m: True, 0)) is TIMEOUT)

def main(me):
    pid = spawn(poll)
    yield from settle(me)
    # The first wait may end in the same round in which the timeout expires.
    yield from settle(me)
    pid.send("late")
""")
        assert ran.log == [True]

    def test_zero_timeout_preserves_an_unmatched_message(self, program: Program) -> None:
        ran = program("""
def main(me):
    spawn(lambda other: me.send("no"))
    yield from settle(me)
    log.append((yield from select(me, lambda m: False, 0)) is TIMEOUT)
    log.append((yield from receive(me)))
""")
        assert ran.log == [True, "no"]


class TestTimerModule:
    def test_sleep_does_not_consume_messages(self, program: Program) -> None:
        ran = program("""
def main(me):
    me.send(1)
    yield from Timer_.sleep(me, 5)
    yield from Timer_.sleep(me, 0)
    yield from Timer_.sleep(me, -5)
    me.send(2)
    log.append((yield from receive(me)))
    log.append((yield from receive(me)))
""")
        assert ran.log == [1, 2]

    def test_sleep_does_not_block_other_processes(self, program: Program) -> None:
        ran = program("""
def slow(me):
    yield from Timer_.sleep(me, 3_600_000)
    log.append("slow")

def fast(me):
    log.append("fast")

def main(me):
    sleeper = spawn(slow)
    yield from settle(me)
    spawn(fast)
    yield from settle(me)
    end_sleep(sleeper)
    yield from settle(me)
    log.append("main")
""")
        assert ran.log == ["fast", "slow", "main"]

    def test_send_after_delivers_in_deadline_order(
        self, program: Program, monkeypatch: pytest.MonkeyPatch
    ) -> None:
        # All delays start at the same instant, even if the OS process stalls between the calls.
        now = monotonic()
        monkeypatch.setattr("meshrt.process.behaviours.delayed_messages.monotonic", lambda: now)
        ran = program("""
def main(me):
    Timer_.send_after(me, 4, "c")
    Timer_.send_after(me, 2, "b")
    Timer_.send_after(me, -5, "a")
    for _ in range(3):
        log.append((yield from receive(me)))
""")
        assert ran.log == ["a", "b", "c"]


def test_only_the_first_reply_with_the_right_token_resumes_the_process(program: Program) -> None:
    ran = program("""
def asks(me):
    token = me.awaiting = object()
    me.send("kept")
    scheduler.post(lambda: me.resume(object(), "wrong"))
    scheduler.post(lambda: me.resume(token, "right"))
    scheduler.post(lambda: me.resume(token, "too late"))
    log.append((yield))
    log.append((yield from receive(me)))

def main(me):
    yield from asks(me)
""")
    assert (ran.status, ran.log) == (0, ["right", "kept"])


def test_trio_task_can_send_messages(program: Program) -> None:
    ran = program("""
async def outside(pid):
    await trio.sleep(0.002)
    scheduler.hooks.in_turn(pid.send, "delivered")
    await trio.sleep(0.002)
    scheduler.post(lambda: pid.send("posted"))
    await trio.sleep(0.002)
    spawn(lambda me: pid.send("spawned"))

def main(me):
    scheduler.hold("test")
    scheduler.nursery.start_soon(outside, me)
    for _ in range(3):
        log.append((yield from receive(me)))
    scheduler.release("test")
""")
    assert (ran.status, ran.log) == (0, ["delivered", "posted", "spawned"])


def test_functions_are_registered_by_name_and_arity(program: Program) -> None:
    ran = program("""
def worker(me):
    pass

def main(me):
    register_functions("Main", {("worker", 0): (worker, "()", "")})
    register_functions("Types.User", {("worker", 2): (worker, "(Int, Int)", "()")})
    log.append(FUNCTIONS["worker", 0] == (worker, "()", ""))
    log.append(FUNCTIONS["Types.User.worker", 2] == (worker, "(Int, Int)", "()"))
""")
    assert ran.log == [True, True]


def test_reused_trio_task_has_no_context_variables_of_its_last_process(program: Program) -> None:
    ran = program("""
from contextvars import ContextVar

user = ContextVar("user", default="")
tasks = set()

async def log_in(name):
    log.append(user.get())
    tasks.add(trio.lowlevel.current_task())
    user.set(name)

def session(me, name, parent):
    yield from me.trio(log_in, name)
    yield from me.trio(log_in, name)
    parent.send(name)

def main(me):
    for name in ("ann", "bob"):
        spawn(session, name, me)
        yield from receive(me)
    log.append(len(tasks))
""")
    assert ran.log == ["", "ann", "", "bob", 1]


def test_trio_tasks_are_reused(program: Program) -> None:
    ran = program("""
def tiny(me, parent):
    parent.send(1)

def main(me):
    for _ in range(200):
        spawn(tiny, me)
        yield from receive(me)
    yield from settle(me)
    log.append(len(scheduler.nursery.child_tasks))
""")
    assert ran.log[0] < 5


def test_burst_of_short_processes_shares_trio_tasks(program: Program) -> None:
    ran = program("""
def tiny(me, parent):
    parent.send(len(scheduler.nursery.child_tasks))

def main(me):
    spawn(tiny, me)
    yield from receive(me)
    for _ in range(200):
        spawn(tiny, me)
    for _ in range(200):
        log.append((yield from receive(me)))
""")
    assert max(ran.log) < 50


@pytest.mark.slow
@pytest.mark.parametrize("count", [10_000, pytest.param(100_000, marks=pytest.mark.slow)])
def test_runs_many_actors(program: Program, count: int) -> None:
    ran = program(
        """
def waiter(me, parent):
    parent.send((yield from receive(me)))

def main(me):
    pids = [spawn(waiter, me) for _ in range(COUNT)]
    for pid in pids:
        pid.send(1)
    total = 0
    for _ in range(COUNT):
        total += yield from receive(me)
    log.append(total)
""",
        COUNT=count,
    )
    assert (ran.status, ran.log) == (0, [count])


def test_timer_for_the_process_of_a_key_is_not_one_for_another_receiver(program: Program) -> None:
    """A move restores the key's timers with its process as their receiver."""
    ran = program("""
from types import SimpleNamespace
from meshrt.process.core.held_effects import release

def main(me):
    me.key_pid, me.role = object(), SimpleNamespace(add_timer=log.append, mark_changed=tuple)
    Timer_.send_after(me, 0, "tick")
    release()
    me.key_pid = me.role = None
    log.append((yield from receive(me)))
""")
    assert ran.log == ["tick"]
