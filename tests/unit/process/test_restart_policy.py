"""Supervisor restart policy: strategies, restart types and restart intensity.

These tests run no processes.
"""

import pytest

from meshrt.process.behaviours.restart_policy import (
    Backoff,
    Child,
    Plan,
    RestartIntensity,
    Supervision,
)
from meshrt.process.core.process import dead
from meshrt.process.core.reason import (
    KILLED,
    NORMAL,
    SHUTDOWN,
    Reason,
    error,
    linked_reason,
    parse_reason,
)

CRASH = error("crash")


class Family:
    """A `Supervision` whose children `a`, `b`, … have the pids 1, 2, …"""

    def __init__(
        self, strategy: str, *restarts: str, max_restarts: int = 3, seconds: int = 5
    ) -> None:
        children = [
            Child(name, lambda: None, restart, 100)
            for name, restart in zip("abcdef", restarts, strict=False)
        ]
        self.supervision = Supervision(strategy, RestartIntensity(max_restarts, seconds), children)
        self.numbers = 0
        for child in self.supervision.children:
            self.start(child)

    def start(self, child: Child) -> None:
        self.numbers += 1
        self.supervision.record_start(child, dead(self.numbers))

    def exit(self, name: str, reason: Reason = CRASH, now: float = 0.0) -> Plan:
        child = self.supervision.child_named(name)
        assert child is not None and child.pid is not None
        return self.supervision.on_exit(child.pid, reason, now)

    def carry_out(self, plan: Plan) -> None:
        for child in plan.stop:
            self.supervision.record_stop(child)
        for child in plan.start:
            self.start(child)

    @property
    def running(self) -> str:
        return names(reversed(self.supervision.running()))

    @property
    def listed(self) -> str:
        return names(self.supervision.children)


def names(children: object) -> str:
    return "".join(child.name for child in children)  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("restart", "reason", "again"),
    [
        ("permanent", NORMAL, True),
        ("permanent", SHUTDOWN, True),
        ("permanent", CRASH, True),
        ("transient", NORMAL, False),
        ("transient", SHUTDOWN, False),
        ("transient", CRASH, True),
        ("transient", KILLED, True),
        ("transient", parse_reason("reason"), True),
        ("transient", linked_reason(dead(9), CRASH), True),
        ("transient", error("normal"), True),
        ("temporary", CRASH, False),
        ("temporary", NORMAL, False),
    ],
)
def test_restart_depends_on_restart_type_and_exit_reason(
    restart: str, reason: Reason, again: bool
) -> None:
    family = Family("one_for_one", restart)
    plan = family.exit("a", reason)
    assert names(plan.start) == ("a" if again else "")
    assert plan.stop == [] and plan.failure is None
    assert family.listed == ("" if restart == "temporary" else "a")
    assert family.running == ""


@pytest.mark.parametrize(("reason", "restarted"), [(NORMAL, ""), (SHUTDOWN, ""), (CRASH, "a")])
def test_only_a_crash_restarts_a_child_during_a_shutdown(reason: Reason, restarted: str) -> None:
    supervision = Family("one_for_one", "permanent").supervision
    pid = supervision.children[0].pid
    assert pid is not None
    assert names(supervision.on_exit(pid, reason, 0.0, is_shutting_down=True).start) == restarted


@pytest.mark.parametrize(
    ("strategy", "stopped", "started"),
    [
        ("one_for_one", "", "b"),
        ("one_for_all", "dca", "abcd"),
        ("rest_for_one", "dc", "bcd"),
    ],
)
def test_strategy_selects_the_children_to_stop_and_restart(
    strategy: str, stopped: str, started: str
) -> None:
    family = Family(strategy, *["permanent"] * 4)
    plan = family.exit("b")
    assert (names(plan.stop), names(plan.start)) == (stopped, started)
    family.carry_out(plan)
    assert family.running == family.listed == "abcd"


@pytest.mark.parametrize("strategy", ["one_for_all", "rest_for_one"])
def test_normally_exited_transient_child_restarts_with_its_siblings(strategy: str) -> None:
    family = Family(strategy, "permanent", "transient")
    family.exit("b", NORMAL)
    assert (family.running, family.listed) == ("a", "ab")
    plan = family.exit("a")
    assert (names(plan.stop), names(plan.start)) == ("", "ab")


@pytest.mark.parametrize("strategy", ["one_for_all", "rest_for_one"])
def test_temporary_child_is_removed_when_its_siblings_restart(strategy: str) -> None:
    family = Family(strategy, "permanent", "temporary", "permanent")
    plan = family.exit("a")
    assert (names(plan.stop), names(plan.start)) == ("cb", "ac")
    family.carry_out(plan)
    assert family.listed == "ac"


def test_rest_for_one_does_not_stop_earlier_temporary_children() -> None:
    family = Family("rest_for_one", "temporary", "permanent")
    family.carry_out(family.exit("b"))
    assert family.listed == family.running == "ab"


def test_exits_of_unknown_pids_are_ignored() -> None:
    family = Family("one_for_all", "permanent")
    plan = family.supervision.on_exit(dead(99), CRASH, 0.0)
    assert (plan.stop, plan.start, plan.failure) == ([], [], None)
    old = family.supervision.children[0].pid
    assert old is not None
    family.carry_out(family.exit("a"))
    plan = family.supervision.on_exit(old, CRASH, 0.0)
    assert (plan.stop, plan.start, plan.failure) == ([], [], None)
    assert family.running == "a"


