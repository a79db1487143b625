"""`Supervisor`: inspecting and managing the children of a local or remote supervisor."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.api import Pid, Process
lazy from meshrt.process.behaviours import supervisor as behaviours_supervisor


@mesh("Supervisor.count", "(Pid) -> Int", suspends=True, reads=True)
def count(me: Process, supervisor: Pid) -> Generator[Any, Any, Any]:
    """Return the number of running children of a supervisor.

    Example: Supervisor.count(fleet)  # => 2
    """
    return (yield from behaviours_supervisor.count(me, supervisor))


@mesh("Supervisor.child", "(Pid, String) -> Pid", suspends=True, reads=True)
def child(me: Process, supervisor: Pid, name: str) -> Generator[Any, Any, Any]:
    """Return the pid of the child with this name, or the null pid if it is not running.

    Example: send(Supervisor.child(fleet, "radio"), "hello")
    """
    return (yield from behaviours_supervisor.child(me, supervisor, name))


@mesh("Supervisor.start_child", "(Pid) -> Pid", suspends=True)
def start_child(me: Process, supervisor: Pid) -> Generator[Any, Any, Any]:
    """Start a new child of a `simple_one_for_one` supervisor and return its pid.

    Returns the null pid if the child fails to start, if its template has no `start`, or if the
    supervisor has another strategy.

    Example: let taxi = Supervisor.start_child(taxis)
    """
    return (yield from behaviours_supervisor.start_child(me, supervisor))


@mesh("Supervisor.start_child/2", "(Pid, () -> Pid) -> Pid", suspends=True)
def start_child_with(
    me: Process, supervisor: Pid, start: Callable[..., Any]
) -> Generator[Any, Any, Any]:
    """Start a new child of a local `simple_one_for_one` supervisor by calling `start`.

    The supervisor calls `start` in its own process, and again for each restart, so the child keeps
    its arguments. The other settings come from the template. Returns the child's pid, or the null
    pid if the child fails to start or the supervisor has another strategy.

    Example: let taxi = Supervisor.start_child(taxis, fn -> spawn(driver, "Ada") end)
    """
    return (yield from behaviours_supervisor.start_child(me, supervisor, start))


@mesh("Supervisor.stop_child", "(Pid, Pid) -> Int", suspends=True)
def stop_child(me: Process, supervisor: Pid, child: Pid) -> Generator[Any, Any, Any]:
    """Stop a child within its shutdown timeout, without restarting it.

    If the child waits for a restart, pass its last pid to cancel that restart. Returns 0, or 1 if
    the process is not a child of this supervisor.

    Example: let taxi = Supervisor.start_child(taxis)
             Supervisor.stop_child(taxis, taxi)  # => 0
    """
    return (yield from behaviours_supervisor.stop_child(me, supervisor, child))
