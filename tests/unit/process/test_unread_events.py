"""The index of the unread events of a subscriber."""

from collections.abc import Generator
from random import Random
from typing import Any

import pytest

from meshrt.process.behaviours.bounded_mailbox import (
    is_skipped,
    set_limit,
    unread_events,
    withdraw_events,
)
from meshrt.process.behaviours.unread_events import UnreadEvents
from meshrt.process.core.process import Process
from meshrt.process.core.spawning import spawn
from meshrt.process.core.system_messages import SystemMessage, content_of, system_message
from meshrt.values import Atom
from tests.unit.durable.entities.driving import result_of

TAG = Atom("watch")


def event(topic: int, content: object = None) -> SystemMessage:
    return system_message(TAG, topic, replacement=content)


@pytest.mark.parametrize("seed", range(20))
def test_mailbox_behaves_as_if_withdrawn_events_were_deleted(seed: int) -> None:
    random = Random(seed)

    def play(me: Process) -> Generator[Any, Any]:
        yield from ()
        queued: list[object] = []
        skipped: list[object] = []
        passed: list[object] | None = None
        for number in range(1000):
            probe = event(random.randrange(12), number)
            match random.choice("sssssttkkrwwi"):
                case "s":
                    queued.append(message := random.choice([probe, probe, number]))
                    me.send(message)
                case "t" if queued:
                    assert me.mailbox.popleft() is queued.pop(0)
                case "k" if queued:
                    skipped.append(queued.pop(0))
                    if passed is None:
                        passed = me.skip(me.mailbox.popleft())
                    else:
                        passed.append(me.mailbox.popleft())
                case "r" if passed is not None:
                    me.restore_skipped(passed)
                    queued, skipped, passed = skipped + queued, [], None
                case "w":
                    assert withdraw_events(me, probe) == (probe in skipped + queued)
                    queued = [message for message in queued if message != probe]
                    skipped = [message for message in skipped if message != probe]
                case "i" if number % 5 == 0:
                    assert [*map(content_of, me.mailbox)] == [*map(content_of, queued)]
            assert (me.unread, bool(me.mailbox)) == (len(queued + skipped), bool(queued))
            found = {each.content: is_skipped(me, each) for each in unread_events(me, probe)}
            assert found == {content_of(m): False for m in queued if m == probe} | {
                content_of(m): True for m in skipped if m == probe
            }

    result_of(play)


def test_withdrawing_all_events_visits_each_only_a_few_times(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    visited: list[object] = []
    without_withdrawn = UnreadEvents._without_withdrawn

    def counting(events: UnreadEvents, messages: Any) -> list[object]:
        visited.extend(messages := [*messages])
        return without_withdrawn(events, messages)

    def withdraw_all(me: Process) -> Generator[Any, Any, int]:
        yield from ()
        me.send_all(("first", *map(event, range(1000))))
        for topic in Random(0).sample(range(1000), 1000):
            withdraw_events(me, event(topic))
        return len(me.mailbox)

    monkeypatch.setattr(UnreadEvents, "_without_withdrawn", counting)
    assert result_of(withdraw_all) <= 2
    assert len(visited) <= 2000


def test_withdrawn_event_does_not_count_towards_the_limit() -> None:
    def fill(me: Process) -> Generator[Any, Any, list[object]]:
        yield from ()
        set_limit(me, 3)
        me.send_all((1, event(0), 2))
        withdraw_events(me, event(0))
        me.send(3)
        return [*me.mailbox]

    assert result_of(fill) == [1, 2, 3]


def test_receive_waits_if_its_message_is_withdrawn_while_it_yields() -> None:
    def withdraw(me: Process, subscriber: Process) -> Generator[Any, Any]:
        subscriber.send("ready")
        yield from me.receive()
        withdraw_events(subscriber, event(0))
        yield me.yield_turn()
        subscriber.send("later")

    def receive(me: Process) -> Generator[Any, Any, object]:
        other = spawn(withdraw, me)
        yield from me.receive()
        me.send(event(0))
        other.send("go")
        me.budget = 0
        return (yield from me.receive())

    assert result_of(receive) == "later"
