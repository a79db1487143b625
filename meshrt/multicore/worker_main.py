"""The main loops of the fork server and the workers. `fork_server` starts these OS processes.

The fork server loads the program's modules and the values of its top-level `let`s. It runs no
scheduler, because portable functions never wait. Each time it receives two sockets, it forks a
worker. The worker serves requests from the first socket sequentially. The second socket is its
lifeline: when the parent's end closes, the kernel sends SIGIO, which terminates even a busy worker.
"""

from __future__ import annotations

import fcntl
import gc
import marshal
import os
import signal
import socket
import sys
from collections import OrderedDict
from collections.abc import Callable
from time import thread_time
from types import GeneratorType
from typing import Any, Final, NoReturn

from meshrt.crash.report import export_panic
from meshrt.loading.lazy_globals import LazyLet
from meshrt.loading.loader import LAZY_GLOBALS, install, start_logging
from meshrt.multicore.protocol import FUNCTION_CACHE_SIZE, HEADER, frame
from meshrt.multicore.serialization import decode, encode
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.system.gc_tuning import set_collector
from meshrt.system.recursion_limit import allow_recursion
from meshrt.system.settings import is_json

# The CPU time limit for serializing results, in seconds. The parent needs as long to decode them.
_ENCODE_TIMEOUT: Final = 0.1


class NeedsScheduler(BaseException):
    """Raised when a function does something that is only possible in the main OS process."""


class _NoDispatcher:
    """A stub for the dispatcher. It raises, because a process that parked here would never
    resume.
    """

    def switch(self, _reason: object) -> NoReturn:
        raise NeedsScheduler


def _read(connection: socket.socket) -> Any:
    """Return the next message, or exit at EOF."""
    size = int.from_bytes(_exactly(connection, HEADER), "little")
    return marshal.loads(_exactly(connection, size))


def _exactly(connection: socket.socket, count: int) -> bytearray:
    data = bytearray(count)
    view = memoryview(data)
    while view:
        received = connection.recv_into(view)
        if not received:
            os._exit(0)
        view = view[received:]
    return data


def main(descriptor: int, depth: int) -> None:
    """Run the fork server. `descriptor` is its request socket, and stdin is its lifeline."""
    # The parent handles Ctrl-C and terminates this OS process.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    # Let the kernel reap the workers automatically.
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    exit_with_parent(0)
    if is_json():
        start_logging()
    connection = socket.socket(fileno=descriptor)
    set_collector()
    allow_recursion(depth)
    _load(*_read(connection))
    # Freeze the heap, so that garbage collection does not dirty the copy-on-write pages.
    gc.collect()
    gc.freeze()
    connection.sendall(frame(True))
    while True:
        _, ends, _, _ = socket.recv_fds(connection, 1, 2)
        if not ends:
            os._exit(0)
        requests, life = ends
        if os.fork() == 0:
            connection.close()
            work(requests, life)
        os.close(requests)
        os.close(life)


def work(descriptor: int, life: int) -> NoReturn:
    """Run a worker, which serves requests until it is terminated."""
    exit_with_parent(life)
    connection = socket.socket(fileno=descriptor)
    functions: OrderedDict[int, Callable[..., Any]] = OrderedDict()
    while True:
        key, function, calls = _read(connection)
        connection.sendall(frame(handle_request(functions, key, function, calls)))


def exit_with_parent(life: int) -> None:
    """Arrange to exit immediately when the other end of the socket `life` is closed."""
    # Only Linux terminates on SIGIO by default. Elsewhere, a Python handler exits between two
    # bytecode instructions.
    ends = sys.platform == "linux"
    signal.signal(signal.SIGIO, signal.SIG_DFL if ends else lambda *_: os._exit(0))
    fcntl.fcntl(life, fcntl.F_SETOWN, os.getpid())
    flags = fcntl.fcntl(life, fcntl.F_GETFL)
    fcntl.fcntl(life, fcntl.F_SETFL, flags | os.O_ASYNC | os.O_NONBLOCK)
    try:
        is_closed = os.read(life, 1) == b""
    except BlockingIOError:
        is_closed = False
    if is_closed:
        os._exit(0)


def _load(arguments: list[str], codes: dict[str, Any], lets: list[tuple[str, str, bytes]]) -> None:
    """Load the program's arguments, modules and top-level `let` values."""
    sys.argv = arguments
    install(codes)
    for module in codes:
        __import__(module)
    lazy_lets = {let.key: let for let in LAZY_GLOBALS if isinstance(let, LazyLet)}
    for let in lazy_lets.values():
        # An initializer runs only once, so it must run in the main OS process.
        let.initializer = _need_scheduler
    for module, name, value in lets:
        names = sys.modules[module].__dict__
        if (module, name) in lazy_lets:
            lazy_lets[module, name].values = decode(value)
        elif name not in names:
            names[name] = decode(value)


def _need_scheduler() -> NoReturn:
    raise NeedsScheduler


def handle_request(
    functions: OrderedDict[int, Callable[..., Any]], key: int, function: bytes | None, calls: bytes
) -> tuple[float, bytes | None]:
    """Run a request and return its reply. `functions` is the worker's function cache."""
    try:
        if function is not None:
            functions[key] = decode(function)
            if len(functions) > FUNCTION_CACHE_SIZE:
                functions.popitem(last=False)
        arguments = decode(calls)
        called = functions[key]
        start = thread_time()
        outcomes = [_outcome(called, call_arguments) for call_arguments in arguments]
        seconds = thread_time() - start
        return seconds, encode(outcomes, _ENCODE_TIMEOUT)
    except (NeedsScheduler, Exception):
        # This is not a panic: the function, its arguments or its result is not portable.
        return 0.0, None


def _outcome(function: Callable[..., Any], arguments: tuple[Any, ...]) -> tuple[Any, ...]:
    """Call `function`. Return `(value,)`, or the arguments for `WorkerPanic` after a panic."""
    # Like a job, each call gets its own process, which isolates state such as `Random.seed`.
    scheduler.running = me = Process(1, None)
    try:
        if function.__class__ is Suspending:
            result = function.generator(me, *arguments)
            if result.__class__ is GeneratorType:
                result = _run(result)
        else:
            result = function(*arguments)
        return (result,)
    except NameError:
        # The function uses a top-level `let` that could not be serialized.
        raise NeedsScheduler from None
    except Exception as failure:
        return export_panic(failure)
    finally:
        me.exit_reason = NORMAL
        me.close()


def _run(steps: Any) -> Any:
    """Run a generator to completion. Raises `NeedsScheduler` if it yields."""
    try:
        steps.send(None)
    except StopIteration as end:
        return end.value
    raise NeedsScheduler


scheduler.main_greenlet = _NoDispatcher()
