"""Tests of the launcher's rolling restart, in virtual time."""

import math
import signal
import socket
from collections.abc import Iterator

import pytest

from meshrt.cluster.launcher.node import FORBIDS_RESTART
from meshrt.cluster.launcher.reporter import HEALTH
from meshrt.cluster.launcher.run import DUMP_SIGNAL
from meshrt.process.observe.health import NotReady
from tests.unit.cluster.launcher.fake_nodes import FakeNodes, fake_nodes

STOPPED = 128 + signal.SIGTERM
UNREADABLE = NotReady('this build cannot read the state of Room("red")', is_final=True)


@pytest.fixture
def fake() -> Iterator[FakeNodes]:
    with fake_nodes() as nodes:
        nodes.wait(1, 0, 1)
        yield nodes


def begin(fake: FakeNodes, *, loads: bool = True) -> None:
    fake.supervision.begin_restart(lambda: loads, fake.now)
    fake.supervision.check(fake.now)


def restart(fake: FakeNodes, index: int, code: int = STOPPED) -> None:
    fake.exit(index, code)
    fake.supervision.check(fake.now)
    assert fake.nodes[index].due == fake.now
    fake.start(index)


def report_health(fake: FakeNodes, index: int, *failing: str, phase: str = "") -> None:
    fake.send(index, HEALTH, phase, None if phase else failing)
    fake.supervision.check(fake.now)


def test_next_node_stops_only_when_the_new_one_has_passed_its_checks(fake: FakeNodes) -> None:
    begin(fake)
    fake.wait(3, 0, 1)
    restart(fake, 0)
    report_health(fake, 0, phase="starting")
    fake.wait(10, 0, 1)
    assert fake.run(0).node_reports.recv(16, socket.MSG_DONTWAIT) == HEALTH.encode()
    report_health(fake, 0, "database")
    assert fake.signals == [(0, signal.SIGTERM)]
    report_health(fake, 0)
    assert fake.signals[1:] == [(1, signal.SIGTERM)]
    restart(fake, 1)
    report_health(fake, 1)
    assert [line for line in fake.log if "waiting" not in line] == [
        "rolling restart: replacing node1",
        "rolling restart: replacing node2",
        "rolling restart: all nodes run the new build",
    ]


def test_failure_of_a_new_node_leaves_the_others_running(fake: FakeNodes) -> None:
    begin(fake)
    restart(fake, 0)
    report_health(fake, 0)
    fake.wait(9, 0, 1)
    fake.exit(0, 1)
    fake.start(0)
    fake.wait(10, 0, 1)
    report_health(fake, 0)
    assert fake.signals == [(0, signal.SIGTERM)]
    assert "node1 exited with status 1, so no further node is replaced" in fake.log[-2]


def test_node_that_is_never_ready_stops_the_restart(fake: FakeNodes) -> None:
    begin(fake)
    restart(fake, 0)
    report_health(fake, 0, "database")
    fake.wait(300, 0, 1)
    report_health(fake, 0)
    assert fake.signals == [(0, signal.SIGTERM)]
    assert fake.log[-1] == (
        "rolling restart: node1 is not ready after 300 s, so no further node is replaced. "
        "The check `database` fails. Repair or revert the program, and send SIGUSR2 again"
    )


def test_next_node_stops_only_when_the_new_one_has_taken_its_keys(fake: FakeNodes) -> None:
    begin(fake)
    restart(fake, 0)
    # The server may listen before the node has started.
    report_health(fake, 0)
    fake.not_ready[0] = NotReady("it is taking its share of the keys")
    fake.wait(20, 0, 1)
    assert fake.signals == [(0, signal.SIGTERM)]
    fake.not_ready[0] = None
    fake.wait(1, 0, 1)
    assert fake.signals[1:] == [(1, signal.SIGTERM)]


def test_node_that_cannot_become_ready_stops_the_restart_and_keeps_running(fake: FakeNodes) -> None:
    begin(fake)
    restart(fake, 0)
    fake.not_ready[0] = UNREADABLE
    fake.wait(1, 0, 1)
    assert fake.log[1:] == [
        "rolling restart: node1 cannot become ready, so no further node is replaced. "
        'This build cannot read the state of Room("red"). '
        "Repair or revert the program, and send SIGUSR2 again"
    ]
    fake.wait(400, 0, 1)
    assert fake.signals == [(0, signal.SIGTERM)]


def test_rollback_stops_the_failed_node_first_and_gracefully(fake: FakeNodes) -> None:
    # Neither node is ready, but only the first can read the states.
    report_health(fake, 0, "database")
    fake.not_ready = {0: NotReady("it is not connected to c"), 1: UNREADABLE}
    fake.wait(1, 0, 1)
    begin(fake)
    assert fake.signals == [(1, signal.SIGTERM)]


