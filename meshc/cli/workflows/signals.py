"""The action `signal`. It stores only a value that has the type of the signal."""

import argparse
import os

from meshc.cli.output.reports import Rejected, Report
from meshc.cli.workflows.control import deliver
from meshc.cli.workflows.selection import named_run
from meshc.discovery import project_root
from meshc.tools.values.json_values import UnknownType, value_of
from meshc.tools.values.term_text import term_text
from meshrt.durable.entities.rules.turn import encode_name
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import runs
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.record import FINISHED, TYPE_PREFIX, Record, signal_name
from meshrt.durable.workflows.rules.requests import SignalRun
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.json.strict_parser import JsonSyntaxError
from meshrt.values.panic import Panic
lazy from meshc.cli.workflows.project import Project, load_project


async def signal(store: SqlStore, options: argparse.Namespace) -> Report:
    """Send a signal to a run."""
    address, run = await named_run(store, options)
    record = run and run.record
    if run is not None and record is None:
        raise Rejected(run.error)
    if run is not None and run.state in FINISHED:
        raise Rejected(f"the run `{run.id}` is {run.status}, so it receives no signals")
    type_, data = await _typed_value(store, record, options)
    report: Report = {"workflow": address[0].removeprefix(TYPE_PREFIX), "id": options.id}
    report |= {"signal": options.name, "type": type_, "value": term_text(data)}
    request = SignalRun(signal_name(options.name, type_), data)
    report |= await deliver(store, address, request, options)
    latest = await runs.find_run(store, address) if report["request"] == "applied" else None
    if latest and (final := latest.record) and final.state in FINISHED:
        # The run receives the values of a signal in order, so it reads this one last.
        is_unread = any(unread.name == request.name for unread in final.signal_counts)
        if is_unread or _arrived_signals(final) == _arrived_signals(record):
            raise Rejected(f"the run `{latest.id}` was {latest.status} before it read the signal")
    return report


def _arrived_signals(record: Record | None) -> int:
    return record.signals.arrived if record and record.signals else 0


async def _typed_value(
    store: SqlStore, record: Record | None, options: argparse.Namespace
) -> tuple[str, bytes]:
    """Return the printed type of the signal, and the serialized value."""
    pending = record.operation if record else None
    if pending is not None and pending.kind == journal.RECEIVE and pending.name == options.name:
        if options.type not in (None, pending.types):
            raise Rejected(f"the run waits for `{options.name}` with the type {pending.types}")
        try:
            return pending.types, _serialize(options, pending.types, None)
        except UnknownType:
            project = await _project(store, options, f"the signal has the type {pending.types}")
            type_ = pending.types
    else:
        reason = f"the run does not wait for `{options.name}`"
        reason += f", but is at `{pending}`" if pending else " yet"
        project = await _project(store, options, reason)
        try:
            type_ = project.signals.select(options.name, options.type)
        except ValueError as error:
            raise Rejected(str(error)) from None
    try:
        return type_, _serialize(options, type_, project)
    except UnknownType as error:
        raise Rejected(f"the project has no type {error}. Pass the build that runs") from None


async def _project(store: SqlStore, options: argparse.Namespace, reason: str) -> Project:
    path = options.project
    if path is None and project_root(os.getcwd()) != os.getcwd():
        raise Rejected(f"{reason}. Pass --project PATH, so that the value can be checked")
    return await load_project(store, path or ".", json=options.json)


def _serialize(options: argparse.Namespace, type: str, project: Project | None) -> bytes:
    """Return the serialized `VALUE`. Raises `Rejected` or `UnknownType`."""
    if options.value is None and type != "()":
        raise Rejected(f"the signal needs a VALUE of the type {type}, as JSON")
    text = "null" if options.value is None else options.value
    try:
        encode_name(options.name, "name of the signal")
        value = value_of(text, type, project.types if project else {})
        return journal.serialize_value(value, "the signal")
    except JsonSyntaxError as error:
        advice = "A string needs its quotes, as in '\"text\"'"
        raise Rejected(f"VALUE is not JSON: {error}. {advice}") from None
    except JsonMismatch as mismatch:
        raise Rejected(f"VALUE does not have the type {type}: {mismatch.text()}") from None
    except Panic as failure:
        raise Rejected(failure.message) from None
