"""Tests of the launcher's watchdog, restarts and shutdown deadline, in virtual time."""

import errno
import math
import os
import signal
import sys
from collections.abc import Iterator
from contextlib import closing, suppress
from unittest.mock import Mock, mock_open, patch

import pytest

from meshrt.cluster.launcher.node import FORBIDS_RESTART, IS_UNWATCHED
from meshrt.cluster.launcher.run import DUMP_SIGNAL, Run
from meshrt.cluster.launcher.watchdog import Activity, AwakeClock, Watchdog
from meshrt.program import startup as program
from meshrt.std.debug import break_
from meshrt.system.run_mode import RUN_MODE
from tests.unit.cluster.launcher.fake_nodes import FakeNodes, fake_nodes


@pytest.fixture
def fake() -> Iterator[FakeNodes]:
    with fake_nodes() as nodes:
        yield nodes


def test_silent_node_is_replaced_and_its_stack_is_logged(fake: FakeNodes) -> None:
    fake.wait(20, 0, 1)
    fake.activity = Activity.RUNNING
    fake.wait(29, 0)
    assert not fake.signals
    fake.wait(1, 0)
    assert fake.signals == [(1, DUMP_SIGNAL)]
    fake.run(1).node_dumps.write(b"Stack:\n\n  File a.mpl\n")
    fake.exit(1, -DUMP_SIGNAL)
    assert fake.log == [
        "node2 (OS process 1) has sent no heartbeat for 30 s (MESH_WATCHDOG_MS); killing it",
        "node2 was stuck; restarting it in 0.1 s",
        "Stack:",
        "  File a.mpl",
    ]


def test_node_that_survives_sigkill_is_replaced(fake: FakeNodes) -> None:
    fake.wait(32, 0)
    assert fake.signals == [(1, DUMP_SIGNAL), (1, signal.SIGKILL)]
    assert "has survived SIGKILL" in fake.log[1]
    assert fake.nodes[1].due == 32.1


@pytest.mark.parametrize(("activity", "limit"), [(Activity.PAUSED, 30), (Activity.RUNNING, 300)])
def test_start_may_take_longer_unless_the_node_is_paused(
    fake: FakeNodes, activity: Activity, limit: int
) -> None:
    fake.activity = activity
    fake.wait(limit - 1, 0)
    assert not fake.signals
    fake.wait(2, 0)
    assert fake.signals[0] == (1, DUMP_SIGNAL)
    assert "during start-up, which may block for 300 s (10 times MESH_WATCHDOG_MS)" in fake.log[0]


def test_start_is_over_once_a_port_is_open_or_its_time_has_passed(fake: FakeNodes) -> None:
    fake.activity = Activity.RUNNING
    with patch.object(fake.supervision.ports, "serve"):
        fake.supervision.serve_port(fake.nodes[1])
    for _ in range(300):
        fake.wait(1)
        fake.send(0, phase="starting")
        assert bool(fake.signals) == (fake.now >= 30)
    fake.wait(30)
    assert fake.signals[-1] == (0, DUMP_SIGNAL)


def test_node_that_waits_for_the_reader_of_the_output_is_not_stuck(fake: FakeNodes) -> None:
    fake.output.accepts.return_value = False
    writer = fake.nodes[0].pipes[0].writer
    os.set_blocking(writer, False)
    with suppress(BlockingIOError):
        while True:
            os.write(writer, bytes(4096))
    fake.wait(100)
    assert {pid for pid, _ in fake.signals} == {1}
    fake.output.accepts.return_value = True
    fake.wait(30)
    assert fake.signals[-1] == (0, DUMP_SIGNAL)


def test_watchdog_can_be_disabled_for_one_node_or_for_all(fake: FakeNodes) -> None:
    fake.nodes[0].flags[IS_UNWATCHED] = 1
    fake.wait(100, 1)
    with fake_nodes(MESH_WATCHDOG_MS="0") as unlimited:
        unlimited.wait(100)
    assert fake.signals == unlimited.signals == []


