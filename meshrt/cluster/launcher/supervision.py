"""The supervision of the nodes: their exits, stuck nodes, rolling restarts and the shutdown."""

import math
import os
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Final

from meshrt.cluster.launcher.health import overall_status
from meshrt.cluster.launcher.node import FORBIDS_RESTART, Node
from meshrt.cluster.launcher.reporter import HEALTH
from meshrt.cluster.launcher.restarts import DRAINED, must_give_up
from meshrt.cluster.launcher.rolling_restart import READY_SECONDS, OldPorts, RollingRestart
from meshrt.cluster.launcher.run import KILL_SECONDS
from meshrt.cluster.launcher.watchdog import INTERVAL, START_FACTOR, check_interval
from meshrt.process.observe.readiness_wait import ReadinessWait
from meshrt.process.sockets.rotation import remove_node, shared_times
from meshrt.process.sockets.sharing import SharedPorts
from meshrt.system import log
from meshrt.system.service_manager import ServiceManager
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS, WATCHDOG_MS

EXIT_SECONDS: Final = 2 * KILL_SECONDS + 1
"""The time for the launcher to kill its nodes after `MESH_SHUTDOWN_TIMEOUT_MS`.

Limit (local clusters, seconds): It exits, even if a node survives SIGKILL or output is unread.
"""


