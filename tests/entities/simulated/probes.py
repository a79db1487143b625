"""Instrumentation of the simulated bank: store faults, removed safeguards and the history check.

All machines of a run share this module, but each has its own copy of the entity runtime. The
functions therefore import the runtime's modules when a machine calls them.
"""

import json
import random
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from inspect import iscoroutinefunction
from typing import Any

import trio

from tests.entities.history import Account, History

# An evicted member puts its row back, and continues as if nothing had happened.
_NO_FENCE = """
INSERT INTO _mesh_store_members VALUES ($1, $2, $3, $4, $5, $6, 1, $7, $8, '', 1)
ON CONFLICT (id) DO UPDATE SET leaving = $4, seq = $5 WHERE seq < $5 RETURNING 1"""

_seen: set[str] = set()


def calm_down() -> None:
    """Stop the clients and the faults of the store."""
    _seen.add("calm")


def is_calm() -> bool:
    return "calm" in _seen


def has_seen(event: str) -> bool:
    """Return whether there was a "failover" or another event of `check_coverage`."""
    return event in _seen


def violations(events: list[str], books: str, pause_ms: int) -> list[str]:
    """Check a history whose times are in milliseconds. `books` has the final accounts as JSON."""
    history = History("".join(f"{event}\n" for event in events))
    accounts = {
        f"k{number}": Account(book["cents"], book["count"], book["writes"])
        for number, book in enumerate(json.loads(books))
    }
    return history.violations(accounts) + history.lease_violations(pause_ms)


class FaultyStore:
    """A store that fails or delays single operations. `Sim.chaos` has only complete outages."""

    def __init__(self, store: Any, lease: float) -> None:
        self._store = store
        self._lease = lease
        self._fault_rate = random.choice((0, 0.02, 0.05))
        self._members: set[int] = set()
        # The store rejects each commit that writes this key, until the time is up.
        self._rejected_key = random.choice((None, None, None, b"sk0"))
        self._rejects_until = time.monotonic() + lease * random.choice((0.5, 3))

    def __getattr__(self, name: str) -> Any:
        operation = getattr(self._store, name)
        if not iscoroutinefunction(operation):
            return operation

        async def perform(*arguments: Any) -> Any:
            if name == "commit":
                _check_commit(*arguments)
                self._check_rejection(*arguments)
            may_fail = name != "aclose" and not is_calm()
            if may_fail and random.random() < self._fault_rate:
                return await self._fail(lambda: operation(*arguments))
            result = await operation(*arguments)
            if name == "resolve" and result is None:
                _seen.add("fenced commit")
            elif name == "commit" and arguments[0].member.pins:
                _seen.add("move of a shard during a turn")
            elif name == "join":
                self._members.add(arguments[0].id)
            elif name == "evict" and arguments[0] not in self._members:
                _seen.add("failover")
            return result

        return perform

    def _check_rejection(self, commit: Any) -> None:
        from meshrt.durable.store.interface import StoreFailure

        is_rejecting = time.monotonic() < self._rejects_until and not is_calm()
        if is_rejecting and any(row.key == self._rejected_key for row in commit.states):
            _seen.add("rejected commit")
            raise StoreFailure("planted rejection")

    async def _fail(self, operation: Callable[[], Awaitable[Any]]) -> Any:
        from meshrt.durable.store.interface import StoreError, StoreUnavailable
        from meshrt.process.core.scheduler import scheduler

        async def arrive_late() -> None:
            await trio.sleep(delay)
            with suppress(StoreError):
                await operation()

        delay = self._lease * random.choice((0.02, 0.3, 3))
        match random.choice(("lost request", "lost answer", "late", "slow answer")):
            case "lost answer":
                await operation()
            case "late":
                scheduler.nursery.start_soon(arrive_late)
            case "slow answer":
                result = await operation()
                await trio.sleep(delay)
                return result
        raise StoreUnavailable("the connection was lost")


def _check_commit(commit: Any) -> None:
    """Check the rules of `Commit` that PostgreSQL needs and SQLite does not."""
    for rows in (
        [*commit.claim, *commit.release],
        [row[0] for row in (*commit.consumed, *commit.retries, *commit.crashes)],
        [row[:2] for row in commit.states],
        [row[:3] for row in commit.requests],
    ):
        if len(set(rows)) != len(rows):
            raise ValueError(f"a commit affects a row twice: {rows}")


def economize() -> None:
    """Reduce the calling machine's heartbeats and views, which a short lease makes frequent."""
    from meshrt.durable.entities import writer
    from meshrt.durable.entities.rules.settings import Settings

    Settings.heartbeat = property(lambda self: self.lease / 3)
    writer._VIEW_INTERVAL = 0.06


def install(removed: str) -> None:
    """Instrument the calling machine, and remove the safeguard with the name `removed`."""
    from meshrt.durable.entities import runtime
    from meshrt.durable.entities.rules.owner import Owner
    from meshrt.durable.entities.rules.replies import Replies
    from meshrt.durable.entities.rules.settings import Settings
    from meshrt.durable.store import tables
    from meshrt.durable.store.sqlite.views import SQLITE

    economize()
    store, lease = runtime.configured_store, Settings.from_environment().lease
    runtime.configured_store = lambda: FaultyStore(store(), lease)
    find, defer_reply, refuse = Replies.find, Owner.defer_reply, Owner._refuse

    def find_reply(self: Replies, request: Any) -> bytes | None:
        if (reply := find(self, request)) is not None:
            _seen.add("repetition of a client" if request.client else "deduplicated retry")
        if removed == "client deduplication" and request.client:
            return None
        return None if removed == "deduplication" else reply

    def reply_to_reads_at_once(self: Owner, entity: Any, turn: Any) -> None:
        (Owner.reply if turn.request.handler == "count" else defer_reply)(self, entity, turn)

    def note_refusal(self: Owner, *arguments: Any) -> None:
        _seen.add("refused turn")
        refuse(self, *arguments)

    Replies.find, Owner._refuse = find_reply, note_refusal
    if removed == "fence":
        tables.FENCE = _NO_FENCE
    elif removed == "read gate":
        Owner.defer_reply = reply_to_reads_at_once
    elif removed == "view update":
        steps = SQLITE.steps
        SQLITE.steps = lambda view: steps(view)[1:]
    elif removed == "view deletion":
        steps = SQLITE.steps
        SQLITE.steps = lambda view: steps(view)[:1]


def use_build(build: str) -> None:
    """Switch the calling machine to another build: "no view", or "negated" for `view(-state)`."""
    from meshrt.durable.entities import runtime

    (behaviour,) = (each for each in runtime.TYPES.values() if each.view is not None)
    view, function = behaviour.view, behaviour.view.function
    if build == "no view":
        behaviour.view = None
    elif build == "negated":
        columns = tuple(c._replace(digest=f"{c.digest}0") for c in view.definition.columns)
        view.definition = view.definition._replace(columns=columns, digest=build)
        view.function = lambda me, state: function(me, -state)
