"""The admin queries of `meshc observe` and its dashboard. Each reply is JSON.

The cluster protocol reference lists the queries and their replies.
"""

import json
import mmap
import re
import time
from collections.abc import Callable
from contextlib import suppress
from heapq import nlargest
from operator import attrgetter
from typing import Any, Final

from meshrt.process.behaviours.definitions import key_title
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.process import NAMES, PROCESSES, Process
from meshrt.process.observe.collection import collect
from meshrt.process.observe.health import join_status
from meshrt.process.observe.keys import (
    KEY_ORDERS,
    Key,
    find_key,
    key_details,
    state_details,
    top_keys,
)
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.metrics import Metric
from meshrt.process.observe.overview import ORDERS, definitions, processes
from meshrt.process.observe.process_info import information, stack
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.timing import enable_timing
from meshrt.process.observe.workers import workers
from meshrt.system.crash.report import recent_reports
from meshrt.values.structs.typed_names import has_text
lazy from meshrt.cluster.clients.gateway.server import ClientServer
lazy from meshrt.cluster.state.cluster import Cluster

# HTTP timing stops this many seconds after the last snapshot.
_TIMING_SECONDS: Final = 10

_SNAPSHOT_LEASES: Final = 100
"""The leases that a node reports to the dashboard.

Limit (operating, leases): The list is incomplete.

The dashboard requests a snapshot every second, so its lists must be short.
"""

_SNAPSHOT_CLIENTS: Final = 100
"""The clients that a node reports to the dashboard.

Limit (operating, clients): The dashboard lists only the busiest.
"""

_PID: Final = re.compile(r"<0\.([0-9]{1,19})>|([0-9]{1,19})")

_MAX_KEYS: Final = 1000
"""The keys that a node reports to `meshc observe --keys`.

Limit (operating, keys): A greater `--limit` lists no more keys of that node.

The node describes them without a pause.
"""


async def handle_query(
    cluster: Cluster,
    clients: ClientServer,
    subject: str,
    arguments: tuple[Any, ...],
    shows_values: bool,
) -> str:
    """Return the reply to a query. Raises ValueError if it is invalid or names no live process.

    `shows_values` says whether the node may reveal the values in messages and crashes.
    """

    def names(process: Process) -> list[str]:
        registered = list(
            dict.fromkeys([*NAMES.of(process), *cluster.names.table.names_of(process.number)])
        )
        title = key_title(process) or PROVIDERS.title_of(process)
        return [*registered, title] if title else registered

    match subject, *arguments[:2]:
        case "processes", "definitions", int():
            return json.dumps(await definitions())
        case "processes", str(order), int(limit) if order in ORDERS and limit > 0:
            overview = await processes(order, limit, names)
            return json.dumps(overview | {"clients": clients.connected_count, "workers": workers()})
        case "clients", str(), int(limit) if limit > 0:
            return json.dumps(_list_clients(clients, limit))
        case "snapshot", str(), int():
            return json.dumps(await _snapshot(clients, shows_values))
        case "runs" | "run" | "control", str(request), int(limit) if limit > 0:
            if PROVIDERS.query_runs is None:
                raise ValueError("this program has no workflows")
            return json.dumps(await PROVIDERS.query_runs(subject, request, limit))
        case "process", str(name_or_pid), int(depth) if depth > 0:
            found = _find(cluster, name_or_pid)
            if isinstance(found, str):
                return json.dumps({"home": found})
            if isinstance(found, Process):
                return json.dumps(await _process_details(found, names, depth, shows_values))
            details: dict[str, Any] = {"process": {}, "stack": [], "shows_messages": False}
            if found.process is not None:
                # The process of an entity lasts for only one turn, and gets no messages.
                shows_messages = shows_values and found.pid is not None
                details = await _process_details(found.process, names, depth, shows_messages)
            elif found.pid is not None:
                fields = {"pid": str(found.pid), "status": found.status, "label": found.name}
                details["process"] = fields
            return json.dumps(details | {"key": await key_details(found)})
        case "keys", str(order), int(limit) if order in KEY_ORDERS and limit > 0:
            return json.dumps(await top_keys(order, min(limit, _MAX_KEYS)))
        case "state", str(name), int():
            return json.dumps(state_details(name))
    raise ValueError("invalid query from meshc observe")


