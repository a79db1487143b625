"""The order in which supervision trees and services stop when the program shuts down.

A *root* is a top-level supervisor, or an unsupervised service that has a `terminate` block. Trees
stop before services, and newer roots before older ones. A root that another root may need in a
`terminate` block waits for that root, which is its *holder*. The keys of sharded services stop
before all roots, and together.
"""

from collections.abc import Container, Iterator, Mapping
from heapq import heapify, heappop, heappush
from itertools import chain
from time import monotonic
from typing import Final

from meshrt.process.behaviours.service import Server
from meshrt.process.behaviours.stopping import terminating_service
from meshrt.process.behaviours.supervisor import stop_timeout, supervisor_state
from meshrt.process.core.key_pid import KEY_ROUTER
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.spawning import STOP_DEADLINES

_SERVICE_TIMEOUT: Final = 5000
"""The time for an unsupervised service, or a sharded key with `terminate`, to stop when the program
shuts down.

Limit (processes, milliseconds): It is killed. Requests that are still queued after half of the time
are dropped.
"""
_TREE_MARGIN: Final = 1000
"""The milliseconds that a tree has in addition to the timeouts of its children."""


def shutdown_order() -> Iterator[tuple[list[Process], int]]:
    """Yield groups of roots that stop together, with their timeout in milliseconds.

    Consecutive instances of one service form a group. The caller must wait for each group before it
    takes the next.
    """
    done: set[Process] = set()
    # A service may finish its `init`, or start another one, during the first pass.
    for _ in range(2):
        for group, ms in chain([(_keys(), _SERVICE_TIMEOUT)], _current_roots()):
            if fresh := [process for process in group if process not in done]:
                done.update(fresh)
                yield fresh, ms


def _keys() -> list[Process]:
    """Return the processes of sharded services that have a `terminate` block."""
    if KEY_ROUTER.value is not None:
        KEY_ROUTER.value.prepare_to_terminate()
    keys = (process for process in PROCESSES.values() if process.key_pid is not None)
    return [process for process in keys if terminating_service(process)]


def _current_roots() -> Iterator[tuple[list[Process], int]]:
    servers = {p: p.role for p in PROCESSES.values() if isinstance(p.role, Server)}
    supervisors = {
        child.pid: process
        for process in servers
        if (state := supervisor_state(process))
        for child in state.supervision.running()
    }
    parents = _starters(servers) | supervisors
    # The values are the sort keys. Ranks are unique, so the processes are never compared.
    roots: dict[object, tuple[bool, int, Process]] = {
        p: (supervisor_state(p) is None, -server.rank, p)
        for p, server in servers.items()
        if (supervisor_state(p) or terminating_service(p))
        and p not in supervisors
        and p.key_pid is None
    }
    held: dict[object, list[tuple[bool, int, Process]]] = {}
    for entry in roots.values():
        is_service, _, process = entry
        holder = _root_above(process, parents, roots)
        # Between two services, the rank alone decides.
        if holder is not None and is_service and roots[holder][0]:
            holder = None
        held.setdefault(holder, []).append(entry)
    queue = held.pop(None, [])
    heapify(queue)
    while queue:
        is_service, _, process = heappop(queue)
        group, service = [process], servers[process].service
        while is_service and queue and servers[queue[0][2]].service is service:
            group.append(heappop(queue)[2])
        yield group, _SERVICE_TIMEOUT if is_service else _tree_timeout(process)
        for process in group:
            for entry in held.pop(process, ()):
                heappush(queue, entry)


def _starters(servers: dict[Process, Server]) -> dict[object, object]:
    """Map each service to the service whose `init` started it, or else to its starter."""
    starters: dict[object, object] = {}
    # For each starter, the stack of the services whose `init` may have been running in it.
    stacks: dict[object, list[Process]] = {}
    for process, server in sorted(servers.items(), key=lambda item: -item[1].rank):
        stack = stacks.setdefault(server.starter, [])
        while stack and servers[stack[-1]].since > server.rank:
            stack.pop()
        starters[process] = stack[-1] if stack else server.starter
        stack.append(process)
    return starters


def _root_above(
    process: Process, parents: Mapping[object, object], roots: Container[object]
) -> object:
    """Return the nearest root among the ancestors of `process`, or None."""
    # A supervisor can adopt the process that started it, so `parents` may contain a cycle.
    seen: set[object] = {process, None}
    parent = parents.get(process)
    while parent not in seen:
        if parent in roots:
            return parent
        seen.add(parent)
        parent = parents.get(parent)
    return None


def _tree_timeout(process: Process) -> int:
    """Return the time that the supervisor `process` needs to stop, in milliseconds."""
    state = supervisor_state(process)
    if state is None:
        return 0
    tree = state.supervision
    children = tree.running() if tree.template is None else [tree.template]
    # The supervisor may already be waiting for a child, which no longer counts as running.
    busy = max(max(STOP_DEADLINES.values(), default=0) - monotonic(), 0)
    return sum(map(stop_timeout, children)) + int(busy * 1000) + _TREE_MARGIN
