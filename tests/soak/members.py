"""The members of the soak test as OS processes: control, fault injection and convergence checks."""

import os
import queue
import re
import secrets
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import TextIO

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
RESPONSE_TIMEOUT = 20.0
"""The timeout, in seconds, for a running member to respond to a command."""
_HOME = re.compile(r"<(.+)\.(\d+)\.\d+>")


class Failed(Exception):
    """The cluster violated an invariant, or a member did not respond."""


class Member:
    """A node that can be restarted. `number` counts its incarnations."""

    def __init__(self, name: str, peers: list[str], cookie: str, ticktime: float) -> None:
        self.name = name
        self.number = 0
        self.stopped = False
        self.starting = False
        self.violations: list[str] = []
        self.errors: list[str] = []
        self._peers = peers
        self._cookie = cookie
        self._ticktime = ticktime
        self._process: subprocess.Popen[str] | None = None
        self._lines: queue.Queue[str] = queue.Queue()

    @property
    def running(self) -> bool:
        """Whether the member has been started and not killed since."""
        return self._process is not None

    def start(self) -> None:
        """Start or restart the member without waiting. See `wait_until_up`."""
        self.number += 1
        self.starting = True
        environment = dict(os.environ, PYTHONPATH=str(ROOT))
        environment["MESH_NET_TICKTIME_MS"] = str(round(1000 * self._ticktime))
        self._lines = queue.Queue()
        self._process = process = subprocess.Popen(
            [sys.executable, str(HERE / "member.py"), self.name, self._cookie, *self._peers],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            env=environment,
            # Ctrl-C should reach only the soak test driver.
            start_new_session=True,
        )
        assert process.stdout is not None and process.stderr is not None
        for take, arguments in (
            (self._read_output, (process.stdout, self._lines)),
            (self._read_errors, (process.stderr,)),
        ):
            threading.Thread(target=take, args=arguments, daemon=True).start()

    def _read_output(self, stream: TextIO, lines: queue.Queue[str]) -> None:
        with stream:
            for line in stream:
                self._heard(line.rstrip("\n"), lines)

    def _read_errors(self, stream: TextIO) -> None:
        with stream:
            for line in stream:
                self.errors.append(line)

    def _heard(self, line: str, lines: queue.Queue[str]) -> None:
        if line.startswith("VIOLATION"):
            self.violations.append(f"{self.name}: {line}")
        else:
            lines.put(line)

    def wait_until_up(self) -> None:
        """Wait until the node has started and has tried to connect to all peers."""
        self._expect("up", 120.0)
        self.starting = False

    def ask(self, command: str) -> str:
        """Send a command, and return the response without its first word."""
        process = self._process
        assert process is not None and process.stdin is not None
        process.stdin.write(command + "\n")
        process.stdin.flush()
        return self._expect(command.split("|")[0], RESPONSE_TIMEOUT)

    def _expect(self, word: str, timeout: float) -> str:
        try:
            while True:
                line = self._lines.get(timeout=timeout)
                if line.split(" ")[0] == word:
                    return line[len(word) + 1 :]
        except queue.Empty:
            errors = "".join(self.errors[-5:])
            raise Failed(f"{self.name} did not print {word!r}: {errors}") from None

    def view(self) -> tuple[tuple[str, ...], dict[str, str]]:
        """Return the member's node list, including itself, and the owner of each global name."""
        nodes, *names = self.ask("view").split(";")
        members = sorted([self.name, *(name for name in nodes.split(",") if name)])
        pairs = (text.split("=") for text in names)
        return tuple(members), {name: self._home(pid) for name, pid in pairs}

    def _home(self, pid: str) -> str:
        found = _HOME.fullmatch(pid)
        if found is None:
            return f"{self.name} {pid.strip('<>').split('.')[-1]}"
        return f"{found.group(1)} {found.group(2)}"

    def links(self) -> tuple[str, set[str]]:
        """Return the member's `partner` process and the processes that it is linked to."""
        own, *others = self.ask("links").split(",")
        return self._home(own), {self._home(other) for other in others}

    def stop(self) -> None:
        """Suspend the member with SIGSTOP."""
        assert self._process is not None
        self.stopped = True
        self._process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        """Resume the member with SIGCONT."""
        assert self._process is not None
        self.stopped = False
        self._process.send_signal(signal.SIGCONT)

    def kill(self) -> None:
        """Kill the member with SIGKILL."""
        process, self._process = self._process, None
        if process is not None:
            self.stopped = self.starting = False
            process.kill()
            process.wait()
            assert process.stdin is not None
            with suppress(BrokenPipeError):
                process.stdin.close()

    def check(self) -> None:
        """Raise `Failed` if the member exited unexpectedly, crashed or reported a violation."""
        if self._process is not None and self._process.poll() is not None:
            raise Failed(f"{self.name} exited unexpectedly: {''.join(self.errors[-20:])}")
        # Clients are expected to panic when the connection to their store is lost.
        crash = [
            line
            for line in self.errors
            if "Traceback" in line or ("panic" in line and "service call failed" not in line)
        ]
        if crash:
            raise Failed(f"{self.name}: {''.join(self.errors[-20:])}")
        if self.violations:
            raise Failed("; ".join(self.violations[:5]))


def make(count: int, ports: list[int], ticktime: float) -> list[Member]:
    """Create `count` members without starting them."""
    cookie = secrets.token_hex(16)
    names = [
        f"{letter}@127.0.0.1:{port}" for letter, port in zip("abcdefghij", ports, strict=False)
    ]
    return [
        Member(name, [peer for peer in names if peer != name], cookie, ticktime)
        for name in names[:count]
    ]


def agree(members: list[Member]) -> str:
    """Compare the members' views. Describe the first difference, or return "" if they agree."""
    all_names = tuple(sorted(member.name for member in members))
    views = {member.name: member.view() for member in members}
    for name, (nodes, _) in views.items():
        if nodes != all_names:
            return f"{name} sees {nodes}"
    names: dict[str, str] = {}
    for name, (_, found) in views.items():
        for what, where in found.items():
            if names.setdefault(what, where) != where:
                return (
                    f"{name} finds {what} at {where}, but another member finds it at {names[what]}"
                )
    return ""


def agree_about_links(members: list[Member]) -> str:
    """Describe the first link that only one side knows about, or return "" if all agree."""
    links = dict(member.links() for member in members)
    for own, others in links.items():
        for other in others:
            if own not in links.get(other, ()):
                return f"{own} is linked to {other}, which is not linked to it"
    return ""


def time_to_agree(
    members: list[Member], timeout: float, compare: Callable[[list[Member]], str] = agree
) -> float:
    """Wait until the members agree, and return the elapsed seconds. Raise `Failed` on timeout."""
    begin = time.monotonic()
    while True:
        difference = compare(members)
        took = time.monotonic() - begin
        if took > timeout:
            raise Failed(f"after {took:.1f} s: {difference or 'the members converged too late'}")
        if not difference:
            return took
        time.sleep(0.02)
