"""The guarantees of the group of all rooms: its publications, its events and its members.

The checks of a life cover the order of publications. A node that has not been ready in a census
may still be joining, so its publications can be lost, and its queries can miss a key.
"""

from collections import Counter
from collections.abc import Iterator

from tests.sharding_model.facts import PRECISION, Facts
from tests.sharding_model.history import GroupEvent, Life, Node


def violations(facts: Facts) -> Iterator[str]:
    """Yield a description of each violation in one phase."""
    rooms = [life for life, turn in facts.survivors.items() if turn.kind == "member"]
    yield from _check_publications(facts, rooms)
    yield from _check_listings(facts, rooms)
    for subscriber, events in facts.history.events.items():
        yield from _check_events(facts, rooms, subscriber, events)
    subscribers: list[Node | Life] = [life for life in rooms if int(life.key[4:]) % 4 == 1]
    subscribers += [n for n in facts.nodes if n.is_subscribed and n.exited > facts.phase.end]
    for subscriber in subscribers:
        yield from _check_knowledge(facts, rooms, subscriber)


def _check_publications(facts: Facts, rooms: list[Life]) -> Iterator[str]:
    for publication in facts.publications:
        time = publication.time
        is_sent = facts.is_attached(publication) and publication.node.passed < time
        # A restored key lacks what its crashed receiver may have handled.
        is_sent &= not any(facts.receives(n) and time < n.crashed + 2 for n in facts.crashed)
        if is_sent and (facts.is_connected or time > facts.phase.settled):
            reached = {run.life for run in publication.runs}
            for life in rooms:
                if life.started + PRECISION < time and life not in reached:
                    yield f"lost publication: {life} did not get {publication}"


def _check_listings(facts: Facts, rooms: list[Life]) -> Iterator[str]:
    for listing in (each for each in facts.history.listings if each.time in facts.phase):
        for life, count in Counter(listing.lives).items():
            if count > 1:
                yield f"members: {life} is listed {count} times at {listing.time}"
        if facts.is_calm and listing.node.passed < listing.time < listing.node.stopped:
            for life in rooms:
                if life in facts.inherited and life not in listing.lives:
                    yield f"members: {life} is missing on {listing.node.name} at {listing.time}"


def _check_events(
    facts: Facts, rooms: list[Life], subscriber: Node | Life, events: list[GroupEvent]
) -> Iterator[str]:
    known: set[Life] = set()
    # Each copy of a restored key gets its own events.
    may_have_copies = facts.long_stalls and len({event.node for event in events}) > 1
    for event in events:
        if event.time in facts.phase and not may_have_copies:
            is_excused = isinstance(subscriber, Node) and not (
                subscriber.passed < event.time < subscriber.stopped
            )
            if event.has_joined == (event.life in known):
                yield f"event: {subscriber} got the same one twice for {event.life} at {event.time}"
            elif not event.has_joined and event.life in rooms and facts.is_calm and not is_excused:
                yield f"event: {subscriber} saw {event.life} leave at {event.time}"
        (known.add if event.has_joined else known.discard)(event.life)


def _check_knowledge(facts: Facts, rooms: list[Life], subscriber: Node | Life) -> Iterator[str]:
    """Check that the events of a subscriber add up to the members at the census."""
    events = facts.history.events.get(subscriber, ())
    last = {event.life: event.has_joined for event in events if event.time <= facts.phase.end}
    known = sorted(life.key for life, has_joined in last.items() if has_joined)
    if known != sorted(facts.phase.listed) or not all(map(last.get, rooms)):
        yield f"event: {subscriber} knows {known} at {facts.phase.census}"
