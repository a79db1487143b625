"""System messages: the notifications that the runtime sends to a process.

A program sees a system message as a tuple such as `(:down, ref, pid, reason)`. In a mailbox it has
the class `SystemMessage`, so that a `receive` can tell it from a program's own tuple. A `receive`
matches its patterns against the `content`, so the class never reaches a Mesh variable.
"""

from collections import deque
from typing import Any, Final

from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason
from meshrt.values import Atom, display

DOWN: Final = Atom("down")
EXIT: Final = Atom("exit")

NO_REPLACEMENT = sentinel("NO_REPLACEMENT")
"""The replacement of a monitor that delivers the system message itself."""

# The classes of the parts of each system message.
_PARTS: Final[dict[Atom, tuple[type, ...]]] = {
    DOWN: (Atom, int, Pid, str),
    EXIT: (Atom, Pid, str),
    Atom("nodedown"): (Atom, str),
    Atom("nodeup"): (Atom, str),
    Atom("global_conflict"): (Atom, str),
}


class SystemMessage(tuple[Any, ...]):
    """A notification in a mailbox. Create it with `system_message`.

    Attributes:
        content: The value that `receive` matches: the plain tuple, or the message that the program
            passed to its monitor.
        kind: The name of the tag, or "" if `content` is the program's own message.
    """

    content: Any
    kind: str

    def mesh_display(self) -> str:
        """Format the message for a report."""
        return display(self.content)


def system_message(tag: Atom, *parts: object, replacement: Any = NO_REPLACEMENT) -> SystemMessage:
    """Return the system message `(tag, *parts)`, which is received as `replacement` if given."""
    content = (tag, *parts)
    message = SystemMessage(content)
    if replacement is NO_REPLACEMENT:
        message.content, message.kind = content, tag.name
    else:
        message.content, message.kind = replacement, ""
    return message


def exit_message(sender: Pid, reason: Reason) -> SystemMessage:
    """Return the message for an exit signal that a process has trapped."""
    return system_message(EXIT, sender.key_pid or sender, reason.text)


def content_of(message: Any) -> Any:
    """Return the Mesh value of an entry of a mailbox."""
    return message.content if message.__class__ is SystemMessage else message


def has_system_parts(message: Any, positions: tuple[int, ...]) -> bool:
    """Return whether a system pattern may bind the parts at `positions` of a program's message.

    The message must be a tuple with the tag and the length of a system message, and these parts
    must have the same types as in that system message.
    """
    if message.__class__ is not tuple or not message or message[0].__class__ is not Atom:
        return False
    classes = _PARTS.get(message[0], ())
    return len(classes) == len(message) > positions[-1] and all(
        isinstance(message[at], classes[at]) and message[at].__class__ is not bool
        for at in positions
    )


def flush_down(mailbox: deque[Any], ref: int) -> None:
    """Remove the message of the process monitor `ref`, if it is in the mailbox."""
    for at, message in enumerate(mailbox):
        if message.__class__ is SystemMessage and message[0] is DOWN and message[1] == ref:
            del mailbox[at]
            return
