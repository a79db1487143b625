"""The actions `cancel` and `resume`, for one run or for all that match some filters."""

import argparse
from collections import Counter
from typing import NamedTuple

import trio

from meshc.cli.output import terminal
from meshc.cli.output.reports import Rejected, Report, counted
from meshc.cli.output.terminal import Meter, changing
from meshc.cli.workflows.inspection import error_text, run_row
from meshc.cli.workflows.selection import named_run, run_filter
from meshrt.durable.store.interface import Address
from meshrt.durable.store.pace import BATCH
from meshrt.durable.store.queries import run_index
from meshrt.durable.store.shards import SCHEDULES
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import requests, runs
from meshrt.durable.workflows.admin.runs import StoredRun
from meshrt.durable.workflows.engine.outcomes import awaited_child_note
from meshrt.durable.workflows.rules.record import BLOCKED, CANCELLED, COMPLETED, TYPE_PREFIX
from meshrt.durable.workflows.rules.requests import CancelRun, Request, ResumeRun
from meshrt.system.redaction import hide_passwords


class _Change(NamedTuple):
    """A request, and the runs for which it makes sense.

    Attributes:
        statuses: The statuses that a filter selects by default.
        question: The question before a bulk change, with `{}` for the runs.
        if_blocked: The advice for a run that blocks again.
    """

    request: CancelRun | ResumeRun
    statuses: tuple[str, ...]
    question: str
    if_blocked: str = ""


async def cancel(store: SqlStore, options: argparse.Namespace) -> Report:
    """Cancel runs."""
    question = "Cancel {} without compensations?" if options.force else "Cancel {}?"
    advice = f"If that cannot be fixed, {requests.FORCE}"
    change = _Change(CancelRun(options.force), runs.UNFINISHED, question, advice)
    return await _apply(store, change, options)


async def resume(store: SqlStore, options: argparse.Namespace) -> Report:
    """Continue blocked runs."""
    return await _apply(store, _Change(ResumeRun(), (BLOCKED,), "Resume {}?"), options)


async def _apply(store: SqlStore, change: _Change, options: argparse.Namespace) -> Report:
    return await (_change_all if options.id is None else _change_run)(store, change, options)


async def _change_run(store: SqlStore, change: _Change, options: argparse.Namespace) -> Report:
    address, run = await named_run(store, options)
    if run is None and isinstance(change.request, ResumeRun):
        raise Rejected(f"the run `{options.id}` is not blocked, because it has not started yet")
    if run is not None and (objection := requests.objection(change.request, run)):
        raise Rejected(f"the run `{run.id}` {objection}")
    report: Report = {"workflow": address[0].removeprefix(TYPE_PREFIX), "id": options.id}
    if options.dry_run:
        return report | {"request": "not sent", "status": run.status if run else "queued"}
    report |= await deliver(store, address, change.request, options)
    if report["request"] == "applied":
        deadline = trio.current_time() + options.timeout_ms / 1000
        for latest in await requests.await_rest(store, [address], deadline):
            if latest.state == BLOCKED:
                raise Rejected(f"the run `{latest.id}` {_blocked_again(change, latest)}")
            report["status"] = latest.status
            if latest.is_failed:
                report["error"] = error_text(latest)
            if latest.record and latest.record.awaited_child:
                report["note"] = awaited_child_note(latest.record.awaited_child)
            elif change.request == CancelRun() and latest.record and latest.record.is_committed:
                raise Rejected(f"the run `{latest.id}` {requests.COMMITTED}")
            elif isinstance(change.request, CancelRun) and latest.state != CANCELLED:
                report["note"] = (
                    f"The run has {latest.status} before the cancellation could stop it."
                    if latest.state == COMPLETED
                    else "The run is cancelled as soon as its remaining steps have finished."
                )
            elif latest.state == CANCELLED and latest.record:
                for child in (await run_index.children(store, latest.record.uid, ("", b"")))[:1]:
                    report["note"] = (
                        f"Its children, such as `{runs.id_of(child.key)}`, still finish their "
                        "steps and compensations. A child that hangs needs its own --force."
                    )
    return report


async def deliver(
    store: SqlStore,
    address: Address,
    request: Request[object],
    options: argparse.Namespace,
) -> Report:
    """Send a request to one run, and report whether it is "applied" or "stored".

    Raises `Rejected` if the run refuses it.
    """
    meter = Meter("{} request is stored, and stays valid")
    with changing(meter) as progress:
        ids = await requests.send(store, [address], request)
        timeout, meter.count = options.timeout_ms / 1000, 1
        outcomes = await requests.await_outcomes(store, ids, timeout, lambda _: progress(1))
    if outcomes.errors:
        raise Rejected(f"the request has failed: {hide_passwords(outcomes.errors[address])}")
    if outcomes.applied:
        return {"request": "applied"}
    note = await _why_stored(store, outcomes.stored)
    if request == CancelRun(True) and address[0] not in await store.hosted_types():
        note += f" If none will, remove the run with `meshc entities delete '{address[0]}' ID`."
    return {"request": "stored", "note": note}


