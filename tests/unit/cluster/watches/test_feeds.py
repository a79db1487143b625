"""The polls of a feed."""

from collections.abc import Generator
from typing import Any
from unittest.mock import Mock

from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.feeds import Watcher
from meshrt.cluster.watches.polls import NO_VERSION, Poll, Reply, UnknownRoster, Whole
from meshrt.process.core.process import Process
from tests.unit.durable.entities.driving import result_of

STAMP = ("other@host:4370", 1, 7), 3


def test_subscription_that_has_moved_makes_the_key_wait_for_its_rosters() -> None:
    polls: list[Poll] = []

    def send(me: Process, _key: object, poll: Poll, *_: object) -> Generator[Any, Any, Whole]:
        polls.append(poll)
        if poll.waits:
            yield from me.receive()
        return Whole((1, 1), (), encode_term(0))

    def join_a_feed(me: Process) -> Generator[Any, Any, Poll]:
        watch = Watch(Mock(send=send), "red", (), ())
        yield from Watcher(me, watch).take(me)
        moved = Watcher(me, watch)
        moved.inherited = (STAMP,)
        yield from moved.take(me)
        return [poll for poll in polls if not poll.waits][-1]

    poll = result_of(join_a_feed)
    assert (poll.version, poll.rosters) == (NO_VERSION, (STAMP,))


def test_only_one_feed_sends_a_roster_that_the_key_lacks() -> None:
    announcements: list[bytes] = []

    def send(me: Process, _key: object, poll: Poll, *_: object) -> Generator[Any, Any, Reply]:
        if poll.presence is not None:
            announcements.append(poll.presence)
        # The key has moved, and has lost the first announcement.
        is_known = len(announcements) > 1
        yield me.yield_turn()
        if poll.waits and is_known:
            yield from me.receive()
        return Whole((1, 1), (), encode_term(0)) if is_known else UnknownRoster()

    def join(me: Process) -> Generator[Any, Any]:
        definition = Mock(send=send)
        watchers = [Watcher(me, Watch(definition, "red", (page,), ("ann",))) for page in range(20)]
        for watcher in watchers:
            yield from watcher.take(me)

    result_of(join)
    assert len(announcements) == 2


def test_poll_counts_for_a_token_only_if_it_serves_no_other_watcher() -> None:
    tokens: list[str] = []

    def send(me: Process, _key: object, poll: Poll, *rest: Any) -> Generator[Any, Any, Whole]:
        if poll.waits:
            yield from me.receive()
        tokens.append(rest[1])
        return Whole((1, 1), (), encode_term(0))

    def subscribe(me: Process) -> Generator[Any, Any]:
        definition = Mock(send=send)
        yield from Watcher(me, Watch(definition, "alone", (), (), "web")).take(me)
        shared = [Watcher(me, Watch(definition, "shared", (), (), token)) for token in ("web", "")]
        yield from shared[0].take(me)

    result_of(subscribe)
    assert tokens == ["web", ""]
