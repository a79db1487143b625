"""A launcher's supervision with a virtual clock, whose nodes have no OS processes."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest.mock import Mock, patch

from meshrt.cluster.formation.bootstrap import Plan
from meshrt.cluster.launcher import supervision
from meshrt.cluster.launcher.node import Node
from meshrt.cluster.launcher.output import Output
from meshrt.cluster.launcher.reporter import HEARTBEAT
from meshrt.cluster.launcher.run import Run
from meshrt.cluster.launcher.watchdog import Activity
from meshrt.system.settings import WATCHDOG_MS
from tests.support.environment import only_variables


class FakeNodes:
    """Two running nodes. The ID of a node's OS process is its index."""

    def __init__(self, files: ExitStack) -> None:
        self.output = Mock(Output)
        self.nodes = [Node(Plan(f"node{n}", "", "", 0, ""), self.output, files) for n in (1, 2)]
        self.supervision = supervision.Supervision(self.nodes)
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
        run.node_reports.sendall(json.dumps([kind, phase, reply]).encode() + b"\n")
        run.receive(run.reports.fileno(), self.now)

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
def fake_nodes(**variables: str) -> Iterator[FakeNodes]:
    """Yield two nodes, and record the signals and the log lines instead of sending them."""
    with ExitStack() as files, only_variables(**variables):
        fake = FakeNodes(files)

        def report(_level: str, text: str, stack: tuple[str, ...] = ()) -> None:
            fake.log += [text, *stack]

        with (
            patch.object(os, "kill", fake.record_signal),
            patch.object(os, "killpg"),
            patch.object(Run, "activity", lambda _: fake.activity),
            patch.object(supervision, "report", report),
        ):
            yield fake
