"""Loading of hand-written programs in the form of generated code."""

from typing import Any

# Definitions available to every test program. `receive` is the generated code for a receive with
# one irrefutable arm, and `select` for a selective receive with `after`. `forever` and `burn` are
# CPU-bound, so only preemption can interrupt them.
PRELUDE = """
from time import monotonic
import trio
from meshrt.process.api import *
from meshrt.process.scheduling import preemption
from meshrt.process.core.reason import KILLED, NORMAL, SHUTDOWN
from meshrt.process.core.carrier import Carrier
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.std import process as Process_, timer as Timer_
from meshrt.values import Atom, Panic

__mesh__ = "Main"
log = []

def receive(me):
    if me.mailbox:
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()
        msg = me.mailbox.popleft()
    else:
        me.waiting = True
        msg = yield
    return msg

def select(me, match, ms=None):
    passed = None
    while True:
        if me.mailbox:
            msg = me.mailbox.popleft()
            queued = True
        else:
            me.waiting = True
            if ms is not None:
                me.start_timer(ms)
            queued = False
            msg = yield
            if msg is TIMEOUT:
                break
        if match(msg):
            break
        if passed is None:
            passed = me.skip(msg)
        else:
            passed.append(msg)
    me.stop_timer()
    if passed is not None:
        me.restore_skipped(passed)
    if queued:
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()
    return msg

def forever(me):
    while True:
        pass

def burn(n):
    return n if n < 2 else burn(n - 1) + burn(n - 2)

def idle(me):
    yield from receive(me)

def settle(me):
    # Wait until no other process can run. One sleep is not enough: on a busy machine another
    # process can be pre-empted, and the sleeper then runs first. Do not use this beside a process
    # that computes or polls without end.
    yield from me.sleep(1)
    while QUEUE or scheduler.background or scheduler.starting:
        yield from me.sleep(1)

def end_sleep(pid):
    pid.resume(pid.awaiting, None)
"""


def load(source: str) -> dict[str, Any]:
    """Execute the prelude and `source` as a generated module, and return its namespace."""
    names: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(PRELUDE, "prelude.mpl", "exec"), names)
    exec(compile(source, "program.mpl", "exec"), names)
    return names
