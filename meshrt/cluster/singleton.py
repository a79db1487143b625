"""Cluster singletons: processes that run on one node at a time, as in Akka's Cluster Singleton.

Each node has these processes for a singleton. The second and third are jobs of the preceding one.

* The *manager* is an ordinary supervisor, whose only child is the instance while it runs here. The
  instance therefore stops in its turn during a shutdown, and appears in the supervision tree.
* The *candidate* starts one term after the other. With `MESH_STORE`, each is the body of a lease.
* A *term* registers itself under a global name, the *lock*, and then starts the instance. It holds
  the lock until the instance has exited, so `terminate` precedes the next `init`.

The lock keeps connected nodes apart, even if they disagree about the store. The lease keeps
disconnected nodes apart. The default store is not used, because each machine has its own.

A move only finishes a term, so no supervisor sees it. Any other exit of the instance becomes the
exit of the manager.
"""

from collections.abc import Callable, Generator
from functools import partial
from time import monotonic
from typing import Any, Final, Protocol

import trio

from meshrt.cluster.clients.client.current import is_client
from meshrt.cluster.node import api
from meshrt.cluster.state.name_registration import DONE
from meshrt.process.behaviours import job
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.restart_policy import Child
from meshrt.process.behaviours.stopping import shut_down
from meshrt.process.behaviours.supervisor import start_supervisor, supervise, supervisor_state
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.quiescence import begin_work, end_work, when_quiescent
from meshrt.process.core.reason import KILLED, NOPROC, Reason, error
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import STARTED
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.core.trio_call import exit_of
from meshrt.system import log
from meshrt.system.crash.report import report
from meshrt.values import Err, Panic, Variant
from meshrt.values.failure import Cause, Failure
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.structs.typed_names import Name, global_name

# The milliseconds between checks for changes that send no message, such as the start of the node.
_CHECK_INTERVAL: Final = 1000

_TAKEOVER_MARGIN: Final = 2000
"""The time for the lost node of a singleton to reconnect.

Limit (clusters, milliseconds): Another node takes over. With a store, it also waits for the lease.

A reset of the connection must not start a second instance.
"""

# The longest pause between two lookups of `get`, in milliseconds.
_MAX_POLL: Final = 50

# The seconds after which a start function that is still running is logged.
_SLOW_START: Final = 10

_MAX_NAME_BYTES: Final = 500
"""The size of the name of a singleton, with its type.

Limit (clusters, bytes): `Singleton.start` panics.

This fits a lease name. It also applies without a store, so that adding one breaks no program.
"""


class Leases(Protocol):
    """The leases of a store that all nodes share. The layer of entities implements them."""

    def hold(
        self, me: Process, name: str, function: Callable[..., Any], *, is_spared: bool
    ) -> Generator[Any, Any, Variant]:
        """Run `function` under the lease `name`. A drain kills it unless `is_spared`.

        Returns `Ok` with its result, or `Err` if the lease is unavailable or was lost.
        """

    def is_isolated(self) -> bool:
        """Return whether the store shows a larger group of nodes that cannot reach this one."""


def start(
    me: Process, name: Name, function: Callable[..., Any], leases: Leases | None
) -> Generator[Any, Any, Process]:
    """Implement `Singleton.start`. `leases` is None if the nodes share no store."""
    if is_client():
        raise Panic("a client cannot run a singleton. Call `Singleton.start` on the nodes")
    if not name.text.isprintable() or len((name.text + name.type).encode()) > _MAX_NAME_BYTES:
        raise Panic(
            "the name of a singleton must be printable and, with its type, at most 500 bytes"
        )
    parent = supervisor_state(me)
    if parent is None or (child := parent.starting) is None:
        raise Panic(
            f"the singleton `{name.text}` needs a supervisor. "
            "Call `Singleton.start` in the `start` of a permanent child"
        )
    if child.restart != "permanent":
        raise Panic(
            f"the singleton `{name.text}` cannot be {child.restart}, because another node starts "
            "it again when it exits. Make it permanent, or use a workflow for work that runs once"
        )
    arguments = name, function, child.shutdown, leases
    return (yield from start_supervisor(me, _manage, False, *arguments))


