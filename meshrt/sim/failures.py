"""The early end of a run: panics, failed assertions, error exits, deadlocks and truncation."""

import re
import signal
import sys
from math import inf
from traceback import walk_stack
from typing import Any, Final, NoReturn

from meshrt.sim import fault_window, outages, patches
from meshrt.sim.kernel import sim
from meshrt.sim.results import TEST, Position, Truncation
from meshrt.values.panic import Panic
lazy from meshrt.values.failure import Failure

ALLOWED: Final[list[str]] = []
"""The arguments of `Sim.allow_panic`."""

ENTITY_CALL_STARTS: Final[dict[object, float]] = {}
"""The time at which each process has begun its last call of an entity."""

IN_CYCLE: Final[set[object]] = set()
"""The processes that have been part of a cycle of calls. A fault may delay their timeouts."""

# The variants of `CallError` that a fault causes in a correct program.
_FAULT_ERRORS: Final = ("NoConnection", "NoProcess", "Timeout")

# The exit reasons with which the runtime terminates a process or a handler because of a fault.
_FAULT_REASONS: Final = (
    *("noconnection", "noproc", "shutdown", "conflict", "global_conflict", "lost"),
    "interrupted, because the node is stopping",
)

_TIMEOUT: Final = re.compile(r"timed out after (\d+) ms")
# The seconds by which the sweep of local calls may be late.
_TIMEOUT_SLACK: Final = 1.0

# The maximum number of processes that the report of a deadlock lists for each machine.
_LISTED: Final = 20


def fail_with(failure: BaseException) -> NoReturn:
    """Fail the run with an exception that the running machine has raised."""
    from meshrt.process.api import ExitSignal
    from meshrt.system.crash.report import message_of, position_of

    where = "" if sim.running.name == TEST else f" on {sim.running.name}"
    if isinstance(failure, ExitSignal):
        message = f"the test received the exit signal {failure.reason.text}"
    elif isinstance(failure, SystemExit):
        message = f"the test called exit({failure.code})"
    else:
        message = f"panic{where}: {message_of(failure)}"
    sim.fail("panic", message, position=position_of(failure))


def examine_panic(failure: BaseException) -> None:
    """Fail the run with a panic, unless it is allowed or a fault explains it."""
    from meshrt.process.behaviours.call_failure import CallFailed
    from meshrt.system.crash.report import message_of

    message = message_of(failure)
    sim.record(sim.running.name, "panic", message)
    # A call with a crash site failed because of a panic that has already been examined.
    is_expected = isinstance(failure, CallFailed) and (
        failure.crash_site
        or failure.by_shutdown
        or _follows_from_fault(failure.failure, is_entity=bool(failure.target))
    )
    # A supervisor may be the program's way to deal with an unreachable database.
    is_expected = is_expected or (
        outages.explains(message) and fault_window.was_open_since(sim.now)
    )
    is_allowed = any(text in message for text in ALLOWED)
    if not (is_expected or is_allowed):
        fail_with(failure)


def _follows_from_fault(failure: Failure, *, is_entity: bool) -> bool:
    """Return whether a fault may have failed this call of the running process."""
    from meshrt.process.api import scheduler

    if failure.error.mesh_name not in _FAULT_ERRORS and failure.text not in _FAULT_REASONS:
        return False
    # A call may time out long after the fault that has lost its reply.
    start = sim.now
    if timeout := _TIMEOUT.search(failure.text):
        start -= int(timeout[1]) / 1000 + _TIMEOUT_SLACK
    elif is_entity:
        start = ENTITY_CALL_STARTS.get(scheduler.running, start)
    is_deadlocked = scheduler.running in IN_CYCLE
    return not is_deadlocked and fault_window.was_open_since(start)


