"""`meshc cluster continuity` and `diagnostics`: query a running node about clustered work."""

from collections.abc import Mapping

from meshc.tools.dashboard.observe_client import decode
from meshc.tools.dashboard.replies import WorkEvents, WorkRecord, WorkRecords
from meshrt.cluster.admin.admin_client import AdminRequestError, query_subject
from meshrt.cluster.wire.peer_log import printable

LIMIT = 100
"""The default of `--limit`."""


def query_continuity(
    subject: str, key: str, limit: int, target: str, cookie: str, timeout: float
) -> WorkRecord | WorkRecords | WorkEvents:
    """Query a node about `continuity` or `diagnostics`, with a timeout in seconds.

    Raises:
        AdminRequestError: The request failed, or the node has no record of `key`.
    """
    reply = query_subject(subject, key, limit, target, cookie, timeout)
    if subject == "diagnostics":
        return decode(WorkEvents, reply, target)
    if not key:
        return decode(WorkRecords, reply, target)
    response = decode(WorkRecord, reply, target)
    if response.record is None:
        raise AdminRequestError(f"{target} has no record of {key}")
    return response


def as_text(target: str, response: WorkRecord | WorkRecords | WorkEvents) -> str:
    """Format the response of the node `target` as human-readable text."""
    lines = [f"target: {target}"]
    match response:
        case WorkRecord(record=record):
            lines += _field_lines(record or {})
        case WorkRecords(records=records):
            lines += _field_lines(vars(response), omit="records")
            lines += [_item_line(record) for record in records] or ["records: (none)"]
        case WorkEvents(entries=events):
            lines += _field_lines(vars(response), omit="entries")
            for event in events:
                lines.append(_item_line(vars(event), omit="metadata"))
                lines += [f"    {detail.key}: {detail.value}" for detail in event.metadata]
            if not events:
                lines.append("entries: (none)")
    return _join_lines(lines)


def _field_lines(fields: Mapping[str, object], omit: str = "") -> list[str]:
    return [f"{name}: {_text(value)}" for name, value in fields.items() if name != omit]


def _item_line(fields: Mapping[str, object], omit: str = "") -> str:
    words = [f"{name}={_text(value)}" for name, value in fields.items() if name != omit]
    return f"- {' '.join(words)}"


def _text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _join_lines(lines: list[str]) -> str:
    # Keys are arbitrary strings, so escape control characters and newlines.
    return "".join(f"{printable(line)}\n" for line in lines)
