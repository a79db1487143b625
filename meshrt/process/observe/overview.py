"""The process overview of `meshc observe`.

It lists the top processes by mailbox length, CPU usage, restart count or memory, the supervision
trees, and statistics for each definition. Processes are scanned in batches, so that a program with
very many of them stays responsive.
"""

from collections.abc import AsyncIterator, Callable, Container
from heapq import nlargest
from itertools import chain
from operator import attrgetter, itemgetter
from typing import Any, Final

from trio.lowlevel import checkpoint

from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.behaviours.restart_policy import Child
from meshrt.process.behaviours.supervisor import SupervisorState, supervisor_state
from meshrt.process.core.key_pid import PassiveKey, passive_keys
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.process.observe.keys import Key, Shares, busy_keys, shares
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.process_info import position, status
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import batches

ORDERS: Final = ("mailbox", "time", "restarts", "memory")


async def processes(
    order: str, limit: int, names: Callable[[Process], list[str]]
) -> dict[str, Any]:
    """Return the top `limit` processes by `order`, and up to `limit` children per supervisor.

    `time` is a fraction of a CPU core, or None if it has not been measured yet. `memory` is None
    unless it is the order. `unmeasured` counts the newest processes, for whose memory there was no
    time. `entities` has the memory of each entity type, and is empty for the other orders. `names`
    returns the names of a process. The keys that have no process follow the processes. The order
    `time` includes the busy entities.
    """
    meter = Meter()
    measure_entities = PROVIDERS.measure_entities if order == "memory" else None
    # Entities are first, because they are sampled, whereas the processes can use up the time.
    entities = await measure_entities(meter) if measure_entities else []
    sizes, unmeasured = await _sizes(meter) if order == "memory" else ({}, 0)
    used = shares()
    supervisors = await _supervisors()
    restarts = await _restarts(supervisors)
    keys: dict[str, Callable[[Process], float]] = {
        "mailbox": lambda process: process.unread,
        "time": lambda process: used.get(process, 0.0) if used else 0.0,
        "restarts": lambda process: restarts.get(process, 0),
        "memory": lambda process: sum(sizes[process].values()) if process in sizes else 0,
    }
    first: list[Process] = []
    async for batch in _batches(list(PROCESSES.values())):
        first = nlargest(limit, first + batch, keys[order])
    listed = []
    for process in filter(attrgetter("alive"), first):
        _, file, line = position(process)
        listed.append(
            {
                "pid": str(process.key_pid or process),
                "names": names(process),
                "definition": qualified_definition(process),
                "label": getattr(process, "label", ""),
                "status": status(process),
                "mailbox": process.unread,
                "time": used.get(process, 0.0) if used is not None else None,
                "restarts": restarts.get(process, 0),
                "memory": sizes.get(process),
                "file": file,
                "line": line,
            }
        )
    busy = busy_keys(used, limit) if order == "time" and used is not None else ()
    if rows := [_entity_row(key, used or {}) for key in busy if key.kind == "entity"]:
        # An entity with short turns may have no sample, but is busier than an idle process.
        listed = nlargest(limit, rows + listed, itemgetter("time"))
    passive = passive_keys()
    listed += [_key_row(key, used is not None) for key in passive[: limit - len(listed)]]
    return {
        "total": len(PROCESSES) + len(passive),
        "runnable": len(QUEUE) + len(scheduler.background),
        "unmeasured": unmeasured,
        "processes": listed,
        "entities": entities,
        "supervisors": _trees(supervisors, restarts, limit),
    }


def _entity_row(key: Key, used: Shares) -> dict[str, Any]:
    _, file, line = position(key.process) if key.process else ("", "", 0)
    return {
        "pid": key.name,
        "names": [],
        "definition": key.definition,
        "label": "entity",
        "status": key.status,
        "mailbox": key.queue,
        "time": used.get(key.account, 0.0),
        "restarts": 0,
        "memory": None,
        "file": file,
        "line": line,
    }


