"""The check of a build before it migrates a store that an earlier release has written."""

import time
from typing import Final

from meshrt.durable.entities.admission import BuildRefused, Candidate
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.schemas.code_check import CODE_CHECKS
from meshrt.durable.schema.registry import SCHEMA_TEXTS, current_schema
from meshrt.durable.store.migration import Migration
from meshrt.durable.store.tables import SqlStore
from meshrt.system.settings import SCHEMA_CHECK
lazy from meshrt.durable.entities.schemas.start_up import check_without_recording, progress_logger

_NOT_MIGRATED: Final = (
    "This build has not migrated the store, so the older version of Mesh can still use it."
)


def migration_of(store: SqlStore, host: Host) -> Migration:
    """Return the `SqlStore.migrate` of a member. It raises `BuildRefused` for a bad build."""

    async def check() -> None:
        if not SCHEMA_TEXTS or SCHEMA_CHECK.text() == "warn":
            return
        log_progress = progress_logger(host.log)

        def progress(type_: str, rows: int) -> None:
            # A script whose first call timed out during each search could never start.
            host.caller.restart_default_timeouts(time.monotonic())
            log_progress(type_, rows)

        candidate = Candidate(0, host.membership.me.node, host.types, host.log)
        checks = [create(store, host.log) for create in CODE_CHECKS]
        try:
            await check_without_recording(store, current_schema(), candidate, progress, checks)
        except BuildRefused as refusal:
            raise BuildRefused(f"{refusal}\n{_NOT_MIGRATED}") from None

    def announce() -> None:
        host.caller.restart_default_timeouts(time.monotonic())
        host.log(f"migrated {store.name}. Older versions of Mesh cannot use it any more")

    return Migration(store, check, announce)
