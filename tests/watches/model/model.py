"""The guarantees of watches, as checks of a `History`.

A *timeline* is a sequence of states that a watcher must see in order. An entity has one, which has
its committed states. A sharded key has one too, until a fault may have cost it its state. From
then on, each of its lives has its own.

A value does not name its state, because a watch hides most writes and a write may undo another. The
model therefore assigns each value the earliest state that shows it and that keeps the order. If
that fails, no other assignment would succeed.

The model reads only the program's notes, and checks these rules:

* Each value is the watch of a real state, which an entity has committed. Consecutive values differ.
* No subscription or `Watch.get` gets an older value than any process had seen before it started,
  and no subscription gets an older value than it had.
* After the faults, each subscriber has the last value, and the presence has exactly the live
  subscriptions.
* Without faults, a subscriber appears once in the values of each subscription, and stays until it
  leaves. A key that subscribes is exempt.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import pairwise
from math import inf
from typing import NamedTuple

from tests.watches.model.history import STORED, Audit, History, Reader, Reply, State, Value

Timeline = list[State]


def violations(history: History) -> list[str]:
    """Return a description of each violation. It starts with the name of the guarantee."""
    if history.audit is None:
        return ["unfinished: the run has no audit"]
    return [
        *_check_order(history, history.audit),
        *_check_values(history),
        *_check_presence(history),
        *_check_last_values(history, history.audit),
    ]


def _check_last_values(history: History, audit: Audit) -> Iterator[str]:
    live = [reader for reader in history.readers.values() if _is_live(reader, audit)]
    for reader in live:
        state = audit.states[reader.key]
        last = reader.values[-1] if reader.values else None
        present = sorted(r.name for r in live if r.key == reader.key and r.watch == "social")
        if last is None:
            yield f"last value: {reader} has no value"
        elif last.content != state.content.of_lane(reader.lane):
            yield f"last value: {last}, but the final state is {state.content}"
        elif reader.watch == "social" and sorted(last.names) != present:
            yield f"final presence: {last}, but the subscribers are {present}"


def _is_live(reader: Reader, audit: Audit) -> bool:
    if reader.is_mirror:
        return reader.name in audit.mirrors
    return reader.is_subscription and reader.left == inf


# ---------------------------------------------------------------- the order of states


def _timelines(history: History, audit: Audit) -> dict[tuple[str, str], Timeline]:
    """Return the timeline for each key and life."""
    committed: set[State] = set()
    for last in (*audit.states.values(), *audit.deletions):
        ancestor: State | None = last
        while ancestor is not None:
            committed.add(ancestor)
            ancestor = ancestor.parent
    timelines: dict[tuple[str, str], Timeline] = {}
    first: dict[str, Timeline] = defaultdict(list)
    for state in history.states.values():
        life = (state.parent or state).content.life
        if state.parent is None:
            is_continued = life == STORED or state.time < history.chaos
            timelines[state.key, life] = first[state.key] if is_continued else []
        if state.parent is None or life != STORED or state in committed:
            timelines[state.key, life].append(state)
    return timelines


class _Sighting(NamedTuple):
    """The evidence that a key had reached `state` by `time`."""

    time: int
    state: State
    reader: Reader | None


def _check_order(history: History, audit: Audit) -> Iterator[str]:
    timelines = _timelines(history, audit)
    # The sightings of each timeline, by its first state.
    sightings: dict[State, list[_Sighting]] = defaultdict(list)
    events: list[Reply | Value] = [*history.replies, *history.values]
    for event in sorted(events, key=lambda event: event.time):
        if isinstance(event, Reply):
            state = event.state
            timeline = timelines[state.key, (state.parent or state).content.life]
            if state not in timeline:
                yield f"lost write: {state.token} has returned, but is not in the final state"
            sightings[timeline[0]].append(_Sighting(event.time, state, None))
            continue
        reader = event.reader
        timeline = timelines.get((reader.key, event.content.life), [])
        if not (candidates := [state for state in timeline if _shows(state, event)]):
            is_real = any(_shows(state, event) for state in history.states.values())
            yield f"{'uncommitted' if is_real else 'invented'}: {event}"
            continue
        seen = sightings[timeline[0]]
        # A subscription may lag behind the others, but not behind anything from before its start.
        earlier = [each for each in seen if each.time < reader.started or each.reader is reader]
        floor = max(earlier, key=lambda each: each.state.time, default=None)
        if floor is not None and candidates[-1].time < floor.state.time:
            witness = f"{floor.reader or 'a caller'} had seen {floor.state.token}"
            kind = "older value" if reader.is_subscription else "stale get"
            yield f"{kind}: {event}, but {witness} at note {floor.time}"
        else:
            state = next(c for c in candidates if floor is None or c.time >= floor.state.time)
            seen.append(_Sighting(event.time, state, reader))


def _shows(state: State, value: Value) -> bool:
    reader = value.reader
    is_possible = state.key == reader.key and state.time < value.time
    return is_possible and state.content.of_lane(reader.lane) == value.content


# ---------------------------------------------------------------- single subscriptions


def _check_values(history: History) -> Iterator[str]:
    for value in history.values:
        if value.time > value.reader.unsubscribed:
            yield f"after the end: {value}"
        # The field has its default if the key's build lacks it.
        if value.size not in (None, -1, len(value.content.log)):
            yield f"invented: {value}, whose optional field does not fit"
    for reader in history.readers.values():
        for old, new in pairwise(reader.values):
            # A value keeps a field that its build lacks, and may differ only in that.
            is_partial = new.size is None and new.time > history.builds.get(".second", inf)
            if old.text == new.text and not is_partial:
                yield f"repetition: {new}"


# ---------------------------------------------------------------- presence


def _check_presence(history: History) -> Iterator[str]:
    for value in history.values:
        for name, count in Counter(value.names).items():
            other = history.readers.get(name)
            if other is None or not _may_be_present(other, value):
                yield f"invented presence: {value}, but {name} has not subscribed to that watch"
            elif count > 1 and not other.is_mirror:
                yield f"double presence: {value}"
    calm_until = min(history.chaos, history.builds.get(".third", inf))
    for reader in history.readers.values():
        if reader.is_subscription and reader.watch == "social":
            yield from _check_steadiness(history, reader, min(calm_until, reader.left))


def _may_be_present(other: Reader, value: Value) -> bool:
    is_same_watch = other.key == value.reader.key and other.watch == value.reader.watch == "social"
    return is_same_watch and other.is_subscription and other.started < value.time


def _check_steadiness(history: History, reader: Reader, until: float) -> Iterator[str]:
    """Check that each subscriber appears once, and stays until it leaves.

    A mirror is exempt, because it leaves one node and subscribes on another when it moves.
    """
    present = set() if reader.is_mirror else {reader.name}
    gone: set[str] = set()
    for value in reader.values:
        if value.time > until:
            return
        names = {
            n for n in value.names if n in history.readers and not history.readers[n].is_mirror
        }
        for name in sorted(present - names):
            if value.time < history.readers[name].left:
                yield f"flicker: {value}, although {name} is still subscribed"
        for name in sorted(names & gone):
            if not reader.is_mirror:
                yield f"flicker: {value}, although {name} had disappeared"
        present, gone = names, gone | (present - names)


def coverage(history: History) -> Counter[str]:
    """Count the situations that the run has reached."""
    readers = history.readers.values()
    steps = [pair for reader in readers for pair in pairwise(reader.values)]
    counts = Counter(
        {
            "subscriptions": sum(reader.is_subscription for reader in readers),
            "values": len(history.values),
            "failed gets": sum(bool(reader.error) for reader in readers),
            "writes": len(history.replies),
            "moves of a subscriber": sum(old.machine != new.machine for old, new in steps),
            "changes of the key's build": sum(
                (old.size == -1) != (new.size == -1) for old, new in steps
            ),
            "builds with other watches": int(".third" in history.builds),
        }
    )
    if (audit := history.audit) is not None:
        kept = {state for timeline in _timelines(history, audit).values() for state in timeline}
        counts["deletions"] = len(audit.deletions)
        counts["uncommitted writes"] = len(history.states) - len(kept)
    return +counts
