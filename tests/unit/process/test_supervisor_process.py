"""Supervisor processes: starting, stopping and restarting children, and a chaos test."""

from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

SUPERVISORS = """
import random
from meshrt.process.behaviours import supervisor as S
from meshrt.process.behaviours.supervisor import Child, start_supervisor, supervise

def worker(me, name="worker"):
    me.on_terminate = lambda: log.append(name + " ends")
    while True:
        message = yield from receive(me)
        if message == "crash":
            raise Panic(name)

def quiet(me):
    while True:
        yield from receive(me)

def stubborn(me):
    me.trap_exit = True
    while True:
        yield from receive(me)

def sup(strategy, *children, most=3, seconds=5, name="Sup"):
    def entry(me):
        yield from supervise(me, name, strategy, most, seconds, [c.copy() for c in children])
    return entry

def nested(entry):
    return Suspending(lambda me: start_supervisor(me, entry, False))
"""


@pytest.fixture
def tree(program: Program) -> Program:
    return lambda source, **given: program(SUPERVISORS + source, **given)


def test_children_are_running_when_start_returns(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", *[Child(n, lambda: spawn(quiet), "permanent", \
10) for n in "abc"]), False)
    log.append((yield from S.count(me, pid)))
    child = yield from S.child(me, pid, "b")
    log.append(child.alive and child in pid.links)
    log.append(pid in me.links)
""")
    assert ran.log == [3, True, False]


def test_supervisor_can_be_linked_to_its_caller(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(me, sup("one_for_one"), True)
    log.append(pid in me.links)
""")
    assert ran.log == [True]


@pytest.mark.parametrize(("last_line", "status"), [("pass", 101), ("me.unlink(pid)", 0)])
def test_linked_supervisor_that_gives_up_after_main_stops_the_program(
    tree: Program, last_line: str, status: int
) -> None:
    ran = tree(f"""
def main(me):
    child = Child("a", lambda: spawn(worker), "permanent", 10)
    pid = yield from start_supervisor(me, sup("one_for_one", child, most=0), True)
    (yield from S.child(me, pid, "a")).send("crash")
    {last_line}
""")
    assert "supervisor Sup gave up" in ran.error and ran.status == status


def test_brutal_kill_skips_the_terminate_clause(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", lambda: spawn(worker, "a"), "permanent", None),
                Child("b", lambda: spawn(worker, "b"), "permanent", 1000)), False)
    yield from settle(me)
    me.watch(pid)
    pid.exit(me, SHUTDOWN, linked=False)
    log.append((yield from receive(me))[3])
""")
    assert ran.log == ["b ends", "shutdown"]


def test_child_is_killed_after_the_shutdown_timeout(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", lambda: spawn(stubborn), "permanent", 10)), False)
    yield from settle(me)
    child = yield from S.child(me, pid, "a")
    me.watch(child)
    log.append((yield from S.stop_child(me, pid, child)))
    log.append((yield from receive(me))[3])
    log.append((yield from S.count(me, pid)))
""")
    assert ran.log == [0, "killed", 0]


def test_cpu_bound_child_can_be_stopped(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", lambda: spawn(forever), "permanent", 10)), False)
    while not scheduler.background:
        yield from me.sleep(1)
    log.append((yield from S.stop_child(me, pid, (yield from S.child(me, pid, "a")))))
""")
    assert ran.log == [0]


def test_killing_the_supervisor_kills_the_whole_tree(tree: Program) -> None:
    ran = tree("""
def main(me):
    inner = sup("one_for_one", Child("w", lambda: spawn(quiet), "permanent", 10))
    outer = sup("one_for_one", *[Child(n, nested(inner), "permanent", 10) for n in "ab"])
    pid = yield from start_supervisor(me, outer, False)
    yield from settle(me)
    log.append(len(PROCESSES))
    pid.exit(me, KILLED, linked=False)
    yield from settle(me)
    log.append(len(PROCESSES))
""")
    assert ran.log == [6, 1]


def test_caller_survives_a_failed_supervisor_start(tree: Program) -> None:
    ran = tree("""
def fails():
    raise Panic("not today")

def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", lambda: spawn(worker, "a"), "permanent", 10),
                Child("b", fails, "permanent", 10)), False)
    log.append((pid.alive, pid.exit_reason.text))
    log.append(len(PROCESSES))
