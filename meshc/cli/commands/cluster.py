"""`meshc cluster`: show the status of a running node, its peers, clients and clustered work."""

import argparse
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial

from meshc.cli.commands import cluster_continuity
from meshc.cli.node_client import show_replies
from meshc.cli.output.text import json_text, size_text, table
from meshc.tools.dashboard.observe_client import query_clients
from meshc.tools.dashboard.replies import Clients
from meshrt.cluster.admin.admin_client import query_status
from meshrt.cluster.state.session import State
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import SessionStatus, StatusReply
from meshrt.cluster.wire.peer_log import printable

_TEXT_CLIENTS = 20
"""The clients that `meshc cluster status` lists.

Limit (clusters, clients): The others are left out. `--json` lists more.
"""

_JSON_CLIENTS = 1000
"""The clients that `meshc cluster status --json` lists.

Limit (clusters, clients): The others are left out.
"""


def cluster(options: argparse.Namespace) -> int:
    """Run the command and return the exit status. With `--watch`, repeat until interrupted."""
    return show_replies("cluster", options, partial(_query_output, options), options.watch)


def _query_output(options: argparse.Namespace, cookie: str, timeout: float) -> str:
    target = options.target
    if options.action == "status":
        status = query_status(target, cookie, timeout)
        limit = _JSON_CLIENTS if options.json else _TEXT_CLIENTS
        clients = query_clients(limit, target, cookie, timeout)
        if options.json:
            return _json(as_json(target, status, clients), options)
        return as_text(target, status, clients)
    limit = cluster_continuity.LIMIT if options.limit is None else options.limit
    response = cluster_continuity.query_continuity(
        options.action, options.key or "", limit, target, cookie, timeout
    )
    if options.json:
        return _json({"target": target, **asdict(response)}, options)
    return cluster_continuity.as_text(target, response)


def _json(response: object, options: argparse.Namespace) -> str:
    indent = 2 if options.watch is None else None
    return json_text(response, indent=indent, sort_keys=True)


def as_json(target: str, status: StatusReply, clients: Clients) -> dict[str, object]:
    """Convert a node's status to the structure that `--json` prints."""
    peers = _peers(status)
    return {
        "target": target,
        "membership": {
            "local_node": status.name,
            "peer_nodes": peers,
            "nodes": sorted([status.name, *peers]),
            "connecting": list(status.connecting),
        },
        "node": {
            "creation": status.creation,
            "uptime_ms": status.uptime_ms,
            "ticktime_ms": status.ticktime_ms,
            "strangers": status.strangers,
        },
        "sessions": [asdict(session) for session in status.sessions],
        "clients": asdict(clients),
        "names": {
            "total": status.names_total,
            "entries": [{"name": each.name, "pid": _pid_text(each.pid)} for each in status.names],
        },
        "processes": {"total": status.processes, "runnable": status.runnable},
    }


def as_text(target: str, status: StatusReply, clients: Clients) -> str:
    """Format a node's status as human-readable text."""
    peers = _peers(status)
    lines = [f"target: {target}", f"local_node: {status.name}"]
    lines.append(f"up: {_duration(status.uptime_ms)}, creation {status.creation}")
    lines += _listing("peer_nodes", peers)
    lines += _listing("nodes", sorted([status.name, *peers]))
    if status.connecting:
        lines += _listing("connecting", status.connecting)
    if status.sessions:
        lines.append("sessions:")
        lines += [f"  {line}" for line in table(_sessions(status.sessions))]
    lines += _client_lines(clients)
    names = status.names
    left_out = status.names_total - len(names)
    lines += _listing("names", [f"{entry.name} {_pid_text(entry.pid)}" for entry in names])
    if left_out:
        lines.append(f"  … {left_out} more")
    lines.append(f"processes: {status.processes}, {status.runnable} runnable")
    if status.strangers:
        lines.append(f"unauthenticated connections: {status.strangers}")
    # Global names are arbitrary strings, so escape control characters and newlines.
    return "".join(f"{printable(line)}\n" for line in lines)


def _peers(status: StatusReply) -> list[str]:
    return sorted(s.name for s in status.sessions if s.state == State.READY.value)


def _pid_text(pid: PidTriple) -> str:
    return f"<{pid.node}.{pid.number}.{pid.creation}>"


def _listing(title: str, items: Sequence[str]) -> list[str]:
    return [f"{title}:", *(f"  - {item}" for item in items or ["(none)"])]


def _sessions(sessions: Sequence[SessionStatus]) -> list[tuple[str, ...]]:
    rows: list[tuple[str, ...]] = [
        ("node", "state", "age", "received", "sent", "queue", "round trip", "last heard")
    ]
    for session in sorted(sessions, key=lambda session: session.name):
        trip = session.round_trip_us
        rows.append(
            (
                session.name,
                session.state,
                _duration(session.age_ms),
                size_text(session.received_bytes),
                size_text(session.sent_bytes),
                size_text(session.queued_bytes),
                "no reply" if trip is None else f"{trip / 1000:.2f} ms",
                _duration(session.silent_ms),
            )
        )
    return rows


def _client_lines(clients: Clients) -> list[str]:
    if not clients.total:
        return []
    rows: list[tuple[str, ...]] = [
        ("client", "address", "age", "requests", "open", "subscriptions", "queue")
    ]
    rows += [
        (
            printable(client.name),
            client.address,
            _duration(round(client.connected_seconds * 1000)),
            *map(str, (client.requests, client.open_requests, client.subscriptions)),
            size_text(client.queued_bytes),
        )
        for client in clients.entries
    ]
    lines = [f"clients: {clients.total}", *(f"  {line}" for line in table(rows))]
    left_out = clients.total - len(clients.entries)
    return [*lines, f"  … {left_out} more"] if left_out else lines


def _duration(ms: int) -> str:
    seconds = ms / 1000
    if seconds < 60:
        return f"{seconds:.1f} s"
    minutes, hours = int(seconds // 60), int(seconds // 3600)
    if hours == 0:
        return f"{minutes} min {int(seconds % 60)} s"
    if hours < 48:
        return f"{hours} h {minutes % 60} min"
    return f"{hours // 24} d {hours % 24} h"
