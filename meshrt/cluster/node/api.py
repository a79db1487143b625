"""The implementation of `Node.*` and `Global.*`. Functions that may suspend are generators.

The program's `Node` is created on first use and stops with the program. It then flushes its queued
messages and sends `Goodbye` to its peers.
"""

import socket
from collections.abc import Callable, Generator
from typing import Any

import trio

from meshrt.cluster.clients.client.current import (
    IS_SERVER,
    Client,
    current_client,
    is_client,
    may_become_client,
)
from meshrt.cluster.formation.bootstrap import LAUNCHED, BadEnvironment, plan
from meshrt.cluster.formation.static_peers import configured_peers
from meshrt.cluster.node.driver import ALREADY_STARTED, CANNOT_BIND, STARTED, Node
from meshrt.cluster.node.joining import wait_for_peers
from meshrt.cluster.remote import service_requests
from meshrt.cluster.remote.instrument import INSTRUMENTS
from meshrt.cluster.remote.remote_pid import RemotePid, pid_to_triple, reason_from_wire
from meshrt.cluster.state.calls import DISCONNECTED, TIMED_OUT, refused_while_stopping
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.state.name_table import is_global_name
from meshrt.cluster.state.session import CONNECTED, REFUSED
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire import names
from meshrt.cluster.wire.messages import CALL_OK, CallReply, CallStatus
from meshrt.process.behaviours import subscriptions
from meshrt.process.behaviours.supervisor import supervisor_state
from meshrt.process.core import spawning
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.function_references import UNIDENTIFIED, Identity, find_entry, reference_of
from meshrt.process.core.key_pid import KEY_ROUTER, KeyPid, reject_key
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process, current
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.system_messages import NO_REPLACEMENT
from meshrt.system.crash.report import report_failed_call
from meshrt.system.settings import REVOKED_TOKENS_FILE
from meshrt.values import Err, Ok, Panic, Variant
from meshrt.values.structs.bootstrap_status import BootstrapStatus
lazy from meshrt.cluster.clients.client import pids

IntLater = Generator[Any, Any, int]

# The seconds for which a restart with backoff waits for a connection. A full dial timeout would
# delay the supervisor's other children. The dial continues, so the next attempt can use its result.
_RESTART_DIAL_WAIT = 0.25

_node: RunLocal[Node] = RunLocal()


def program_node() -> Node:
    """Return the node of the running program, creating it on first use."""
    if _node.value is None:
        node = _node.value = Node(scheduler.nursery)

        async def leave() -> None:
            await node.stop("the program is exiting")

        scheduler.before_shutdown(node.open_calls.drain)
        scheduler.at_shutdown(leave)
    return _node.value


# ------------------------------------------------------------------------------- Node


def start(me: Process, name: str, cookie: str, cookie_file: str = "") -> IntLater:
    """Start the node. Return 0, -1 (already started), -2 (cannot bind) or -3 (bad name or
    cookie).
    """
    code: int = yield from me.trio(program_node().start, name, cookie, cookie_file)
    return code


def start_from_env(me: Process, started: Callable[[], object]) -> Generator[Any, Any, Any]:
    """Start the node from environment variables, call `started`, and wait for the node's peers.

    Returns `Ok(BootstrapStatus)` or `Err(message)`.
    """
    try:
        startup_plan = LAUNCHED[0] if LAUNCHED else plan(socket.gethostname())
    except BadEnvironment as error:
        return Err(str(error))
    if not startup_plan.name:
        was_undecided = may_become_client() and not is_client()
        IS_SERVER.value = not is_client()
        if was_undecided and ENTITIES.runtime is not None:
            ENTITIES.runtime.program_started()
        return Ok(BootstrapStatus("standalone", "", "", startup_plan.port))
    node = program_node()
    with node.joining():
        name, cookie = startup_plan.name, startup_plan.cookie
        code = yield from start(me, name, cookie, startup_plan.cookie_file)
        if code == STARTED:
            for peer in startup_plan.peers:
                node.join(peer)
            status = BootstrapStatus("cluster", self_name(), startup_plan.seed, startup_plan.port)
            # The peers that are connected already may send work during the wait.
            started()
            peers = [*startup_plan.peers, *map(str, configured_peers())]
            yield from me.trio(wait_for_peers, node, peers)
            return Ok(status)
    if is_client():
        return Err("this program is a client, so it cannot be a node. Start only one of the two")
    if code == ALREADY_STARTED:
        return Err("this node is already started")
    if code == CANNOT_BIND:
        return Err(node.bind_failure)
    files = f"TLS files or {REVOKED_TOKENS_FILE}" if REVOKED_TOKENS_FILE.is_set() else "TLS files"
    return Err(f"cannot start {startup_plan.name}: invalid node name, cookie or {files}")


def stop(me: Process) -> IntLater:
    """Stop the node and wait for all connections to close. Return 0, or 1 if it is not started."""
    stopped = yield from me.trio(_stop_in_own_task, program_node(), me)
    return 0 if stopped else 1


