"""The queries of `meshc observe`. Each decodes its untrusted reply into a record of `replies`.

Timeouts are in seconds. Each query raises `AdminRequestError`, also for a malformed reply.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from meshc.tools.dashboard.metrics import Metric, metric_of
from meshc.tools.dashboard.replies import (
    ChangeOutcome,
    Clients,
    DefinitionStatistics,
    Frame,
    KeyFigures,
    KeyState,
    LocalProcess,
    Memory,
    Overview,
    RecentMessages,
    RemoteProcess,
    RunReply,
    Runs,
    Snapshot,
    SnapshotReply,
    TopKeys,
)
from meshrt.cluster.admin.admin_client import AdminRequestError, query_subject, route_of
from meshrt.durable.schema.json_form import FormError, from_data
from meshrt.process.observe.runtime_metrics import REFRESH_TIMEOUT

_STACK_DEPTH = 100

# The nodes that one lookup asks. While a key moves, they can disagree about its owner.
_MAX_HOPS = 4

# The runs in a page of the list, and the operations in a page of the timeline.
_RUNS_PAGE = 50
_JOURNAL_PAGE = 200

# A node's timeout for a query about runs, in seconds.
_RUNS_TIMEOUT = 30.0


class NoSuchProcess(AdminRequestError):
    """The node has no live process with the requested pid or name."""


@dataclass(frozen=True, kw_only=True)
class ProcessDetails:
    """A process or a `key` on `node`, with the pairs of `Process.info` as `process`.

    `messages` is None unless the node shows them, and `state` unless it was requested for a key.
    """

    node: str
    process: dict[str, str]
    stack: tuple[Frame, ...]
    memory: Memory | None
    messages: tuple[str, ...] | None
    key: KeyFigures | None = None
    state: KeyState | None = None


def query_processes(order: str, limit: int, target: str, cookie: str, timeout: float) -> Overview:
    """Return the top `limit` processes of the node `target` by `order`, and its supervisors."""
    reply = query_subject("processes", order, limit, target, cookie, timeout)
    return decode(Overview, reply, target)


def query_definitions(target: str, cookie: str, timeout: float) -> dict[str, DefinitionStatistics]:
    """Return the statistics of each definition that has processes, by qualified name."""
    reply = query_subject("processes", "definitions", 1, target, cookie, timeout)
    return decode(dict[str, DefinitionStatistics], reply, target)


def query_keys(order: str, limit: int, target: str, cookie: str, timeout: float) -> TopKeys:
    """Return the first `limit` keys of the node `target`, by `time` or `memory`."""
    return decode(TopKeys, query_subject("keys", order, limit, target, cookie, timeout), target)


def query_process(
    pid_or_name: str, target: str, cookie: str, timeout: float, *, shows_state: bool = False
) -> ProcessDetails:
    """Return the details of the process or the key with the pid or name `pid_or_name`.

    A key or a global name can lead to another node. Raises `NoSuchProcess` if the process or the
    key's type does not exist.
    """

    def query_node(subject: str, key: str, limit: int, node: str) -> object:
        try:
            return query_subject(subject, key, limit, node, cookie, timeout)
        except AdminRequestError as error:
            if str(error).startswith(f"{node}: no such process"):
                raise NoSuchProcess(str(error)) from None
            raise

    for _ in range(_MAX_HOPS):
        reply = query_node("process", pid_or_name, _STACK_DEPTH, target)
        with _rejecting_invalid_reply(target):
            found: LocalProcess | RemoteProcess = from_data(
                LocalProcess | RemoteProcess, reply, allow_surrogates=True
            )
        if isinstance(found, LocalProcess):
            break
        target = route_of(target).target_for(found.home)
    else:
        raise AdminRequestError(f"{pid_or_name} is moving between nodes. Try again")
    messages = state = None
    if shows_state and found.key is not None:
        state = decode(KeyState, query_node("state", pid_or_name, 1, target), target)
    if found.shows_messages:
        reply = query_node("messages", found.process.get("pid", pid_or_name), 1, target)
        messages = decode(RecentMessages, reply, target).messages
    return ProcessDetails(
        node=route_of(target).node or target,
        process=found.process,
        stack=found.stack,
        memory=found.memory,
        messages=messages,
        key=found.key,
        state=state,
    )


def query_snapshot(target: str, cookie: str, timeout: float) -> Snapshot[Metric]:
    """Return the metrics, crashes, leases and clients of the node `target`.

    The node may wait for a slow store, so `REFRESH_TIMEOUT` is added to the timeout.
    """
    reply = query_subject("snapshot", "", 1, target, cookie, timeout + REFRESH_TIMEOUT)
    snapshot = decode(SnapshotReply, reply, target)
    with _rejecting_invalid_reply(target):
        metrics = tuple(map(metric_of, snapshot.metrics))
    return Snapshot(
        metrics=metrics,
        crashes=snapshot.crashes,
        leases=snapshot.leases,
        clients=snapshot.clients,
        not_ready=snapshot.not_ready,
    )


def query_clients(limit: int, target: str, cookie: str, timeout: float) -> Clients:
    """Return the number of a node's clients, and the busiest `limit` of them."""
    return decode(Clients, query_subject("clients", "", limit, target, cookie, timeout), target)


def query_runs(fields: dict[str, str], target: str, cookie: str, timeout: float) -> Runs:
    """Return the counts of all runs, the queues, and a page of runs.

    The optional `fields` are `workflow`, `status`, the `prefix` of the id, a `tag` with its
    `value`, and the cursor `after`.
    """
    request, timeout = json.dumps(fields), timeout + _RUNS_TIMEOUT
    reply = query_subject("runs", request, _RUNS_PAGE, target, cookie, timeout)
    return decode(Runs, reply, target)


def query_run(fields: dict[str, str], target: str, cookie: str, timeout: float) -> RunReply:
    """Return the run with the `workflow` and the `id` in `fields`.

    Its page of the journal starts at the number `first`, and by default is the last page. It has
    values only if the field `values` is `show`.
    """
    request, timeout = json.dumps(fields), timeout + _RUNS_TIMEOUT
    reply = query_subject("run", request, _JOURNAL_PAGE, target, cookie, timeout)
    return decode(RunReply, reply, target)


def request_change(
    fields: dict[str, str], target: str, cookie: str, timeout: float
) -> ChangeOutcome:
    """Apply the `action` in `fields` to the run `workflow` and `id`, or to the queue `name`."""
    request, timeout = json.dumps(fields), timeout + _RUNS_TIMEOUT
    reply = query_subject("control", request, 1, target, cookie, timeout)
    return decode(ChangeOutcome, reply, target)


def decode[T](type_: type[T], reply: object, target: str) -> T:
    """Return the JSON `reply` of the node `target` as a `type_`, without unknown fields."""
    with _rejecting_invalid_reply(target):
        # A file name that is not UTF-8 contains surrogates, which all output escapes.
        record: T = from_data(type_, reply, allow_surrogates=True)
    return record


@contextmanager
def _rejecting_invalid_reply(target: str) -> Iterator[None]:
    try:
        yield
    except (ValueError, RecursionError) as error:
        path = error.path.removeprefix(".") if isinstance(error, FormError) else ""
        problem = "it is nested too deeply" if isinstance(error, RecursionError) else error
        where = f" at `{path}`" if path else ""
        raise AdminRequestError(
            f"{target} sent an invalid reply{where}: {problem}. "
            "Check that the node and meshc have the same version"
        ) from None
