"""Stalls: a fault that keeps one process from running, while the rest of its machine continues.

In production, a long handler or a crowd of CPU-bound processes has this effect. The mailbox of the
process fills, its timers fire, and its callers may time out. Only processes that run the program's
code are stalled, because the runtime's own processes do little work in a turn.

Unlike a pause, a stall lets the machine's timers and other processes overtake the process. Unlike a
partition, it works between two processes of one machine. The run queue announces each turn as the
event `before process`. Only stalls aim at these events, which would otherwise absorb the crashes.

A handler that runs on its caller's stack has no turn of its own. A seed with the fast paths
therefore starts again without them if the test itself waits for such an event or calls `Sim.stall`.
"""

from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from meshrt.sim import boundaries
from meshrt.sim.fault_window import mark_fault
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST

if TYPE_CHECKING:
    from meshrt.process.api import Process
    from meshrt.process.core.timers import Timer


class _Stall(NamedTuple):
    """The description of a stalled process, and the timer that returns it to the run queue."""

    title: str
    timer: Timer


# The stalls in force, by incarnation and process number.
_stalls: Final[dict[tuple[Incarnation, int], _Stall]] = {}


def intercept(process: Process) -> bool:
    """Announce the turn of `process`, and return whether a pending `Sim.stall` has struck it.

    In that case, the caller must remove the process from the run queue.
    """
    from meshrt.process.api import scheduler
    from meshrt.process.behaviours.definitions import key_title
    from meshrt.process.behaviours.service import Server
    from meshrt.process.observe.process_info import position

    machine = sim.running.machine
    if machine.name == TEST or process.pending_exit or process.exit_reason:
        return False
    function, file, line = position(process)
    if not function:
        return False
    name = process.role.service.name if isinstance(process.role, Server) else function
    name = name.removeprefix("Main.")
    boundaries.reach(boundaries.PROCESS_EVENT + name)
    if not machine.stalls:
        return False
    ms = machine.stalls.pop(0)
    sim.coverage.struck["stall"] += 1
    key = key_title(process)
    title = f"{key or f'{name} {process}'} on {machine.name}"
    sim.record("", "fault", f"stall {title} for {ms} ms", subject=key, position=(file, line))
    mark_fault(object(), ms / 1000)
    end = sim.now + ms / 1000
    # An expired timeout would poll the process until it has checked its message.
    process.postpone_timer(end)
    timer = scheduler.timers.start(end, partial(_expire, process), awaited=True)
    _stalls[sim.running, process.number] = _Stall(title, timer)
    return True


def _expire(process: Process, _timer: Timer) -> None:
    release(process)


def release(process: Process) -> None:
    """Let `process` run again, if it is stalled. An exit signal does not wait for a stall."""
    from meshrt.process.core.scheduler import ready, scheduler

    if stall := _stalls.pop((sim.running, process.number), None):
        scheduler.timers.cancel(stall.timer)
        sim.record("", "fault", f"resume {stall.title}")
        ready(process)
