"""The logging settings: `MESH_LOG` and `MESH_LOG_FORMAT`.

Every program validates them when it starts, so this module does not import `logging`.
"""

from __future__ import annotations

import os

LEVELS = {"debug": 10, "info": 20, "warning": 30, "error": 40, "none": 100}
"""The numbers that `logging` uses for the levels."""

STANDALONE: list[None] = []
"""A mutable flag that is non-empty if the OS process is a Mesh program, not a Python host."""


def is_json() -> bool:
    """Return whether `MESH_LOG_FORMAT` selects JSON."""
    return os.environ.get("MESH_LOG_FORMAT") == "json"


def read_levels() -> dict[str, int]:
    """Return the levels in `MESH_LOG` by logger. A level without a logger belongs to `mesh`.

    Raises ValueError, with a message for the user, if either variable is invalid.
    """
    log_format = os.environ.get("MESH_LOG_FORMAT", "")
    if log_format not in ("", "text", "json"):
        raise ValueError(f"MESH_LOG_FORMAT must be `text` or `json`, not `{log_format}`")
    levels = {}
    for entry in filter(None, map(str.strip, os.environ.get("MESH_LOG", "").split(","))):
        logger, equals, level = map(str.strip, entry.rpartition("="))
        if level not in LEVELS or (equals and not logger) or "=" in logger or " " in logger:
            raise ValueError(
                f"MESH_LOG has the invalid entry `{entry}`. Use LEVEL or LOGGER=LEVEL, separated "
                "by commas, where LEVEL is debug, info, warning, error or none"
            )
        levels[logger or "mesh"] = LEVELS[level]
    return levels
