"""Instrumentation of the simulated boards: rejected commits, short limits and removed safeguards.

All machines of a run share this module, but each has its own copy of the runtime. The functions
therefore import the runtime's modules when a machine calls them.
"""

import os
import random
import sys
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from tests.entities.simulated.probes import economize
from tests.watches.model.history import History
from tests.watches.model.model import violations


@dataclass
class _Run:
    is_busy: bool = False
    rejection_rate: float = 0.0


_RUN = _Run()


def set_busy(is_busy: bool) -> None:
    """Start or stop the clients."""
    _RUN.is_busy = is_busy


def is_busy() -> bool:
    return _RUN.is_busy


def reject_commits(rate: float) -> None:
    """Let the store reject this share of the commits that write a state."""
    _RUN.rejection_rate = rate


def is_settled(notes: list[tuple[str, str]]) -> bool:
    """Return whether the model accepts the history up to the last audit.

    A value may still be in transit, and so may the cast that proves a deletion.
    """
    return not violations(History(notes))


def trim_trace() -> None:
    """Remove the events that the model does not read, because saving them takes long."""
    trace = sys.modules["meshrt.sim.kernel"].sim.trace
    trace[:] = [each for each in trace if each.kind in ("note", "fault")]


def install() -> None:
    """Instrument the calling machine, and remove the safeguard `REMOVED_SAFEGUARD`, if any."""
    projections = _module("cluster.watches.projections")
    if random.random() < 0.5:
        projections.SWEEP_INTERVAL, projections._MAX_STEPS = 0.4, 2
    if os.environ["ATTRIBUTE"] == "entity":
        economize()
        _install_rejections()
    if removed := os.environ.get("REMOVED_SAFEGUARD"):
        SAFEGUARDS[removed]()


def _module(name: str) -> Any:
    __import__(f"meshrt.{name}")
    return sys.modules[f"meshrt.{name}"]


def _install_rejections() -> None:
    runtime, interface = _module("durable.entities.runtime"), _module("durable.store.interface")
    configured_store = runtime.configured_store

    def rejecting_store() -> Any:
        store = configured_store()
        commit = store.commit

        async def commit_or_reject(batch: Any) -> Any:
            if batch.states and random.random() < _RUN.rejection_rate:
                raise interface.StoreFailure("planted rejection")
            return await commit(batch)

        store.commit = commit_or_reject
        return store

    runtime.configured_store = rejecting_store


def _remove_read_gate() -> None:
    owner = _module("durable.entities.rules.owner").Owner
    defer_reply = owner.defer_reply

    def answer_polls_at_once(self: Any, entity: Any, turn: Any) -> None:
        (owner.reply if turn.handler.is_watch else defer_reply)(self, entity, turn)

    owner.defer_reply = answer_polls_at_once


def _remove_fresh_poll() -> None:
    feed = _module("cluster.watches.feeds").Feed
    add = feed.add

    def add_at_once(self: Any, watcher: Any) -> None:
        if self.serial:
            self.watchers[watcher] = None
        else:
            add(self, watcher)

    feed.add = add_at_once


def _remove_wait_for_rosters() -> None:
    _module("cluster.watches.presence").Presence.expect = lambda self, stamp: None


def _remove_roster_monitor() -> None:
    _module("cluster.watches.presence").Presence._on_gone = lambda self, pid, monitor: None


def _remove_wake_up() -> None:
    if os.environ["ATTRIBUTE"] == "entity":
        _module("durable.entities.rules.long_polls").LongPolls.take_ready = lambda *arguments: []
    else:
        watches = _module("cluster.sharding.watches")
        watches._WatchedServer.on_new_state = lambda self: None


def _remove_digest() -> None:
    subscription = _module("cluster.watches.subscriptions").Subscription
    subscription.detach = lambda self: self.cancel() or b""


SAFEGUARDS: dict[str, Callable[[], None]] = {
    "read gate": _remove_read_gate,
    "fresh poll": _remove_fresh_poll,
    "wait for rosters": _remove_wait_for_rosters,
    "roster monitor": _remove_roster_monitor,
    "wake-up": _remove_wake_up,
    "digest of a moving subscriber": _remove_digest,
}
"""The function that removes each safeguard from the calling machine."""