def test_deliberately_stopped_child_is_not_a_failure() -> None:
    family = Family("one_for_one", "permanent", max_restarts=0)
    pid = family.supervision.children[0].pid
    assert pid is not None
    family.supervision.record_stop(family.supervision.children[0])
    assert family.supervision.on_exit(pid, SHUTDOWN, 0.0).failure is None


class TestLimit:
    def test_exceeding_max_restarts_fails_the_supervisor(self) -> None:
        family = Family("one_for_one", "permanent", "permanent", max_restarts=2, seconds=10)
        for now in (0.0, 1.0):
            plan = family.exit("a", now=now)
            assert plan.failure is None
            family.carry_out(plan)
        plan = family.exit("a", now=2.0)
        assert plan.failure == "restart limit exceeded: 2 restarts in 10 seconds"
        assert (names(plan.stop), plan.start) == ("b", [])

    def test_zero_max_restarts_fails_on_the_first_crash(self) -> None:
        family = Family("one_for_one", "permanent", max_restarts=0)
        assert family.exit("a").failure is not None

    def test_the_window_slides(self) -> None:
        limit = RestartIntensity(2, 10)
        times = [0.0, 5.0, 10.5, 15.5, 16.0]
        assert [limit.allows(now) for now in times] == [True, True, True, True, False]

    @pytest.mark.parametrize("backoff", [None, Backoff(100, 1000)])
    def test_slow_failed_restarts_reach_the_limit(self, backoff: Backoff | None) -> None:
        family = Family("one_for_one", "permanent")
        family.supervision.backoff = backoff
        (child,) = family.exit("a").start
        plans = [family.supervision.on_failure(child, now) for now in (10.0, 20.0, 30.0)]
        assert [plan.failure is None for plan in plans] == [True, True, False]
        assert [plan.delay for plan in plans[:2]] == ([0.2, 0.4] if backoff else [0, 0])

    @pytest.mark.parametrize("strategy", ["one_for_all", "rest_for_one"])
    def test_children_that_restart_together_share_their_backoff(self, strategy: str) -> None:
        family = Family(strategy, *["permanent"] * 3)
        family.supervision.backoff = Backoff(10_000, 60_000)
        now = 0.0
        for name, delay in zip("cab", (10, 20, 40), strict=True):
            plan = family.exit(name, now=now)
            assert plan.delay == delay
            family.carry_out(plan)
            now += delay + 1
        assert family.exit("c", now=now).failure is not None

    def test_only_the_elapsed_part_of_a_replaced_delay_is_skipped(self) -> None:
        family = Family("rest_for_one", "permanent", "permanent")
        family.supervision.backoff = Backoff(10_000, 60_000)
        family.exit("b")
        family.carry_out(family.exit("a", now=1))
        assert family.exit("a", now=1 + 20 + 6).delay == 10

    def test_independent_children_have_separate_limits_with_backoff(self) -> None:
        family = Family("one_for_one", *["permanent"] * 5)
        family.supervision.backoff = Backoff(100, 1000)
        children = [child for name in "abcde" for child in family.exit(name).start]
        assert [family.supervision.on_failure(child, 0.1).delay for child in children] == [0.2] * 5

    def test_denied_restart_is_not_recorded(self) -> None:
        limit = RestartIntensity(1, 10)
        assert [limit.allows(now) for now in (0.0, 9.0, 10.5)] == [True, False, True]

    def test_restarting_several_children_counts_as_one_restart(self) -> None:
        family = Family("one_for_all", *["permanent"] * 5, max_restarts=1)
        plan = family.exit("c")
        assert plan.failure is None
        assert len(plan.start) == 5

    def test_exit_without_a_restart_does_not_count(self) -> None:
        family = Family("one_for_one", "temporary", "transient", "permanent", max_restarts=0)
        assert family.exit("a").failure is None
        assert family.exit("b", NORMAL).failure is None

    def test_children_are_stopped_in_reverse_order(self) -> None:
        family = Family("rest_for_one", *["permanent"] * 4, max_restarts=0)
        assert names(family.exit("b").stop) == "dca"


class TestTemplate:
    def test_template_is_not_started(self) -> None:
        family = Family("simple_one_for_one", "permanent")
        assert (family.running, family.listed, family.supervision.count) == ("", "", 0)

    def test_children_are_created_from_the_template(self) -> None:
        family = Family("simple_one_for_one", "permanent")
        for _ in range(3):
            child = family.supervision.add()
            assert child is not None
            family.start(child)
        assert family.supervision.count == 3
        plan = family.exit("a")
        assert names(plan.start) == "a" and plan.stop == []
        assert family.supervision.count == 2

    def test_normally_exited_transient_children_are_removed(self) -> None:
        family = Family("simple_one_for_one", "transient")
        child = family.supervision.add()
        assert child is not None
        family.start(child)
        family.exit("a", NORMAL)
        assert family.listed == ""

    def test_other_strategies_cannot_add_children(self) -> None:
        assert Family("one_for_one", "permanent").supervision.add() is None

    def test_cannot_add_a_child_without_a_template(self) -> None:
        assert Supervision("simple_one_for_one", RestartIntensity(1, 1), []).add() is None
