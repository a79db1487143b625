import heapq
from collections import deque

from hypothesis import given
from hypothesis import strategies as st

from meshrt.process.core.mailbox import CLOSED
from meshrt.process.core.monitors import Monitors
from meshrt.process.core.process import NULL_PID, Process, dead
from meshrt.process.core.registry import Names
from meshrt.process.core.system_messages import DOWN, flush_down, system_message
from meshrt.process.core.timers import Timer, Timers


class TestMailbox:
    def test_flush_removes_only_the_down_message_with_that_reference(self) -> None:
        down = system_message(DOWN, 4, dead(9), "normal")
        box = deque([1, (DOWN, 3, dead(9), "normal"), down, "x"])
        flush_down(box, 4)
        assert list(box) == [1, (DOWN, 3, dead(9), "normal"), "x"]
        flush_down(box, 4)
        assert len(box) == 3

    def test_closed_mailbox_drops_messages(self) -> None:
        CLOSED.extend((1, 2))
        assert len(CLOSED) == 0 and not CLOSED


class TestMonitors:
    def test_references_are_positive_and_never_repeat(self) -> None:
        first, second = Monitors(), Monitors()
        refs = [first.watch(NULL_PID), second.watch(NULL_PID), first.watch(NULL_PID)]
        assert refs[0] > 0 and sorted(set(refs)) == refs

    def test_unwatch_succeeds_only_once(self) -> None:
        monitors = Monitors()
        ref = monitors.watch(dead(5))
        assert monitors.unwatch(ref) == dead(5)
        assert monitors.unwatch(ref) is None

    def test_same_reference_from_two_watchers_is_two_monitors(self) -> None:
        target = Process(1, None)
        target.monitor(1, dead(5))
        target.monitor(1, dead(6))
        target.demonitor(1, dead(5))
        assert target.watchers == [dead(6)]


class TestNames:
    def test_name_cannot_be_registered_twice_even_by_the_same_process(self) -> None:
        names, process = Names(), dead(5)
        assert names.register("a", process)
        assert not names.register("a", process)
        assert not names.register("a", dead(6))
        assert names.find("a") is process

    def test_release_removes_all_names_of_a_process(self) -> None:
        names, process, other = Names(), dead(5), dead(6)
        for name in ("a", "b"):
            names.register(name, process)
        names.register("c", other)
        names.release(process)
        assert [names.find(name) for name in "abc"] == [None, None, other]
        assert names.register("a", other)

    def test_empty_name_is_rejected(self) -> None:
        assert not Names().register("", dead(5))

    def test_unregister_removes_only_that_name(self) -> None:
        names, process = Names(), dead(5)
        names.register("a", process)
        names.register("b", process)
        assert names.unregister("a")
        assert not names.unregister("a")
        assert names.find("b") is process
        assert names.unregister("b")
        names.release(process)
        assert not names.held

    def test_names_are_case_sensitive(self) -> None:
        names = Names()
        assert names.register("a", dead(5)) and names.register("A", dead(5))


class TestTimers:
    def test_timers_fire_in_deadline_order_and_never_early(self) -> None:
        timers, fired = Timers(), list[str]()
        timers.start(2.0, lambda _: fired.append("late"))
        timers.start(1.0, lambda _: fired.append("early"))
        timers.start(1.0, lambda _: fired.append("early too"))
        assert timers.next_due() == 1.0
        timers.fire(0.999)
        assert fired == []
        timers.fire(1.0)
        assert fired == ["early", "early too"]
        assert len(timers) == 1

    def test_cancelled_timer_does_not_fire_or_keep_the_program_alive(self) -> None:
        timers, fired = Timers(), list[Timer]()
        timer = timers.start(1.0, fired.append, awaited=True)
        assert timers.keep_alive()
        timers.cancel(timer)
        timers.cancel(timer)
        assert timers.next_due() is None and not timers.keep_alive() and len(timers) == 0
        timers.fire(5.0)
        assert fired == []

    def test_cancelling_a_fired_timer_has_no_effect(self) -> None:
        timers = Timers()
        timer = timers.start(1.0, lambda _: None, awaited=True)
        timers.fire(1.0)
        timers.cancel(timer)
        assert len(timers) == 0 and not timers.keep_alive()

    def test_callback_can_start_and_cancel_timers(self) -> None:
        timers, fired = Timers(), list[str]()
        victim = timers.start(2.0, lambda _: fired.append("victim"))

        def act(_timer: Timer) -> None:
            timers.cancel(victim)
            timers.start(1.5, lambda _: fired.append("new"))

        timers.start(1.0, act)
        timers.fire(3.0)
        assert fired == ["new"]

    def test_delayed_message_keeps_the_program_alive_only_while_its_receiver_is(self) -> None:
        timers, process = Timers(), Process(5, None)
        timers.start(1.0, lambda _: None, pid=dead(4))
        assert not timers.keep_alive() and len(timers) == 0
        timers.start(1.0, lambda _: None, pid=process)
        assert timers.keep_alive()
        process.mailbox = CLOSED
        assert not timers.keep_alive()

    def test_cancelled_timers_do_not_fill_the_heap(self) -> None:
        timers = Timers()
        timers.start(9.0, lambda _: None)
        for _ in range(10_000):
            timers.cancel(timers.start(5.0, lambda _: None))
        assert len(timers._heap) < 200

    @given(st.lists(st.tuples(st.integers(0, 50), st.booleans()), max_size=200))
    def test_timers_match_a_sorted_list_model(self, plan: list[tuple[int, bool]]) -> None:
        timers, fired = Timers(), list[tuple[int, int]]()
        started = []
        for number, (due, _) in enumerate(plan):
            key = (due, number)
            started.append(timers.start(due, lambda _, key=key: fired.append(key)))  # type: ignore[misc]
        for timer, (_, cancelled) in zip(started, plan, strict=True):
            if cancelled:
                timers.cancel(timer)
        expected = sorted((due, n) for n, (due, cancelled) in enumerate(plan) if not cancelled)
        for now in range(0, 51, 10):
            timers.fire(now)
            assert fired == [key for key in expected if key[0] <= now]
        assert timers.next_due() is None and len(timers) == 0
        heapq.heapify(timers._heap)
        assert timers._heap == []


class TestPids:
    def test_string_form(self) -> None:
        assert str(dead(12)) == "<0.12>" and str(NULL_PID) == "<0.0>"

    def test_pids_with_the_same_number_are_equal(self) -> None:
        assert dead(3) == dead(3) and hash(dead(3)) == hash(dead(3))
        assert dead(3) != dead(4) and dead(3) != 3

    def test_null_pid_is_dead_and_drops_messages(self) -> None:
        NULL_PID.send(1)
        assert not NULL_PID.alive and not NULL_PID.maybe_alive
        assert len(NULL_PID.mailbox) == 0
