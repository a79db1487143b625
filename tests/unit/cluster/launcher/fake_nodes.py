"""A launcher's supervision with a virtual clock, whose nodes have no OS processes."""

import json
import os
import signal
import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import asdict
from unittest.mock import Mock, patch

from meshrt.cluster.formation.bootstrap import Plan
from meshrt.cluster.launcher import supervision
from meshrt.cluster.launcher.node import Node
from meshrt.cluster.launcher.output import Output
from meshrt.cluster.launcher.reporter import HEARTBEAT
from meshrt.cluster.launcher.run import Run
from meshrt.cluster.launcher.watchdog import Activity
from meshrt.process.observe.health import NotReady
from meshrt.system.service_manager import ServiceManager
from meshrt.system.settings import WATCHDOG_MS
from tests.support.environment import only_variables


class FakeNodes:
    """Two running nodes. The ID of a node's OS process is its index.

    Attributes:
        not_ready: The join status that each node reports from now on, by index.
    """

    def __init__(self, files: ExitStack, manager: ServiceManager | None) -> None:
        self.output = Mock(Output)
        self.nodes = [Node(Plan(f"node{n}", "", "", 0, ""), self.output, files) for n in (1, 2)]
        self.supervision = supervision.Supervision(self.nodes, manager)
        files.callback(self.supervision.ports.release, None)
        self.not_ready: dict[int, NotReady | None] = {}
        self.now = 0.0
        self.activity = Activity.PAUSED
        self.signals: list[tuple[int, int]] = []
        self.log: list[str] = []
        self.start(0)
        self.start(1)

    def start(self, index: int) -> None:
        node = self.nodes[index]
        node.run, node.due = Run(WATCHDOG_MS.seconds(), self.now), float("inf")
        node.run.pid = index
        node.starts += 1

    def run(self, index: int) -> Run:
        run = self.nodes[index].run
        assert run is not None
        return run

    def send(
        self, index: int, kind: str = HEARTBEAT, phase: str = "", reply: object = None
    ) -> None:
        run = self.run(index)
        not_ready = self.not_ready.get(index)
        message = [kind, phase, not_ready and asdict(not_ready), reply]
        run.node_reports.sendall(json.dumps(message).encode() + b"\n")
        run.receive(run.reports.fileno(), self.now)

    def listen(self, index: int, ordinal: int = 0) -> int:
        """Let a node open a shared port that the OS selects, and return its number."""
        node = self.nodes[index]
        node.far.send(json.dumps([True, 0, "127.0.0.1", ordinal]).encode())
        self.supervision.serve_port(node)
        (descriptor,) = socket.recv_fds(node.far, 16, 1)[1]
        with socket.socket(fileno=descriptor) as stream:
            return int(stream.getsockname()[1])

    def wait(self, seconds: int, *responsive: int) -> None:
        """Let time pass, in which the `responsive` nodes send heartbeats."""
        for _ in range(seconds):
            self.now += 1
            for index in responsive:
                self.send(index)
            self.supervision.check(self.now)

    def exit(self, index: int, code: int) -> None:
        self.supervision.on_exit(self.nodes[index], code, self.now)

    def record_signal(self, pid: int, number: int) -> None:
        if number != signal.SIGCONT:
            self.signals.append((pid, number))


@contextmanager
def fake_nodes(manager: ServiceManager | None = None, **variables: str) -> Iterator[FakeNodes]:
    """Yield two nodes, and record the signals and the log lines instead of sending them."""
    with ExitStack() as files, only_variables(**variables):
        fake = FakeNodes(files, manager)

        def report(_level: str, text: str, stack: tuple[str, ...] = ()) -> None:
            fake.log += [text, *stack]

        with (
            patch.object(os, "kill", fake.record_signal),
            patch.object(os, "killpg"),
            patch.object(Run, "activity", lambda _: fake.activity),
            patch.object(supervision, "report", report),
        ):
            yield fake
