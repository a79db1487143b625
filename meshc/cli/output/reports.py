"""The results and errors of the actions, as JSON objects and as text."""

from typing import Any, Final

from meshc.cli.output.text import table
from meshc.tools.values.term_text import term_text, value_text
from meshrt.durable.entities.admin.states import stored_size
from meshrt.durable.store.interface import Key, decode_key
from meshrt.durable.store.queries.message_table import Pending
from meshrt.durable.store.queries.state_table import Entity
from meshrt.durable.workflows.admin.details import arguments_of
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, split_signal_name
from meshrt.durable.workflows.rules.requests import CancelRun, SignalRun, StartRun, decode_change
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.calendar.iso8601 import format_instant

Report = dict[str, Any]
"""The result of an action. Each list has the rows of a table."""

# The start of the year 10000, in milliseconds.
_END_OF_CALENDAR: Final = 253_402_300_800_000

# Many JSON tools convert each number to a double (RFC 7493, section 2.2).
_MAX_NUMBER: Final = 2**53 - 1


class Block(str):
    """A field of several lines, which a terminal shows indented below its name."""

    __slots__ = ()


class Rejected(Exception):
    """A request that cannot be carried out. The message is for the user."""


def key_value(data: bytes) -> Key:
    """Decode a key. A damaged key is described, so that its row can still be removed."""
    try:
        return decode_key(data)
    except ValueError:
        return f"<invalid key {data.hex()}>"


def entity_row(entity: Entity) -> Report:
    """Return the columns of a stored entity."""
    size = stored_size(entity)
    return {"key": key_value(entity.key), "state_type": entity.state_type, "bytes": size}


def address(message: Pending) -> Report:
    """Return the columns that name a message's entity."""
    return {"type": message.type, "key": key_value(message.key)}


def id_value(id_: int) -> int | str:
    """Return the id of a message. A rounded one could name another message of the same commit."""
    return id_ if id_ <= _MAX_NUMBER else str(id_)


def message_row(message: Pending, *, with_address: bool = False) -> Report:
    """Return the columns of a message."""
    return {
        "id": id_value(message.id),
        **(address(message) if with_address else {}),
        "message": _message_text(message),
        "timer": None if message.timer is None else message.timer.decode(errors="backslashreplace"),
        "status": message.status,
        "due": None if message.status == "held" else instant_text(message.due),
        "attempts": message.attempts,
        "error": hide_passwords(message.error) or None,
    }


def _message_text(message: Pending) -> str:
    """Format a message. In a request to a run, the program's values are serialized once more."""
    if message.type.startswith(TYPE_PREFIX):
        match decode_change(message.handler, message.arguments):
            case StartRun(arguments=data):
                return f"start{term_text(data)}"
            case SignalRun(name=name, data=data):
                return f"signal({value_text(split_signal_name(name)[0])}, {term_text(data)})"
            case CancelRun(is_forced=is_forced):
                return "cancel(force: true)" if is_forced else "cancel()"
        if (arguments := arguments_of(message)) is not None:
            return message.handler + (value_text(arguments) if arguments else "()")
    return message.handler + term_text(message.arguments)


def instant_text(ms: int) -> str | None:
    """Format a stored time, which is in milliseconds since the Unix epoch. 0 means no time."""
    if ms >= _END_OF_CALENDAR:
        return "never"
    return format_instant(from_microseconds(ms * 1000)) if ms > 0 else None


def counted(number: int, singular: str, plural: str = "") -> str:
    """Return a number with its noun, such as "2 runs"."""
    return f"{number} {singular if number == 1 else plural or singular + 's'}"


def limited_table(name: str, rows: list[Report], limit: int) -> Report:
    """Return a table of the first `limit` rows, and whether there are more."""
    return {name: rows[:limit], "more": len(rows) > limit}


def as_text(report: Report) -> str:
    """Format a report for a terminal."""
    lines = []
    for name, value in report.items():
        if name == "more":
            lines += ["… and more; raise --limit to see them"] if value else []
        elif isinstance(value, Block):
            lines += [f"{name}:", *(f"  {line}".rstrip() for line in value.split("\n"))]
        elif isinstance(value, list) and value:
            cells = [[_cell(*field) for field in row.items()] for row in value]
            lines += [f"{name}:", *(f"  {line}" for line in table([list(value[0]), *cells]))]
        else:
            lines.append(f"{name}: {'(none)' if value == [] else _cell(name, value)}")
    return "".join(f"{escape_controls(line)}\n" for line in lines)


def _cell(name: str, value: Any) -> str:
    if value is None:
        return "-"
    return value if isinstance(value, str) and not name.endswith("key") else value_text(value)
