"""Handles for the fork server and the worker OS processes.

The fork server preloads the program's modules and forks workers on request. A fork takes
milliseconds, whereas a new interpreter takes a tenth of a second.

Each child has a request socket and a lifeline socket. When the parent closes the lifeline or exits
for any reason, the kernel terminates the child.
"""

import marshal
import os
import re
import signal
import socket
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from types import CodeType
from typing import Any, Final

import trio

import meshrt
from meshrt.process.lazy_globals import LazyLet
from meshrt.process.multicore.pool import Batch
from meshrt.process.multicore.protocol import FUNCTION_CACHE_SIZE, HEADER, WorkerExited, frame
from meshrt.process.multicore.serialization import NotPortable, encode
from meshrt.system.forking import close_on_fork
from meshrt.system.loading.loader import LAZY_GLOBALS, PACKAGE
from meshrt.system.os_processes import descendants_of

# The code that the fork server runs.
_COMMAND: Final = """\
import sys
sys.path[:] = {path!r}
from meshrt.process.multicore.fork_server_main import main
from {entry} import prepare, work
prepare()
main({descriptor}, {depth}, work)
"""


class Connection:
    """The request and lifeline sockets of a child OS process.

    `far` and `life` are the child's ends. Call `hand_over` once the child has received them.
    `pid` is 0 unless `wait` has seen that the worker is running.
    """

    def __init__(self) -> None:
        self.socket, self.far = socket.socketpair()
        self.socket.setblocking(False)
        self._life, self.life = socket.socketpair()
        self.pid = 0
        self._victims: list[int] = []
        self._report = b""
        close_on_fork(self.socket)
        close_on_fork(self._life)

    def hand_over(self) -> None:
        """Close the parent's copies of the child's sockets."""
        self.far.close()
        self.life.close()

    def close(self) -> None:
        """Close all sockets, which terminates the child."""
        self._life.close()
        self.socket.close()
        self.hand_over()

    def find_descendants(self) -> None:
        """Make the next `kill` include the descendants that have left the process group.

        They cannot be found after the worker has exited.
        """
        self._victims = [self.pid, *descendants_of(self.pid)] if self.pid else []

    def kill(self) -> None:
        """Kill a worker and its process group."""
        while self._victims:
            with suppress(OSError):
                os.kill(self._victims.pop(0), signal.SIGKILL)
        with suppress(OSError):
            self._life.shutdown(socket.SHUT_WR)

    async def wait(self) -> str:
        """Wait until a worker has exited, and return the cause as the predicate of a sentence."""
        while True:
            await trio.lowlevel.wait_readable(self._life)
            if not (data := self._life.recv(1 << 16)):
                self.pid = 0
                return _describe_exit(self._report.decode(errors="replace"))
            self._report += data
            self.pid = int(self._report.partition(b"\n")[0] or 0)

    async def send(self, message: object) -> None:
        """Send a message. Raises `WorkerExited`."""
        left = memoryview(frame(message))
        while left:
            try:
                left = left[self.socket.send(left) :]
            except BlockingIOError:
                await trio.lowlevel.wait_writable(self.socket)
            except OSError:
                raise WorkerExited from None

    async def receive(self) -> Any:
        """Return the next message. Raises `WorkerExited`."""
        size = int.from_bytes(await self._read(HEADER), "little")
        return marshal.loads(await self._read(size))

    async def _read(self, count: int) -> bytearray:
        data = bytearray(count)
        view = memoryview(data)
        while view:
            try:
                received = self.socket.recv_into(view)
            except BlockingIOError:
                await trio.lowlevel.wait_readable(self.socket)
                continue
            except OSError:
                raise WorkerExited from None
            if not received:
                raise WorkerExited
            view = view[received:]
        return data


def _describe_exit(report: str) -> str:
    """Return the cause of a worker's exit from the text on its lifeline."""
    _, has_code, text = report.rpartition("\nexit ")
    if not has_code:
        return "has exited" if report else "could not be forked"
    code = int(text)
    if code >= 0:
        return f"exited with status {code}"
    if code == -signal.SIGKILL:
        return "was killed by SIGKILL, possibly from the out-of-memory killer"
    name = next((known.name for known in signal.Signals if known == -code), f"signal {-code}")
    frames = re.findall(r'File "(.*)", line (\d+) in (.*)', report)
    libraries = os.path.dirname(os.__file__), meshrt.__path__[0], "<"
    own = [f for f in frames if not (f[0].startswith(libraries) or "-packages/" in f[0])]
    place = " in {2} at {0}:{1}".format(*(own or frames)[0]) if frames else ""
    return f"was killed by {name} ({signal.strsignal(-code)}){place}"


