"""The launcher's event loop, which forks, restarts and stops the nodes.

The launcher has loaded the program but never runs it, so every fork starts from the same state,
even after the program's sources have changed.
"""

from __future__ import annotations

import fcntl
import math
import mmap
import os
import resource
import selectors
import signal
import socket
import sys
import threading
import time
from contextlib import ExitStack, suppress
from dataclasses import replace

# Load the scheduler once before forking, so that the nodes share it and start sooner.
import meshrt.process.lifecycle  # noqa: F401
from meshrt import log
from meshrt.launcher.output import Output, Pipe
from meshrt.launcher.restarts import DRAINED, GiveUp, RestartPolicy
from meshrt.launcher.settings import node_count, node_plans, set_node_variables, with_private_cookie
from meshrt.node.bootstrap import LAUNCHED, BadEnvironment, Plan
from meshrt.node.wire.cookies import NoCookie
from meshrt.sockets.listener import SHARED_LISTEN
from meshrt.sockets.rotation import remove_node, shared_times
from meshrt.sockets.sharing import PortClient, SharedPorts
from meshrt.system.forking import close_on_fork
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.stalled_output import INTERRUPT, discard_when_stalled
from meshrt.system.stdio import ERROR, write_now

_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGCHLD)
# Three pipes, a socket pair and a cookie file.
_FILES_PER_NODE = 9


def launch(setting: str) -> int | None:
    """Run the number of nodes that `setting`, the value of `MESH_NODES`, requests.

    Like `os.fork`, this returns in several OS processes: None in each node, which must then run
    the program, and the exit status in the launcher once all nodes have exited.
    """
    log.configure()
    # A pipe must not take the descriptor of a closed standard stream.
    while (spare := os.open(os.devnull, os.O_RDWR)) <= 2:
        pass
    os.close(spare)
    with ExitStack() as files, ExitStack() as removals:
        try:
            plans = node_plans(socket.gethostname(), node_count(setting))
            _allow_more_files(_FILES_PER_NODE * len(plans), files)
            if not plans[0].cookie:
                plans = with_private_cookie(plans, files, removals)
            status = _Launcher(plans, files).run()
        except (BadEnvironment, NoCookie, OSError) as error:
            ERROR.write = write_now
            _report("error", f"cannot run the nodes: {error}")
            return 1
        if status is None:
            removals.pop_all()
        return status