def test_wait_reports_its_reason_without_flooding_the_log(fake: FakeNodes) -> None:
    def wait(seconds: int, *failing: str, phase: str = "") -> list[str]:
        fake.log.clear()
        for _ in range(seconds):
            fake.send(0, HEALTH, phase, failing)
            fake.wait(1, 1)
        return [line.removeprefix("rolling restart: waiting for node1: ") for line in fake.log]

    begin(fake)
    restart(fake, 0)
    fake.wait(4, 1)
    assert fake.log[1:] == []
    fake.wait(1, 1)
    assert fake.log[1:] == ["rolling restart: waiting for node1: it is loading the program"]
    fake.not_ready[0] = NotReady("it has taken no keys")
    assert wait(70, phase="starting") == ["`main` has not returned and no server listens"] * 2
    assert wait(5, "cache", "database") == ["the checks `cache`, `database` fail"]
    lines = []
    for percent in range(10):
        fake.not_ready[0] = NotReady(f"{percent} %")
        lines += wait(1)
    assert lines == ["0 %", "5 %"]


def test_next_node_stops_only_when_the_new_one_listens_on_all_ports(fake: FakeNodes) -> None:
    ports = [fake.listen(index, ordinal) for index in (0, 1) for ordinal in (0, 1)]
    begin(fake)
    restart(fake, 0)
    fake.listen(0, 0)
    report_health(fake, 0)
    fake.wait(20, 0, 1)
    assert fake.log[-1].endswith(f"it does not listen on port {ports[1]}, as the old build did")
    assert fake.signals == [(0, signal.SIGTERM)]
    fake.listen(0, 1)
    fake.wait(1, 0, 1)
    assert fake.signals[1:] == [(1, signal.SIGTERM)]


def test_build_that_never_listens_on_a_port_stops_each_restart_at_the_same_node(
    fake: FakeNodes,
) -> None:
    port = fake.listen(1)
    begin(fake)
    restart(fake, 0)
    report_health(fake, 0)
    fake.wait(10, 0, 1)
    for _ in range(2):
        fake.supervision.ports.release(fake.nodes[1].channel)
        restart(fake, 1)
        report_health(fake, 1)
        fake.wait(300, 0, 1)
        assert f"no further node is replaced. It does not listen on port {port}," in fake.log[-1]
        begin(fake)
    assert [index for index, _ in fake.signals] == [0, 1, 1, 1]


def test_rollback_need_not_listen_on_a_port_of_the_failed_build(fake: FakeNodes) -> None:
    begin(fake)
    restart(fake, 0)
    fake.listen(0)
    fake.not_ready[0] = UNREADABLE
    fake.wait(1, 0, 1)
    begin(fake)
    restart(fake, 0)
    fake.not_ready[0] = None
    report_health(fake, 0)
    fake.wait(10, 0, 1)
    assert fake.signals[-1] == (1, signal.SIGTERM)


def test_server_that_has_moved_to_another_node_does_not_delay_the_restart(fake: FakeNodes) -> None:
    fake.listen(0)
    begin(fake)
    restart(fake, 0)
    fake.listen(1)
    report_health(fake, 0)
    fake.wait(10, 0, 1)
    assert fake.signals[-1] == (1, signal.SIGTERM)


def test_build_that_does_not_load_replaces_nothing(fake: FakeNodes) -> None:
    begin(fake, loads=False)
    assert (fake.signals, fake.log) == ([], ["cannot load the new build; the nodes keep running"])


def test_only_running_node_is_not_replaced(fake: FakeNodes) -> None:
    fake.exit(1, 0)
    begin(fake)
    assert not fake.signals and "needs at least two nodes" in fake.log[0]


def test_refused_node_gets_the_new_build_before_a_running_node_stops(fake: FakeNodes) -> None:
    fake.nodes[1].flags[FORBIDS_RESTART] = 1
    fake.exit(1, 1)
    begin(fake)
    assert (fake.signals, fake.nodes[1].due) == ([], fake.now)
    fake.start(1)
    fake.wait(10, 0, 1)
    report_health(fake, 1)
    assert fake.signals == [(0, signal.SIGTERM)]
    assert not fake.nodes[1].flags[FORBIDS_RESTART]


def test_node_that_is_not_ready_is_replaced_first(fake: FakeNodes) -> None:
    fake.send(1, phase="starting")
    begin(fake)
    assert fake.signals == [(1, signal.SIGTERM)]


def test_second_request_waits_for_the_node_that_is_stopping(fake: FakeNodes) -> None:
    begin(fake)
    fake.send(1, phase="starting")
    begin(fake)
    assert fake.signals == [(0, signal.SIGTERM)]


def test_node_that_does_not_stop_is_killed_and_replaced(fake: FakeNodes) -> None:
    begin(fake)
    fake.wait(25, 0, 1)
    assert fake.signals == [(0, signal.SIGTERM), (0, DUMP_SIGNAL)]
    restart(fake, 0, -DUMP_SIGNAL)
    assert fake.log[-1] == "node1 was still running"


def test_shutdown_cancels_the_restart(fake: FakeNodes) -> None:
    begin(fake)
    fake.supervision.stop(STOPPED, signal.SIGTERM, fake.now)
    fake.exit(0, STOPPED)
    begin(fake)
    assert fake.nodes[0].due == math.inf
    assert fake.signals == [(0, signal.SIGTERM), (1, signal.SIGTERM)]