async def _stop_in_own_task(node: Node, me: Process) -> bool:
    # The stop kills the body of a lease, which may be the caller. It must finish all the same.
    send, receive = trio.open_memory_channel[bool](1)

    async def run() -> None:
        send.send_nowait(await node.stop("stop", me))

    scheduler.nursery.start_soon(run, name="node stop")
    return await receive.receive()


def connect(me: Process, name: str) -> IntLater:
    """Connect to a node. Return 0, -1 (not started), -2 (unreachable) or -3 (rejected or bad
    name).
    """
    node = program_node()
    if node.cluster.is_started and not _check_name(node, "connect", name):
        return REFUSED
    code: int = yield from node.call(me, lambda key: node.cluster.connect(name, key, _now()))
    return code


def _check_name(node: Node, action: str, name: str) -> bool:
    """Return whether `name` is a node name. If it is not, log why `action` fails."""
    try:
        names.parse(name)
    except names.InvalidName as error:
        node.report(f"{action}: not a node name: {error}")
        return False
    return True


def ping(me: Process, name: str) -> Generator[Any, Any, bool]:
    """Connect to a node if necessary, and return whether it is connected."""
    return (yield from connect(me, name)) == CONNECTED


def disconnect(name: str) -> int:
    """Disconnect from a node. Return 0, or 1 if it is not connected."""
    return 0 if program_node().disconnect(name) else 1


def self_name() -> str:
    """Return this node's name, or "" if it is not started."""
    cluster = program_node().cluster
    return cluster.name if cluster.is_started else ""


def nodes() -> list[str]:
    """Return the names of the connected nodes, sorted."""
    return program_node().cluster.nodes()


def node_of(pid: Pid) -> str:
    """Return the name of the node of a process, or "" for the null pid."""
    if isinstance(pid, RemotePid):
        return pid.triple.node
    if isinstance(pid, KeyPid):
        return "" if KEY_ROUTER.value is None else KEY_ROUTER.value.node_of(pid)
    if pid.is_routed:
        return getattr(pid.target, "node", "")  # type: ignore[attr-defined]
    return "" if pid == NULL_PID else self_name()


def monitor(name: str, replacement: object = NO_REPLACEMENT, *, was_connected: bool = True) -> int:
    """Monitor the node `name`. Return 0, or 1 if this node is not started or `name` is empty.

    The caller receives `replacement`, if it is given, instead of `nodedown`, and no `nodeup`.
    `was_connected` is what a key that has moved knows of the node.
    """
    node = program_node()
    if not node.cluster.is_started or not name:
        return 1
    number = current().number
    node.watch_exit(number)
    node.monitor_messages.setdefault(number, {})[name] = replacement
    node.cluster.monitor_node(number, name, was_connected)
    node.flush()
    return 0


def demonitor(name: str) -> int:
    """Stop monitoring a node. Return 0, or 1 if the caller was not monitoring it."""
    node, number = program_node(), current().number
    node.monitor_messages.get(number, {}).pop(name, None)
    return 0 if node.cluster.node_monitors.remove(number, name) else 1


def subscribe(
    joined: Callable[[str], Any],
    left: Callable[[str], Any],
    resumption: subscriptions.Resumption | None = None,
) -> None:
    """Send the caller `joined(name)` and `left(name)` for each node in `nodes()`, now and later."""
    cluster = hosting_node("use `Node.subscribe`").cluster
    subscriptions.check_functions("Node.subscribe", joined, left)
    subscriptions.FEEDS.setdefault(subscriptions.NODES, subscriptions.Feed(cluster.nodes()))
    subscriptions.subscribe(subscriptions.NODES, joined, left, resumption)


def spawn(
    me: Process,
    where: str,
    linked: bool,
    function: Callable[..., Any],
    args: tuple[Any, ...],
) -> Generator[Any, Any, Pid]:
    """Spawn a function value or an actor's value on the node `where`, and return its pid.

    Returns the null pid on failure. If `linked` is true, `me` then receives an exit signal, as if
    the new process had crashed.
    """
    node = hosting_node("spawn a process on a node")
    identity, args = _request(function, args)
    if where == self_name() and where:
        found = find_entry(*identity[:3], None, args)
        if isinstance(found, str):
            raise Panic(found)
        process = spawning.spawn_entry(found[0], *found[1])
        if linked:
            me.link(process)
        return process
    supervisor = supervisor_state(me)
    will_retry = supervisor is not None and supervisor.will_retry_later
    yield from _reach(me, node, where, _RESTART_DIAL_WAIT if will_retry else None)
    session = node.cluster.sessions.find(where)
    if session is not None or _check_name(node, f"spawn on `{where}` failed", where):
        # A failed start is repeated. Only a link stops the first process if its reply was lost.
        is_linked = linked or me in spawning.STARTED
        outcome = yield from node.spawn(me, where, is_linked, identity[:3], args)
    else:
        outcome = NOCONNECTION
    if isinstance(outcome, PidTriple):
        pid = node.pid(outcome)
        if me in spawning.STARTED:
            spawning.STARTED[me].append(pid)
        return pid
    if supervisor is not None:
        is_connected = session is not None and session is node.cluster.sessions.find(where)
        cause = TIMED_OUT.text if is_connected and outcome == NOCONNECTION else outcome.text[:1000]
        supervisor.spawn_failure = f"spawn on {where} failed: {cause}"
    if linked:
        me.add_link(NULL_PID)
        me.exit(NULL_PID, reason_from_wire(outcome, node), linked=True)
        me.raise_pending()
    return NULL_PID


