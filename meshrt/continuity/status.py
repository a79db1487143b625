"""Status views of clustered work, for the `Continuity` module and for `meshc cluster`."""

from __future__ import annotations

import json
from itertools import islice
from typing import TYPE_CHECKING, Any

from meshrt.continuity.event_log import CAPACITY
from meshrt.continuity.record import COMPLETED, LOST, REJECTED, SUBMITTED, Record, node_of
from meshrt.node.placement import ranked
from meshrt.values.structs.continuity import ContinuityAuthorityStatus, ContinuityRecord

if TYPE_CHECKING:
    from meshrt.continuity.state_machine import WorkState

_PHASES = {
    SUBMITTED: ("submitted", "pending"),
    LOST: ("submitted", "pending"),
    REJECTED: ("rejected", "rejected"),
    COMPLETED: ("completed", "succeeded"),
}


def record_of(work_state: WorkState, record: Record) -> ContinuityRecord:
    """Convert an internal record to its public form."""
    executor = node_of(record.executor)
    if record.home:
        owner, others = executor, [record.home] if record.home != executor else []
    else:
        owner, *others = ranked(record.key, work_state.nodes)[: record.copies]
    if record.phase == REJECTED:
        replicas = "rejected"
    elif record.phase == LOST:
        replicas = "owner_lost"
    elif others:
        replicas = "mirrored"
    else:
        replicas = "unassigned" if record.copies == 1 else "degraded_continuing"
    return ContinuityRecord(
        *(record.key, record.digest, record.attempt_id, *_PHASES[record.phase]),
        *(record.ingress, owner, others[0] if others else "", record.copies, replicas),
        *("primary" if owner == work_state.node else "standby", record.attempt - 1),
        *("healthy" if others else "local_only" if record.copies == 1 else "degraded", executor),
        *(record.work, executor not in ("", record.ingress)),
        *(record.attempt > 1 and executor == record.ingress, record.error),
    )


def authority_of(work_state: WorkState) -> ContinuityAuthorityStatus:
    """Return this node's authority status. Every node is the primary for its share of the keys."""
    health = "healthy" if len(work_state.nodes) > 1 else "local_only"
    return ContinuityAuthorityStatus("primary", work_state.takeovers, health)


def fields_of(record: ContinuityRecord) -> dict[str, Any]:
    """Return the record's fields as a dict."""
    return {name: getattr(record, name) for name in record.__slots__}


def records_as_json(work_state: WorkState, key: str, limit: int) -> str:
    """Return up to `limit` local records as JSON, newest first, or only that of `key` if given."""
    if key:
        found = work_state.records.get(("", key)) or work_state.records.get((work_state.node, key))
        return json.dumps(
            {"record": None if found is None else fields_of(record_of(work_state, found))}
        )
    latest = islice(reversed(work_state.records.values()), max(limit, 0))
    records = [fields_of(record_of(work_state, record)) for record in latest]
    total = len(work_state.records)
    return json.dumps(
        {"total_records": total, "truncated": total > len(records), "records": records}
    )


def events_as_json(work_state: WorkState, _key: str, limit: int) -> str:
    """Return up to `limit` recent events as JSON, newest first."""
    event_log = work_state.event_log
    entries = [
        {
            "number": entry.number,
            "transition": entry.what,
            "request_key": entry.key,
            "metadata": [{"key": name, "value": value} for name, value in entry.metadata],
        }
        for entry in islice(reversed(event_log.entries), max(limit, 0))
    ]
    return json.dumps(
        {
            "total_entries": event_log.total,
            "dropped_entries": event_log.total - len(event_log.entries),
            "buffer_capacity": CAPACITY,
            "truncated": len(event_log.entries) > len(entries),
            "entries": entries,
        }
    )
