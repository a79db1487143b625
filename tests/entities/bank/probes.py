"""Instrumentation that runs inside a node: the history, counters and injected faults.

A test switches a fault on by setting the flag of its name:

* `hold-store`: the store's operations wait, as if the network had dropped their packets.
* `die-after-commit`: the node kills itself after it has committed a state, before it can reply.
* `drop-answer`: the next commit of a state succeeds, but the node sees a failure.
* `slow`: the slow handlers wait.

`CLOCK_OFFSET` moves the node's wall clock by that many seconds.
"""

import gc
import json
import os
import signal
import sys
import time
from collections import Counter
from itertools import count as numbers
from typing import Any

import trio

from meshrt.durable.entities import runtime
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import (
    Commit,
    Member,
    MembershipSnapshot,
    Receipt,
    StoreUnavailable,
)
from meshrt.durable.store.opening import configured_store

_CLIENT = os.environ["CLIENT"]
_HISTORY = os.open(os.environ["HISTORY"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)

_call_numbers = numbers()
_flags: set[str] = set()
_counts: Counter[str] = Counter()
_stores: list[FaultyStore] = []


def record(event: str) -> None:
    """Append an event to the history. A single `write` keeps the lines of all nodes apart."""
    os.write(_HISTORY, f"{time.monotonic():.6f} {_CLIENT} {event}\n".encode())


def start_call(kind: str, key: str) -> str:
    """Record the start of a call, and return its name."""
    name = f"{_CLIENT}/{next(_call_numbers)}"
    record(f"start {name} {kind} {key}")
    return name


def die() -> None:
    """Kill the OS process, as the kernel does when it runs out of memory."""
    os.kill(os.getpid(), signal.SIGKILL)


def set_flag(name: str, value: bool) -> None:
    (_flags.add if value else _flags.discard)(name)
    if name == "flood" and value:
        _counts.clear()


def flag(name: str) -> bool:
    return name in _flags


def count(name: str) -> None:
    _counts[name] += 1


def report(name: str) -> str:
    """Return a measurement as JSON: blocks, records, flags, child, reachable or counts."""
    if name == "blocks":
        # Unlike the resident size, this does not depend on what the allocator keeps for reuse.
        gc.collect()
        return json.dumps(sys.getallocatedblocks())
    if name == "records":
        gc.collect()
        kinds = (Activation, Call, Turn)
        return json.dumps(sum(type(each) in kinds for each in gc.get_objects()))
    if name == "flags":
        return json.dumps(sorted(_flags))
    if name == "child":
        return json.dumps(_stores[-1].store.child.pid)
    if name == "reachable":
        return json.dumps(runtime.health.BUILT_IN["entity_peers"]())
    return json.dumps(_counts)


class FaultyStore:
    """A store that passes operations on to `store`, and injects the faults of the flags."""

    def __init__(self, store: Any) -> None:
        self.store = store
        _stores.append(self)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.store, name)

    async def _reachable(self) -> None:
        while flag("hold-store"):
            await trio.sleep(0.01)

    async def join(self, member: Member) -> int | None:
        life: int | None = await self.store.join(member)
        if life is not None:
            record(f"joined {member.id}")
        return life

    async def view(self, *arguments: Any) -> MembershipSnapshot:
        await self._reachable()
        view: MembershipSnapshot = await self.store.view(*arguments)
        return view

    async def evict(self, member: int, seq: int) -> None:
        await self._reachable()
        record(f"evicts {member}")
        await self.store.evict(member, seq)

    async def is_current(self, member: int, seq: int) -> bool:
        await self._reachable()
        return bool(await self.store.is_current(member, seq))

    async def commit(self, commit: Commit) -> Receipt | None:
        await self._reachable()
        committed: Receipt | None = await self.store.commit(commit)
        if committed and commit.states and flag("die-after-commit"):
            die()
        if committed and commit.states and flag("drop-answer"):
            set_flag("drop-answer", False)
            raise StoreUnavailable("the answer to a commit was dropped")
        return committed


def install() -> None:
    """Wrap the store. The entity runtime starts with the node, or by itself after a stall."""
    if offset := int(os.environ.get("CLOCK_OFFSET", 0)):
        wall = time.time
        time.time = lambda: wall() + offset
    runtime.configured_store = lambda: FaultyStore(configured_store())
    if driver := runtime.running_driver():
        driver.stop()
