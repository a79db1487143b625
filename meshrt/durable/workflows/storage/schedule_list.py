"""The reading of the named schedules from the store, for programs and operators."""

from typing import cast

from meshrt.durable.store.checksums import is_intact
from meshrt.durable.store.interface import StateRow, decode_key, encode_key
from meshrt.durable.store.queries import row_pages
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.named_schedule import TYPE, NamedSchedule, decode_state


async def read_page(
    store: SqlStore, workflow: str, after: str
) -> tuple[dict[str, NamedSchedule], str]:
    """Return some schedules whose names follow `after`, in that order.

    Unless `workflow` is "", they belong to that workflow. The second result is the `after` of the
    next page, or "" if there is none. Damaged rows are left out, and `meshc store verify`
    reports them.
    """
    start = (encode_key(after),)
    page = await row_pages.read_page(store, row_pages.states(), TYPE, start, set(), {workflow})
    schedules = {}
    for row in sorted(filter(is_intact, page.rows), key=lambda row: row.key):
        assert isinstance(row, StateRow)
        schedule = decode_state(row.state or b"")
        if schedule is not None and workflow in ("", schedule.request.workflow):
            schedules[str(decode_key(row.key))] = schedule
    return schedules, "".join(str(decode_key(cast(bytes, key))) for key in page.end)
