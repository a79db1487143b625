"""Log output for the `Log` module and the HTTP access log."""

from __future__ import annotations

import os
import re
from datetime import UTC, datetime
from typing import Final

from meshrt.json.canonical import canonical
from meshrt.json.encode import json_string
from meshrt.json.parse import parse
from meshrt.system.stdio import queue_error_line
from meshrt.system.terminal import escape_controls
from meshrt.values.collections.chunked import converted

__mesh_preemptible__ = True

_LEVELS: Final = ("debug", "info", "warning", "error", "none")
_OWN_KEYS: Final = ("time", "level", "message")

# A value that needs no quotes after `name=`.
_PLAIN: Final = re.compile(r"[^\s\"=\\]+")

_min_level = -1


def set_level(level: str) -> None:
    """Set the minimum level that is logged."""
    global _min_level
    _min_level = _LEVELS.index(level)


def write(level: str, text: str, fields: str = "{}") -> None:
    """Write one line, with control characters escaped, if `level` is enabled.

    `fields` is the text of a JSON object.
    """
    if _min_level < 0:
        asked = os.environ.get("MESH_LOG", "")
        set_level(asked if asked in _LEVELS else "info")
    if _LEVELS.index(level) < _min_level:
        return
    if os.environ.get("MESH_LOG_FORMAT") == "json":
        line = f'{{"time":"{_now()}","level":"{level}","message":{json_string(text)}'
        more = _json_members(fields)
        line += f",{more}}}" if more else "}"
    else:
        line = f"{_now()} [{level}] {text}{_members(fields)}"
    # The escapes are valid in JSON strings, so they do not change any value.
    queue_error_line(converted(escape_controls, line))


def _now() -> str:
    return datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _json_members(fields: str) -> str:
    """Return the members that follow the message in a JSON line.

    Most readers take the last of two equal keys. A field therefore gets the prefix `fields.` if it
    would replace the time, the level or the message.
    """
    # Raw line breaks and tabs can only be white space between the tokens.
    fields = fields.replace("\n", " ").replace("\r", " ").replace("\t", " ").strip()
    if not fields.startswith("{"):
        return f'"value":{fields}'
    if "\\u" in fields or any(f'"{key}"' in fields for key in _OWN_KEYS):
        tree = parse(fields)
        if isinstance(tree, dict) and any(key in tree for key in _OWN_KEYS):
            return ",".join(
                f"{json_string('fields.' + key if key in _OWN_KEYS else key)}:{canonical(value)}"
                for key, value in tree.items()
            )
    return fields[1:-1].strip()


def _members(fields: str) -> str:
    if fields == "{}":
        return ""
    tree = parse(fields)
    members = tree.items() if isinstance(tree, dict) else [("value", tree)]
    return "".join(f" {_value(name)}={_value(value)}" for name, value in members)


def _value(value: object) -> str:
    text = value if isinstance(value, str) else canonical(value)
    return text if _PLAIN.fullmatch(text) and text.isprintable() else json_string(text)
