"""Exit reasons, and the exception that terminates a process.

The language defines a fixed set of reasons: `normal`, `error` (a panic), `killed` (cannot be
trapped), `linked` (a linked process crashed), `shutdown` (an orderly stop), `custom` (defined by
the program) and `noconnection` (the process's node was lost). Programs see a reason as a string.
For `linked`, this is the string of the original crash.
"""

from typing import Final, Literal

Kind = Literal["normal", "error", "killed", "linked", "shutdown", "custom", "noconnection"]

KINDS: Final = ("normal", "error", "killed", "linked", "shutdown", "custom", "noconnection")


class Reason:
    """An exit reason. For a `linked` reason, `pid` is the Pid of the process that crashed.

    `crash_site` locates the original panic for crash reports, or is empty. Programs never see it.
    """

    __slots__ = ("crash_site", "kind", "pid", "text")

    def __init__(self, kind: Kind, text: str, pid: object = None, crash_site: str = "") -> None:
        self.kind = kind
        self.text = text
        self.pid = pid
        self.crash_site = crash_site

    @property
    def crashing(self) -> bool:
        """Whether the exit propagates to linked processes that do not trap exits."""
        return self.kind not in ("normal", "shutdown")

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Reason)
            and self.kind == other.kind
            and self.text == other.text
            and self.pid == other.pid
        )

    def __hash__(self) -> int:
        return hash((self.kind, self.text))

    def __repr__(self) -> str:
        return f"Reason({self.kind!r}, {self.text!r})"


NORMAL: Final = Reason("normal", "normal")
KILLED: Final = Reason("killed", "killed")
SHUTDOWN: Final = Reason("shutdown", "shutdown")
PROGRAM_END: Final = Reason("shutdown", "shutdown")
"""The reason of a process that is stopped because the whole program is shutting down."""
NOCONNECTION: Final = Reason("noconnection", "noconnection")
NOPROC: Final = Reason("error", "noproc")
GLOBAL_CONFLICT: Final = Reason("custom", "global_conflict")
"""The reason of a process that has lost a global name to an older registration."""


def error(text: str, crash_site: str = "") -> Reason:
    """Return the exit reason for a panic with the message `text`."""
    return Reason("error", text, None, crash_site)


def linked_reason(pid: object, reason: Reason) -> Reason:
    """Return the exit reason of a process whose linked process `pid` crashed with `reason`.

    Only the original message is retained, so the reason does not grow along a chain of links.
    """
    return Reason("linked", reason.text, pid, reason.crash_site)


def parse_reason(text: str) -> Reason:
    """Convert the string argument of an explicit exit signal to a reason."""
    if text == "kill":
        return KILLED
    if text == "normal":
        return NORMAL
    if text == "shutdown":
        return SHUTDOWN
    return Reason("custom", text)


class ExitSignal(BaseException):
    """The exception that terminates a process with `reason`. Emitted code never catches it."""

    def __init__(self, reason: Reason) -> None:
        super().__init__(reason)
        self.reason = reason
