"""The index with which a selective `receive` resumes its scan."""

from collections import deque
from collections.abc import Callable, Generator
from functools import partial
from random import Random
from typing import Any

import pytest

from meshrt.process.behaviours.bounded_mailbox import set_limit
from meshrt.process.core.indexed_mailbox import MIN_SKIPPED, IndexedMailbox
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.system_messages import DOWN, system_message
from tests.unit.durable.entities.driving import result_of

Test = Callable[[Any], bool]


def select(me: Process, matches: Test, site: object = None) -> Any:
    """Receive as generated code does, and return None instead of waiting."""
    passed: list[object] | None = None
    message = None
    while me.mailbox:
        if matches(candidate := me.mailbox.popleft()):
            message = candidate
            break
        if passed is None:
            passed = me.skip(candidate, site)
        else:
            passed.append(candidate)
    if passed is not None:
        me.restore_skipped(passed, site)
    return message


def in_process(body: Callable[[Process], None]) -> None:
    def main(me: Process) -> Generator[Any, Any]:
        yield from ()
        body(me)

    result_of(main)


def index(me: Process, *messages: object) -> None:
    """Fill the mailbox with `messages` and with numbers, and index it."""
    me.send_all((*messages, *range(MIN_SKIPPED)))
    select(me, lambda _: False, "site")
    assert isinstance(me.mailbox, IndexedMailbox)


class Model:
    """A process, and the list of the messages that it should have."""

    def __init__(self, me: Process, random: Random) -> None:
        self.me, self.random = me, random
        self.unread: list[int] = []
        self.sent = self.indexed_scans = 0

    def new_message(self) -> int:
        self.sent += 1
        self.unread.append(message := 100 * self.sent + self.random.randrange(100))
        return message

    def interfere(self) -> None:
        """Do what other processes can do whenever this one waits or is preempted."""
        me, draw = self.me, self.random.random()
        if draw < 0.02:
            me.send(self.new_message())
        elif draw < 0.03:
            me.send_all((self.new_message(), self.new_message()))
        elif draw < 0.2:
            bool(me.mailbox)
        elif draw < 0.201:
            me.plain_mailbox()

    def check(self) -> None:
        me = self.me
        assert [*me.skipped, *me.mailbox] == self.unread
        assert [*reversed(me.mailbox), *reversed(me.skipped)] == self.unread[::-1]
        assert me.unread == len(self.unread)

    def receive(self, accepted: range, site: object) -> None:
        me = self.me
        passed: list[object] | None = None
        self.indexed_scans += isinstance(me.mailbox, IndexedMailbox)
        while True:
            if me.mailbox:
                message = me.mailbox.popleft()
            elif self.random.random() < 0.5:
                self.check()
                # The message of a waiting process bypasses the mailbox.
                message = self.new_message()
            else:
                assert not [each for each in self.unread if each % 100 in accepted]
                break
            self.interfere()
            if message % 100 in accepted:
                assert message == next(each for each in self.unread if each % 100 in accepted)
                self.unread.remove(message)
                break
            if site == 0 and message % 100 == 99:
                # This `receive` discards such messages, like unmatched system messages.
                self.unread.remove(message)
            elif passed is None:
                passed = me.skip(message, site)
            else:
                passed.append(message)
            self.interfere()
        if passed is not None:
            me.restore_skipped(passed, site)


@pytest.mark.parametrize("seed", range(30))
def test_mailbox_behaves_like_a_list(seed: int) -> None:
    random = Random(seed)
    sites = [range(2), range(2, 10), range(5, 40), range(0), range(30, 100)]

    def play(me: Process) -> None:
        model = Model(me, random)
        me.send_all(tuple(model.new_message() for _ in range(60)))
        for _ in range(400):
            match random.choices("sfav", [30, 60, 9, 1])[0]:
                case "s":
                    me.send(model.new_message())
                case "f":
                    site = random.randrange(len(sites))
                    model.receive(sites[site], site)
                case "a":
                    model.receive(range(100), None)
                case "v":
                    model.receive(range(random.randrange(10)), None)
            model.check()
        assert model.indexed_scans > 50

    in_process(play)


@pytest.mark.parametrize("size", [1000, 8000])
@pytest.mark.parametrize("arrivals", [False, True])
def test_receiving_by_priority_tests_each_message_a_few_times(size: int, arrivals: bool) -> None:
    tested: list[int] = []

    def has_priority(priority: int, message: int) -> bool:
        tested.append(message)
        return message % 3 == priority

    def play(me: Process) -> None:
        me.send_all(tuple(range(1, size)))
        for number in range(size, 3 * size):
            if arrivals:
                me.send(number)
            any(select(me, partial(has_priority, level), level) for level in range(3))
        assert me.unread == (size - 1 if arrivals else 0)

    in_process(play)
    assert len(tested) < 40 * size


def test_ordinary_receives_restore_the_deque() -> None:
    def play(me: Process) -> None:
        index(me)
        taken = [me.mailbox.popleft() for _ in range(MIN_SKIPPED // 2)]
        assert me.mailbox.__class__ is deque
        assert [*taken, *me.mailbox] == [*range(MIN_SKIPPED)]

    in_process(play)


def test_demonitor_flushes_its_message() -> None:
    def play(me: Process) -> None:
        index(me, system_message(DOWN, 7, NULL_PID, "normal"))
        me.unwatch(7)
        assert [*me.mailbox] == [*range(MIN_SKIPPED)]

    in_process(play)


def test_limit_that_is_set_during_a_scan_counts_all_skipped_messages() -> None:
    def play(me: Process) -> None:
        index(me)
        passed = me.skip(me.mailbox.popleft(), "site")
        set_limit(me, MIN_SKIPPED + 1)
        me.send_all(("kept", "dropped"))
        passed.append(me.mailbox.popleft())
        me.restore_skipped(passed, "site")
        assert [*me.mailbox] == [*range(MIN_SKIPPED), "kept"]

    in_process(play)


def test_receive_after_an_interrupted_scan_sees_only_the_untested_messages() -> None:
    def play(me: Process) -> None:
        index(me)
        me.skip(me.mailbox.popleft(), "site")
        me.send_all(("first", "second"))
        assert select(me, lambda message: message == "second", "other") == "second"
        assert [*me.mailbox] == ["first"]

    in_process(play)


def test_process_with_a_role_keeps_its_deque() -> None:
    def play(me: Any) -> None:
        me.role = object()
        me.send_all(tuple(range(MIN_SKIPPED)))
        select(me, lambda _: False, "site")
        me.role = None
        assert me.mailbox.__class__ is deque

    in_process(play)
