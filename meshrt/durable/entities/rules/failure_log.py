"""The log of failed turns that have no caller to report to, with a rate limit."""

from collections.abc import Callable
from typing import Final

from meshrt.durable.schema.source_names import type_title
from meshrt.durable.store.interface import Address, decode_key
from meshrt.system.redaction import abbreviate

LINES: Final = 10
"""The log lines in a minute about the failed casts and timers of one entity type. The same limit
applies to a view's fill, and to each kind of failure of a workflow.

Limit (entities, lines): Further lines are only counted. `meshc entities failed` lists all failed
messages.
"""

INTERVAL: Final = 60.0
"""The seconds of an interval."""

_MAX_KEY_LENGTH: Final = 80


class FailureLog:
    """A writer of lines about single entities to `log`.

    The line about the failures that were left out calls them `kind`, and recommends `command`.
    """

    def __init__(
        self,
        log: Callable[[str], None],
        kind: str = "failures",
        command: str = "meshc entities failed",
    ) -> None:
        self._log = log
        self._kind = kind
        self._command = command
        # For each type, the start of its interval and the number of failures in it.
        self._intervals: dict[str, tuple[float, int]] = {}

    def write(self, address: Address, text: str, now: float) -> None:
        """Log `text` about an entity, or only count it if its type has had too many lines."""
        type_, _ = address
        if self.count(type_, now) <= LINES:
            self._log(f"{entity_name(address)}: {text}")

    def count(self, name: str, now: float) -> int:
        """Count a failure of the type `name`, and return its number in the interval, from 1."""
        since, count = self._intervals.get(name, (now, 0))
        self._intervals[name] = since, count + 1
        return count + 1

    def flush(self, now: float) -> None:
        """Close the intervals that are over, and log how many lines they have left out."""
        for name, (since, count) in list(self._intervals.items()):
            if now >= since + INTERVAL:
                del self._intervals[name]
                if count > LINES:
                    self._log(
                        f"{type_title(name)}: {count - LINES} more {self._kind} within "
                        f"{INTERVAL:.0f} s were not logged. Run `{self._command}`"
                    )


def key_text(key: bytes) -> str:
    """Return a key as a Mesh literal, or "" for a type without keys."""
    try:
        value = decode_key(key)
    except ValueError:
        # Another node or the store has supplied it.
        return "(invalid)"
    return "" if value is None else f'"{value}"' if isinstance(value, str) else str(value)


def entity_name(address: Address) -> str:
    """Return the name of an entity in a message, such as `Account("ann")`."""
    type_, encoded_key = address
    name = type_title(type_)
    key = key_text(encoded_key)
    key = abbreviate(key, _MAX_KEY_LENGTH + 1)
    return f"{name}({key})" if key else name
