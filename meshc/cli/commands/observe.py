"""`meshc observe`: show a node's processes, the cluster's keys, or one process or key."""

import argparse
import shutil
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import asdict, dataclass, replace
from functools import partial

from meshc.cli.commands.observe_keys import key_fields, ranking_lines, state_lines
from meshc.cli.node_client import show_replies
from meshc.cli.output.text import json_text, size_text, table
from meshc.tools.dashboard.cluster_keys import ClusterKeys, discover_nodes, look_up, rank_keys
from meshc.tools.dashboard.metrics import EntityFigures, Metric, entity_figures
from meshc.tools.dashboard.observe_client import (
    ProcessDetails,
    query_processes,
    query_snapshot,
)
from meshc.tools.dashboard.replies import (
    ChildSupervisor,
    EntityMemory,
    Memory,
    Overview,
    ProcessRow,
    RootSupervisor,
    Supervision,
    Worker,
)
from meshrt.cluster.wire.peer_log import printable

_REFRESH_SECONDS = 1.0
_COLUMNS = ("pid", "process", "status", "mailbox", "time", "restarts", "location")
_INTERNAL_TYPES = {
    "@step": "(step limits)",
    "@schedule": "(schedules)",
    "@schedules": "(named schedules)",
}

# The minimum number of processes shown, however large the supervision tree is.
_MIN_PROCESSES = 5


@dataclass(frozen=True, kw_only=True)
class EntityReport(EntityMemory, EntityFigures):
    """The memory of an entity type, and the figures in the node's metrics."""


def observe(options: argparse.Namespace) -> int:
    """Run the command and return the exit status. On a terminal, refresh until interrupted."""
    # Measuring the memory of all processes is too expensive to repeat every second.
    live = sys.stdout.isatty() and not (options.once or options.json or options.by == "memory")

    def query_output(cookie: str, timeout: float) -> str:
        response = _query(options, cookie, timeout, wait_for_sample=not live)
        if options.json:
            return json_text({"target": options.target, **asdict(response)}, indent=2)
        if isinstance(response, ProcessDetails):
            lines = process_lines(response)
        elif isinstance(response, ClusterKeys):
            lines = ranking_lines(response, options.by)
        else:
            lines = overview_lines(response, options.target)
        # Messages and names are untrusted. Escapes make a line wider, so they come first.
        lines = [printable(line) for line in lines]
        if live:
            lines = crop_to_screen(lines, *shutil.get_terminal_size())
        return "".join(f"{line}\n" for line in lines)

    return show_replies("observe", options, query_output, _REFRESH_SECONDS if live else None)


def _query(
    options: argparse.Namespace, cookie: str, timeout: float, *, wait_for_sample: bool
) -> ProcessDetails | Overview | ClusterKeys:
    def sampled[R](query: Callable[[], R], has_times: Callable[[R], bool]) -> R:
        response = query()
        if not wait_for_sample or has_times(response):
            return response
        # The first request only starts the CPU sampler.
        time.sleep(_REFRESH_SECONDS)
        return query()

    if options.process:
        return sampled(
            partial(look_up, options.process, options.show_values, options.target, cookie, timeout),
            lambda details: details.key is None or details.key.time is not None,
        )
    if options.keys:
        nodes = discover_nodes(options.target, cookie, timeout)
        return sampled(
            partial(rank_keys, options.by, options.limit, nodes, cookie, timeout),
            lambda ranking: ranking.has_times or options.by == "memory",
        )

    def query_sorted(order: str) -> Overview:
        return query_processes(order, options.limit, options.target, cookie, timeout)

    response = sampled(
        partial(query_sorted, "mailbox" if options.by == "memory" else options.by),
        lambda overview: all(process.time is not None for process in overview.processes),
    )
    if options.by == "memory":
        response = query_sorted("memory")
        metrics = query_snapshot(options.target, cookie, timeout).metrics
        response = replace(response, entities=with_backlogs(response.entities or (), metrics))
    return response


def with_backlogs(
    measured: Iterable[EntityMemory], metrics: Iterable[Metric]
) -> tuple[EntityMemory, ...]:
    """Add the figures in a snapshot's `metrics` to the entity types whose memory was `measured`.

    A type without active entities is added as well, because it can have a backlog.
    """
    types = {entity_type.type: entity_type for entity_type in measured}
    for figures in entity_figures(metrics):
        inactive = EntityMemory(type=figures.type, active=0, state=0, largest=())
        memory = types.get(figures.type, inactive)
        types[figures.type] = EntityReport(**vars(figures) | vars(memory))
    return tuple(types.values())


def overview_lines(overview: Overview, target: str) -> list[str]:
    """Format the tables of processes, workers and entities, and the supervision trees."""
    lines = [f"{target}: {overview.total} processes, {overview.runnable} runnable"]
    if clients := overview.clients:
        lines[0] += f", {clients} client{'' if clients == 1 else 's'}"
    if overview.unmeasured:
        lines[0] += f" (no time to measure the newest {overview.unmeasured})"
    rows = [_COLUMNS, *map(_row, overview.processes)]
    sizes = [process.memory for process in overview.processes]
    if any(sizes):
        cells = [("state size", "mailbox size"), *map(_sizes, sizes)]
        rows = [(*row[:-1], *more, row[-1]) for row, more in zip(rows, cells, strict=True)]
    lines += table(rows)
    if workers := overview.workers:
        header = "OS process", "worker", "calls", "cpu", "memory"
        lines += ["", *table([header, *map(_worker_row, workers)])]
    if overview.entities:
        lines += ["", *_entity_lines(overview.entities)]
    trees = [line for root in overview.supervisors for line in _tree(root)]
    return [*lines, "", *trees] if trees else lines


