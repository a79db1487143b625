"""The supervisor process, which starts its children, links to them and restarts them.

A supervisor is a service that traps exits and holds a `Supervision` in its state. Queries such as
`Supervisor.count` are calls, and the exits of children arrive as ordinary messages. It exits when
it receives an explicit exit signal, when its owner exits, or when it cannot keep its children
running. It first stops its children in reverse start order.

The owner is the process that started the supervisor, provided that the two are linked, as by
`spawn_link`. Usually this is the parent supervisor. The owner's exit always stops the supervisor,
like the parent's "EXIT" in `gen_server`. The exit of any other linked process does not. The
exception is `main`, which may return normally and leave its actors running. If the supervisor gives
up after that, it stops the program, as its link would have done. A supervisor that is started by a
remote call is owned by the remote caller, because the process that runs the call exits as soon as
the function returns.

A restart that is delayed or repeated arrives as a message, like `try_again_restart` in OTP's
`supervisor`. The supervisor therefore handles queries and exit signals between the attempts.

To stop a child, the supervisor sends it a `shutdown` exit signal and kills it after its shutdown
timeout. This leaves a nested supervisor time to stop its own children. The node of a remote
child does the same on the supervisor's behalf.
"""

from collections.abc import Callable, Generator, Iterable
from time import monotonic
from typing import Any, Final

from meshrt.process.behaviours.call_worker import CallWorker
from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.behaviours.event_counts import RESTARTS
from meshrt.process.behaviours.restart_policy import (
    Backoff,
    Child,
    Plan,
    RestartIntensity,
    Supervision,
)
from meshrt.process.behaviours.service import Server, Service, serve
from meshrt.process.behaviours.stopping import shut_down
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.mailbox import Signal
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, TIMEOUT, Process
from meshrt.process.core.reason import KILLED, NOPROC, PROGRAM_END, ExitSignal, Reason, error
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import STARTED, spawn
from meshrt.process.core.suspending import call
from meshrt.process.core.system_messages import DOWN, SystemMessage
from meshrt.process.shutdown_flag import SHUTDOWN_FLAG
from meshrt.system import log
from meshrt.system.crash.report import CRASHED, report
from meshrt.values.preemption_marks import preemptible_in_callback

# The time that a remote child has in addition to its shutdown timeout, in milliseconds.
_NETWORK_MARGIN: Final = 1000


class _Exit(Signal):
    """An exit signal that the supervisor has trapped."""

    __slots__ = ("linked", "reason", "sender")

    def __init__(self, sender: Pid, reason: Reason, linked: bool) -> None:
        self.sender = sender
        self.reason = reason
        self.linked = linked


class _Restart(Signal):
    """A supervisor's reminder to start the children of `plan`."""

    __slots__ = ("plan",)

    def __init__(self, plan: Plan) -> None:
        self.plan = plan


class _Supervisors(Service):
    """The service definition of all supervisors.

    Its calls have no timeout, because starting or stopping a child can take arbitrarily long.
    """

    __slots__ = ()
    limited = False

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        return _Exit(sender, reason, linked)

    def before_stop(self, me: Process, state: SupervisorState) -> Generator[Any, Any]:
        yield from _stop(me, state, state.supervision.running())


class _NotStarted(Reason):
    """The exit reason of a supervisor that failed to start one of its children."""

    __slots__ = ()


class SupervisorState:
    """The state of a supervisor process.

    Attributes:
        owner: The process whose exit stops the supervisor, if the two are linked.
        has_outlived_main: Whether it was linked to `main` when that exited.
        starter: The process that waits for all children to start, or None after that.
        starting: The child whose start function is running, or None.
        spawn_failure: The reason why the last remote spawn of that function failed, or "".
    """

    __slots__ = (
        "has_outlived_main",
        "name",
        "owner",
        "spawn_failure",
        "starter",
        "starting",
        "supervision",
    )

    def __init__(self, owner: Pid | None, starter: Process | None) -> None:
        self.name = ""
        self.owner = owner
        self.has_outlived_main = False
        self.starter = starter
        self.starting: Child | None = None
        self.spawn_failure = ""
        self.supervision = Supervision("one_for_one", RestartIntensity(0, 0), ())

    @property
    def will_retry_later(self) -> bool:
        """Whether the running start function is a restart with backoff."""
        return bool(self.starting and self.starting.plan and self.starting.plan.delay)

    def ready(self, _process: Process | None = None) -> None:
        """Wake the starter, because all children have started or the supervisor has exited."""
        starter, self.starter = self.starter, None
        if starter is not None:
            starter.resume(self, None)


