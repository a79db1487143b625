"""The processes of the operating system that compute for this one.

The first has the program's modules and does nothing else than to divide itself, which takes
milliseconds where a new interpreter takes a tenth of a second. What it divides into are the
workers.

Each has a socket for requests and one by which it lives: when this process closes that, or ends,
whatever the reason, the kernel ends the other one.
"""

from __future__ import annotations

import marshal
import os
import socket
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from types import CodeType
from typing import Any, Final

import trio

import meshrt
from meshrt.multicore.pool import Batch
from meshrt.multicore.protocol import FUNCTIONS_KEPT, HEADER, WorkerExited, frame
from meshrt.multicore.serialization import NotPortable, encode

# What the first process runs. The path of modules is that of this one, so it needs no `site`.
_COMMAND: Final = """\
import sys
sys.path[:] = {path!r}
from meshrt.multicore.worker_main import main
main({descriptor}, {depth})
"""


class Connection:
    """The sockets of another process; `far` and `life` are its ends, to be closed here when it has
    them."""

    def __init__(self) -> None:
        self.socket, self.far = socket.socketpair()
        self.socket.setblocking(False)
        self._life, self.life = socket.socketpair()

    def hand_over(self) -> None:
        """The other process has its ends."""
        self.far.close()
        self.life.close()

    def close(self) -> None:
        """End the other process."""
        self._life.close()
        self.socket.close()
        self.hand_over()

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
        """The next message. Raises `WorkerExited`."""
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


class ForkServer:
    """The process that divides itself."""

    def __init__(self) -> None:
        self._connection = connection = Connection()
        descriptor = connection.far.fileno()
        # Whoever imports this package by other means than the path has told only this process how.
        path = [*sys.path, os.path.dirname(meshrt.__path__[0])]
        command = _COMMAND.format(path=path, descriptor=descriptor, depth=sys.getrecursionlimit())
        self._process = subprocess.Popen(
            # Without -P, Python 3.13 imports `linecache` from the current directory.
            [sys.executable, "-P", "-S", "-c", command],
            stdin=connection.life.fileno(),
            stdout=subprocess.DEVNULL,
            pass_fds=[descriptor],
            # Ctrl-C in a terminal is for this process only.
            process_group=0,
        )
        connection.hand_over()

    async def load(self) -> None:
        """Give it the program. Raises `WorkerExited`."""
        await self._connection.send(_program())
        await self._connection.receive()

    def divide(self) -> Worker:
        """A new worker. Raises `WorkerExited`."""
        worker = Worker()
        ends = [worker.connection.far.fileno(), worker.connection.life.fileno()]
        try:
            socket.send_fds(self._connection.socket, [b"."], ends)
        except OSError:
            worker.end()
            raise WorkerExited from None
        worker.connection.hand_over()
        return worker

    def end(self) -> None:
        """Kill it. Its workers live on, as long as they are wanted."""
        self._connection.close()
        self._process.kill()
        self._process.wait()


class Worker:
    """A process that computes. `functions` are the keys of those that it has."""

    def __init__(self) -> None:
        self.connection = Connection()
        self.functions: list[int] = []

    async def ask(self, batch: Batch) -> None:
        """Send a piece. Raises `WorkerExited`."""
        function = None
        if batch.key not in self.functions:
            function = batch.function
            self.functions = [*self.functions, batch.key][-FUNCTIONS_KEPT:]
        await self.connection.send((batch.key, function, batch.calls))

    async def reply(self) -> Any:
        """What it has to say to the piece. Raises `WorkerExited`."""
        return await self.connection.receive()

    def end(self) -> None:
        """Kill it."""
        self.connection.close()


def _program() -> tuple[list[str], dict[str, CodeType], list[tuple[str, str, bytes]]]:
    """What makes another interpreter a process of this program."""
    codes: dict[str, CodeType] = {}
    lets: list[tuple[str, str, bytes]] = []
    for name, module in list(sys.modules.items()):
        names = getattr(module, "__dict__", {})
        if "__mesh__" not in names or module.__spec__ is None:
            continue
        loader: Any = module.__spec__.loader
        codes[name] = loader.get_code(name)
        make: Callable[[], None] | None = names.get("__mesh_init__")
        if make is None:
            continue
        for used in make.__code__.co_names:
            # Those that the module defines by itself are left alone over there.
            if used in names:
                with suppress(NotPortable):
                    lets.append((name, used, encode(names[used])))
    return sys.argv, codes, lets
