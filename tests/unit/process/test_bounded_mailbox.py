"""Bounded mailboxes (`Process.limit`)."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.behaviours import bounded_mailbox
from meshrt.system import log

Program = Callable[..., Any]

STORE = """
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import Service, call_within

def on_add(me, total, n):
    return total + n, total + n

def on_hold(me, total):
    yield from me.sleep(3_600_000)
    return total

Store = Service("Main.Store")
add = Store.call("add", on_add)
brief_add = Store.call("brief_add", on_add, inline=True)
hold = Store.cast("hold", on_hold, suspends=True)
put = Store.cast("put", lambda me, total, n: total + n)

def timed_add(me, pid, n):
    return call_within(me, None, add, pid, n)
"""


def test_full_mailbox_drops_and_counts_the_newest_messages(program: Program) -> None:
    ran = program("""
def main(me):
    me.send(0)
    Process_.limit(me, 3)
    me.send_all((1, 2, 3))
    me.send(4)
    me.mailbox.append(5)
    log.append((yield from receive(me)))
    me.send(6)
    Process_.limit(me, 1)
    me.send(7)
    log.append([*me.mailbox])
    log.append([Process_.info(me)[key] for key in ("mailbox", "limit", "dropped")])
""")
    assert ran.log == [0, [1, 2, 6], ["3", "1", "4"]]


def test_drops_are_logged_once_a_second(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    lines: list[str] = []
    monkeypatch.setattr(bounded_mailbox, "monotonic", iter([5.0, 5.9, 6.0, 6.5]).__next__)
    monkeypatch.setattr(log, "write", lambda _level, text, logger: lines.append(text))
    program("""
def main(me):
    Process_.limit(me, 1)
    me.send_all((1, 2, 3, 4, 5))
""")
    text = "the mailbox of <0.1> is full (limit 1); messages dropped so far: "
    assert lines == [text + "1", text + "3"]


def test_full_mailbox_accepts_exit_and_down_messages(program: Program) -> None:
    ran = program("""
def main(me):
    Process_.limit(me, 1)
    me.send(("first",))
    me.trap_exit = True
    me.watch(spawn_link(lambda _me: None))
    me.send((Atom("down"), "not a system message"))
    yield from settle(me)
    log.extend(str(message[0]) for message in me.mailbox)
""")
    assert ran.log == ["first", ":exit", ":down"]


@pytest.mark.parametrize("call", ["add", "brief_add", "timed_add"])
def test_call_to_a_full_mailbox_fails_without_running(program: Program, call: str) -> None:
    ran = program(f"""{STORE}
def main(me):
    pid = Store.start(0)
    Process_.limit(pid, 2)
    # Keep the service from running, so that the mailbox stays full.
    hold(pid)
    yield from settle(me)
    for n in (1, 10, 100):
        put(pid, n)
    try:
        yield from {call}(me, pid, 1000)
    except CallFailed as failure:
        log.append((failure.error.mesh_name, pid.role.pending))
    end_sleep(pid)
    yield from settle(me)
    log.append((yield from {call}(me, pid, 0)))
""")
    assert ran.log == [("Overloaded", []), 11]


@pytest.mark.parametrize("early", [True, False])
@pytest.mark.parametrize("burst", [1, 10])
def test_skipped_messages_count_towards_the_limit(
    program: Program, early: bool, burst: int
) -> None:
    ran = program(f"""
def picky(me):
    yield from receive(me)
    yield from select(me, lambda message: message == "go")
    log.append([*me.mailbox])

def main(me):
    pid = spawn(picky)
    if {early}:
        Process_.limit(pid, 3)
    pid.send("start")
    yield from settle(me)
    for n in range(10):
        pid.send(n)
        if n % {burst} == 0 and not ({early} and {burst} > 1):
            yield from settle(me)
        Process_.limit(pid, 3)
    yield from settle(me)
    log.append((pid.unread, pid.mailbox.dropped))
    pid.send("go")
""")
    assert ran.log == [(3, 7), [0, 1, 2]]


def test_skipping_keeps_messages_that_were_queued_before_the_limit(program: Program) -> None:
    ran = program("""
def main(me):
    me.send_all((1, 2, 3, 4))
    Process_.limit(me, 1)
    yield from select(me, lambda message: False, 0)
    log.extend(me.mailbox)
""")
    assert ran.log == [1, 2, 3, 4]


def test_invalid_limit_and_remote_pid_panic(program: Program) -> None:
    ran = program("""
def main(me):
    Process_.limit(NULL_PID, 1)
    for pid, limit in ((me, 0), (Pid(), 1)):
        try:
            Process_.limit(pid, limit)
        except Panic as panic:
            log.append(panic.message)
    log.append(NULL_PID.alive)
""")
    assert ran.log[0] == "Process.limit: the limit must be at least 1, but is 0"
    assert ran.log[1].endswith("is on another node; set the limit on that node")
    assert ran.log[2] is False