def supervisor_state(pid: Pid | None) -> SupervisorState | None:
    """Return the state of `pid` if it is a local supervisor, or None."""
    role = pid.role if pid.__class__ is Process else None
    if role.__class__ is Server and role.state.__class__ is SupervisorState:
        state: SupervisorState = role.state
        return state
    return None


def supervising(entry: Callable[..., Any]) -> Callable[..., Any]:
    """Mark a supervisor's entry point, so that its process accepts calls before it first runs."""
    entry.mesh_prepare = _prepare  # type: ignore[attr-defined]
    return entry


def _prepare(process: Process) -> Server:
    """Set the role of `process` to a supervisor that has no owner yet."""
    process.role = server = Server(_SERVICE, SupervisorState(None, None))
    process.at_exit(server.on_exit)
    return server


def start_supervisor(
    me: Process, entry: Callable[..., Any], link: bool, *arguments: Any
) -> Generator[Any, Any, Process]:
    """Start the supervisor `entry` with `arguments`, wait for its children, and return its pid.

    The supervisor is linked to its owner if `link` is set or the caller is a supervisor. If a child
    fails to start, the returned process has already exited.
    """
    owner = me.role.caller if isinstance(me.role, CallWorker) else me
    state = SupervisorState(owner, me)
    process = spawn(entry, *arguments)
    process.role = server = Server(_SERVICE, state)
    process.at_exit(server.on_exit)
    process.at_exit(state.ready)
    if link or supervisor_state(me) is not None:
        process.link(owner)
    me.awaiting = state
    yield
    return process


def supervise(
    me: Process,
    name: str,
    strategy: str,
    max_restarts: int,
    max_seconds: int,
    children: Iterable[Child],
    backoff: Backoff | None = None,
) -> Generator[Any, Any]:
    """Start the children and run the supervisor's message loop."""
    me.trap_exit = True
    server = me.role if isinstance(me.role, Server) else _prepare(me)
    state: SupervisorState = server.state
    if state.owner is None:
        # The supervisor was spawned as a function value or by `Node.spawn`. A link that exists this
        # early must come from `spawn_link`.
        state.owner = next(iter(me.links), None)
    state.name = name
    limit = RestartIntensity(max_restarts, max_seconds)
    state.supervision = Supervision(strategy, limit, children, backoff)
    for child in state.supervision.children:
        failure = yield from _start(me, state, child)
        if failure is not None:
            yield from _stop(me, state, state.supervision.running())
            _escalate(
                me, state, _NotStarted("error", f"child {child.name} did not start: {failure}")
            )
    state.ready()
    yield from serve(me, server)


# ---------------------------------------------------------------- message handlers


def _other(
    me: Process, state: SupervisorState, message: object
) -> Generator[Any, Any, SupervisorState]:
    if isinstance(message, _Restart) and not scheduler.stopping:
        yield from _restart(me, state, message.plan)
    if not isinstance(message, _Exit):
        return state
    if message.linked and message.reason is PROGRAM_END and scheduler.stopping:
        # The program is stopping. A child is not restarted, and this tree waits for its turn.
        if (exited_child := state.supervision.child_of(message.sender)) is not None:
            state.supervision.record_stop(exited_child)
        return state
    if not message.linked or _ends_with(state, message):
        yield from _stop(me, state, state.supervision.running())
        raise ExitSignal(message.reason)
    state.has_outlived_main |= _is_exit_of_main(message)
    yield from _on_child_exit(me, state, message.sender, message.reason)
    return state


def _is_exit_of_main(message: object) -> bool:
    return isinstance(message, _Exit) and message.linked and message.sender is scheduler.main


def _ends_with(state: SupervisorState, message: _Exit) -> bool:
    """Return whether the signal stops the supervisor because its owner exited.

    A normal return of `main` does not count. Neither does its crash, after which the program stops
    all trees in order.
    """
    sender = message.sender
    if sender != state.owner:
        return False
    return sender is not scheduler.main or message.reason.kind == "shutdown"


def _count(me: Process, state: SupervisorState) -> tuple[SupervisorState, int]:
    return state, state.supervision.count