def get(me: Process, name: Name, ms: int) -> Generator[Any, Any, Pid]:
    """Implement `Singleton.get`."""
    deadline, pause = monotonic() + ms / 1000, 1
    while (pid := api.whereis(global_name(name.text, name.type))) is NULL_PID:
        if monotonic() >= deadline:
            text = f"the singleton `{name.text}` was not found within {ms} ms"
            if (holder := api.whereis(_lock_name(name))) is not NULL_PID:
                where = api.node_of(holder) or "this program"
                text += f": {where} is still starting it, or its type there is not `{name.type}`"
            raise CallFailed(Failure(Cause.NO_SERVICE, text))
        yield from me.sleep(pause)
        pause = min(2 * pause, _MAX_POLL)
    return pid


def _lock_name(name: Name) -> str:
    # The type is left out, because an upgrade may rename it.
    return f"Singleton {name.text}"


def _manage(
    me: Process,
    name: Name,
    function: Callable[..., Any],
    shutdown: int | None,
    leases: Leases | None,
) -> Generator[Any, Any]:
    singleton = _Singleton(me, name, function, shutdown, leases)
    candidate = job.start(me, Suspending(singleton.run_candidate))
    candidate.at_exit(lambda _: me.exit(candidate, candidate.exit_reason or NOPROC, linked=False))
    yield from supervise(me, "Singleton", "simple_one_for_one", 0, 0, [singleton.template])


