"""Fixtures that run hand-written programs in the form of generated code, without the compiler."""

from __future__ import annotations

import faulthandler
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest

from tests.support.late_preemption import late_tick_handler

# Definitions available to every test program. `receive` is the generated code for a receive with
# one irrefutable arm, and `select` for a selective receive with `after`. `forever` and `burn` are
# CPU-bound, so only preemption can interrupt them.
PRELUDE = """
from time import monotonic
import trio
from meshrt.process import *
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

def select(me, match, ms=-1):
    passed = None
    while True:
        if me.mailbox:
            msg = me.mailbox.popleft()
            queued = True
        else:
            me.waiting = True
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
    pid.answer(pid.awaiting, None)
"""


@dataclass
class RunResult:
    """The result of running a program."""

    status: int
    log: list[Any]
    error: str
    names: dict[str, Any] = field(repr=False)


@pytest.fixture(autouse=True)
def abort_on_hang() -> Iterator[None]:
    """Abort the test run with a traceback if a test hangs for 60 seconds."""
    faulthandler.dump_traceback_later(60, exit=True)
    yield
    faulthandler.cancel_dump_traceback_later()


def load(source: str) -> dict[str, Any]:
    """Execute the prelude and `source` as a generated module, and return its namespace."""
    names: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(PRELUDE, "prelude.mpl", "exec"), names)
    exec(compile(source, "program.mpl", "exec"), names)
    return names


PREEMPTED = {
    "test_preemption",
    "test_process_model",
    "test_recursion",
    "test_services_under_preemption",
    "test_shared_values_under_preemption",
    "test_turns",
}
"""The modules that test programs under preemption."""

CPU_BOUND = re.compile(r"forever|burn\(|while True: me\.")
"""The marks of a program that needs preemption to make progress."""


@pytest.fixture
def program(
    capfd: pytest.CaptureFixture[str], request: pytest.FixtureRequest
) -> Callable[..., RunResult]:
    """Return a function that runs `main` in this OS process and captures status, log and stderr.

    Preemption starts late, unless the program is CPU-bound or the test is in `PREEMPTED`.
    """

    def start(source: str, *, halt: bool = False, **given: Any) -> RunResult:
        from meshrt.process import run

        names = load(source)
        names.update(given)
        with pytest.MonkeyPatch.context() as patch:
            if request.path.stem not in PREEMPTED and not CPU_BOUND.search(source):
                patch.setattr("meshrt.process.scheduling.preemption._on_tick", late_tick_handler())
            status = run(names["main"], halt=halt)
        return RunResult(status, names["log"], capfd.readouterr().err, names)

    return start


@pytest.fixture
def in_own_process() -> Callable[..., subprocess.Popen[str]]:
    """Return a function that starts a program in a subprocess, which exits with `run`'s status."""

    def start(source: str, call: str = "run(main)", **options: Any) -> subprocess.Popen[str]:
        text = f"{PRELUDE}\nimport sys\n{source}\nsys.exit({call})\n"
        options.setdefault("stdout", subprocess.PIPE)
        options.setdefault("stderr", subprocess.PIPE)
        return subprocess.Popen([sys.executable, "-c", text], text=True, **options)

    return start
