"""Plain output: JSON, tables, error lines and writes to a pipe that may be closed."""

import json
import os
import sys
from collections.abc import Sequence

from meshrt.system.terminal import escape_controls, safe_line


def json_text(response: object, *, indent: int | None = None, sort_keys: bool = False) -> str:
    """Return a node's response or a report as JSON and a newline."""
    return json.dumps(response, indent=indent, sort_keys=sort_keys) + "\n"


def size_text(count: int) -> str:
    """Format a number of bytes, such as `1.5 KiB`."""
    for unit, factor in (("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)):
        if count >= factor:
            return f"{count / factor:.1f} {unit}"
    return f"{count} B"


def failure(command: str, text: str) -> int:
    """Print an error message, and return the exit status."""
    sys.stderr.write(f"meshc {command}: {safe_line(text)}\n")
    return 1


def try_write(text: str) -> bool:
    """Print `text`, and return False if the reader has closed the pipe."""
    try:
        sys.stdout.write(text)
        sys.stdout.flush()
    except BrokenPipeError:
        # Prevent a second error when Python exits.
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
        return False
    return True


def table(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the rows as lines with aligned columns. Control characters are escaped."""
    rows = [[escape_controls(cell) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in rows]
