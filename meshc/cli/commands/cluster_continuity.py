"""`meshc cluster continuity` and `diagnostics`: query a running node about clustered work."""

from __future__ import annotations

from typing import Any

from meshrt.cluster.admin.admin_client import AdminRequestError, query_subject
from meshrt.cluster.wire.peer_log import printable

LIMIT = 100
"""The default of `--limit`."""


def query_continuity(
    subject: str, key: str, limit: int, target: str, cookie: str, timeout: float
) -> Any:
    """Query a node and return its response in the structure that `--json` prints.

    Raises:
        AdminRequestError: The request failed, or the node has no record of `key`.
    """
    response = query_subject(subject, key, limit, target, cookie, timeout)
    if key and response["record"] is None:
        raise AdminRequestError(f"{target} has no record of {key}")
    return {"target": target, **response}


def as_text(response: dict[str, Any]) -> str:
    """Format a response as human-readable text."""
    if "record" in response:
        lines = [f"{name}: {_text(value)}" for name, value in response["record"].items()]
        return _join_lines([f"target: {response['target']}", *lines])
    kind = "records" if "records" in response else "entries"
    lines = [f"{name}: {_text(value)}" for name, value in response.items() if name != kind]
    for entry in response[kind]:
        metadata = entry.get("metadata", [])
        words = [f"{name}={_text(value)}" for name, value in entry.items() if name != "metadata"]
        lines.append(f"- {' '.join(words)}")
        lines += [f"    {pair['key']}: {pair['value']}" for pair in metadata]
    if not response[kind]:
        lines.append(f"{kind}: (none)")
    return _join_lines(lines)


def _text(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _join_lines(lines: list[str]) -> str:
    # Keys are arbitrary strings, so escape control characters and newlines.
    return "".join(f"{printable(line)}\n" for line in lines)
