"""What was entered in earlier sessions: a file with a JSON text on each line, since an input may
have several lines."""

from __future__ import annotations

import json
import os
from contextlib import suppress

MOST = 2000


class History:
    """`entries`, the oldest first."""

    def __init__(self, path: str) -> None:
        self._path = path
        self.entries: list[str] = []
        with suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
            for line in file:
                self.entries.append(_entry(line.rstrip("\n")))

    def add(self, text: str) -> None:
        """Remember an input, unless it is the last one again."""
        if text.strip() and self.entries[-1:] != [text]:
            self.entries.append(text)

    def save(self) -> None:
        """Write them for later sessions. Where that cannot be, they are lost."""
        lines = [json.dumps(text, ensure_ascii=False) + "\n" for text in self.entries[-MOST:]]
        with suppress(OSError):
            # An input may have a password in it.
            descriptor = os.open(self._path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
            with open(descriptor, "w", encoding="utf-8") as file:
                file.writelines(lines)


def _entry(line: str) -> str:
    with suppress(ValueError):
        found = json.loads(line)
        if isinstance(found, str):
            return found
    return line


def history_path() -> str:
    """`~/.mesh_repl_history`."""
    return os.path.join(os.path.expanduser("~"), ".mesh_repl_history")
