"""The text format and the JSON format of log lines. Both escape control characters."""

import re
import time
from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Final

from meshrt.system.terminal import escape_controls
from meshrt.system.wall_clock import wall_clock
from meshrt.values.collections.chunked import convert_text
from meshrt.values.json.canonical import canonical
from meshrt.values.json.encode import json_string

__mesh_preemptible__ = True

TEXT_CONTEXT: Final = ("workflow", "workflow_run", "workflow_step")
"""The fields of the context that the text format also shows."""

# The keys of a JSON line that only the runtime may set.
_RESERVED: Final = frozenset(
    {"time", "level", "message", "logger", "node", "pid", "process", "file", "line"}
    | {"trace_id", "span_id", "stack", "last_message", "state", "process_key", *TEXT_CONTEXT}
    | {"workflow_attempt"}
)

# A value that needs no quotes after `name=`.
_PLAIN: Final = re.compile(r"[^\s\"=\\]+")


def text_line(level: str, message: str, fields: Mapping[str, Any]) -> str:
    """Return a line of the form `TIME [level] message name=value`."""
    members = "".join([f" {_value(name)}={_value(value)}" for name, value in fields.items()])
    return convert_text(escape_controls, f"{_now()} [{level}] {message}{members}")


def json_line(level: str, logger: str, message: str, fields: Mapping[str, Any]) -> str:
    """Return a line that is one JSON object. The values of `fields` are JSON documents."""
    members = "".join(
        [f",{json_string(name)}:{canonical(value)}" for name, value in fields.items()]
    )
    start = f'"time":"{_now()}","level":{json_string(level)},"message":{json_string(message)}'
    # The escapes are valid in JSON strings, so they do not change any value.
    return convert_text(escape_controls, f'{{{start},"logger":{json_string(logger)}{members}}}')


def without_reserved_names(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return a program's `fields`, with underscores after each reserved name until it is unique.

    Most readers take the last of two equal keys, so a field could otherwise forge the level.
    """
    renamed = {}
    for name, value in fields.items():
        key = name
        while key in _RESERVED or (key != name and key in fields):
            key += "_"
        renamed[key] = value
    return renamed


def _now() -> str:
    # A reading of the running clock would change the time at which a test stops it.
    now = wall_clock.now() if wall_clock.is_stopped else int(time.time() * 1000)
    seconds, ms = divmod(now, 1000)
    return f"{_date_and_time(seconds)}.{ms:03}Z"


@lru_cache(1)
def _date_and_time(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds))


def _value(value: object) -> str:
    text = value if isinstance(value, str) else canonical(value)
    is_plain = text.isalnum() or (_PLAIN.fullmatch(text) and text.isprintable())
    return text if is_plain else json_string(text)