class _Singleton:
    """This node's part of the singleton `name`. `template` specifies the child of `manager`."""

    def __init__(
        self,
        manager: Process,
        name: Name,
        function: Callable[..., Any],
        shutdown: int | None,
        leases: Leases | None,
    ) -> None:
        state = supervisor_state(manager)
        assert state is not None
        # Without a start function, `Supervisor.start_child` cannot add a second instance.
        self.template = Child(name.text, None, "temporary", shutdown)
        self._function = function
        self._leases = leases
        self._manager = manager
        self._state = state
        self._node = api.program_node()
        self._name = global_name(name.text, name.type)
        self._lock = _lock_name(name)

    @property
    def _is_leaving(self) -> bool:
        return scheduler.draining or self._node.has_left

    @property
    def _may_run(self) -> bool:
        # After `Node.stop`, the name seems to be free, although the cluster still runs an instance.
        if self._node.has_left:
            return False
        return self._leases is None or not self._leases.is_isolated()

    @property
    def _may_take_over(self) -> bool:
        return self._may_run and not scheduler.draining

    def _log(self, level: str, text: str) -> None:
        log.write(level, f"singleton {self.template.name} {text}", logger="mesh.supervisor")

    def run_candidate(self, me: Process) -> Generator[Any, Any]:
        """Run terms for as long as the manager lives."""
        term, previous = Suspending(self._run_term), None
        while True:
            if not self._may_take_over:
                outcome = None
            elif self._leases is not None:
                outcome = yield from self._leases.hold(me, self._lock, term, is_spared=True)
            else:
                outcome = yield from job.wait(me, job.start(me, term))
            if isinstance(outcome, Err) and outcome != previous and not self._is_leaving:
                effect = ". Any instance on this node was killed" if outcome._0 == "lost" else ""
                self._log("warning", f"stands by without its lease: {outcome._0}{effect}")
            previous = outcome
            yield from _wait(me)

    @preemptible_in_callback
    def _run_term(self, me: Process, _token: int = 0) -> Generator[Any, Any]:
        # A conflict about the lock then only wakes this process.
        me.trap_exit = True
        if not (yield from self._take_lock(me)):
            return
        started = STARTED[me] = []
        self._node.before_stop[me] = partial(self._hand_over, me)
        try:
            reason = yield from self._run_instance(me)
        except Exception as failure:
            reason = error(report(failure))
        finally:
            del STARTED[me], self._node.before_stop[me]
            _kill_trees(me, started)
        if reason is not None:
            self._manager.exit(me, reason, linked=False)

    def _take_lock(self, me: Process) -> Generator[Any, Any, bool]:
        """Wait until `me` has the lock. Return False if this node is leaving or isolated."""
        while self._may_take_over:
            holder = api.whereis(self._lock)
            if holder is NULL_PID:
                # An instance that has lost a conflict, or another process, may have only the name.
                holder = api.whereis(self._name)
            if holder is not NULL_PID:
                session = self._node.cluster.sessions.find(holder.remote_node)
                yield from _wait(me, holder)
                if session is not None and not (session.is_leaving or holder.maybe_alive):
                    yield from me.sleep(_TAKEOVER_MARGIN)
            elif (yield from api.register(me, self._lock, me)) == DONE:
                return self._may_take_over
        return False

    @preemptible_in_callback
    def _run_instance(self, me: Process) -> Generator[Any, Any, Reason | None]:
        """Start the instance, and return its exit reason, or None if it has stopped for a move."""
        slow = f"is still starting after {_SLOW_START} s, and no other node can take over"
        due = monotonic() + _SLOW_START
        timer = scheduler.timers.start(due, lambda _timer: self._log("warning", slow))
        try:
            instance = yield from call(me, self._function)
        finally:
            scheduler.timers.cancel(timer)
        if not isinstance(instance, Process) or instance not in STARTED[me]:
            text = f"the start function must return a new local process, but returned {instance}"
            self._log("error", f"did not start: {text}")
            return error(text)
        supervision = self._state.supervision
        child = supervision.add(self._function)
        assert child is not None
        supervision.record_start(child, instance)
        self._log("info", f"runs on this node as {instance}")
        lost_names = self._node.lost_names[instance] = set()
        try:
            while instance.alive and api.whereis(self._lock) is me and self._may_run:
                # This loop regains the singleton's name. Only a new instance registers any other.
                if lost_names - {self._name}:
                    break
                holder = api.whereis(self._name)
                if holder is NULL_PID:
                    yield from api.register(me, self._name, instance)
                else:
                    yield from _wait(me, instance, holder)
            if not instance.alive:
                return instance.exit_reason or NOPROC
            self._log("info", "stops on this node, and stands by")
            shut_down(instance, me, child.shutdown)
            while instance.alive:
                yield from _wait(me, instance)
            return None
        finally:
            del self._node.lost_names[instance]
            # Otherwise the manager has stopped the child itself.
            if child.pid is not None:
                supervision.record_stop(child)
                supervision.forget(child)

    async def _hand_over(self, term: Process) -> None:
        """Let `term` stop its instance while the node is still connected."""
        term.send(None)
        scheduler.wake()
        with trio.move_on_after((self.template.shutdown or 0) / 1000):
            await exit_of(term)
        term.interrupt(KILLED)


def _kill_trees(term: Process, pids: list[Pid]) -> None:
    """Kill `pids` and all that they supervise. The lease of `term` lasts until they are quiescent.

    Links would not stop a process that traps exits.
    """
    seen: set[Pid] = set()
    while pids:
        if (pid := pids.pop()) in seen:
            continue
        seen.add(pid)
        if (state := supervisor_state(pid)) is not None:
            pids += [child.pid for child in state.supervision.running() if child.pid is not None]
        pid.exit(term, KILLED, linked=False)
        if isinstance(pid, Process):
            begin_work(term)
            when_quiescent(pid, lambda _process: end_work(term))


def _wait(me: Process, *pids: Pid) -> Generator[Any, Any]:
    """Wait for a message, the exit of one of `pids` or the next check. The program may finish."""
    monitors = [me.watch(pid) for pid in pids]
    me.start_timer(_CHECK_INTERVAL, awaited=False)
    try:
        yield from me.receive()
    finally:
        me.stop_timer()
    for monitor in monitors:
        me.unwatch(monitor)
