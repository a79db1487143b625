"""Tests of the launcher's reports to a service manager, in virtual time."""

import signal
import socket
from unittest.mock import Mock, call

from meshrt.cluster.launcher.reporter import HEALTH
from meshrt.process.observe.health import NotReady
from meshrt.system.service_manager import ServiceManager
from tests.unit.cluster.launcher.fake_nodes import fake_nodes


def test_launcher_is_ready_only_after_the_checks_have_run() -> None:
    manager = Mock(ServiceManager)
    with fake_nodes(manager) as fake:
        fake.wait(1, 0, 1)
        assert fake.run(0).node_reports.recv(16, socket.MSG_DONTWAIT) == HEALTH.encode()
        assert manager.mock_calls == []
        fake.send(0, HEALTH, reply=[])
        fake.wait(3, 0, 1)
        fake.supervision.stop(143, signal.SIGTERM, fake.now)
        assert manager.mock_calls == [call.ready(), call.stopping()]


def test_launcher_names_the_node_for_which_it_waits() -> None:
    manager = Mock(ServiceManager)
    with fake_nodes(manager) as fake:
        fake.not_ready[1] = NotReady("it is not connected to c")
        for _ in range(20):
            fake.wait(1)
            fake.send(0, HEALTH, reply=[])
            fake.send(1, HEALTH, reply=[])
        text = "waiting for node2: it is not connected to c"
        assert (manager.mock_calls, fake.log) == ([call.status(text)], [text])
