"""A node across its restarts, as the launcher sees it."""

import math
import mmap
import os
import select
import socket
from contextlib import ExitStack
from typing import Final

from meshrt.cluster.formation.bootstrap import Plan
from meshrt.cluster.launcher.health import NodeHealth
from meshrt.cluster.launcher.output import Output, Pipe
from meshrt.cluster.launcher.reporter import HEALTH
from meshrt.cluster.launcher.restarts import STABLE_SECONDS, RestartPolicy
from meshrt.cluster.launcher.run import Run
from meshrt.cluster.launcher.watchdog import Activity

FORBIDS_RESTART: Final = 0
"""The index of the flag that a node sets if its restart would fail in the same way."""
IS_UNWATCHED: Final = 1
"""The index of the flag that is set if a node may stop its heartbeats, or sends none."""


class Node:
    """A node, whose runs reuse its pipes. Times are in the seconds of an `AwakeClock`.

    Attributes:
        run: The current run, or None.
        due: The time of the next start, which is infinite if none is planned.
        starts: The number of runs so far.
        code: The exit status of the last run, or the negated number of its signal, or None.
        flags: Bytes that the launcher shares with the node, at `FORBIDS_RESTART` and
            `IS_UNWATCHED`. Unlike a message, a flag needs no running scheduler.
    """

    def __init__(self, plan: Plan, output: Output, files: ExitStack) -> None:
        self.plan = plan
        self.policy = RestartPolicy()
        self.run: Run | None = None
        self.due = 0.0
        self.starts = 0
        self.code: int | None = None
        self.flags = mmap.mmap(-1, 2)
        self.pipes = [Pipe(plan.name, target, output) for target in (1, 2)]
        self._output = output
        # Whether an earlier run has taken its share of the keys, or has found that it cannot.
        self._has_joined = self._has_failed_to_join = False
        # Only the launcher keeps the writing end, which is never written to.
        self.lifeline, writer = os.pipe()
        for pipe in self.pipes:
            files.callback(os.close, pipe.reader)
            files.callback(os.close, pipe.writer)
        files.callback(os.close, self.lifeline)
        files.callback(os.close, writer)
        self.channel, self.far = map(files.enter_context, socket.socketpair(type=socket.SOCK_DGRAM))
        files.callback(self.close_run)

    def close_run(self) -> None:
        """Close the descriptors of the current run, and forget it."""
        if self.run:
            self._has_joined |= _has_joined(self.run)
            self._has_failed_to_join |= self.run.health.is_final
            self.run.close()
            self.run = None

    def start_afresh(self, now: float) -> None:
        """Plan a start at `now`, and forget the failures of the previous build."""
        self.due = now
        self.policy = RestartPolicy()
        self.flags[FORBIDS_RESTART] = 0

    def uptime(self, now: float) -> float:
        """Return the seconds for which the current run has worked. A stuck node does not work."""
        if self.run is None:
            return 0.0
        return (self.run.watchdog.heartbeat_at if self.run.cause else now) - self.run.started_at

    def is_healthy(self, now: float) -> bool:
        """Return whether the node has started and responds.

        Its checks do not count, because stopping the other nodes does not repair a database.
        """
        if self.run is None or self._is_unresponsive(now):
            return False
        return self.run.health.phase == "" or self.uptime(now) >= STABLE_SECONDS

    def is_stuck(self, now: float) -> bool:
        """Return whether the watchdog has expired. Call this once in each `watchdog.INTERVAL`."""
        if self.run is None or self.run.cause or self.flags[IS_UNWATCHED]:
            return False
        is_excused = any(
            not self._output.accepts(pipe.target) and _is_full(pipe.writer) for pipe in self.pipes
        )
        return self.run.watchdog.check(now, Activity.EXCUSED if is_excused else self.run.activity())

    def owes_reply(self, kind: str, now: float) -> bool:
        """Return whether a reply of `kind` is still worth waiting for."""
        if self.run is None or self._is_unresponsive(now):
            return False
        # A node that still imports the program cannot reply, and its status is known.
        return self.run.has_reported and now < self.run.requests.get(kind, now)

    def health(self, now: float) -> NodeHealth:
        """Return the state of the node for the probes."""
        name, restarts, run = self.plan.name, max(0, self.starts - 1), self.run
        is_first_join = self._awaits_first_join()
        if run is None:
            if self.due < math.inf:
                status = "restarting" if self.starts else "starting"
            elif self.flags[FORBIDS_RESTART]:
                status = "refused"
            else:
                status = "finished" if self.code == 0 else "stopped"
            return NodeHealth(
                name, status, None, restarts, is_new=not self.starts, is_first_join=is_first_join
            )
        health = run.health
        if health.phase == "starting" and not run.cause:
            status = "starting"
        elif self._is_unresponsive(now) or now >= run.requests.get(HEALTH, math.inf):
            status = "unresponsive"
        else:
            status = health.status
        is_new = not restarts and self.uptime(now) < STABLE_SECONDS
        reason = health.not_ready.reason if health.not_ready else ""
        return NodeHealth(
            name, status, run.pid, restarts, health.failing, reason, is_new, is_first_join
        )

    def _awaits_first_join(self) -> bool:
        run = self.run
        if self._has_joined or (run and _has_joined(run)):
            return False
        return self._has_failed_to_join or bool(run and run.health.not_ready)

    def _is_unresponsive(self, now: float) -> bool:
        assert self.run is not None
        is_late = self.run.watchdog.is_late(now) and not self.flags[IS_UNWATCHED]
        return is_late or bool(self.run.cause)


def _has_joined(run: Run) -> bool:
    return run.health.phase != "starting" and run.health.not_ready is None


def _is_full(descriptor: int) -> bool:
    poll = select.poll()
    poll.register(descriptor, select.POLLOUT)
    return not poll.poll(0)
