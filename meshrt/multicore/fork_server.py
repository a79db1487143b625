"""Handles for the fork server and the worker OS processes.

The fork server preloads the program's modules and forks workers on request. A fork takes
milliseconds, whereas a new interpreter takes a tenth of a second.

Each child has a request socket and a lifeline socket. When the parent closes the lifeline or exits
for any reason, the kernel terminates the child.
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
from meshrt.loading.lazy_globals import LazyLet
from meshrt.loading.loader import LAZY_GLOBALS, PYTHON_ATTRIBUTE
from meshrt.multicore.pool import Batch
from meshrt.multicore.protocol import FUNCTION_CACHE_SIZE, HEADER, WorkerExited, frame
from meshrt.multicore.serialization import NotPortable, encode
from meshrt.system.forking import close_on_fork

# The code that the fork server runs. It inherits `sys.path`, so it does not need `site`.
_COMMAND: Final = """\
import sys
sys.path[:] = {path!r}
from meshrt.multicore.worker_main import main
main({descriptor}, {depth})
"""


class Connection:
    """The request and lifeline sockets of a child OS process.

    `far` and `life` are the child's ends. Call `hand_over` once the child has received them.
    """

    def __init__(self) -> None:
        self.socket, self.far = socket.socketpair()
        self.socket.setblocking(False)
        self._life, self.life = socket.socketpair()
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


class ForkServer:
    """The parent's handle for the fork server."""

    def __init__(self) -> None:
        self._connection = connection = Connection()
        descriptor = connection.far.fileno()
        # This package may have been found by an import hook, which the child does not inherit.
        path = [*sys.path, os.path.dirname(meshrt.__path__[0])]
        command = _COMMAND.format(path=path, descriptor=descriptor, depth=sys.getrecursionlimit())
        self._process = subprocess.Popen(
            # Without -P, Python 3.13 imports `linecache` from the current directory.
            [sys.executable, "-P", "-S", "-c", command],
            stdin=connection.life.fileno(),
            stdout=subprocess.DEVNULL,
            pass_fds=[descriptor],
            # Use a separate process group, so that Ctrl-C reaches only the parent.
            process_group=0,
        )
        connection.hand_over()

    async def load(self) -> None:
        """Send the program to the fork server and wait until it is ready. Raises `WorkerExited`."""
        await self._connection.send(_program())
        await self._connection.receive()

    def fork(self) -> Worker:
        """Fork a new worker. Raises `WorkerExited`."""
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
        """Kill the fork server. Its workers continue until their own lifelines are closed."""
        self._connection.close()
        self._process.kill()
        self._process.wait()


class Worker:
    """The parent's handle for a worker. `functions` has the keys in the worker's function cache."""

    def __init__(self) -> None:
        self.connection = Connection()
        self.functions: list[int] = []

    async def send_batch(self, batch: Batch) -> None:
        """Send a batch. Raises `WorkerExited`."""
        function = None
        if batch.key not in self.functions:
            function = batch.function
            self.functions = [*self.functions, batch.key][-FUNCTION_CACHE_SIZE:]
        await self.connection.send((batch.key, function, batch.calls))

    async def reply(self) -> Any:
        """Return the reply to the oldest batch in flight. Raises `WorkerExited`."""
        return await self.connection.receive()

    def end(self) -> None:
        """Kill the worker."""
        self.connection.close()


def _program() -> tuple[list[str], dict[str, CodeType], list[tuple[str, str, bytes]]]:
    """Return the arguments, code objects and top-level `let` values that the fork server needs."""
    codes: dict[str, CodeType] = {}
    lets: list[tuple[str, str, bytes]] = []
    for name, module in list(sys.modules.items()):
        names = getattr(module, "__dict__", {})
        # The package `mesh` has the settings without which a Python import may fail.
        is_needed = "__mesh__" in names or PYTHON_ATTRIBUTE in names
        # An alias is another entry for the same module.
        if not is_needed or module.__spec__ is None or module.__name__ != name:
            continue
        loader: Any = module.__spec__.loader
        codes[name] = loader.get_code(name)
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