""")
    assert ran.log == [(False, "child b did not start: not today"), 1]
    _, logged = ran.error.splitlines()
    assert logged.endswith("[error] supervisor Sup gave up: child b did not start: not today")


def test_failed_restarts_use_up_the_restart_limit(tree: Program) -> None:
    ran = tree("""
starts = [lambda: spawn(quiet)]

def once():
    if not starts:
        raise Panic("no more")
    return starts.pop()()

def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", once, "permanent", 10), seconds=600), False)
    me.watch(pid)
    (yield from S.child(me, pid, "a")).interrupt(KILLED)
    log.append((yield from receive(me))[3])
""")
    assert ran.log == [
        "restart limit exceeded: 3 restarts in 600 seconds (child a did not start: no more)"
    ]


@pytest.mark.parametrize(
    ("strategy", "failure", "starts"),
    [
        ("one_for_one", "raise Panic('down')", "bbb"),
        ("one_for_one", "return dead(999)", "bbb"),
        ("one_for_all", "return NULL_PID", "abababc"),
        ("rest_for_one", "return NULL_PID", "bbbc"),
        ("simple_one_for_one", "return NULL_PID", "bbb"),
    ],
)
def test_failed_restart_is_tried_again(
    tree: Program, strategy: str, failure: str, starts: str
) -> None:
    ran = tree(f"""
from functools import partial
from meshrt.process.core.process import NULL_PID, dead

pids = dict()

def start(name):
    log.append(name)
    pids[name] = spawn(quiet)
    if name == "b" and log.count("b") in (2, 3):
        {failure}
    return pids[name]

def main(me):
    children = [Child(name, partial(start, name), "transient", 10) for name in "abc"]
    pid = yield from start_supervisor(me, sup("{strategy}", *children), False)
    if not log:
        for child in children:
            yield from S.start_child(me, pid, child.start)
    pids["b"].interrupt(KILLED)
    while (yield from S.count(me, pid)) < 3 or log.count("b") < 4:
        yield from me.sleep(1)
""")
    assert "".join(ran.log) == "abc" + starts


def test_supervisor_answers_and_stops_between_failed_restarts(tree: Program) -> None:
    ran = tree("""
from meshrt.process.core.process import NULL_PID

def main(me):
    pids = [first := spawn(quiet)]
    child = Child("a", lambda: pids.pop() if pids else NULL_PID, "permanent", 10)
    pid = yield from start_supervisor(me, sup("one_for_one", child, most=10**9), False)
    first.interrupt(KILLED)
    while (yield from S.count(me, pid)):
        pass
    me.watch(pid)
    pid.exit(me, SHUTDOWN, linked=False)
    log.append((yield from receive(me))[3])
""")
    assert ran.log == ["shutdown"]


# The code that a start function runs after it has spawned its process.
AFTERWARDS = {
    "waits": "yield from me.sleep(100_000)",
    "computes": "yield from forever(me) or ()",
}


@pytest.mark.parametrize("what", AFTERWARDS)
def test_kill_during_a_child_start_leaks_no_process(tree: Program, what: str) -> None:
    ran = tree(f"""
def start(me):
    pid = spawn(quiet)
    pid.at_exit(lambda process: log.append(process.exit_reason.text))
    {AFTERWARDS[what]}
    return pid

def main(me):
    entry = sup("one_for_one", Child("a", Suspending(start), "permanent", 10))
    pid = spawn(entry)
    stranger = spawn(quiet)
    while len(PROCESSES) < 4:
        yield from me.sleep(1)
    pid.interrupt(KILLED)
    yield from settle(me)
    log.append(stranger.alive)
    log.append(len(PROCESSES))
""")
    assert ran.log == ["killed", True, 2]


def test_failed_child_start_leaks_no_process(tree: Program) -> None:
    ran = tree("""
def start(me):
    spawn(stubborn)
    yield from settle(me)
    raise Panic("no more")

def main(me):
    entry = sup("one_for_one", Child("a", Suspending(start), "permanent", 10))
    pid = yield from start_supervisor(me, entry, False)
    yield from settle(me)
    log.append(pid.alive)
    log.append(len(PROCESSES))
