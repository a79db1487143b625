"""The action `verify`. It prints each finding at once, because there may be one for every row."""

import argparse
import json
from contextlib import aclosing
from typing import Any

import trio

from meshc.cli.output.reports import Report, counted, key_value
from meshc.cli.output.terminal import Meter, all_or_nothing
from meshc.cli.output.text import try_write
from meshc.cli.store.transfer import rows_text
from meshc.cli.workflows.project import load_project
from meshc.tools.values.term_text import value_text
from meshrt.durable.entities.admin.verification import Finding, Verifier
from meshrt.durable.entities.runtime import TYPES
from meshrt.durable.store.interface import INTERNAL_PREFIX
from meshrt.durable.store.opening import existing_store
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.transfer import snapshot_of
from meshrt.durable.workflows.admin.integrity import RunVerifier
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, is_clustered_work
from meshrt.system import settings
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls


class _ReaderGone(BaseException):
    """The reader of the findings has closed the pipe, as `head` does."""


def verify_store(options: argparse.Namespace) -> int:
    """Check the store against a build, and return the exit status."""
    store = trio.run(_load, options)
    count = 0

    def report(finding: Finding) -> None:
        nonlocal count
        fields = _fields(finding)
        start = ",\n  " if count else '{"findings": [\n  '
        count += 1
        if not try_write(start + json.dumps(fields) if options.json else _finding_line(fields)):
            raise _ReaderGone

    with all_or_nothing("the check is incomplete"), snapshot_of(store) as snapshot:
        verifier = RunVerifier(snapshot, TYPES, Meter("verified {} rows").update)
        try:
            verifier.run(report)
        except _ReaderGone:
            return 1
    summary = _summary(verifier)
    if options.json:
        start = "\n], " if count else '{"findings": [], '
        members = (f"{json.dumps(name)}: {json.dumps(value)}" for name, value in summary.items())
        try_write(start + ", ".join(members) + "}\n")
    else:
        try_write(_summary_text(summary, count))
    return 1 if count else 0


async def _load(options: argparse.Namespace) -> SqlStore:
    async with aclosing(await existing_store(settings.STORE.get(), read_only=True)) as store:
        await load_project(store, options.project, json=options.json, reads_states=True)
        return store


def _fields(finding: Finding) -> Report:
    address = finding.address
    return {
        "table": finding.table or None,
        "type": address and address[0],
        "key": address and key_value(address[1]),
        "row": finding.row or None,
        "reason": hide_passwords(finding.reason),
    }


def _finding_line(fields: Report) -> str:
    key = None if fields["key"] is None else value_text(fields["key"])
    row = fields["row"] and f"({fields['row']})"
    place = " ".join(filter(None, [fields["table"] or "database", fields["type"], key, row]))
    return escape_controls(f"{place}: {fields['reason']}") + "\n"


def _summary(verifier: Verifier) -> dict[str, Any]:
    unhosted = sorted(verifier.unhosted.items())
    return {
        "rows": verifier.counts,
        "not_hosted": [{"type": name, "rows": n} for name, n in unhosted if _is_declared(name)],
    }


def _is_declared(type: str) -> bool:
    """Return whether a type is an entity or a workflow of a program, and not the runtime's."""
    if type.startswith(TYPE_PREFIX):
        return not is_clustered_work(type)
    return not type.startswith(INTERNAL_PREFIX)


def _summary_text(summary: Report, findings: int) -> str:
    lines = [
        f"note: this build does not host {row['type']}, so it has not decoded the values of "
        f"{counted(row['rows'], 'row')}"
        for row in summary["not_hosted"]
    ]
    outcome = counted(findings, "problem") if findings else "no problems"
    lines.append(f"verified {rows_text(summary['rows'])}: {outcome}")
    return "".join(f"{escape_controls(line)}\n" for line in lines)