class Supervision:
    """The nodes of a launcher. Times are in the seconds of an `AwakeClock`.

    `manager` is the service manager that waits until the launcher is ready, if there is one.

    Attributes:
        status: The launcher's exit status once the shutdown has begun, and None before.
        exit_due: The time at which the launcher must exit, whatever is unfinished.
    """

    def __init__(self, nodes: Sequence[Node], manager: ServiceManager | None = None) -> None:
        self.nodes = nodes
        self.ports = SharedPorts()
        self.accept_times = shared_times(len(nodes))
        self.status: int | None = None
        self.exit_due = math.inf
        self._check_due = 0.0
        self._manager = manager
        self._launch_wait = ReadinessWait(0.0) if manager else None
        self._restart: RollingRestart | None = None
        self._restart_wait = ReadinessWait(0.0)
        # These outlast a restart that fails, so that its build does not set the standard.
        self._old_ports: OldPorts | None = None

    def is_active(self) -> bool:
        """Return whether a node is running or will be started."""
        return any(node.run or node.due < math.inf for node in self.nodes)

    def expected_peers(self, starter: Node, now: float) -> tuple[str, ...]:
        """Return the names of the nodes for which `starter` should wait, including its own."""
        return tuple(
            node.plan.name
            for node in self.nodes
            if node is starter
            or node.is_healthy(now)
            or ((node.run or node.due < math.inf) and not node.policy.verdict)
        )

    def next_due(self) -> float:
        """Return the time of the next start of a node, or of the next call of `check`."""
        times = [node.run.kill_due if node.run else node.due for node in self.nodes]
        times += [node.run.stop_due for node in self.nodes if node.run and not node.run.cause]
        return min(self._check_due, self.exit_due, *times)

    def check(self, now: float) -> None:
        """Kill the nodes that are stuck or do not stop in time, and continue a rolling restart."""
        for node in self.nodes:
            if node.run and now >= node.run.stop_due:
                problem = f"has not stopped within {SHUTDOWN_TIMEOUT_MS.seconds():g} s"
                _terminate(node, f"{problem} ({SHUTDOWN_TIMEOUT_MS})", "was still running", now)
        if now >= self._check_due:
            limit = WATCHDOG_MS.seconds()
            self._check_due = now + check_interval(limit)
            for node in self.nodes:
                if node.run and node.is_stuck(now):
                    problem = f"has sent no heartbeat for {limit:g} s ({WATCHDOG_MS})"
                    if node.run.watchdog.is_starting:
                        problem = (
                            "has sent no heartbeat during start-up, which may block for "
                            f"{START_FACTOR * limit:g} s ({START_FACTOR} times {WATCHDOG_MS})"
                        )
                    _terminate(node, problem, "was stuck", now)
            for node in self._awaited():
                if node.run and not node.run.is_replaced:
                    node.run.request(HEALTH, now + 2 * INTERVAL)
        for node in self.nodes:
            if node.run and now >= node.run.kill_due and not node.run.kill(now):
                # It is in uninterruptible sleep, and will never run the program's code again.
                text = f"{node.plan.name} (OS process {node.run.pid}) has survived SIGKILL"
                report("error", f"{text}; abandoning it. Check the disks and network mounts")
                self.on_exit(node, -signal.SIGKILL, now)
        if self._restart:
            self._continue_restart(self._restart, now)
        if self._launch_wait:
            self._continue_launch(self._launch_wait, now)

    def _awaited(self) -> Sequence[Node]:
        """Return the nodes whose checks must run, because the launcher waits for their results."""
        if self._launch_wait:
            return self.nodes
        return self._restart.awaited() if self._restart else ()

    def _continue_launch(self, wait: ReadinessWait, now: float) -> None:
        """Tell the service manager that the launcher is ready, or what it waits for."""
        assert self._manager is not None
        healths = {node: node.health(now) for node in self.nodes}
        is_ready = overall_status([*healths.values()], is_stopping=False) == "ready"
        # Without a reply, the status of a node does not include its checks.
        if is_ready and any(node.run and not node.run.obstacle for node in self.nodes):
            self._launch_wait = None
            self._manager.ready()
            return
        unfinished = [node for node in self.nodes if healths[node].status != "finished"]
        if node := max(unfinished, key=lambda node: healths[node].delays_launcher, default=None):
            obstacle = (node.run and node.run.obstacle) or f"it is {healths[node].status}"
            text = f"waiting for {node.plan.name}: {obstacle}"
            if wait.should_report(text, now):
                self._announce("info", text)

    def _announce(self, level: str, text: str) -> None:
        """Log a step of the launch or of a rolling restart, and show it in `systemctl status`."""
        report(level, text)
        if self._manager:
            self._manager.status(text)

    def begin_restart(self, reload: Callable[[], bool], now: float) -> None:
        """Begin a rolling restart, if `reload` succeeds in loading the program for later forks."""
        unfinished = [node for node in self.nodes if node.run or node.code != 0]
        if self.status is not None:
            return
        if len(unfinished) < 2:
            text = "a rolling restart needs at least two nodes; the node keeps running"
            self._announce("error", text)
        elif not reload():
            self._announce("error", "cannot load the new build; the nodes keep running")
        else:
            self._old_ports = self._old_ports or OldPorts(self.nodes, self.ports)
            self._restart = RollingRestart(self.nodes, self._old_ports)
            self._restart_wait = ReadinessWait(now)
            # The new build may repair the nodes that keep failing, or whose build was refused.
            for node in unfinished:
                if node.run is None:
                    node.start_afresh(now)

    def _continue_restart(self, restart: RollingRestart, now: float) -> None:
        if (failed := restart.failed(now)) and failed.run:
            is_final = failed.run.health.is_final
            problem = (
                "cannot become ready" if is_final else f"is not ready after {READY_SECONDS:g} s"
            )
            self._abort_restart(f"{failed.plan.name} {problem}", restart.obstacle(failed))
        elif awaited := restart.awaited():
            name, obstacle = awaited[0].plan.name, restart.obstacle(awaited[0])
            text = f"rolling restart: waiting for {name}: {obstacle}"
            if awaited[0].run and self._restart_wait.should_report(text, now):
                self._announce("info", text)
        elif restart.is_on_trial(now):
            return
        elif (node := restart.next_node(now)) and node.run:
            self._announce("info", f"rolling restart: replacing {node.plan.name}")
            self._restart_wait = ReadinessWait(now)
            node.run.is_replaced = True
            node.run.stop(signal.SIGTERM, now + SHUTDOWN_TIMEOUT_MS.seconds())
        else:
            self._restart = self._old_ports = None
            self._announce("info", "rolling restart: all nodes run the new build")

    def _abort_restart(self, problem: str, reason: str = "") -> None:
        self._restart = None
        sentences = (
            f"rolling restart: {problem}, so no further node is replaced",
            reason[:1].upper() + reason[1:].removesuffix("."),
            "Repair or revert the program, and send SIGUSR2 again",
        )
        self._announce("error", ". ".join(filter(None, sentences)))

    def stop(self, status: int, number: int, now: float) -> None:
        """Begin the shutdown with the signal `number`, unless it has already begun."""
        if self.status is not None:
            return
        self.status = status
        self._restart = self._launch_wait = None
        if self._manager:
            self._manager.stopping()
        deadline = now + SHUTDOWN_TIMEOUT_MS.seconds()
        self.exit_due = deadline + EXIT_SECONDS
        self.ports.hand_over({node.channel for node in self.nodes if node.run})
        for node in self.nodes:
            node.due = math.inf
            if node.run:
                node.run.stop(number, deadline)
            else:
                self.ports.release(node.channel)

    def kill(self, now: float) -> None:
        """Cut the shutdown short."""
        self.exit_due = min(self.exit_due, now + KILL_SECONDS)
        for node in self.nodes:
            if node.run:
                node.run.kill(now)

    def serve_port(self, node: Node) -> None:
        """Handle a node's request to open or close a shared port."""
        port = self.ports.serve(node.channel)
        if node.run is None:
            return
        # The first request to the server may block the node before its next heartbeat.
        node.run.watchdog.finish_start()
        if port:
            node.run.ports.add(port)
            if self._old_ports:
                self._old_ports.record_listen(node, port)

    def on_exit(self, node: Node, code: int, now: float) -> None:
        """Handle the exit of a node. `code` is its status, or the negated number of a signal."""
        assert node.run is not None
        # The node's subprocesses must not outlive it.
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(node.run.pid, signal.SIGKILL)
        for pipe in node.pipes:
            pipe.forward(is_last=True)
        remove_node(self.accept_times, self.nodes.index(node))
        self.ports.discard_pending(node.channel, node.far)
        cause, stack, uptime = node.run.cause, node.run.stack(), node.uptime(now)
        run = node.run
        node.close_run()
        # A node that the launcher has killed is reported in the same way, whichever signal it took.
        node.code = -signal.SIGKILL if cause and code < 0 else code
        text = f"{node.plan.name} {cause or _describe(code)}"
        if self._restart and run not in self._restart.outdated:
            self._abort_restart(text)
        if self.status is not None or run.is_replaced:
            if cause or code not in (0, *DRAINED, -signal.SIGTERM):
                report("warning", text, stack)
            if self.status is None:
                node.start_afresh(now)
        elif code != 0:
            self._on_failure(node, text, uptime, now, stack)
        elif not any(other.run for other in self.nodes):
            self._give_up_if_hopeless(now)
        if node.due == math.inf:
            self.ports.release(node.channel)

    def on_fork_error(self, node: Node, error: OSError, now: float) -> None:
        """Handle a failure to create a node's OS process, for example from a lack of memory."""
        node.close_run()
        node.code = 1
        self._on_failure(node, f"{node.plan.name} could not be forked ({error.strerror})", 0, now)

    def _on_failure(
        self, node: Node, text: str, uptime: float, now: float, stack: Sequence[str] = ()
    ) -> None:
        assert node.code is not None
        is_forbidden = bool(node.flags[FORBIDS_RESTART])
        delay = node.policy.record_failure(node.code, uptime, is_forbidden=is_forbidden)
        node.due = now + delay
        text = f"{text} {node.policy.verdict}".rstrip()
        if self._is_hopeless(now):
            report("error", f"{text}; stopping all nodes, because none is healthy", stack)
            self.stop(_exit_status(node.code), signal.SIGTERM, now)
        elif is_forbidden:
            report("error", f"{text}; continuing without it", stack)
        else:
            report("warning", f"{text}; restarting it in {delay:g} s", stack)

    def _give_up_if_hopeless(self, now: float) -> None:
        """Stop if the nodes that have finished leave only nodes that keep failing."""
        failed = next((node for node in self.nodes if node.code), None)
        if failed and failed.code and self._is_hopeless(now):
            text = f"{failed.plan.name} {_describe(failed.code)} {failed.policy.verdict}"
            report("error", f"{text}; giving up, because the other nodes have finished")
            self.stop(_exit_status(failed.code), signal.SIGTERM, now)

    def _is_hopeless(self, now: float) -> bool:
        unfinished = [node for node in self.nodes if node.code != 0]
        return must_give_up((node.policy, node.is_healthy(now)) for node in unfinished)


def _terminate(node: Node, problem: str, cause: str, now: float) -> None:
    if node.run and not node.run.cause:
        report("error", f"{node.plan.name} (OS process {node.run.pid}) {problem}; killing it")
        node.run.terminate(cause, now)


def _exit_status(code: int) -> int:
    return code if code > 0 else 128 - code


def _describe(code: int) -> str:
    if code >= 0:
        return f"exited with status {code}"
    names = {number.value: number.name for number in signal.Signals}
    return f"was killed by {names.get(-code, f'signal {-code}')}"


def report(level: str, text: str, stack: Sequence[str] = ()) -> None:
    """Log a message of the launcher, with the lines of a node's `stack`."""
    fields = {"stack": list(stack)} if stack else None
    log.report(level, "mesh.launcher", text, prefix="[launcher] ", details=stack, fields=fields)