def _child(me: Process, state: SupervisorState, name: str) -> tuple[SupervisorState, Pid]:
    child = state.supervision.child_named(name)
    return state, NULL_PID if child is None or child.pid is None else child.pid


def _start_child(
    me: Process, state: SupervisorState, start: Callable[..., Any] | None = None
) -> Generator[Any, Any, tuple[SupervisorState, Pid]]:
    child = state.supervision.add(start)
    if child is None:
        reason = "it needs the strategy simple_one_for_one, a `child` and a start function"
        log.write(
            "error",
            f"supervisor {state.name} cannot start a dynamic child: {reason}",
            logger="mesh.supervisor",
        )
        return state, NULL_PID
    failure = yield from _start(me, state, child)
    pid = child.pid
    if failure is not None or pid is None:
        state.supervision.forget(child)
        return state, NULL_PID
    return state, pid


def _stop_child(
    me: Process, state: SupervisorState, pid: Pid
) -> Generator[Any, Any, tuple[SupervisorState, int]]:
    child = state.supervision.child_of(pid) or state.supervision.restarting_child_of(pid)
    if child is None:
        return state, 1
    state.supervision.cancel_restart(child)
    yield from _stop(me, state, [child])
    if state.supervision.template is not None:
        state.supervision.forget(child)
    return state, 0


_SERVICE: Final = _Supervisors("Supervisor", _other)

count: Final = _SERVICE.call("count", _count)
child: Final = _SERVICE.call("child", _child)
start_child: Final = _SERVICE.call("start_child", _start_child, suspends=True)
stop_child: Final = _SERVICE.call("stop_child", _stop_child, suspends=True)


# ---------------------------------------------------------------- starting and stopping children


def _on_child_exit(
    me: Process, state: SupervisorState, pid: Pid, reason: Reason
) -> Generator[Any, Any]:
    child = state.supervision.child_of(pid)
    if child is None:
        return
    plan = state.supervision.on_exit(pid, reason, monotonic(), SHUTDOWN_FLAG.is_set)
    cause = f"{child.name} {pid} exited: {reason.text}"
    # The crash report of a remote child is not in the log of this node.
    if plan.failure is not None and pid.remote_node:
        plan.failure += f" ({cause})"
    yield from _begin_plan(me, state, plan, cause)
    if plan.delay:
        _restart_later(me, plan)
    else:
        yield from _restart(me, state, plan)


def _begin_plan(me: Process, state: SupervisorState, plan: Plan, cause: str) -> Generator[Any, Any]:
    """Log `plan` and stop its children. Exit if the plan is to give up."""
    if plan.start:
        names = ", ".join(child.name for child in plan.start)
        delay = f" in {round(plan.delay * 1000)} ms" if plan.delay else ""
        text = f"supervisor {state.name} restarts {names}{delay}: {cause}"
        log.write("info", text, logger="mesh.supervisor")
    yield from _stop(me, state, plan.stop)
    if plan.failure is not None:
        _escalate(me, state, error(plan.failure))


def _restart(me: Process, state: SupervisorState, plan: Plan) -> Generator[Any, Any]:
    """Start the children that still belong to `plan`. Plan another attempt if one fails."""
    for child in plan.start:
        if child.plan is plan and (failure := (yield from _start(me, state, child))) is not None:
            cause = f"child {child.name} did not start: {failure}"
            retry = state.supervision.on_failure(child, monotonic())
            if retry.failure is not None:
                retry.failure += f" ({cause})"
            yield from _begin_plan(me, state, retry, cause)
            _restart_later(me, retry)
            return


def _restart_later(me: Process, plan: Plan) -> None:
    scheduler.timers.start(monotonic() + plan.delay, lambda _timer: me.send(_Restart(plan)), pid=me)


