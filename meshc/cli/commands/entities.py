"""`meshc entities`: inspect and upgrade the entities in a store."""

from __future__ import annotations

import argparse
import json
import os
import re
from contextlib import aclosing
from typing import Any

import trio

from meshc.cli.node_client import failure, table, written
from meshc.cli.term_text import term_text, value_text
from meshrt.calendar.civil import from_microseconds
from meshrt.calendar.iso8601 import format_instant
from meshrt.entities.checksums import MISMATCH, is_intact
from meshrt.entities.store import admin
from meshrt.entities.store.interface import Key, StoreError, decode_key, encode_key
from meshrt.entities.store.opening import STORE, existing_store
from meshrt.entities.store.tables import SqlStore
from meshrt.system.terminal import escape_controls

Report = dict[str, Any]
"""The result of an action. Each list has the rows of a table."""


class _Rejected(Exception):
    """A request that the store cannot answer. The message is for the user."""


def entities(options: argparse.Namespace) -> int:
    """Run the command and return the exit status."""
    try:
        report = trio.run(_run, options)
    except (StoreError, _Rejected) as error:
        return failure("entities", str(error))
    written(json.dumps(report, indent=2) + "\n" if options.json else _as_text(report))
    return 1 if options.action == "upgrade" and report["failed"] else 0


async def _run(options: argparse.Namespace) -> Report:
    action = {"list": _list, "show": _show, "failed": _failed, "upgrade": _upgrade}[options.action]
    if re.search("[\ud800-\udfff]", getattr(options, "type", None) or ""):
        raise _Rejected("TYPE is not valid Unicode")
    store = await existing_store(os.environ.get(STORE), read_only=action is not _upgrade)
    async with aclosing(store):
        return await action(store, options)


async def _list(store: SqlStore, options: argparse.Namespace) -> Report:
    if options.type is None:
        return {"types": [count._asdict() for count in await admin.count_states(store)]}
    first = await store.keys(options.type, None, 1)
    if not first:
        raise await _not_found(store, options.type, f"the store has no entity of {options.type}")
    after = None
    if options.after is not None:
        # All keys of a type have the same kind, which is their first byte.
        after = next((key for key in _keys(options.after) if key[:1] == first[0][:1]), None)
        if after is None:
            raise _Rejected(f"{value_text(options.after)} is not a valid key of {options.type}")
    rows = await admin.list_states(store, options.type, after, options.limit + 1)
    found = [
        {"key": _key(store, row.key), "state_type": row.state_type, "bytes": row.size}
        for row in rows
    ]
    return _limited("entities", found, options.limit)


async def _show(store: SqlStore, options: argparse.Namespace) -> Report:
    for key in _keys(options.key):
        rows = (await store.load([(options.type, key)], [])).states
        if rows and not is_intact(rows[0]):
            raise _Rejected(f"the stored state cannot be read: {MISMATCH}")
        row = rows[0] if rows and rows[0].state is not None else None
        pending = await admin.messages_for(store, (options.type, key), options.limit + 1)
        if row or pending:
            return {
                "type": options.type,
                "key": _key(store, key),
                "state_type": row and row.state_type,
                "state": row and term_text(row.state or b""),
            } | _limited("messages", [_message(each) for each in pending], options.limit)
    wanted = "without a key" if options.key is None else f"with the key {options.key}"
    raise await _not_found(store, options.type, f"the store has no {options.type} {wanted}")


async def _failed(store: SqlStore, options: argparse.Namespace) -> Report:
    failed = await admin.failed_messages(store, options.limit + 1)
    found = [_address(store, each) | _message(each) for each in failed]
    return _limited("messages", found, options.limit)


async def _upgrade(store: SqlStore, options: argparse.Namespace) -> Report:
    counts = [each for each in await admin.count_states(store) if options.type in (None, each.type)]
    if options.type is not None and not counts:
        raise await _not_found(store, options.type, f"the store has no entity of {options.type}")
    hosted = {type for member in (await store.view(None)).members for type in member.types}
    if counts and not any(count.type in hosted for count in counts):
        raise _Rejected(f"no running program hosts {counts[0].type}. Start the program first")
    report: Report = {"types": [], "failed": []}
    for count in counts:
        upgraded, failed = 0, list[admin.Pending]()
        if count.type in hosted:
            timeout = options.timeout_ms / 1000
            upgraded, failed = await admin.upgrade_states(store, *count[:2], timeout)
        report["types"].append(
            count._asdict() | {"upgraded": upgraded, "hosted": count.type in hosted}
        )
        report["failed"] += [_address(store, each) | {"error": each.error} for each in failed]
    return report


async def _not_found(store: SqlStore, type: str, text: str) -> _Rejected:
    types = sorted({count.type for count in await admin.count_states(store)})
    if type in types:
        return _Rejected(f"{text}. `meshc entities list {type}` lists the keys")
    return _Rejected(f"{text}. The stored types are: {', '.join(types) or '(none)'}")


def _keys(text: str | None) -> list[bytes]:
    """Return the encoded keys that a command-line argument can represent."""
    keys: list[Key] = [text]
    if text and re.fullmatch(r"-?[0-9]{1,19}", text) and -(2**63) <= int(text) < 2**63:
        keys.append(int(text))
    return list(map(encode_key, keys))


def _key(store: SqlStore, data: bytes) -> Key:
    try:
        return decode_key(data)
    except ValueError:
        raise store.corrupt("an entity has an invalid key") from None


def _address(store: SqlStore, message: admin.Pending) -> Report:
    return {"type": message.type, "key": _key(store, message.key)}


def _message(message: admin.Pending) -> Report:
    return {
        "message": message.handler + term_text(message.arguments),
        "timer": None if message.timer is None else message.timer.decode(errors="backslashreplace"),
        "due": format_instant(from_microseconds(message.due * 1000)) if message.due else None,
        "attempts": message.attempts,
        "error": message.error or None,
    }


def _limited(name: str, rows: list[Report], limit: int) -> Report:
    return {name: rows[:limit], "more": len(rows) > limit}


def _as_text(report: Report) -> str:
    lines = []
    for name, value in report.items():
        if name == "more":
            lines += ["… and more; raise --limit to see them"] if value else []
        elif isinstance(value, list) and value:
            cells = [[_cell(*field) for field in row.items()] for row in value]
            lines += [f"{name}:", *(f"  {line}" for line in table([list(value[0]), *cells]))]
        else:
            lines.append(f"{name}: {'(none)' if value == [] else _cell(name, value)}")
    return "".join(f"{escape_controls(line)}\n" for line in lines)


def _cell(name: str, value: Any) -> str:
    if value is None:
        return "-"
    return value if isinstance(value, str) and name != "key" else value_text(value)
