"""Run-time checks for messages whose type the compiler does not know.

An iterator is a mutable cursor, so it must not be sent to another process. To keep the cost
independent of the message size, the check inspects only the first item of each collection (all
items have the same type) and a bounded number of values in total. An iterator that escapes the
check is detected when two processes advance it concurrently.
"""

from itertools import islice
from typing import Any

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reply_address import ReplyAddress
from meshrt.values import Panic, Variant
from meshrt.values.collections.iter import Iter
from meshrt.values.containers import container_of
from meshrt.values.structural import LEAVES

_MAX_VALUES = 100

# The most frequent classes of values without parts.
_PLAIN = frozenset({*LEAVES, Process, ReplyAddress})


def require_local(pid: Pid, kind: str) -> Pid:
    """Return `pid`, the receiver of a Python object of class `kind`. Panics if `pid` is remote.

    The check is needed because some Python objects would be serialized as ordinary data.
    """
    if isinstance(pid.resolve(), Process):
        return pid
    raise Panic(f"cannot send a value of type {kind} to another node")


def sendable(message: Any) -> Any:
    """Return `message`. Panics if it is or contains an iterator."""
    if message.__class__ in _PLAIN:
        return message
    if isinstance(message, Variant):
        # Most messages are flat variants, which do not need the general search.
        for part in message.__class__.mesh_parts(message):
            if part.__class__ not in _PLAIN:
                break
        else:
            return message
    pending = [message]
    for _ in range(_MAX_VALUES):
        if not pending:
            break
        value = pending.pop()
        cls = value.__class__
        if cls in _PLAIN:
            continue
        if cls is Iter:
            raise Panic("send: an iterator cannot be sent to another process")
        container = container_of(cls)
        if container is not None:
            parts = container.parts(value)
            pending += islice(parts, container.item_size) if container.item_size else parts
    return message