""")
    assert ran.log == [False, 1]


def test_child_that_exits_before_it_is_linked_is_restarted_by_exit_reason(tree: Program) -> None:
    ran = tree("""
def short(me):
    log.append("runs")
    if len(log) < 3:
        raise Panic("short")

def slow_start(me):
    pid = spawn(short)
    while pid.alive:
        yield from me.sleep(1)
    return pid

def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", Suspending(slow_start), "transient", 10)), False)
    while len(log) < 3 or (yield from S.count(me, pid)):
        yield from me.sleep(1)
    yield from settle(me)
    log.append((yield from S.count(me, pid)))
""")
    assert ran.log == ["runs", "runs", "runs", 0]


def test_start_function_cannot_call_its_own_supervisor(tree: Program) -> None:
    ran = tree("""
def curious(me):
    try:
        yield from S.count(me, me)
    except Panic as panic:
        log.append(panic.message)
    return spawn(quiet)

def main(me):
    yield from start_supervisor(
        me, sup("one_for_one", Child("a", Suspending(curious), "permanent", 10)), False)
""")
    assert ran.log == ["service call failed: calling itself"]


def test_supervisor_exits_when_the_restart_limit_is_exceeded(tree: Program) -> None:
    ran = tree("""
def main(me):
    pid = yield from start_supervisor(
        me, sup("one_for_one", Child("a", lambda: spawn(quiet), "permanent", 10),
                Child("b", lambda: spawn(quiet), "permanent", 10), most=5, seconds=60), False)
    while pid.alive:
        child = yield from S.child(me, pid, random.choice("ab"))
        child.interrupt(KILLED)
        log.append(1)
        yield from settle(me)
    log.append(pid.exit_reason.text)
    log.append(len(PROCESSES))
""")
    assert ran.log == [*[1] * 6, "restart limit exceeded: 5 restarts in 60 seconds", 1]


STORM = """
def tough(me):
    # Does not end when it is told to, but when its supervisor is killed.
    me.trap_exit = True
    while (yield from receive(me))[2] != "killed":
        pass

def middle(n):
    strategy = ("one_for_one", "one_for_all", "rest_for_one")[n % 3]
    children = [Child(f"w{i}", lambda: spawn(quiet), "permanent", 10) for i in range(4)]
    children.append(Child("t", lambda: spawn(tough), "permanent", 1))
    return sup(strategy, *children, most=10**6, seconds=60)

top = sup("one_for_one", *[Child(f"m{n}", nested(middle(n)), "permanent", 60_000)
                           for n in range(6)],
          most=10**6, seconds=60)

def storm(me, pid, kills):
    chance = random.Random(SEED)
    for _ in range(kills):
        victims = [p for p in list(PROCESSES.values()) if p not in (me, pid)]
        if victims:
            victim = chance.choice(victims)
            if chance.random() < 0.5:
                victim.exit(me, KILLED, linked=False)
            else:
                reason = chance.choice([SHUTDOWN, NORMAL, parse_reason("storm")])
                victim.exit(me, reason, linked=False)
        if chance.random() < 0.3:
            yield from me.sleep(1)
        else:
            yield me.yield_turn()

def main(me):
    pid = yield from start_supervisor(me, top, False)
    whole = len(PROCESSES)
    yield from storm(me, pid, KILLS)
    for _ in range(2000):
        yield from me.sleep(5)
        if len(PROCESSES) == whole and (yield from S.count(me, pid)) == 6:
            break
    log.append(len(PROCESSES) == whole)
    for n in range(6):
        child = yield from S.child(me, pid, f"m{n}")
        log.append((yield from S.count(me, child)))
    log.append(pid.alive)
    pid.exit(me, SHUTDOWN, linked=False)
    me.watch(pid)
    yield from receive(me)
    log.append(len(PROCESSES))
"""


@pytest.mark.parametrize("seed", range(3))
def test_tree_recovers_from_random_kills(tree: Program, seed: int) -> None:
    source = "from meshrt.process.core.reason import parse_reason\n" + STORM
    ran = tree(source.replace("SEED", str(seed)).replace("KILLS", "300"))
    assert ran.log == [True, *[5] * 6, True, 1]
    assert ran.error == ""
