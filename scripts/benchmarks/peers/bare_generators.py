"""Minimal actors for CPython: generators, a run queue, mailboxes and a send function.

This baseline contains only the parts that every Python actor system needs, in their fastest known
form. It has no pids, links, monitors, timers, failure handling or preemption. An actor runs for as
long as its mailbox has messages.
"""

import gc
from collections import deque
from collections.abc import Callable, Generator
from time import process_time
from typing import Any

from scripts.benchmarks.memory import resident

Result = tuple[float, float]
Steps = Generator[None, Any]

_QUEUE: deque[Actor] = deque()
_ready = _QUEUE.append
_new = object.__new__
_RESULTS: list[Result] = []


class Actor:
    """An actor whose mailbox is allocated when the first message must be queued.

    A waiting actor receives a message directly, as the value of its `yield`.
    """

    __slots__ = ("argument", "entry", "mailbox", "out", "step", "waiting")

    def send(self, message: object) -> None:
        if self.waiting:
            self.waiting = False
            self.out = message
            _ready(self)
        else:
            try:
                self.mailbox.append(message)
            except AttributeError:
                self.mailbox = deque((message,))


def spawn(entry: Callable[[Actor, Any], Steps | None], argument: object) -> Actor:
    actor = _new(Actor)
    actor.entry = entry
    actor.argument = argument
    actor.mailbox = ()
    actor.waiting = False
    actor.step = _begin
    actor.out = actor
    _ready(actor)
    return actor


def _begin(actor: Actor) -> None:
    actor.out = None
    entry = actor.entry
    steps = entry(actor, actor.argument)
    if steps is not None:
        actor.step = steps.send
        steps.send(None)


def _run() -> None:
    queue = _QUEUE
    # Generated code has this form of loop too.
    while True:
        if not queue:
            return
        actor = queue.popleft()
        step = actor.step
        try:
            step(actor.out)
        except StopIteration:
            actor.step = None


def ponger(me: Actor, _nothing: None) -> Steps:
    while True:
        if me.mailbox:
            sender, number = me.mailbox.popleft()
        else:
            me.waiting = True
            sender, number = yield
        sender.send(number)


def ping_pong(me: Actor, rounds: int) -> Steps:
    peer = spawn(ponger, None)
    begin = process_time()
    for left in range(rounds):
        peer.send((me, left))
        if me.mailbox:
            me.mailbox.popleft()
        else:
            me.waiting = True
            yield
    _RESULTS.append((rounds, process_time() - begin))


def till(me: Actor, total: int) -> Steps:
    while True:
        if me.mailbox:
            sender, number = me.mailbox.popleft()
        else:
            me.waiting = True
            sender, number = yield
        sender.send(total)
        total += number


def calls(me: Actor, rounds: int) -> Steps:
    service = spawn(till, 0)
    begin = process_time()
    for number in range(rounds):
        service.send((me, number))
        if me.mailbox:
            me.mailbox.popleft()
        else:
            me.waiting = True
            yield
    _RESULTS.append((rounds, process_time() - begin))


def pass_on(me: Actor, following: Actor) -> Steps:
    while True:
        if me.mailbox:
            lap = me.mailbox.popleft()
        else:
            me.waiting = True
            lap = yield
        following.send(lap)


def ring(me: Actor, laps: int) -> Steps:
    first = me
    for _ in range(999):
        first = spawn(pass_on, first)
    begin = 0.0
    for lap in range(laps + 1):
        if lap == 1:
            begin = process_time()
        first.send(lap)
        me.waiting = True
        yield
    _RESULTS.append((1000 * laps, process_time() - begin))


def take(me: Actor, count: int) -> Steps:
    for _ in range(count):
        if me.mailbox:
            me.mailbox.popleft()
        else:
            me.waiting = True
            yield


def tiny(_me: Actor, parent: Actor) -> None:
    parent.send(1)


def spawn_exit(me: Actor, batches: int) -> Steps:
    begin = 0.0
    for batch in range(batches + 1):
        if batch == 1:
            begin = process_time()
        for _ in range(1000):
            spawn(tiny, me)
        yield from take(me, 1000)
    _RESULTS.append((1000 * batches, process_time() - begin))


def flood(_me: Actor, order: tuple[Actor, int]) -> None:
    target, messages = order
    for number in range(messages):
        target.send(number)


def fan_in(me: Actor, messages: int) -> Steps:
    begin = process_time()
    for _ in range(100):
        spawn(flood, (me, messages))
    yield from take(me, 100 * messages)
    _RESULTS.append((100 * messages, process_time() - begin))


def idler(me: Actor, parent: Actor) -> Steps:
    parent.send(1)
    me.waiting = True
    yield


def idle(me: Actor, actors: int) -> Steps:
    before = resident()
    waiting = [spawn(idler, me) for _ in range(actors)]
    yield from take(me, actors)
    _RESULTS.append((len(waiting), resident() - before))


WORKLOADS = {
    "ping-pong": ping_pong,
    "calls": calls,
    "queued-calls": calls,
    "ring": ring,
    "fan-in": fan_in,
    "spawn": spawn_exit,
    "idle": idle,
}


def measure(workload: str, size: int) -> Result:
    """Run one workload with the Mesh runtime's garbage collector settings."""
    gc.set_threshold(100_000, 20, 50)
    spawn(WORKLOADS[workload], size)
    _run()
    return _RESULTS.pop()