def _allow_more_files(count: int, files: ExitStack) -> None:
    """Raise the limit on open files by `count` if the OS allows it, until `files` is closed."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    with suppress(ValueError, OSError):
        if soft != resource.RLIM_INFINITY:
            resource.setrlimit(resource.RLIMIT_NOFILE, (soft + count, hard))
            files.callback(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))


class _Node:
    """A node across its restarts, which reuse its pipes. `due` is the time of its next start."""

    def __init__(self, plan: Plan, output: Output, files: ExitStack) -> None:
        self.plan = plan
        self.policy = RestartPolicy()
        self.due = self.started_at = 0.0
        # The node writes a 1 to this shared byte to forbid its restart.
        self.restart_flag = mmap.mmap(-1, 1)
        self.pipes = [Pipe(plan.name, target, output) for target in (1, 2)]
        # Only the launcher keeps the writing end, which is never written to.
        self.lifeline, writer = os.pipe()
        for pipe in self.pipes:
            files.callback(os.close, pipe.reader)
            files.callback(os.close, pipe.writer)
        files.callback(os.close, self.lifeline)
        files.callback(os.close, writer)
        self.channel, self.far = map(files.enter_context, socket.socketpair(type=socket.SOCK_DGRAM))


class _Launcher:
    """The supervisor of the nodes. `files` closes its descriptors, also in a forked node."""

    def __init__(self, plans: list[Plan], files: ExitStack) -> None:
        self._output = Output()
        files.callback(self._output.close)
        self._nodes = [_Node(plan, self._output, files) for plan in plans]
        self._running: dict[int, _Node] = {}
        self._ports = SharedPorts()
        self._accept_times = shared_times(len(plans))
        self._status: int | None = None
        self._is_signalled = False
        self._signals, wakeup = map(files.enter_context, socket.socketpair())
        wakeup.setblocking(False)
        files.callback(self._ports.release, None)
        files.callback(signal.set_wakeup_fd, signal.set_wakeup_fd(wakeup.fileno()))
        for number in _SIGNALS:
            # Under `nohup`, SIGHUP must stay ignored.
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, lambda _number, _frame: None)
        ERROR.write = lambda _stream, text, _: self._output.add(2, text.encode(errors="replace"))

    def run(self) -> int | None:
        """Return None in a new node, or the exit status when all nodes have exited."""
        while True:
            node = min(self._nodes, key=lambda candidate: candidate.due)
            if node.due <= time.monotonic():
                if self._fork(node) == 0:
                    return None
            elif node.due < math.inf:
                self._wait(max(0, node.due - time.monotonic()))
            elif self._running or self._output:
                self._wait(None)
            else:
                ERROR.write = write_now
                return self._status or 0

    def _fork(self, node: _Node) -> int:
        # The child must not handle a signal as the launcher would.
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
        try:
            if pid := os.fork():
                self._running[pid] = node
                node.due, node.started_at = math.inf, time.monotonic()
                _report("info", f"started {node.plan.name} (OS process {pid})")
            else:
                _become(node, self._nodes.index(node), self._remaining(), self._accept_times)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        return pid

    def _remaining(self) -> tuple[str, ...]:
        """Return the names of the nodes that are running or will be started."""
        running = self._running.values()
        return tuple(n.plan.name for n in self._nodes if n.due < math.inf or n in running)

    def _wait(self, timeout: float | None) -> None:
        """Wait for events and handle them."""
        pipes = [p for node in self._nodes for p in node.pipes if self._output.accepts(p.target)]
        channels = [node.channel for node in self._nodes]
        readers: list[int | socket.socket] = [self._signals, *channels]
        readers += [pipe.reader for pipe in pipes]
        # Unlike `select`, `poll` accepts the descriptors above 1023 that many nodes need.
        with selectors.PollSelector() as selector:
            for reader in readers:
                selector.register(reader, selectors.EVENT_READ)
            for target in self._output.blocked_targets():
                selector.register(target, selectors.EVENT_WRITE)
            events = selector.select(timeout)
        ready = {key.fileobj for key, _ in events}
        self._output.flush()
        for pipe in pipes:
            if pipe.reader in ready:
                pipe.forward()
        for channel in channels:
            if channel in ready:
                self._ports.serve(channel)
        if self._signals in ready:
            for number in self._signals.recv(4096):
                if number not in (signal.SIGCHLD, INTERRUPT):
                    self._on_signal(number)
            self._reap()
        if self._status is None and (error := self._output.fatal_error):
            if not isinstance(error, BrokenPipeError):
                _report("error", f"cannot write to standard output: {error.strerror}")
            self._stop(1, signal.SIGTERM)

    def _on_signal(self, number: int) -> None:
        # A closing terminal can send SIGHUP twice: through the shell, and through the kernel.
        if self._is_signalled and number != signal.SIGHUP:
            self._output.clear()
            self._send(signal.SIGKILL)
        self._is_signalled = True
        self._stop(128 + number, signal.SIGTERM if number == signal.SIGHUP else number)

    def _stop(self, status: int, number: int) -> None:
        """Send the signal `number` to all nodes, unless they are already stopping."""
        if self._status is None:
            self._status = status
            discard_when_stalled()
            for node in self._nodes:
                node.due = math.inf
                if node not in self._running.values():
                    self._ports.release(node.channel)
            self._send(number)
            # A paused node cannot drain.
            self._send(signal.SIGCONT)

    def _send(self, number: int) -> None:
        for pid in self._running:
            os.kill(pid, number)

    def _reap(self) -> None:
        # As process 1 of a container, the launcher also inherits orphans.
        with suppress(ChildProcessError):
            while (child := os.waitpid(-1, os.WNOHANG))[0]:
                if node := self._running.pop(child[0], None):
                    # The node's subprocesses must not outlive it.
                    with suppress(ProcessLookupError, PermissionError):
                        os.killpg(child[0], signal.SIGKILL)
                    self._on_exit(node, os.waitstatus_to_exitcode(child[1]))

    def _on_exit(self, node: _Node, code: int) -> None:
        for pipe in node.pipes:
            pipe.forward(is_last=True)
        remove_node(self._accept_times, self._nodes.index(node))
        # The node's successor must not receive a reply that was meant for this OS process.
        with suppress(BlockingIOError):
            while node.channel.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT):
                self._ports.serve(node.channel)
        with suppress(BlockingIOError):
            while True:
                node.far.recv(1, socket.MSG_DONTWAIT)
        text = f"{node.plan.name} {_describe(code)}"
        if self._status is None:
            try:
                uptime, is_forbidden = time.monotonic() - node.started_at, node.restart_flag[0] == 1
                delay = node.policy.delay(code, uptime, is_forbidden=is_forbidden)
            except GiveUp as reason:
                _report("error", f"{text} {reason}; stopping all nodes")
                self._stop(code if code > 0 else 128 - code, signal.SIGTERM)
                return
            if delay is not None:
                _report("warning", f"{text}; restarting it in {delay:g} s")
                node.due = time.monotonic() + delay
                return
        elif code not in (0, *DRAINED, -signal.SIGTERM):
            _report("warning", text)
        self._ports.release(node.channel)


def _become(
    node: _Node, index: int, peers: tuple[str, ...], accept_times: memoryview[float]
) -> None:
    """Turn a forked child into `node`, whose `index` counts from 0. It will wait for `peers`."""
    # In its own session, the node receives Ctrl-C only through the launcher.
    os.setsid()
    _kill_group_at_eof(os.dup(node.lifeline))
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    if callable(signal.getsignal(signal.SIGHUP)):
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
    with open(os.devnull) as null:
        os.dup2(null.fileno(), 0)
    for pipe in node.pipes:
        pipe.connect()
    ERROR.write = write_now
    set_node_variables(index, len(node.plan.peers))
    channel = node.far.dup()
    close_on_fork(channel)
    SHARED_LISTEN.append(PortClient(channel, accept_times, index).listen)
    LAUNCHED.append(replace(node.plan, peers=peers))
    RUN_MODE.is_supervised = True

    def forbid_restart() -> None:
        node.restart_flag[0] = 1

    RUN_MODE.forbid_restart = forbid_restart


def _kill_group_at_eof(lifeline: int) -> None:
    """Arrange for this process group to be killed when the pipe `lifeline` has no writer."""

    def watch() -> None:
        os.read(lifeline, 1)
        os.killpg(0, signal.SIGKILL)

    if sys.platform == "linux":
        # The kernel's signal also reaches a node that is paused or is inside a C call.
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETSIG, signal.SIGKILL)
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)
    else:
        threading.Thread(target=watch, daemon=True).start()


def _describe(code: int) -> str:
    if code >= 0:
        return f"exited with status {code}"
    names = {number.value: number.name for number in signal.Signals}
    return f"was killed by {names.get(-code, f'signal {-code}')}"


def _report(level: str, text: str) -> None:
    log.report(level, "mesh.launcher", text, prefix="[launcher] ")
