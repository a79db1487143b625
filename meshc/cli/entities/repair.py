"""The actions that repair a store: `retry`, `discard`, `delete` and `set-package`.

Each action first selects its rows and shows them. It then changes only those rows.
"""

import argparse
from array import array
from collections import Counter
from collections.abc import Sequence
from itertools import islice
from typing import Final

from meshc.cli.entities.inspection import (
    encoded_keys,
    holds_table,
    is_internal,
    message_filter,
    no_match,
    not_found,
    require_type,
)
from meshc.cli.output.reports import Rejected, Report, counted, entity_row, key_value, message_row
from meshc.cli.output.terminal import Meter, changing, confirm, show
from meshrt.durable.entities.admin import deletion, messages
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.queries import header
from meshrt.durable.store.shards import WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore
from meshrt.system.redaction import hide_passwords

_INTERNAL_WARNING: Final = (
    "Workflows depend on the types that start with `@`, so runs may wait forever after this "
    "change. To stop a run, use `meshc workflows cancel`."
)
_RUNS_WARNING: Final = (
    "A deleted run skips its compensations, and other runs that depend on it may wait forever. To "
    "stop a run but keep its id, use `meshc workflows cancel`."
)
_IDS_KEPT: Final = (
    "The replies to requests with an `id:` are kept until they expire. Until then, a repeated "
    "request returns its old reply and has no effect. --forget-ids removes them."
)
_IDS_FORGOTTEN: Final = "A repeated request with an `id:` will take effect again."


async def retry(store: SqlStore, options: argparse.Namespace) -> Report:
    """Make the matching failed messages due now."""
    ids, preview = await _select_messages(store, options)
    report, meter = show(preview, options), Meter(f"retried {{}} of {len(ids)}")
    if not options.dry_run:
        with changing(meter) as progress:
            await messages.retry(store, ids, message_filter(options), progress)
    return report | {"retried": meter.count}


async def discard(store: SqlStore, options: argparse.Namespace) -> Report:
    """Remove the matching messages."""
    ids, preview = await _select_messages(store, options)
    report, meter = show(preview, options), Meter(f"discarded {{}} of {len(ids)}")
    if ids and not options.dry_run:
        await confirm(store, preview, f"Discard {counted(len(ids), 'message')}?", options)
        with changing(meter) as progress:
            await messages.discard(store, ids, message_filter(options), progress)
    return report | {"discarded": meter.count}


async def _select_messages(
    store: SqlStore, options: argparse.Namespace
) -> tuple[Sequence[int], Report]:
    """Return the ids of the matching messages, and their preview."""
    ids, meter = array("q"), Meter("found {}")
    kinds: Counter[tuple[str, str, str]] = Counter()
    async for page in messages.scan(store, message_filter(options)):
        ids.extend(message.id for message in page)
        kinds.update((message.type, message.handler, message.status) for message in page)
        meter.update(len(ids))
    if missing := sorted(set(options.id or ()).difference(ids)):
        hint = " Pass --status any to select a message that has not failed."
        raise Rejected(
            f"no message with the id {missing[0]} matches, so nothing was changed."
            + (hint if (options.action, options.status) == ("discard", "failed") else "")
        )
    first = await messages.read(store, ids[: options.limit])
    preview: Report = {
        "messages": [message_row(message, with_address=True) for message in first],
        "more": len(ids) > options.limit,
        **await holds_table(store, first),
    }
    if preview["more"] or options.json:
        preview["totals"] = [
            {"type": type, "handler": handler, "status": status, "messages": count}
            for (type, handler, status), count in sorted(kinds.items())
        ]
    # A start or a signal is the program's request, and not a part of a run.
    if options.action == "discard" and any(
        is_internal(type) and handler not in ("start", "signal") for type, handler, _ in kinds
    ):
        preview["warning"] = _INTERNAL_WARNING
    return ids, preview | {"selected": len(ids)} | ({} if ids else await no_match(store, options))


async def delete(store: SqlStore, options: argparse.Namespace) -> Report:
    """Delete the matching entities."""
    settings = Settings.from_environment()
    selection = await _select_entities(store, options)
    total = len(selection.checksums)
    preview: Report = {
        "entities": list(map(entity_row, selection.first)),
        "more": total > options.limit,
        "selected": total,
        "timers_to_delete": selection.timers,
        "casts_to_keep": selection.casts,
    }
    if total and not options.json:
        preview["note"] = _IDS_FORGOTTEN if options.forget_ids else _IDS_KEPT
        if selection.casts:
            preview["note"] += (
                " A cast that runs after the deletion creates its entity again. To prevent that, "
                "first run `meshc entities discard` with --status any."
            )
    if total and is_internal(options.type):
        is_run = options.type.startswith(WORKFLOW_PREFIX)
        preview["warning"] = _RUNS_WARNING if is_run else _INTERNAL_WARNING
    report = show(preview, options)
    # Without a question, there is no time in which a change could surprise the user.
    timeout, keeps_changed = options.timeout_ms / 1000, not options.yes
    work = deletion.Deletion(store, selection, settings, timeout, keeps_changed=keeps_changed)
    if total and not options.dry_run:
        await confirm(store, preview, f"Delete {counted(total, 'entity', 'entities')}?", options)
        with changing(meter := Meter(f"deleted {{}} of {total}")) as progress:
            try:
                await work.run(progress)
            finally:
                meter.count = work.deleted
    if options.forget_ids and not options.dry_run:
        if not total:
            await confirm(store, preview, f"Forget the ids of {options.type}?", options)
        keys = [key for key in selection.checksums if key not in work.skip_reasons]
        await deletion.forget_ids(store, selection.criteria, keys)
    report["deleted"] = work.deleted
    if work.skip_reasons or options.json:
        failures = islice(work.skip_reasons.items(), options.limit)
        report["kept"] = len(work.skip_reasons)
        report["failed"] = [
            {"key": key_value(key), "error": hide_passwords(error)} for key, error in failures
        ]
    return report


async def _select_entities(store: SqlStore, options: argparse.Namespace) -> deletion.Selection:
    is_single = options.key is not None or not (options.all or options.prefix or options.state_type)
    entity_filter = deletion.Filter(
        type=options.type,
        keys=encoded_keys(options.key) if is_single else (),
        prefix=encode_key(options.prefix) if options.prefix else b"",
        state_type=options.state_type or "",
    )
    selection = await deletion.select(store, entity_filter, options.limit, Meter("found {}").update)
    if is_single and not selection.checksums:
        text = f"the store has no matching {options.type} with the key {options.key}"
        if options.key is None:
            text = f"the store has no {options.type} without a key. Pass a KEY, a filter or --all"
        raise await not_found(store, options.type, text)
    # The replies can outlast all other rows of the type.
    if not (selection.checksums or options.forget_ids):
        await require_type(store, options.type)
    return selection


async def set_package(store: SqlStore, options: argparse.Namespace) -> Report:
    """Replace the package name that the store records."""
    old, members = await header.recorded_package(store), (await store.view(None)).members
    preview: Report = {"old_package": old or None, "new_package": options.name}
    is_needed = old != options.name
    if members and is_needed:
        preview["warning"] = (
            f"The store lists {counted(len(members), 'program')} as running. A program of another "
            "package loses access to the store when it reconnects."
        )
    report = show(preview, options)
    if not is_needed or options.dry_run:
        return report | {"changed": False}
    await confirm(store, preview, f"Assign the store to {options.name}?", options)
    if not await header.replace_package(store, old, options.name):
        raise Rejected("the store's package has changed in the meantime. Run the command again")
    return report | {"changed": True}