async def _process_details(
    process: Process, names: Callable[[Process], list[str]], depth: int, shows_messages: bool
) -> dict[str, Any]:
    return {
        "process": dict(information(process), names=", ".join(names(process))),
        "stack": stack(process, depth),
        "memory": await Meter().measure(process),
        "shows_messages": shows_messages,
    }


def find_process(cluster: Cluster, name_or_pid: str) -> Process | KeyPid | str:
    """Return the process with this name, key or pid, or the name of its node if that is another.

    A dormant key gets its process. A blocked key has none, so its pid is returned. Raises
    ValueError.
    """
    found = _find(cluster, name_or_pid)
    if not isinstance(found, Key):
        return found
    if found.pid is None:
        reason = "an entity" if found.kind == "entity" else found.status
        raise ValueError(f"{name_or_pid} is {reason}, so it has no process")
    process = found.pid.resolve()
    return process if isinstance(process, Process) else found.pid


def _find(cluster: Cluster, name_or_pid: str) -> Process | Key | str:
    """Return a process or a key, or the name of its node if that is another. Raises ValueError."""
    number = _PID.fullmatch(name_or_pid)
    # A name that looks like a pid must not hide that process. A bare number can be a name.
    is_pid = number is not None and not name_or_pid.isdigit()
    process = None if is_pid else NAMES.find(name_or_pid)
    if (
        process is None
        and not is_pid
        and (pid := cluster.whereis(_full_name(cluster, name_or_pid)))
    ):
        if pid.node != cluster.name:
            return pid.node
        process = PROCESSES.get(pid.number)
    if process is None and number:
        process = PROCESSES.get(int(number[1] or number[2]))
    if process is None and (key := find_key(name_or_pid)) is not None:
        return key
    if process is None or not process.alive:
        raise ValueError(f"no such process {name_or_pid}")
    return process


def _full_name(cluster: Cluster, text: str) -> str:
    """Return the global name of the `Name<T>` with this text, or else the text itself."""
    if cluster.whereis(text) is not None:
        return text
    names = sorted(name for name in cluster.names.table if has_text(name, text))
    if len(names) > 1:
        raise ValueError(f"{text} is ambiguous. Use one of: {', '.join(map(repr, names))}")
    return names[0] if names else text


def _list_clients(clients: ClientServer, limit: int) -> dict[str, Any]:
    """Return the `total` number of clients, and the `limit` that burden the node most."""
    load = attrgetter("queued_bytes", "open_requests", "requests")
    entries = [status._asdict() for status in nlargest(limit, clients.statuses(), load)]
    return {"total": clients.connected_count, "entries": entries}


async def _snapshot(clients: ClientServer, shows_values: bool) -> dict[str, Any]:
    enable_timing(_TIMING_SECONDS)
    crashes = [
        {
            **{field: report[field] for field in ("time", "process", "summary", "count", "cause")},
            "position": f"{report['file']}:{report['line']}",
            "text": report["full_text" if shows_values else "text"],
        }
        for report in recent_reports()
    ]
    metrics = await collect() + _os_metrics()
    list_leases = PROVIDERS.list_leases
    leases = list_leases(_SNAPSHOT_LEASES) if list_leases else {"total": 0, "entries": []}
    return {
        "metrics": metrics,
        "not_ready": status.reason if (status := join_status()) else "",
        "crashes": crashes,
        "leases": leases,
        "clients": _list_clients(clients, _SNAPSHOT_CLIENTS),
    }


def _os_metrics() -> list[dict[str, Any]]:
    """Return the usage of this OS process, as `prometheus_client` names it, and of its workers."""
    cpu = Metric("counter", "process_cpu_seconds_total", "CPU time of the OS process.")
    cpu.set((), time.process_time())
    # Only Linux has the file, and a node can be out of file descriptors.
    with suppress(OSError), open("/proc/self/statm", "rb") as file:
        memory = Metric("gauge", "process_resident_memory_bytes", "Memory of the OS process.")
        memory.set((), int(file.read().split()[1]) * mmap.PAGESIZE)
        totals = [cpu, memory]
        for field, name in ("cpu", "process_workers_cores"), ("memory", "process_workers_bytes"):
            totals.append(Metric("gauge", name, "Usage of the node's workers."))
            totals[-1].set((), sum(worker[field] for worker in workers()))
        return [metric.snapshot() for metric in totals]
    return [cpu.snapshot()]
