"""Helpers that run Mesh programs as OS processes and read their output.

Tests synchronize only on lines of output. Different actors may print in any order, so a test waits
for a specific line, and the lines that it skips remain available for later matches.
"""

import os
import queue
import re
import signal
import subprocess
import threading
import weakref
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO

from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.log_lines import without_heads

SLOWDOWN = float(os.environ.get("TEST_SLOWDOWN", 1))
"""The factor for timeouts and polling intervals, if other servers take most of the machine."""

TIMEOUT = 40.0 * SLOWDOWN
"""Timeout in seconds when waiting for a line. A passing test never reaches it."""

MEMBER = Path(__file__).parent / "programs" / "member.mpl"
COOKIE = "a cookie for tests"

_running: list[Program] = []


def _close_input(process: forking.Popen) -> None:
    assert process.stdin is not None
    # A write that failed has left its data in the buffer.
    with suppress(BrokenPipeError):
        process.stdin.close()


class Program:
    """A running Mesh program.

    Args:
        path: A source file, a project directory, or an executable from `meshc build`.
        ticktime: The node's tick time (heartbeat timeout), in seconds.
        constants: Constants of the runtime to change. See `forking.meshc_with`.
    """

    def __init__(
        self,
        path: Path,
        *arguments: str,
        ticktime: float | None = None,
        constants: Mapping[str, object] | None = None,
        **environment: str,
    ) -> None:
        settings = dict(os.environ) | environment
        if ticktime is not None:
            settings["MESH_NET_TICKTIME_MS"] = str(round(ticktime * 1000))
        self.path = path
        source = path.is_dir() or path.suffix == ".mpl"
        command = [*forking.meshc_with(constants or {}), "run", path, "--"] if source else [path]
        self.process = forking.Popen(
            [*command, *arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            env=settings,
        )
        # `kill` cannot close the pipe, because another thread may still write to it.
        weakref.finalize(self, _close_input, self.process)
        self.output: list[str] = []
        self.errors: list[str] = []
        self._unseen: list[str] = []
        self._matching = threading.Lock()
        self._lines: queue.Queue[str | None] = queue.Queue()
        self._error_lines: queue.Queue[str | None] = queue.Queue()
        self._ended = False
        self._threads = [
            threading.Thread(target=self._read, args=arguments, daemon=True)
            for arguments in (
                (self.process.stdout, self.output, self._lines),
                (self.process.stderr, self.errors, self._error_lines),
            )
        ]
        for thread in self._threads:
            thread.start()
        _running.append(self)

    @staticmethod
    def _read(stream: IO[str], kept: list[str], lines: queue.Queue[str | None]) -> None:
        with stream:
            for line in stream:
                kept.append(without_heads(line).rstrip("\n"))
                lines.put(kept[-1])
        lines.put(None)

    def write(self, line: str) -> None:
        """Write a line to the program's stdin."""
        assert self.process.stdin is not None
        self.process.stdin.write(line + "\n")
        self.process.stdin.flush()

    def match(self, pattern: str, timeout: float = TIMEOUT) -> re.Match[str]:
        """Wait for a line of stdout that fully matches `pattern`, and consume it."""
        # Otherwise, a thread could set aside the line for which another thread is already waiting.
        with self._matching:
            for at, line in enumerate(self._unseen):
                if found := re.fullmatch(pattern, line):
                    del self._unseen[at]
                    return found
            while True:
                line = self._next(self._lines, timeout, pattern)
                if found := re.fullmatch(pattern, line):
                    return found
                self._unseen.append(line)

    def expect(self, line: str, timeout: float = TIMEOUT) -> None:
        """Wait for exactly this line of stdout, and consume it."""
        self.match(re.escape(line), timeout)

    def error(self, pattern: str) -> re.Match[str]:
        """Wait for a line of stderr that contains a match for `pattern`."""
        while True:
            line = self._next(self._error_lines, TIMEOUT, pattern)
            if found := re.search(pattern, line):
                return found

    def error_line(self) -> str:
        """Return the next line of stderr."""
        return self.error("").string

    def _next(self, lines: queue.Queue[str | None], timeout: float, wanted: str) -> str:
        try:
            line = lines.get(timeout=timeout)
        except queue.Empty:
            line = None
        if line is None:
            raise AssertionError(f"no line {wanted!r} from {self.path.stem}\n{describe_all()}")
        return line

    def line(self) -> str | None:
        """Return the next line of stdout, or None at EOF."""
        if self._unseen:
            return self._unseen.pop(0)
        try:
            return self._lines.get(timeout=TIMEOUT)
        except queue.Empty:
            raise AssertionError(f"no further output\n{describe_all()}") from None

    def first_line(self) -> str:
        """Return the next line of stdout. Fail the test at EOF."""
        return self.match(".*").string

    def unseen(self) -> list[str]:
        """Return the lines of stdout that have arrived but have not been consumed."""
        while not self._lines.empty():
            line = self._lines.get()
            if line is not None:
                self._unseen.append(line)
        return self._unseen

    def end(self, with_signal: signal.Signals | None = None) -> tuple[int, list[str], str]:
        """Wait for the program to exit. Return its status, unconsumed stdout and all of stderr."""
        if with_signal is not None:
            self.process.send_signal(with_signal)
        try:
            status = self.process.wait(TIMEOUT)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"{self.path.stem} did not exit\n{describe_all()}") from None
        for thread in self._threads:
            thread.join(TIMEOUT)
        return status, self.unseen(), "".join(f"{line}\n" for line in self.errors)

    def stop(self) -> None:
        """Check that the node is still running, and that SIGTERM stops it without any output."""
        assert self.process.poll() is None, describe_all()
        assert self.end(signal.SIGTERM) == (128 + signal.SIGTERM, [], ""), describe_all()

    def kill(self) -> None:
        """Kill the program with SIGKILL, which also works after SIGSTOP."""
        self.process.kill()
        self.process.wait()