def _start(me: Process, state: SupervisorState, child: Child) -> Generator[Any, Any, str | None]:
    """Start a child. Return None on success, and otherwise the reason for the failure.

    If the start function fails, the processes that it spawned are killed, so that they do not keep
    running unsupervised.
    """
    start = child.start
    assert start is not None
    started = STARTED[me] = []
    state.starting, state.spawn_failure = child, ""
    try:
        pid = yield from call(me, start)
    except ExitSignal:
        # Link the new processes, so that the supervisor's exit propagates to them.
        for process in started:
            if isinstance(process, Process):
                process.add_link(me)
            else:
                process.link(me)
            me.add_link(process)
        raise
    except Exception as failure:
        _discard(me, started)
        return report(failure)
    finally:
        del STARTED[me]
        state.starting = None
    rejection = _rejection(me, state, pid)
    if rejection is not None:
        _discard(me, started)
        return rejection
    state.supervision.record_start(child, pid)
    if child.starts > 1:
        RESTARTS[qualified_definition(pid) if isinstance(pid, Process) and pid.alive else ""] += 1
    if pid.__class__ is not Process or pid.alive:
        me.link(pid)
        below = supervisor_state(pid)
        if below is not None:
            below.owner = me
        return None
    # The child has already exited. Simulate the exit signal that the link would have delivered.
    me.send(_Exit(pid, pid.exit_reason or NOPROC, True))
    return None


def _discard(me: Process, processes: list[Pid]) -> None:
    for process in processes:
        process.exit(me, KILLED, linked=False)


def _rejection(me: Process, state: SupervisorState, pid: Pid) -> str | None:
    """Return the reason why `pid`, the result of a start function, cannot be a child, or None."""
    if pid is NULL_PID:
        return state.spawn_failure or NOPROC.text
    if isinstance(pid, Process) and isinstance(pid.exit_reason, _NotStarted):
        return pid.exit_reason.text
    if pid is me:
        return "its process is the supervisor itself"
    if isinstance(pid, KeyPid):
        return f"{pid} is a key of a sharded service, which cannot be supervised"
    other = state.supervision.child_of(pid)
    return None if other is None else f"its process already belongs to child {other.name}"


def _stop(me: Process, state: SupervisorState, children: Iterable[Child]) -> Generator[Any, Any]:
    """Stop `children` one after the other. Dynamic children have no order, and stop together."""
    together = state.supervision.template is not None
    for group in [children] if together else [[child] for child in children]:
        local: list[Process] = []
        remote: dict[int, Pid] = {}
        ms = 0
        for child in group:
            pid = child.pid
            state.supervision.record_stop(child)
            if isinstance(pid, Process):
                shut_down(pid, me, child.shutdown)
                local.append(pid)
            elif pid is not None:
                remote[me.watch(pid)] = pid
                ms = stop_timeout(child)
                if child.shutdown is None:
                    pid.exit(me, KILLED, linked=False)
                else:
                    pid.shut_down(me, child.shutdown)
        if remote:
            yield from _await_remote_exits(me, remote, ms)
        for process in local:
            yield from _await_exit(me, process)


def stop_timeout(child: Child) -> int:
    """Return the longest time that a supervisor waits for `child` to stop, in milliseconds."""
    return (child.shutdown or 0) + (0 if isinstance(child.pid, Process) else _NETWORK_MARGIN)


def _await_remote_exits(me: Process, pids: dict[int, Pid], ms: int) -> Generator[Any, Any]:
    """Wait up to `ms` milliseconds for the monitors in `pids`, which maps references to pids.

    A child's node enforces the shutdown timeout, so `ms` only expires if that node is unresponsive.
    """
    others: list[object] = []
    me.start_timer(ms)
    while pids and (message := (yield from me.receive())) is not TIMEOUT:
        if message.__class__ is SystemMessage and message[0] is DOWN:
            pids.pop(message[1], None)
        else:
            others.append(message)
    me.stop_timer()
    me.restore_skipped(others)
    for ref, pid in pids.items():
        me.unwatch(ref)
        log.write(
            "warning",
            f"the remote child {pid} did not confirm its shutdown",
            logger="mesh.supervisor",
        )


def _await_exit(me: Process, process: Process) -> Generator[Any, Any]:
    if process.alive:
        token = me.awaiting = object()
        process.at_exit(lambda _process: me.resume(token, None))
        yield


def _escalate(me: Process, state: SupervisorState, reason: Reason) -> None:
    """Log an error and exit with `reason`, after the children have been stopped."""
    log.write(
        "error",
        f"supervisor {state.name} gave up: {reason.text}",
        logger="mesh.supervisor",
    )
    if state.has_outlived_main or any(map(_is_exit_of_main, me.mailbox or ())):
        scheduler.hooks.end(CRASHED)
    raise ExitSignal(reason)


# A start function can run for a long time, for example in the `init` of a service.
for _function in (supervise, _other, _on_child_exit, _restart, _start, _start_child):
    preemptible_in_callback(_function)
