"""The actions `schedules` and `unschedule`, for the schedules that programs have created."""

import argparse

from meshc.cli.output.reports import Rejected, Report, instant_text, limited_table
from meshc.cli.workflows.control import deliver
from meshc.cli.workflows.selection import stored_name
from meshc.tools.values.term_text import term_text
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.queries import state_table
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.named_schedule import TYPE, RemoveSchedule
from meshrt.durable.workflows.rules.record import TYPE_PREFIX
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.durable.workflows.storage.schedule_list import read_page


async def list_schedules(store: SqlStore, options: argparse.Namespace) -> Report:
    """List the schedules in the order of their names."""
    workflow = await stored_name(store, options.workflow) if options.workflow else ""
    rows: list[Report] = []
    after = options.after
    while True:
        page, after = await read_page(store, workflow, after)
        for name, state in page.items():
            request = state.request
            rows.append(
                {
                    "name": name,
                    "workflow": request.workflow,
                    "arguments": term_text(StartRun.from_term(request.start).arguments),
                    "cron": request.cron,
                    "zone": request.zone,
                    "due": instant_text(state.due),
                }
            )
        if len(rows) > options.limit or not after:
            break
    report = limited_table("schedules", rows[: options.limit + 1], options.limit)
    if report["more"]:
        report["next"] = rows[options.limit - 1]["name"]
    hosted = await store.hosted_types()
    used = {row["workflow"] for row in rows[: options.limit]}
    if names := ", ".join(sorted(name for name in used if TYPE_PREFIX + name not in hosted)):
        report["warning"] = f"No running program has {names}. The schedules wait until one starts."
    return report


async def unschedule(store: SqlStore, options: argparse.Namespace) -> Report:
    """Remove a schedule. Its runs continue."""
    key = encode_key(options.name)
    if not await state_table.find_entities(store, TYPE, [key]):
        raise Rejected(
            f"the store has no schedule `{options.name}`. `meshc workflows schedules` lists the "
            "schedules. To remove the option `cron:` of a workflow, deploy a build without it"
        )
    return {"name": options.name} | await deliver(store, (TYPE, key), RemoveSchedule(), options)
