"""What `Log` writes, and the access log of HTTP servers."""

from __future__ import annotations

import os
import re
from datetime import UTC, datetime
from typing import Final

from meshrt.json.canonical import canonical
from meshrt.json.encode import json_string
from meshrt.json.parse import parse
from meshrt.system.stdio import write_error

_LEVELS: Final = ("debug", "info", "warning", "error", "none")

# What needs no quotes behind `name=`.
_PLAIN: Final = re.compile(r"[^\s\"=\\\x00-\x1f]+")

_least = -1


def set_level(level: str) -> None:
    """Write lines of this level and above."""
    global _least
    _least = _LEVELS.index(level)


def write(level: str, text: str, fields: str = "{}") -> None:
    """Write a line, if its level is asked for. `fields` is the text of a JSON object."""
    if _least < 0:
        asked = os.environ.get("MESH_LOG", "")
        set_level(asked if asked in _LEVELS else "info")
    if _LEVELS.index(level) < _least:
        return
    if os.environ.get("MESH_LOG_FORMAT") == "json":
        line = f'{{"time":"{_now()}","level":"{level}","message":{json_string(text)}'
        more = fields.strip()[1:-1] if fields.startswith("{") else f'"value":{fields}'
        line += f",{more}}}" if more else "}"
    else:
        line = f"{_now()} [{level}] {_one_line(text)}{_members(fields)}"
    write_error(line + "\n", report=True)


def _now() -> str:
    return datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _one_line(text: str) -> str:
    """Nobody is to write lines of their own by what they send to a program."""
    return text if text.isprintable() else json_string(text)[1:-1]


def _members(fields: str) -> str:
    if fields == "{}":
        return ""
    tree = parse(fields)
    members = tree.items() if isinstance(tree, dict) else [("value", tree)]
    return "".join(f" {name}={_value(value)}" for name, value in members)


def _value(value: object) -> str:
    text = value if isinstance(value, str) else canonical(value)
    return text if _PLAIN.fullmatch(text) else json_string(text)
