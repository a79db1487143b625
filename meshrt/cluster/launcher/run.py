"""One run of a node as the launcher sees it: an OS process, its reports and its termination.

A stuck node first receives SIGVTALRM, on which `faulthandler` writes the stacks to a pipe and the
node dies. SIGKILL follows after `KILL_SECONDS`. After that time again, the node counts as exited,
because a process in uninterruptible sleep may never be reaped. The launcher never waits for the end
of a pipe, which a subprocess could hold open.
"""

import json
import math
import os
import signal
import socket
from contextlib import suppress
from typing import Final

from meshrt.cluster.launcher.reporter import HEALTH, METRICS
from meshrt.cluster.launcher.watchdog import Activity, Watchdog
from meshrt.process.observe.health import Health, NotReady
from meshrt.process.sockets.sharing import Port

DUMP_SIGNAL: Final = signal.SIGVTALRM
"""The signal that makes a node write its stack and die.

Unlike SIGABRT, it writes no core file. Unlike SIGUSR1, it is hardly ever used by a library.
"""

KILL_SECONDS: Final = 1.0
"""The time that an OS process has to die, after `DUMP_SIGNAL` and again after SIGKILL."""

# The scheduler's thread is the last one in a dump, and has at most 100 frames there.
_STACK_LINES: Final = 200


class Run:
    """An OS process of a node. Times are in the seconds of an `AwakeClock`.

    Attributes:
        pid: The ID of the OS process, which the caller sets after the fork.
        reports: The socket of the node's `Reporter`. `node_reports` is the node's end.
        dumps: The pipe to which the node writes its stack. `node_dumps` is the node's end.
        streams: Those of `reports` and `dumps` that the node has not closed.
        health: The node's last report, with the results of the checks when they last ran.
        ports: The shared ports on which the node has listened at any time.
        metrics: The reply to the last request for metrics, or None.
        requests: The deadlines of the requests without a reply, by kind.
        is_replaced: Whether a rolling restart has asked the node to stop.
        stop_due: The time by which the node must have stopped, which is infinite at first.
        cause: The reason why the launcher kills the node, or "".
        kill_due: The time of the next step of the termination.
    """

    def __init__(self, limit: float, now: float) -> None:
        self.pid = 0
        self.started_at = now
        self.watchdog = Watchdog(limit, now)
        self.reports, self.node_reports = socket.socketpair()
        reader, writer = os.pipe()
        self.dumps, self.node_dumps = os.fdopen(reader, "rb", 0), os.fdopen(writer, "wb", 0)
        self.streams = [self.reports.fileno(), reader]
        for descriptor in self.streams:
            os.set_blocking(descriptor, False)
        self.health = Health("starting")
        self.ports: set[Port] = set()
        self.is_replaced = self._is_checked = False
        self.metrics: list[tuple[str, str]] | None = None
        self.requests: dict[str, float] = {}
        self.cause = ""
        self.stop_due = self.kill_due = math.inf
        self._is_killed = False
        self._partial = bytearray()
        self._dump: list[bytes] = []

    @property
    def has_reported(self) -> bool:
        """Whether the node has sent a message. It cannot while it imports the program."""
        return self.watchdog.heartbeat_at > self.started_at

    @property
    def obstacle(self) -> str:
        """A clause that says why the node is not known to be ready, or "" if it is ready."""
        if self.health.phase == "starting" and not self.has_reported:
            return "it is loading the program"
        return self.health.obstacle or ("" if self._is_checked else "its checks have not finished")

    def close_node_ends(self) -> None:
        """Close the descriptors that only the node needs."""
        self.node_reports.close()
        self.node_dumps.close()

    def close(self) -> None:
        """Close all descriptors."""
        self.close_node_ends()
        self.reports.close()
        self.dumps.close()

    def request(self, kind: str, deadline: float) -> None:
        """Request a reply of `kind` from the node, unless it still owes one."""
        if kind == METRICS:
            self.metrics = None
        if kind not in self.requests:
            self.requests[kind] = deadline
            with suppress(OSError):
                self.reports.send(kind.encode())

    def receive(self, descriptor: int, now: float) -> None:
        """Read from one of `streams`."""
        try:
            data = os.read(descriptor, 1 << 20)
        except BlockingIOError:
            return
        except ConnectionError:
            data = b""
        if not data:
            self.streams.remove(descriptor)
        elif descriptor == self.dumps.fileno():
            self._dump.append(data)
        else:
            self._partial += data
            if b"\n" in data:
                *lines, self._partial = self._partial.split(b"\n")
                for line in lines:
                    self._on_message(line, now)

    def _on_message(self, line: bytearray, now: float) -> None:
        kind, phase, not_ready, reply = json.loads(line)
        self.watchdog.record_heartbeat(now)
        if phase != "starting":
            self.watchdog.finish_start()
        self.requests.pop(kind, None)
        failed_checks = self.health.failed_checks
        if kind == HEALTH:
            failed_checks = tuple(reply or ())
            self._is_checked = reply is not None
        elif kind == METRICS:
            self.metrics = reply
        self.health = Health(phase, failed_checks, not_ready and NotReady(**not_ready))

    def stack(self) -> list[str]:
        """Return the lines that the node wrote after `DUMP_SIGNAL`."""
        text = (b"".join(self._dump) + (self.dumps.read() or b"")).decode(errors="replace")
        return [line for line in text.splitlines() if line][-_STACK_LINES:]

    def activity(self) -> Activity:
        """Return the state of the node's main thread, if the OS has /proc. See proc_pid_stat(5)."""
        state = b""
        with suppress(OSError), open(f"/proc/{self.pid}/stat", "rb") as file:
            state = file.read().rpartition(b") ")[2][:1]
        if state == b"t":
            return Activity.EXCUSED
        return Activity.PAUSED if state == b"T" else Activity.RUNNING

    def send_signal(self, number: int) -> None:
        """Send a signal, and resume the OS process, because a paused one cannot handle it."""
        with suppress(ProcessLookupError, PermissionError):
            os.kill(self.pid, number)
            os.kill(self.pid, signal.SIGCONT)

    def stop(self, number: int, deadline: float) -> None:
        """Ask the node to stop with the signal `number`, unless that has been done."""
        if self.stop_due == math.inf:
            self.stop_due = deadline
            self.send_signal(number)

    def terminate(self, cause: str, now: float) -> None:
        """Make the node write its stack and die. `kill` must follow at `kill_due`."""
        self.cause, self.kill_due = cause, now + KILL_SECONDS
        self.send_signal(DUMP_SIGNAL)

    def kill(self, now: float) -> bool:
        """Send SIGKILL, unless that has been done. Return False if the node has survived it."""
        if self._is_killed:
            return now < self.kill_due
        self._is_killed, self.kill_due = True, now + KILL_SECONDS
        self.send_signal(signal.SIGKILL)
        return True
