"""Scalability: the cost of an operation does not grow with the number of processes or messages.

These tests do not measure time. They check that the operation performs no linear search.
"""

from collections import deque
from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.behaviours.restart_policy import Child, RestartIntensity, Supervision
from meshrt.process.core.process import dead
from meshrt.process.core.registry import Names

Program = Callable[..., Any]


class _Compared(Child):
    """A supervisor child that counts equality comparisons."""

    __slots__ = ()
    comparisons = 0

    def __eq__(self, other: object) -> bool:
        _Compared.comparisons += 1
        return self is other

    __hash__ = object.__hash__

    def copy(self) -> Child:
        return _Compared(self.name, self.start, self.restart, self.shutdown)


def test_removing_a_child_needs_no_linear_search(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_Compared, "comparisons", 0)
    template = _Compared("a", lambda: None, "temporary", None)
    supervision = Supervision("simple_one_for_one", RestartIntensity(1, 1), [template])
    pids = [dead(number) for number in range(1, 501)]
    for pid in pids:
        child = supervision.add()
        assert child is not None
        supervision.record_start(child, pid)
    for pid in reversed(pids):
        assert pid.exit_reason is None
        child = supervision.child_of(pid)
        assert child is not None
        supervision.record_stop(child)
        supervision.forget(child)
    assert supervision.children == []
    assert _Compared.comparisons < 500


class _Name(str):
    """A registered name that counts equality comparisons."""

    __slots__ = ()
    comparisons = 0

    def __eq__(self, other: object) -> bool:
        _Name.comparisons += 1
        return str.__eq__(self, other)

    __hash__ = str.__hash__


def test_unregistering_a_name_needs_no_linear_search(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_Name, "comparisons", 0)
    names, process = Names(), dead(1)
    given = [_Name(number) for number in range(500)]
    for name in given:
        assert names.register(name, process)
    for name in reversed(given):
        assert names.unregister(name)
    assert names.of(process) == []
    assert _Name.comparisons < 2000


def _forbidden(*_what: object) -> None:
    raise AssertionError("accessed the middle of the mailbox")


def test_selective_receive_accesses_only_the_ends_of_the_mailbox(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    methods = dict.fromkeys(("__getitem__", "__delitem__", "insert", "remove", "index"), _forbidden)
    monkeypatch.setattr("meshrt.process.core.process.deque", type("Ends", (deque,), methods))
    monkeypatch.setattr("meshrt.process.core.process.flush_down", _forbidden)
    ran = program("""
def main(me):
    for number in range(5):
        me.send(("other", number))
        me.send(("wanted", number))
    for number in range(5):
        log.append((yield from select(me, lambda message: message[0] == "wanted"))[1])
    log.append(Process_.demonitor(me.watch(spawn(idle))))
    log.append(me.unread)
    for _ in range(5):
        log.append((yield from receive(me))[1])
""")
    assert ran.log == [*range(5), 0, 5, *range(5)]


def test_skipped_messages_count_as_unread(program: Program) -> None:
    ran = program("""
def picky(me):
    yield from select(me, lambda message: message == "wanted")
    log.append(me.unread)

def main(me):
    pid = spawn(picky)
    for number in range(3):
        pid.send(number)
        yield from settle(me)
    log.append((pid.unread, len(pid.mailbox)))
    pid.send("wanted")
    yield from settle(me)
""")
    assert ran.log == [(3, 0), 3]


@pytest.mark.slow
@pytest.mark.parametrize("what", ["monitor(number, pid)", "add_link(pid)"])
def test_notifying_many_links_or_monitors_does_not_block_other_processes(
    program: Program, what: str
) -> None:
    ran = program(f"""
class Slow(Pid):
    def down(self, ref, target, reason):
        until = monotonic() + 0.0005
        while monotonic() < until:
            pass
        told.append(reason.text)

    def exit(self, sender, reason, *, linked):
        self.down(0, sender, reason)

told = []

def main(me):
    process = spawn(idle)
    for number in range(300):
        pid = Slow()
        process.{what}
    process.send("end")
    turns = set()
    while len(told) < 300:
        turns.add(len(told))
        yield me.yield_turn()
    log.append(len(turns) > 3)
    log.append(told == ["normal"] * 300)
""")
    assert ran.log == [True, True]


@pytest.mark.slow
def test_shutdown_waits_for_all_monitors_to_be_notified(program: Program) -> None:
    ran = program("""
class Slow(Pid):
    def down(self, ref, target, reason):
        until = monotonic() + 0.0005
        while monotonic() < until:
            pass
        log.append(reason.text)

def main(me):
    process = spawn(idle)
    for number in range(300):
        process.monitor(number, Slow())
    yield me.yield_turn()
""")
    assert ran.log == ["shutdown"] * 300


def test_fired_monitors_are_removed_without_a_search_for_each(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.process.core.process.flush_down", _forbidden)
    ran = program("""
def main(me):
    target = spawn(idle)
    refs = [me.watch(target) for _ in range(1000)]
    Process_.exit_process(target, "kill")
    while me.unread < 1000:
        yield me.yield_turn()
    log.append({Process_.demonitor(ref) for ref in refs[:199:-1]})
    log.append(me.unread)
    for ref in refs[:50]:
        assert (yield from receive(me))[1] == ref
        Process_.demonitor(ref)
    log.append([message[1] for message in me.mailbox] == refs[50:200])
""")
    assert ran.log == [{1}, 200, True]
