"""The actions that only read: `list` and `show`."""

import argparse
import re
from collections.abc import Iterable
from contextlib import suppress
from typing import Final

from meshc.cli.output.reports import (
    Block,
    Rejected,
    Report,
    instant_text,
    limited_table,
    message_row,
)
from meshc.cli.workflows.selection import missing, named_run, run_filter
from meshc.tools.values.term_text import term_text
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import details, queues, runs
from meshrt.durable.workflows.admin.runs import Cursor, StoredRun
from meshrt.durable.workflows.engine.outcomes import awaited_child_note
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import (
    ABANDONED,
    COMPLETED,
    FORCED,
    REQUESTED,
    RETRYING,
    RETURNED,
    TYPE_PREFIX,
    UNDESCRIBED,
    WAITING,
    Address,
    Record,
    split_signal_name,
)
from meshrt.durable.workflows.rules.remedies import remedies
from meshrt.process.observe.value_preview import LIMIT
from meshrt.system.redaction import abbreviate, hide_passwords

_CELL_WIDTH: Final = 100
"""The value of an operation or a signal in `meshc workflows show`.

Limit (workflows, characters): The value is truncated, except with `--json`.

A column of the table is as wide as its longest value.
"""

_FIELD_LENGTH: Final = 4000
"""The arguments or the result of a run in `meshc workflows show`.

Limit (workflows, characters): The value is truncated, except with `--json`.
"""

_DAMAGED: Final = "<damaged>"
_CANCELLATIONS: Final = {REQUESTED: "requested", ABANDONED: "requested", FORCED: "forced"}


async def list_runs(store: SqlStore, options: argparse.Namespace) -> Report:
    """List or count the runs that match the filters."""
    criteria = await run_filter(store, options)
    if options.count:
        counts = await runs.count_runs(store, criteria)
        return {"counts": [count._asdict() for count in counts]} | await _unhosted(store, counts)
    after = None if options.after is None else _parse_cursor(options.after)
    page = await runs.list_runs(store, criteria, options.limit + 1, after)
    paused = await queues.paused_names(store)
    reasons = [queues.waits_for(run.workflow, run.record, paused) or None for run in page]
    rows = list(map(run_row, page))
    if options.json:
        rows = [row | {"failed": run.is_failed} for row, run in zip(rows, page, strict=True)]
    if options.json or any(reasons[: options.limit]):
        rows = [row | {"waits_for": reason} for row, reason in zip(rows, reasons, strict=True)]
    report = limited_table("runs", rows, options.limit)
    report |= await _unhosted(store, page[: options.limit])
    return report | ({"next": page[-2].cursor.text} if report["more"] else {})


async def _unhosted(store: SqlStore, rows: Iterable[StoredRun | runs.Count]) -> Report:
    """Return a warning about the unfinished runs whose workflows no member has."""
    hosted = await store.hosted_types()
    unfinished = {row.workflow for row in rows if row.status in runs.UNFINISHED}
    names = ", ".join(sorted(name for name in unfinished if TYPE_PREFIX + name not in hosted))
    text = f"No running program has {names}. The runs continue when one starts."
    return {"warning": text} if names else {}


def run_row(run: StoredRun) -> Report:
    """Return the columns of a run in a list."""
    pending = run.record and run.record.shown_operation
    return {
        "workflow": run.workflow,
        "id": run.id,
        "status": run.status,
        "since": instant_text(run.since),
        "operation": pending and str(pending),
        "attempts": (run.record and run.record.attempts) or None,
        "error": error_text(run),
    }


def error_text(run: StoredRun) -> str | None:
    """Return the error that explains the status of a run, or None."""
    result = run.record and run.record.result
    if run.error == UNDESCRIBED and result and result.data:
        return RETURNED + abbreviate(hide_passwords(term_text(result.data)), LIMIT)
    return hide_passwords(run.error) or None


def _parse_cursor(text: str) -> Cursor:
    with suppress(ValueError):
        return Cursor.parse(text)
    raise Rejected("--after needs the cursor that an earlier `list` has printed as `next`")


async def show(store: SqlStore, options: argparse.Namespace) -> Report:
    """Return a run with its journal, its unread signals, its children and its stored requests."""
    address, _ = await named_run(store, options)
    casts = await details.casts(store, address, options.limit)
    workflow, limit = address[0].removeprefix(TYPE_PREFIX), options.limit
    report: Report = {"workflow": workflow, "id": options.id}
    if (stored := await details.read_details(store, address, limit, options.first)) is None:
        if not casts:
            raise missing(workflow, options.id)
        report |= {"status": "queued", "note": "No program has handled the start of the run yet."}
    elif (record := stored.run.record) is None:
        raise Rejected(stored.run.error)
    else:
        reason = queues.waits_for(workflow, record, await queues.paused_names(store))
        report |= _summary(stored, record) | {"waits_for": reason or None} | _tables(stored, record)
        if record.state == COMPLETED:
            result = await details.result_data(store, address, record)
            report["result"] = _typed(result, record.start.result_type)
        report |= await _unhosted(store, [stored.run])
        steps = remedies(Address(address[0], options.id), record)
        report["next_steps"] = [remedy._asdict() for remedy in steps]
    report["requests"] = [
        {name: row[name] for name in ("id", "message", "status", "error")}
        for row in map(message_row, casts)
    ]
    return report if options.json else _for_terminal(report)