def examine_exit(status: int, cause: BaseException | None) -> str:
    """Fail the run if the running machine exits with an error, unless it is allowed or explained.

    `cause` is the exception that has terminated `main` or requested the exit, if any. Returns the
    description of a tolerated error exit, or "" for the status 0.
    """
    from meshrt.process.api import ExitSignal
    from meshrt.system.crash.report import message_of, position_of

    name = sim.running.name
    if name == TEST:
        sim.fail("panic", f"the test exited with status {status}")
    if status == 0:
        return ""
    message = f'the machine "{name}" exited with status {status}'
    is_expected = status == 128 + signal.SIGTERM
    # A panic has been examined already, so it is either allowed or a failed call.
    if isinstance(cause, ExitSignal):
        reason = cause.reason
        message += f", because `main` received the exit signal {reason.text}"
        is_expected |= bool(reason.crash_site) or reason.text in _FAULT_REASONS
    elif isinstance(cause, Exception):
        message += f", because `main` panicked: {message_of(cause)}"
        is_expected = True
    if is_expected and fault_window.was_open_since(sim.now):
        fault_window.mark_fault(sim.running.machine, inf)
    elif not any(text in message for text in ALLOWED):
        message += (
            f'\n  If that is intended, call `Sim.allow_panic("exited with status {status}")`.'
        )
        sim.fail("panic", message, position=position_of(cause) if cause else None)
    return message


def _fail_at_assertion(message: str, place: Position | None) -> None:
    from meshrt.library.functions import LIBRARY

    # Only `assert_raises` gets an exception, because Python code could swallow it. The search
    # skips `record_failed` and the failed assertion, which may be `assert_raises` itself.
    callers = (frame.f_code for frame, _ in walk_stack(sys._getframe(3)))
    if LIBRARY["Test.assert_raises"].function.__code__ in callers:
        raise Panic(message)
    sim.fail("assertion", message, position=place)


@patches.each_copy("meshrt.system.crash.report")
def _install(_module: object) -> None:
    from meshrt.system.crash.report import EXAMINE, ON_TEST_FAILURE

    EXAMINE.append(examine_panic)
    ON_TEST_FAILURE.append(_fail_at_assertion)


def truncate(heading: str) -> NoReturn:
    """Finish a run at its CPU limit, from the event loop.

    The run fails with `heading` instead if the function of `Sim.run` can never return.
    """
    if sim.provisional is not None:
        sim.finish()
    test = sim.machines[TEST].incarnation
    if not test.can_wake:
        heading += ". The function of `Sim.run` has not returned, and nothing is left to wake it"
        fail_with_processes("CPU limit", heading)
    test.enter()
    from meshrt.process.api import scheduler
    from meshrt.process.observe.process_info import position

    main: Any = scheduler.main
    _, file, line = position(main)
    sim.truncation = Truncation(sim.options.seed, sim.now, (file, line) if file else None)
    sim.finish()


def fail_with_processes(kind: str, heading: str) -> NoReturn:
    """Fail the run from the event loop, and list the position of each process below `heading`."""
    lines = [heading]
    positions: list[Position] = []
    for machine in sim.machines.values():
        if machine.incarnation.alive:
            machine.incarnation.enter()
            from meshrt.process.api import PROCESSES, scheduler
            from meshrt.process.behaviours.definitions import key_title
            from meshrt.process.observe.process_info import position

            # The position of the running process would be read from this stack.
            scheduler.running = None
            state = " (paused)" if machine.incarnation.paused else ""
            located_processes = [
                (pid, *at) for pid in PROCESSES.values() if (at := position(pid))[0]
            ]
            for pid, function, file, line in located_processes[:_LISTED]:
                name = f"{pid} {key_title(pid)}".rstrip()
                lines.append(f"  {name} on {machine.name}{state} in {function} at {file}:{line}")
                positions.append((file, line))
            if len(located_processes) > _LISTED:
                lines.append(f"  … and {len(located_processes) - _LISTED} more on {machine.name}")
    sim.fail(kind, "\n".join(lines), position=next(iter(positions), None))