class ForkServer:
    """The parent's handle for a fork server.

    `entry` is a module with the functions `prepare()` and `work(socket)`, like the default.
    """

    def __init__(self, entry: str = "meshrt.process.multicore.worker_main") -> None:
        self._connection = connection = Connection()
        descriptor = connection.far.fileno()
        # This package may have been found by an import hook, which the child does not inherit.
        path = [*map(str, sys.path), os.path.dirname(meshrt.__path__[0])]
        command = _COMMAND.format(
            path=path, entry=entry, descriptor=descriptor, depth=sys.getrecursionlimit()
        )
        self._process = subprocess.Popen(
            # Without -P, Python imports `linecache` from the current directory.
            [sys.executable, "-P", *(["-B"] if sys.dont_write_bytecode else []), "-c", command],
            stdin=connection.life.fileno(),
            pass_fds=[descriptor],
            # Use a separate process group, so that Ctrl-C reaches only the parent.
            process_group=0,
        )
        connection.hand_over()

    async def load(self) -> None:
        """Send the program to the fork server and wait until it is ready. Raises `WorkerExited`."""
        await self._connection.send(_program())
        await self._connection.receive()

    def describe_workers(self) -> dict[int, dict[str, Any]]:
        """Return the workers of jobs, for `WORKER_LISTS`."""
        return {pid: {"kind": "job"} for pid in descendants_of(self._process.pid)}

    @property
    def has_exited(self) -> bool:
        """Whether the fork server is gone."""
        return self._process.poll() is not None

    def fork(self) -> Connection:
        """Fork a new worker. Raises `WorkerExited`."""
        connection = Connection()
        ends = [connection.far.fileno(), connection.life.fileno()]
        try:
            socket.send_fds(self._connection.socket, [b"."], ends)
        except OSError:
            connection.close()
            raise WorkerExited from None
        connection.hand_over()
        return connection

    def end(self) -> None:
        """Kill the fork server. Its workers continue until their own lifelines are closed."""
        self._connection.close()
        self._process.kill()
        self._process.wait()


class Worker:
    """The parent's handle for a worker. `functions` has the keys in the worker's function cache."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self.functions: list[int] = []

    async def send_batch(self, batch: Batch) -> None:
        """Send a batch. Raises `WorkerExited`."""
        function = None
        if batch.key not in self.functions:
            function = batch.function
            self.functions = [*self.functions, batch.key][-FUNCTION_CACHE_SIZE:]
        await self.connection.send((batch.key, function, batch.calls))


def _program() -> tuple[list[str], dict[str, CodeType], list[tuple[str, str, bytes]]]:
    """Return the arguments, code objects and top-level `let` values that the fork server needs."""
    codes: dict[str, CodeType] = {}
    lets: list[tuple[str, str, bytes]] = []
    for name, module in list(sys.modules.items()):
        names = getattr(module, "__dict__", {})
        # The package `mesh` has the settings without which a Python import may fail.
        is_needed = "__mesh__" in names or name == PACKAGE
        # An alias is another entry for the same module.
        if not is_needed or module.__spec__ is None or module.__name__ != name:
            continue
        loader: Any = module.__spec__.loader
        codes[name] = loader.get_code(name) or compile("", "<package>", "exec")
        make: Callable[[], None] | None = names.get("__mesh_init__")
        if make is None:
            continue
        for used in make.__code__.co_names:
            # The fork server ignores the names that importing the module already defines.
            if used in names:
                with suppress(NotPortable):
                    lets.append((name, used, encode(names[used])))
    for let in LAZY_GLOBALS:
        if isinstance(let, LazyLet) and let.values is not None:
            with suppress(NotPortable):
                lets.append((*let.key, encode(let.values)))
    return sys.argv, codes, lets
