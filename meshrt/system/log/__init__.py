"""Logging. Every line of `Log` and of the runtime is a record of Python's `logging`.

    formats  the text format and the JSON format
    handler  the handler for standard error, and the configuration of `logging`

Lines are formatted here and not in the handler, because a process cannot be preempted inside
`logging`, and a line can be long. Programs without processes import this package on first use.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from meshrt.system.log.formats import TEXT_CONTEXT, json_line, text_line, without_reserved_names
from meshrt.system.log.handler import (
    CONTEXT,
    FALLBACK,
    HANDLER,
    configure,
    context,
    get_logger,
    is_enabled,
    report_at_startup,
    set_level,
)
from meshrt.system.muting import MUTED
from meshrt.system.redaction import hide_passwords, is_harmless, redact, redact_data
from meshrt.system.settings import LEVELS, is_json
from meshrt.system.terminal import escape_controls, safe_line
from meshrt.values.json.numerals import Numeral
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError

__all__ = [
    "CONTEXT",
    "PREFIX",
    "configure",
    "report",
    "report_at_startup",
    "report_exit",
    "set_level",
    "write",
]

__mesh_preemptible__ = True

PREFIX: Final = "[mesh-rt] "
"""The prefix of the reports of servers and clients in the text format."""

_PROGRAM_LOGGER: Final = "mesh.app"

# The types of the usual fields, which need no conversion for other handlers.
_PLAIN_TYPES: Final = frozenset({str, int})


def write(level: str, text: str, fields: str = "{}", logger: str = _PROGRAM_LOGGER) -> None:
    """Log `text`, if `logger` accepts `level`.

    `level` is `debug`, `info`, `warning` or `error`. `fields` is the text of a JSON object. Any
    other JSON value, and text that is not JSON, becomes the field `value`. All records are
    redacted. Only the program's own, whose logger is `mesh.app`, are muted during a replay.
    """
    if not is_enabled(get_logger(logger), LEVELS[level]):
        return
    if MUTED and logger == _PROGRAM_LOGGER and MUTED[0]():
        return
    try:
        tree = {} if fields == "{}" else parse(fields)
    except JsonSyntaxError:
        tree = fields
    user_fields = tree if isinstance(tree, dict) else {"value": tree}
    is_program = logger == _PROGRAM_LOGGER
    if not (is_program and is_harmless(f"{text} {fields}")):
        text = hide_passwords(text) if is_program else redact(text)
        user_fields = redact_data(user_fields)
    members = context() | without_reserved_names(user_fields)
    if is_json():
        line = json_line(level, logger, text, members)
    else:
        # The runtime's own lines about a run name it in their text.
        if is_program:
            user_fields |= {name: members[name] for name in TEXT_CONTEXT if name in members}
        line = text_line(level, text, user_fields)
    _emit(level, logger, text if is_program else escape_controls(text), members, line)


def report(
    level: str,
    logger: str,
    text: str,
    *,
    prefix: str = "",
    details: Sequence[str] = (),
    fields: Mapping[str, Any] | None = None,
    error: BaseException | None = None,
    is_exit_message: bool = False,
) -> None:
    """Log a message of the runtime.

    The text format shows `prefix` and `text`, and then the lines in `details`. The JSON format
    shows `text` and `fields`, whose values are strings, integers or lists of strings. They replace
    context fields of the same name. All strings may be untrusted: they are redacted and escaped.

    `error` becomes the record's `exc_info`, which only other handlers use. An exit message belongs
    to the program's output, so its text has no time or level.
    """
    if not is_enabled(get_logger(logger), LEVELS[level]):
        return
    # Both formats escape control characters, and JSON would escape the backslash of an escape.
    text = redact(text)
    members = context() | {name: _redact_value(value) for name, value in (fields or {}).items()}
    if is_json():
        line = json_line(level, logger, text, members)
    else:
        first = escape_controls(text) if is_exit_message else text_line(level, prefix + text, {})
        line = "\n".join([first, *map(safe_line, details)])
    _emit(level, logger, escape_controls(text), members, line, error)


def report_exit(message: object) -> None:
    """Log the argument of Python's `sys.exit("…")`, which may have several lines."""
    first, *rest = str(message).split("\n")
    text = str(message) if is_json() else first
    report("error", "mesh.crash", text, details=rest, is_exit_message=True)


def _redact_value(value: Any) -> Any:
    if isinstance(value, list):
        return [*map(redact, value)]
    return redact(value) if isinstance(value, str) else value


def _emit(
    level: str, name: str, text: str, fields: dict[str, Any], line: str, error: Any = None
) -> None:
    logger = get_logger(name)
    file, number = fields.get("file", ""), fields.get("line", 0)
    exc_info = None if error is None else (type(error), error, error.__traceback__)
    record = logger.makeRecord(name, LEVELS[level], file, number, text, (), exc_info)
    record.fields = _with_floats(fields)
    record.mesh_line = line
    try:
        (logger if logger.hasHandlers() else FALLBACK).handle(record)
    except Exception:
        # A faulty handler of the host must not lose the record or crash the code that reports.
        HANDLER.handle(record)


def _with_floats(value: Any) -> Any:
    """Convert a JSON document to the plain Python values that other handlers expect."""
    if isinstance(value, dict):
        return {
            name: child if child.__class__ in _PLAIN_TYPES else _with_floats(child)
            for name, child in value.items()
        }
    if isinstance(value, list):
        return [_with_floats(child) for child in value]
    return float(value) if isinstance(value, Numeral) else value