def call(
    me: Process,
    where: str | None,
    timeout: float | None,
    function: Callable[..., Any],
    args: tuple[Any, ...],
) -> Generator[Any, Any, CallReply]:
    """Call a function value on the node `where`, and return the reply.

    `timeout` is in seconds, and None selects the node's default. If `where` is None, the function
    runs in this program, which need not be a node.
    """
    node = hosting_node("use `Node.call`")
    cluster = node.cluster
    seconds = cluster.settings.call_time if timeout is None else timeout
    session = None if where is None else cluster.sessions.find(where)
    if where is not None and not (session and session.ready) and where != (self_name() or None):
        if cluster.is_started and not _check_name(node, "call", where):
            return DISCONNECTED
        end = _now() + seconds
        # An unresponsive third node must not use up the time of a call to a healthy one.
        if not (yield from _reach(me, node, where, seconds / 2)):
            is_connected = cluster.sessions.find(where) is not None
            if not is_connected and not (yield from _reach(me, node, where, seconds / 2)):
                return TIMED_OUT
        session = cluster.sessions.find(where)
        if session is None:
            return DISCONNECTED
        seconds = max(0.0, end - _now())
    identity, args = _request(function, args)
    reply: CallReply = yield from node.call_function(me, session, identity, args, seconds)
    if reply.status is CALL_OK or session is None:
        return reply
    if isinstance(reply.value, str):
        report_failed_call(identity[0].removeprefix("Main."), reply.value[:1000])
    if session.has_stopped and reply.status is CallStatus.NO_CONNECTION:
        # Before its `Goodbye`, a node replies to each function that it has begun.
        return refused_while_stopping(0)
    return reply


def result_of(reply: CallReply) -> Variant:
    """Return `Ok(value)`, or `Err` with one of the reasons listed in `state.calls`."""
    return Ok(reply.value) if reply.status is CALL_OK else Err(reply.text)


def _request(
    function: Callable[..., Any], args: tuple[Any, ...]
) -> tuple[Identity, tuple[Any, ...]]:
    """Return the identity of `function`, and `args` with its bound values. Panics without one."""
    reference = reference_of(function)
    if reference is None:
        raise Panic(f"cannot send {UNIDENTIFIED} to another node")
    return reference[0], args + reference[1]


def _reach(
    me: Process, node: Node, where: str, timeout: float | None = None
) -> Generator[Any, Any, bool]:
    """Connect to the node `where` if necessary. Return False only after `timeout` seconds."""
    cluster = node.cluster
    session = cluster.sessions.find(where)
    if not cluster.is_started or where == cluster.name or (session is not None and session.ready):
        return True
    if not names.is_valid(where):
        return True
    code = yield from node.call(me, lambda key: cluster.connect(where, key, _now()), timeout)
    return code is not None


# ----------------------------------------------------------------------------- Global


def register(me: Process, name: str, pid: Pid) -> IntLater:
    """Register a global name, and return 0 once all connected nodes have it.

    Returns 1 if the name is taken, empty or too long, or if the process has exited. Returns 2 if
    the registration is undecided after the timeout.
    """
    node = hosting_node("register a global name")
    reject_key(pid, f"cannot register `{name}`")
    triple = pid_to_triple(pid, node.cluster)
    if triple is None or not is_global_name(name):
        return 1
    code: int = yield from node.call(
        me, lambda key: node.cluster.names.register(name, triple, key, _now())
    )
    if code == 0:
        for instrument in INSTRUMENTS:
            instrument.name_registered(name, pid)
    return code


def unregister(me: Process, name: str) -> IntLater:
    """Unregister a global name, and return 0 once all connected nodes have removed it.

    Returns 1 if the name is not registered, and 2 if its home node does not reply in time.
    """
    node = hosting_node("unregister a global name")
    code: int = yield from node.call(
        me, lambda key: node.cluster.names.unregister(name, key, _now())
    )
    return code


def whereis(name: str) -> Pid:
    """Return the process with this global name, or the null pid if it is not registered."""
    node = program_node()
    if not node.cluster.is_started and (client := current_client()) is not None:
        return _whereis_as_client(client, name)
    return service_requests.whereis(name)


def _whereis_as_client(client: Client, name: str) -> Pid:
    pid: Pid = Suspending(pids.whereis)(client, name)
    return pid


def hosting_node(action: str) -> Node:
    """Return the program's node. Panics in a client, which cannot perform `action`."""
    node = program_node()
    if not node.cluster.is_started and is_client():
        raise Panic(f"a client cannot {action}. Call a service on a node that does it")
    return node


def _now() -> float:
    return trio.current_time()