def _key_row(key: PassiveKey, has_times: bool) -> dict[str, Any]:
    return {
        "pid": str(key.pid),
        "names": [key.title],
        "definition": key.definition,
        "label": "",
        "status": key.status,
        "mailbox": 0,
        "time": 0.0 if has_times else None,
        "restarts": 0,
        "memory": None,
        "file": "",
        "line": 0,
    }


async def definitions() -> dict[str, dict[str, int]]:
    """Return statistics for each actor, service, supervisor and function, by qualified name.

    They are the number of live processes, the longest mailbox and the number of restarts.
    """
    restarts = await _restarts(await _supervisors())
    statistics: dict[str, dict[str, int]] = {}
    async for batch in _batches(list(PROCESSES.values())):
        for process in filter(attrgetter("alive"), batch):
            counters = statistics.setdefault(
                qualified_definition(process), {"live": 0, "mailbox": 0, "restarts": 0}
            )
            counters["live"] += 1
            counters["mailbox"] = max(counters["mailbox"], process.unread)
            counters["restarts"] += restarts.get(process, 0)
    async for keys in _batches([*passive_keys()]):
        for key in keys:
            counters = statistics.setdefault(
                key.definition, {"live": 0, "mailbox": 0, "restarts": 0}
            )
            counters["live"] += 1
    return statistics


async def _sizes(meter: Meter) -> tuple[dict[Process, dict[str, int]], int]:
    """Measure the processes, oldest first. Return their sizes, and the number that are left."""
    everyone = list(PROCESSES.values())
    sizes = {}
    for process in everyone:
        if meter.is_expired:
            break
        sizes[process] = await meter.measure(process)
    return sizes, len(everyone) - len(sizes)


async def _batches[T](items: list[T]) -> AsyncIterator[list[T]]:
    for number, batch in enumerate(batches(items)):
        if number:
            await checkpoint()
        yield batch


# ---------------------------------------------------------------- supervisors


async def _supervisors() -> dict[Process, SupervisorState]:
    return {
        process: state
        async for batch in _batches(list(PROCESSES.values()))
        for process in batch
        if (state := supervisor_state(process)) is not None
    }


async def _restarts(supervisors: dict[Process, SupervisorState]) -> dict[Pid, int]:
    """Return the restart count of each running child that has been restarted or is a supervisor."""
    children = [state.supervision.children for state in supervisors.values()]
    return {
        child.pid: child.starts - 1
        async for batch in _batches(list(chain.from_iterable(children)))
        for child in batch
        if child.pid is not None and (child.starts > 1 or child.pid in supervisors)
    }


def _trees(
    supervisors: dict[Process, SupervisorState], children: Container[Pid], limit: int
) -> list[dict[str, Any]]:
    """Return the supervision tree of each supervisor that is not among `children`."""
    left = dict(supervisors)
    return [
        {"name": state.name, "pid": str(process), **_below(process, left, limit)}
        for process, state in list(supervisors.items())
        if process not in children
    ]


def _below(pid: Pid | None, left: dict[Process, SupervisorState], limit: int) -> dict[str, Any]:
    """Return the subtree of the supervisor `pid`, or an empty dict for any other process.

    The supervisor is removed from `left`, so that it appears only once.
    """
    state = left.pop(pid, None) if isinstance(pid, Process) else None
    if state is None:
        return {}
    supervision = state.supervision
    children = supervision.children
    return {
        "strategy": supervision.strategy,
        "limit": str(supervision.limit),
        "children": [_child(child, left, limit) for child in children[:limit]],
        "left_out": max(0, len(children) - limit),
    }


def _child(child: Child, left: dict[Process, SupervisorState], limit: int) -> dict[str, Any]:
    return {
        "name": child.name,
        "pid": None if child.pid is None else str(child.pid),
        "restart": child.restart,
        "restarts": max(0, child.starts - 1),
        **_below(child.pid, left, limit),
    }