def test_remote_debugger_and_finished_program_disable_the_watchdog(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(RUN_MODE, "disable_watchdog", disable := Mock())
    monkeypatch.setattr(sys, "breakpointhook", Mock())
    for hook, calls in ("0", 0), ("remote.set_trace", 1):
        monkeypatch.setenv("PYTHONBREAKPOINT", hook)
        break_()
        assert disable.call_count == calls
    assert (program.run(lambda _: sys.exit(1)), disable.call_count) == (1, 1)
    assert (program.run(lambda _: None), disable.call_count) == (0, 2)


def test_state_of_the_os_process_reveals_a_debugger() -> None:
    states = {"t": Activity.EXCUSED, "T": Activity.PAUSED, "S": Activity.RUNNING}
    with closing(Run(30, 0)) as run:
        for state, activity in states.items():
            with patch("builtins.open", mock_open(read_data=f"7 (a) S) {state} 1".encode())):
                assert run.activity() is activity


@pytest.mark.parametrize("limit", [1, 30])
def test_suspension_of_the_launcher_does_not_count(limit: int) -> None:
    clock = AwakeClock(500)
    clock.advance(4100)
    assert clock.now == 2
    assert not Watchdog(limit, 0).check(clock.now, Activity.PAUSED)


def test_failing_node_is_retried_until_no_other_is_expected_to_recover(fake: FakeNodes) -> None:
    for _ in range(20):
        fake.exit(1, 3)
        fake.wait(10, 0)
        fake.start(1)
    assert (
        fake.log[-1]
        == "node2 exited with status 3 after 19 restarts in a row; restarting it in 10 s"
    )
    assert fake.supervision.expected_peers(fake.nodes[0], fake.now) == ("node1",)
    fake.exit(1, 3)
    for _ in range(6):
        assert fake.supervision.status is None
        fake.exit(0, -signal.SIGSEGV)
        fake.start(0)
    assert fake.supervision.status == 128 + signal.SIGSEGV


def test_failed_start_of_all_nodes_stops_at_once_unless_one_has_recovered(fake: FakeNodes) -> None:
    fake.exit(0, 3)
    fake.start(0)
    fake.wait(1, 0)
    fake.exit(1, 4)
    assert fake.supervision.status is None
    fake.exit(0, 3)
    assert (fake.supervision.status, fake.supervision.is_active()) == (3, False)


def test_launcher_gives_up_if_every_start_gets_stuck(fake: FakeNodes) -> None:
    for _ in range(6):
        assert fake.supervision.status is None
        fake.wait(32)
        fake.start(0)
        fake.start(1)
    assert fake.supervision.status == 128 + signal.SIGKILL


def test_refused_node_stays_down_and_sets_the_status_in_the_end(fake: FakeNodes) -> None:
    fake.wait(60, 0, 1)
    fake.nodes[1].flags[FORBIDS_RESTART] = 1
    fake.exit(1, 1)
    assert (fake.supervision.status, fake.nodes[1].due) == (None, math.inf)
    assert fake.nodes[1].health(fake.now).status == "refused"
    fake.exit(0, 0)
    assert fake.supervision.status == 1


def test_failed_fork_is_retried(fake: FakeNodes) -> None:
    fake.supervision.on_fork_error(fake.nodes[1], OSError(errno.ENOMEM, "no memory"), 0)
    assert (fake.supervision.status, fake.nodes[1].due) == (None, 0.1)


def test_shutdown_kills_and_then_abandons_a_node_that_does_not_stop(fake: FakeNodes) -> None:
    fake.supervision.stop(143, signal.SIGTERM, 0)
    fake.exit(0, 143)
    fake.wait(24, 1)
    assert fake.signals == [(0, signal.SIGTERM), (1, signal.SIGTERM)]
    fake.wait(3, 1)
    assert fake.signals[2:] == [(1, DUMP_SIGNAL), (1, signal.SIGKILL)]
    assert (fake.supervision.is_active(), fake.supervision.exit_due) == (False, 28)


def test_second_signal_shortens_the_shutdown(fake: FakeNodes) -> None:
    fake.supervision.stop(143, signal.SIGTERM, 0)
    fake.supervision.kill(2)
    assert fake.signals[2:] == [(0, signal.SIGKILL), (1, signal.SIGKILL)]
    assert fake.supervision.exit_due == 3