async def _why_stored(store: SqlStore, addresses: list[Address]) -> str:
    subject = "The request takes" if len(addresses) == 1 else "The requests take"
    if unhosted := {type_ for type_, _ in addresses} - await store.hosted_types():
        names = ", ".join(sorted(type_.removeprefix(TYPE_PREFIX) for type_ in unhosted))
        names = "a workflow" if names == SCHEDULES else names
        return f"No running program has {names}. {subject} effect when one starts."
    return f"No program has answered in time. {subject} effect later, so do not repeat the command."


def _blocked_again(change: _Change, run: StoredRun) -> str:
    return f"is blocked again: {hide_passwords(run.error)}. {change.if_blocked}".removesuffix(". ")


async def _change_all(store: SqlStore, change: _Change, options: argparse.Namespace) -> Report:
    criteria = await run_filter(store, options)
    criteria = criteria._replace(statuses=criteria.statuses or change.statuses)
    selected, preview = await _select(store, change, criteria, options.limit)
    report = terminal.show(preview, options)
    ids: dict[int, Address] = {}
    if selected and not options.dry_run:
        question = change.question.format(counted(len(selected), "run"))
        await terminal.confirm(store, preview, question, options)
        with changing(Meter(f"stored {{}} of {len(selected)} requests")) as progress:
            addresses = await _in_order(store, change, criteria, selected)
            for start in range(0, len(addresses), BATCH):
                ids |= await requests.send(store, addresses[start : start + BATCH], change.request)
                progress(len(ids))
    with changing(Meter(f"applied {{}} of {len(ids)} stored requests")) as progress:
        outcomes = await requests.await_outcomes(store, ids, options.timeout_ms / 1000, progress)
    report |= {"applied": len(outcomes.applied), "stored": len(outcomes.stored)}
    if outcomes.stored:
        report["note"] = await _why_stored(store, outcomes.stored)
    return report | await _effects(store, change, outcomes, options)


async def _in_order(
    store: SqlStore, change: _Change, criteria: runs.Filter, selected: set[str]
) -> list[Address]:
    """Return the selected runs in an order in which no parent sees a child fail."""
    order = requests.ChildrenFirst()
    # A run may have changed while the user read, and its id may have been reused.
    async for page in runs.scan(store, criteria):
        for run in page:
            is_selected = run.record and run.record.uid in selected
            if is_selected and not requests.objection(change.request, run):
                order.add(run)
    return order.sorted() if isinstance(change.request, ResumeRun) else order.sorted()[::-1]


async def _select(
    store: SqlStore, change: _Change, criteria: runs.Filter, limit: int
) -> tuple[set[str], Report]:
    """Return the `uid` of each run that would accept the request, and their preview."""
    selected, meter = set[str](), Meter("found {}")
    rows: list[Report] = []
    objections: Counter[str] = Counter()
    async for page in runs.scan(store, criteria):
        for run in page:
            if objection := requests.objection(change.request, run):
                objections[objection] += 1
            elif run.record is not None:
                selected.add(run.record.uid)
                rows += [run_row(run)] if len(rows) < limit else []
        meter.update(len(selected))
    preview: Report = {"runs": rows, "more": len(selected) > limit, "selected": len(selected)}
    if objections:
        preview["skipped"] = [
            {"runs": count, "reason": f"the run {objection}"}
            for objection, count in objections.items()
        ]
    return selected, preview


async def _effects(
    store: SqlStore, change: _Change, outcomes: requests.Outcomes, options: argparse.Namespace
) -> Report:
    """Return the statuses that the runs have reached, and the first runs that have failed."""
    errors = {address: hide_passwords(error) for address, error in outcomes.errors.items()}
    statuses: Counter[str] = Counter()
    deadline = trio.current_time() + options.timeout_ms / 1000
    for start in range(0, len(outcomes.applied), BATCH):
        batch = outcomes.applied[start : start + BATCH]
        for run in await requests.await_rest(store, batch, deadline):
            statuses[run.status] += 1
            if run.state == BLOCKED and len(errors) < options.limit:
                errors[run.address] = f"it {_blocked_again(change, run)}"
    tables = {
        "statuses": [{"status": name, "runs": count} for name, count in sorted(statuses.items())],
        "failed": [
            {"workflow": type_.removeprefix(TYPE_PREFIX), "id": runs.id_of(key), "error": error}
            for (type_, key), error in list(errors.items())[: options.limit]
        ],
    }
    return {name: rows for name, rows in tables.items() if rows or options.json}