def _summary(stored: details.Details, record: Record) -> Report:
    start = record.start
    pending, parent = record.shown_operation, start.parent
    has_due = record.state in (WAITING, RETRYING)
    return {
        "status": stored.run.status,
        "failed": stored.run.is_failed,
        "since": instant_text(record.since),
        "started": instant_text(start.time),
        "version": record.version or None,
        "node": (record.fence and record.fence.node) or None,
        "parent_workflow": parent.type.removeprefix(TYPE_PREFIX) if parent else None,
        "parent_id": parent.id if parent else None,
        "arguments": _typed(stored.input and stored.input.data, start.parameters),
        "result": None,
        "operation": pending and str(pending),
        "operation_type": (pending and pending.types) or None,
        "reached": pending and instant_text(record.reached),
        "attempts": record.attempts or None,
        "due": instant_text(record.due) if has_due else None,
        "error": error_text(stored.run),
        "traceback": record.traceback or None,
        "cancellation": _CANCELLATIONS.get(record.cancellation),
        "committed": record.is_committed,
        "compensating": record.is_compensating and stored.run.status in runs.UNFINISHED,
    } | ({"note": awaited_child_note(record.awaited_child)} if record.awaited_child else {})


def _tables(stored: details.Details, record: Record) -> Report:
    signals = []
    for unread in stored.signals:
        name, type_ = split_signal_name(unread.name)
        signals.append({"name": name, "type": type_, "value": _typed(unread.data, type_)})
    return {
        "tags": [{"name": name, "value": value} for name, value in stored.tags],
        "journal_length": stored.length,
        "journal": [_entry_row(number, entry) for number, entry in stored.entries.items()],
        "signal_count": record.unread_signals,
        "signals": signals,
        "streams": [
            {"name": s.text, "type": s.type, "events": s.length} for s in record.stream_counts
        ],
        "children": [
            {"workflow": child.type.removeprefix(TYPE_PREFIX), "id": runs.id_of(child.key)}
            for child in stored.children
        ],
        "more_children": stored.has_more_children,
    }


def _entry_row(number: int, entry: Entry | None) -> Report:
    if entry is None:
        columns = "operation", "outcome", "started", "ms", "attempts", "value", "error", "traceback"
        return {"number": number} | dict.fromkeys(columns) | {"outcome": _DAMAGED}
    operation, has_value = entry.operation, entry.outcome == journal.RETURNED
    type_ = "DateTime" if operation.kind == journal.NOW else operation.types.rpartition(" -> ")[2]
    return {
        "number": number,
        "operation": str(operation),
        "outcome": entry.outcome,
        "started": instant_text(entry.started),
        "ms": entry.finished - entry.started,
        "attempts": entry.attempts,
        "value": _typed(entry.data, type_) if has_value else None,
        "error": hide_passwords(details.error_of(entry)) or None,
        "traceback": entry.traceback or None,
    }


def _typed(data: bytes | None, type: str) -> str:
    """Format a value. Only its type distinguishes a `DateTime` from an `Int`."""
    if data is None:
        return _DAMAGED
    text = term_text(data)
    if type in ("DateTime", "(DateTime)") and (digits := re.search(r"^\(?(\d+)\)?$", text)):
        return text.replace(digits[1], instant_text(int(digits[1])) or digits[1])
    return text


def _for_terminal(report: Report) -> Report:
    """Leave out the empty fields, shorten long values, and say what is missing."""
    notes = [report.pop("note")] if "note" in report else []
    entries, signals = report.get("journal", []), report.get("signals", [])
    if len(entries) < (length := report.pop("journal_length", 0)):
        notes.append(f"The journal has {length} operations. Pass --from or --limit to see others.")
    if len(signals) < (count := report.pop("signal_count", 0)):
        notes.append(f"The run has {count} unread signals.")
    if report.pop("more_children", False):
        notes.append("The run has further unfinished children.")
    values = [(row, "value", _CELL_WIDTH) for row in (*entries, *signals)]
    values += [(report, name, _FIELD_LENGTH) for name in ("arguments", "result")]
    cuts = [(row, name, most) for row, name, most in values if len(row.get(name) or "") > most]
    for row, name, most in cuts:
        row[name] = row[name][: most - 1] + "…"
    if cuts:
        notes.append("Pass --json to see the values in full.")
    report["traceback"] = Block(report.get("traceback") or "")
    for row in entries:
        report[f"traceback of operation {row['number']}"] = Block(row.pop("traceback") or "")
    report.pop("failed", None)
    # The command is on a line of its own, so that it can be copied.
    report["next steps"] = Block(
        "\n".join(
            f"{step['text']}:\n  {step['command']}" if step["command"] else f"{step['text']}."
            for step in report.pop("next_steps", ())
        )
    )
    fields = {name: value for name, value in report.items() if value or name in ("id", "journal")}
    return fields | ({"note": " ".join(notes)} if notes else {})
