"""Notes, and the conditions of `Sim.always`, `Sim.eventually` and `Sim.sometimes`."""

import re
import sys
from collections.abc import Callable, Generator
from typing import TYPE_CHECKING, Any, Final, NoReturn

from meshrt.sim import failures
from meshrt.sim.boundaries import reach
from meshrt.sim.events.recording import record
from meshrt.sim.kernel import Incarnation, Waiter, mesh_position, sim
from meshrt.sim.results import TEST, Position
from meshrt.values import Panic
from meshrt.values.preemption_marks import CALLS_IN_PLACE

if TYPE_CHECKING:
    from meshrt.process.api import Process

HISTORY: Final[dict[str, list[tuple[str, str]]]] = {}
"""For each key, all notes as (machine, text)."""

# The virtual seconds between two checks of `Sim.eventually` if no note or fault occurs.
_INTERVAL: Final = 1.0

# A key such as `order 17` must not make each note an event of its own.
_NUMBER: Final = re.compile(r"\d+")


def note(key: str, text: str) -> None:
    """Record a note of the running machine, and check the invariants before it continues."""
    machine = sim.running.machine
    sim.notes.setdefault(key, {})[machine.name] = text
    HISTORY.setdefault(key, []).append((machine.name, text))
    record("note", f"{key} = {text}", key)
    sim.notify_observers()
    sim.yield_to_due_events()
    reach(f"after note {_NUMBER.sub('#', key)}")


def _evaluate(owner: Incarnation, condition: Callable[[], bool], position: Position | None) -> bool:
    """Evaluate a condition from the event loop, in the isolate of the incarnation that made it."""
    owner.enter()
    sim.current = owner
    process = sys.modules["meshrt.process.core.process"]
    # This process is never stepped. With `CALLS_IN_PLACE`, an attempt to wait panics.
    running, process.scheduler.running = process.scheduler.running, process.Process(0, None)
    CALLS_IN_PLACE.append(None)
    try:
        return condition()
    except Exception as failure:
        if isinstance(failure, Panic) and failure.message == process._CALLED_IN_PLACE:
            message = "the condition of `Sim.always` must not wait. Use `Sim.notes` to read state"
            sim.fail("panic", f"panic: {message}", position=position)
        failures.fail_with(failure)
    finally:
        CALLS_IN_PLACE.pop()
        process.scheduler.running = running
        sim.current = None


def always(name: str, condition: Callable[[], bool]) -> None:
    """Check `condition` now, and after each later note and fault."""
    owner, position = sim.running, mesh_position(sys._getframe())
    if owner.name != TEST:
        raise Panic(f'Sim.always was called on the machine "{owner.name}". Call it in `Sim.run`')

    def check() -> None:
        if sim.provisional is not None:
            return
        # A failure names only the notes that its own check has read.
        reads, sim.reads = sim.reads, {}
        if not _evaluate(owner, condition, position):
            sim.fail("always", f'the invariant "{name}" is violated', name=name, position=position)
        sim.reads = reads

    sim.observers.append(check)
    sim.notify_observers()
    sim.yield_to_due_events()


def _poll(me: Process, condition: Any, *, is_last: bool) -> Generator[Any, Any, bool]:
    """Call a condition. A report shows only the last call, whose replies explain the failure."""
    from meshrt.process.core.suspending import call

    if is_last or me in sim.pollers:
        return bool((yield from call(me, condition)))
    sim.pollers[me] = None
    try:
        return bool((yield from call(me, condition)))
    finally:
        del sim.pollers[me]


def eventually(me: Process, name: str, ms: int, condition: Any) -> Generator[Any, Any]:
    """Wait until `condition` is true. Fail the run if it is still false after `ms` milliseconds."""
    from meshrt.process.core.suspending import Suspending

    owner, position, deadline = sim.running, mesh_position(sys._getframe()), sim.now + ms / 1000

    def check() -> None:
        # A condition that cannot wait is evaluated at once, so that it sees even a brief state.
        if isinstance(condition, Suspending):
            waiter.wake(False)
        elif owner.alive and not owner.paused and _evaluate(owner, condition, position):
            waiter.wake(True)

    def fail(detail: str = "") -> NoReturn:
        message = f'"{name}" did not become true within {ms} ms{detail}'
        sim.fail("eventually", message, name=name, position=position)

    def give_up() -> None:
        # A fault may have delayed or killed a caller on any other machine.
        if owner.name == TEST:
            fail(". Its condition was still waiting one second later")

    timeout = sim.at(deadline + _INTERVAL, give_up)
    try:
        while True:
            # A false answer may be out of date if the condition was called before the deadline.
            is_last = sim.now >= deadline
            if (yield from _poll(me, condition, is_last=is_last)):
                return
            if is_last:
                fail()
            waiter = Waiter(me)
            sim.observers.append(check)
            try:
                if (yield from waiter.wait(min(_INTERVAL, deadline - sim.now))):
                    return
            finally:
                sim.observers.remove(check)
    finally:
        timeout[-1] = None


def sometimes(name: str, condition: bool) -> None:
    """Record whether the condition with this name has held in this run."""
    held, position = sim.sometimes.get(name) or (False, mesh_position(sys._getframe()))
    sim.sometimes[name] = held or condition, position