def _row(process: ProcessRow) -> tuple[str, ...]:
    parts = process.definition.removeprefix("Main."), process.label
    definition = ", ".join(filter(None, parts)) or "(runtime)"
    names = ", ".join(process.names)
    used = process.time
    return (
        process.pid,
        f"{definition} ({names})" if names else definition,
        process.status,
        str(process.mailbox),
        "-" if used is None else f"{used:.0%}",
        str(process.restarts),
        f"{process.file}:{process.line}" if process.file else "",
    )


def _worker_row(worker: Worker) -> tuple[str, ...]:
    calls = "-" if worker.calls is None else str(worker.calls)
    return (
        str(worker.pid),
        worker.kind,
        calls,
        f"{worker.cpu:.0%}",
        size_text(worker.memory),
    )


def _entity_lines(types: Iterable[EntityMemory]) -> list[str]:
    rows: list[tuple[str, ...]] = [
        ("entity", "active", "state size", "backlog", "oldest", "failing", "set aside")
    ]
    for entity_type in types:
        name = _type_name(entity_type.type)
        stored = _backlog_cells(entity_type)
        rows.append((name, str(entity_type.active), size_text(entity_type.state), *stored))
        rows += [
            (f"  {at.key}", "", size_text(at.state), *[""] * len(stored))
            for at in entity_type.largest
            if at.key
        ]
    return table(rows)


def _backlog_cells(entity_type: EntityMemory) -> list[str]:
    if not isinstance(entity_type, EntityReport):
        return ["-"] * 4
    figures = [
        (entity_type.backlog, ""),
        (entity_type.backlog_age, " s"),
        (entity_type.failing, ""),
        (entity_type.set_aside, ""),
    ]
    return ["-" if figure is None else f"{figure:.0f}{unit}" for figure, unit in figures]


def _type_name(type: str) -> str:
    """Return the name of an entity type. Those that implement workflows get a description."""
    if type.startswith("@workflow "):
        return f"(runs of {type.partition(' ')[2].removeprefix('Main.')})"
    return _INTERNAL_TYPES.get(type) or type.removeprefix("Main.")


def _sizes(memory: Memory | None) -> tuple[str, str]:
    return (size_text(memory.state), size_text(memory.mailbox)) if memory else ("-", "-")


def _tree(supervisor: RootSupervisor) -> Iterator[str]:
    yield f"{supervisor.name} {supervisor.pid} ({_rules(supervisor)})"
    yield from _children(supervisor, "")


def _children(supervisor: Supervision, indent: str) -> Iterator[str]:
    children = supervisor.children
    for at, child in enumerate(children, 1):
        last = at == len(children) and not supervisor.left_out
        details = [child.restart]
        if child.restarts:
            details.append(f"{child.restarts} restart{'' if child.restarts == 1 else 's'}")
        if isinstance(child, ChildSupervisor):
            details.append(_rules(child))
        where = child.pid or "not running"
        yield f"{indent}{'└─' if last else '├─'} {child.name} {where} ({', '.join(details)})"
        if isinstance(child, ChildSupervisor):
            yield from _children(child, indent + ("   " if last else "│  "))
    if supervisor.left_out:
        yield f"{indent}└─ … {supervisor.left_out} more"


def _rules(supervisor: Supervision) -> str:
    return f"{supervisor.strategy}, at most {supervisor.limit}"


def process_lines(details: ProcessDetails) -> list[str]:
    """Format the details and recent messages of one process, or the details of a key."""
    fields = {"node": details.node, **(key_fields(details.key) if details.key else {})}
    is_entity = details.key is not None and details.key.kind == "entity"
    if not is_entity:
        fields |= {name: value for name, value in details.process.items() if value}
    if details.memory and not is_entity:
        fields["state size"], fields["mailbox size"] = _sizes(details.memory)
    repeated = ("mailbox", "names", "label", "state size") if details.key else ()
    lines = table([(f"{name}:", value) for name, value in fields.items() if name not in repeated])
    if details.stack:
        lines.append("stack:")
        lines += [f"  in {at.function} at {at.file}:{at.line}" for at in details.stack]
    if details.key is not None:
        lines += state_lines(details.key, details.state)
        if is_entity or details.memory is None:
            return lines
    if details.messages is None:
        return [*lines, "last messages: hidden; the node must be started with MESH_REPL=allow"]
    return [*lines, "last messages:", *(f"  {text}" for text in details.messages or ["(none)"])]


def crop_to_screen(lines: list[str], columns: int, rows: int) -> list[str]:
    """Crop lines to the screen size, dropping the last rows of the process table first."""
    most = max(rows - 1, 1)
    if len(lines) > most and "" in lines:
        end = lines.index("")
        table_end = max(end - (len(lines) - most), 2 + _MIN_PROCESSES)
        lines = lines[: min(table_end, end)] + lines[end:]
    return [line[:columns] for line in lines[:most]]
