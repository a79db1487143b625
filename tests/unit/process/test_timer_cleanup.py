"""Cleanup after a process exits: its timers and the data that its pid refers to."""

from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

REMOTE = """
from meshrt.process.core.reason import NOCONNECTION

class Remote(Pid):
    def __init__(self):
        self.monitors = {}
    def send(self, message):
        log.append(message)
    def monitor(self, ref, watcher):
        self.monitors[ref] = watcher
    def demonitor(self, ref, watcher):
        del self.monitors[ref]
    def exits(self, reason):
        for ref, watcher in self.monitors.items():
            watcher.down(ref, self, reason)
"""


@pytest.mark.parametrize("start", ["send_after", "start", "send_every"])
def test_timers_are_cancelled_when_their_receiver_exits(program: Program, start: str) -> None:
    ran = program(f"""
def main(me):
    pid, other = spawn(idle), spawn(idle)
    for receiver in (pid, pid, other):
        Timer_.{start}(receiver, 3_600_000, "late")
    log.append(len(scheduler.timers))
    pid.send("exit")
    yield from settle(me)
    log.append(len(scheduler.timers))
    Timer_.{start}(pid, 3_600_000, "too late")
    log.append(len(scheduler.timers))
    other.send("exit")
""")
    assert ran.log == [3, 1, 1]


def test_timer_outlives_the_process_that_started_it(program: Program) -> None:
    ran = program("""
def main(me):
    spawn(lambda _me: Timer_.send_after(me, 2, "tea"))
    log.append((yield from receive(me)))
""")
    assert ran.log == ["tea"]


@pytest.mark.parametrize(
    ("reason", "remain"), [("NORMAL", [False, False]), ("NOCONNECTION", [True, False])]
)
def test_remote_exit_cancels_all_timers_and_node_loss_only_periodic_ones(
    program: Program, reason: str, remain: list[bool]
) -> None:
    ran = program(f"""{REMOTE}
def main(me):
    pid = Remote()
    timers = [Timer_.start(pid, 3_600_000, 1), Timer_.send_every(pid, 3_600_000, 2)]
    yield from settle(me)
    log.append(len(pid.monitors))
    pid.exits({reason})
    yield from settle(me)
    log.append([Timer_.cancel(timer) for timer in timers])
""")
    assert ran.log == [1, remain]


def test_remote_receiver_is_monitored_until_its_last_timer_is_gone(program: Program) -> None:
    ran = program(f"""{REMOTE}
def main(me):
    pid = Remote()
    first = Timer_.start(pid, 3_600_000, "cancelled")
    Timer_.send_after(pid, 3_600_000, "fired")
    Timer_.cancel(first)
    yield from settle(me)
    log.append(len(pid.monitors))
    scheduler.timers.fire(monotonic() + 7200)
    yield from settle(me)
    log.append((len(pid.monitors), len(PROCESSES)))
""")
    assert ran.log == [1, "fired", (0, 1)]


def test_pid_of_an_exited_process_retains_no_data(program: Program) -> None:
    ran = program("""
import weakref

class Data:
    pass

def picky(me, state):
    me.begin(lambda: state)
    yield from select(me, lambda message: False, 3_600_000)

def main(me):
    data = [Data(), Data()]
    references = [weakref.ref(one) for one in data]
    pid = spawn(picky, data.pop())
    pid.send(data.pop())
    yield from settle(me)
    pid.interrupt(KILLED)
    yield from settle(me)
    log.append(([reference() for reference in references], len(scheduler.timers)))
""")
    assert ran.log == [([None, None], 0)]
