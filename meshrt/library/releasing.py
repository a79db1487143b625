"""The library functions before which a key releases its held effects.

See `meshrt.process.core.held_effects`. A function that suspends or parks releases them, unless it
is listed here. A new function therefore keeps its order with earlier messages by default.
"""

from typing import Final

lazy from meshrt.library.functions import LibraryFunction

# These modules park a process only while a thread computes for it, which is like preemption.
_COMPUTING: Final = ("Bytes.", "Crypto.", "Regex.")

_NOT_WAITING: Final = frozenset(
    {
        # These suspend only if their callback does.
        *("Service.attempt", "Trace.resume", "Trace.span"),
        # These are held themselves.
        *("Group.publish", "Ws.broadcast", "Ws.broadcast_except", "Ws.send", "Ws.send_binary"),
        # A line that is added to debug a handler must not change what a panic undoes.
        *("Debug.break", "IO.eprintln", "IO.inspect", "IO.puts", "print", "println"),
    }
)

# These do not wait, but no message could be delivered after them.
_CLOSING: Final = frozenset({"exit", "Node.disconnect", "Process.exit/1"})


def releases_effects(function: LibraryFunction) -> bool:
    """Return whether a key performs its held effects before it calls `function`."""
    name = function.name.partition("/")[0]
    if name in _NOT_WAITING or name.startswith(_COMPUTING):
        return False
    return function.suspends or function.parks or function.name in _CLOSING