class Member(Program):
    """A node that the test controls through stdin. See `programs/member.mpl`."""

    def __init__(
        self,
        part: str,
        *,
        port: int = 0,
        cookie: str = COOKIE,
        path: Path = MEMBER,
        ticktime: float | None = None,
        constants: Mapping[str, object] | None = None,
        **environment: str,
    ) -> None:
        super().__init__(path, ticktime=ticktime, constants=constants, **environment)
        self.part = part
        self.write(f"main|start|{part}@127.0.0.1:{port}|{cookie}")
        self._name = ""

    @property
    def name(self) -> str:
        """The node's name. The first access waits until the node has started."""
        if not self._name:
            self._name = self.match(r"main: start 0 (.+)").group(1)
        return self._name

    def tell(self, who: str, verb: str, text: str = "", target: str = "") -> None:
        """Send a command without waiting. The program prints the result on stdout."""
        assert self.name
        self.write(f"{who}|{verb}|{text}|{target}")

    def call(self, verb: str, text: str = "", target: str = "") -> str:
        """Run a command in `main` and return its result."""
        self.tell("main", verb, text, target)
        word = {"spin": "spinning", "spawn": "spawned"}.get(verb, verb)
        return self.match(rf"main: {word} (.*)").group(1)

    def agent(self, *tags: str) -> None:
        """Spawn an agent (an actor that accepts commands) for each tag."""
        for tag in tags:
            assert self.call("agent", tag) == "0"

    def nodes(self) -> list[str]:
        """Return the result of `Node.list()`."""
        text = self.call("list")
        return [name for name in text.strip("[]").split(", ") if name]

    def monitor(self, who: str, target: str, owner: Member, agent: str) -> None:
        """Have the agent `who` monitor the process named `target`.

        `target` must refer to the agent `agent` on the node `owner`. This method returns once that
        node has registered the monitor.
        """
        self.tell(who, "monitor", "", target)
        self.tell(who, "ping", "monitored", target)
        owner.expect(f"{agent}: monitored")

    def watch(self, *others: Member) -> None:
        """Wait until this node is connected to `others`, and monitor them.

        An agent named `watch` prints their subsequent nodeup and nodedown events.
        """
        self.agent("watch")
        names = {other.name for other in others}
        for name in names:
            self.tell("watch", "watch", name)
            self.expect("watch: watches 0")
        while names - set(self.nodes()):
            self.match("watch: nodeup .+")
        # Flush and discard the events that the agent has received so far.
        self.tell("watch", "say", "watching")
        self.expect("watch: watching")
        self._unseen.clear()


def describe_all() -> str:
    """Return the recent stdout and stderr of all running programs, for failure messages."""
    texts = []
    for program in _running:
        title = f"--- {program.path.stem} ({program.process.pid}, {program.process.poll()})"
        texts += [title, *program.output[-40:], "--- standard error", *program.errors[-40:]]
    return "\n".join(texts)


@contextmanager
def killing_programs() -> Iterator[None]:
    """Kill, on exit from the context, all programs that were started inside it."""
    before = len(_running)
    try:
        yield
    finally:
        started = _running[before:]
        del _running[before:]
        for program in started:
            program.kill()
        for program in started:
            print(f"--- {program.path.stem}", *program.output[-100:], sep="\n")
            print("--- standard error", *program.errors[-100:], sep="\n")


class Programs:
    """A launcher for the programs in a directory. It replaces ports 4000 and 4001 with `ports`."""

    def __init__(self, sources: Path, directory: Path, ports: list[int]) -> None:
        self.sources = sources
        self.directory = directory
        self.ports = [str(port) for port in ports]

    def start(self, name: str, environment: dict[str, str] | None = None) -> Program:
        text = (self.sources / f"{name}.mpl").read_text()
        path = self.directory / f"{name}.mpl"
        # Replace both in one pass, because the first port may be 24001.
        path.write_text(re.sub("400([01])", lambda found: self.ports[int(found[1])], text))
        return Program(path, **(environment or {}))


@contextmanager
def programs_of(sources: Path, directory: Path) -> Iterator[Programs]:
    """Provide a launcher that copies programs from `sources` to `directory`. Kill them on exit."""
    with reserved_ports(2) as ports, killing_programs():
        yield Programs(sources, directory, ports)
