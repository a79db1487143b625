"""The REPL history file. Each line is a JSON string, because an input may have several lines."""

import json
import os
from contextlib import suppress

from meshrt.system.atomic_files import overwrite

MAX_ENTRIES = 2000
"""The saved history of the REPL.

Limit (tools, inputs): The oldest inputs are dropped.
"""


class History:
    """The input history. `entries` is ordered from oldest to newest."""

    def __init__(self, path: str) -> None:
        self._path = path
        self.entries: list[str] = []
        with suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
            for line in file:
                self.entries.append(_entry(line.rstrip("\n")))

    def add(self, text: str) -> None:
        """Append an input, unless it is empty or repeats the previous one."""
        if text.strip() and self.entries[-1:] != [text]:
            self.entries.append(text)

    def save(self) -> None:
        """Write the history file, ignoring I/O errors."""
        lines = [
            json.dumps(text, ensure_ascii=False) + "\n" for text in self.entries[-MAX_ENTRIES:]
        ]
        with suppress(OSError):
            # Inputs may contain passwords, so only the owner can read the file.
            overwrite(self._path, "".join(lines).encode(), 0o600)


def _entry(line: str) -> str:
    with suppress(ValueError):
        decoded = json.loads(line)
        if isinstance(decoded, str):
            return decoded
    return line


def history_path() -> str:
    """Return the path of `~/.mesh_repl_history`."""
    return os.path.join(os.path.expanduser("~"), ".mesh_repl_history")
