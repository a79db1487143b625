"""Run-time checks for messages whose type the compiler does not know.

An iterator is a mutable cursor, so it must not be sent to another process. To keep the cost
independent of the message size, the check inspects only the first item of each collection (all
items have the same type) and a bounded number of values in total. An iterator that escapes the
check is detected when two processes advance it concurrently.
"""

from __future__ import annotations

from typing import Any

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.values import List, Map, Panic, Queue, Set, Struct, Variant
from meshrt.values.collections.iter import Iter
from meshrt.values.structural import LEAVES

_COLLECTIONS = (List, Set, Queue, Map)
_MAX_VALUES = 100


def near(pid: Pid, kind: str) -> Pid:
    """Return `pid`, the receiver of a Python object of class `kind`. Panics if `pid` is remote.

    The check is needed because some Python objects would be serialized as ordinary data.
    """
    if isinstance(pid, Process):
        return pid
    raise Panic(f"cannot send a value of type {kind} to another node")


def sendable(message: Any) -> Any:
    """Return `message`. Panics if it is or contains an iterator."""
    if message.__class__ in LEAVES:
        return message
    pending = [message]
    for _ in range(_MAX_VALUES):
        if not pending:
            break
        value = pending.pop()
        cls = value.__class__
        if cls is Iter:
            raise Panic("send: an iterator cannot be sent to another process")
        if cls is tuple:
            pending.extend(value)
        elif cls in _COLLECTIONS:
            for item in value.items() if cls is Map else value:
                pending.append(item)
                break
        elif isinstance(value, Struct | Variant):
            pending.extend(cls.mesh_parts(value))
    return message
