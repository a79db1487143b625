"""The main loops of the fork server and the workers. `fork_server` starts these OS processes.

The first loads the program's modules and the values of its top-level `let`s, but no scheduler:
functions that travel never wait. Each time that it is sent two sockets it divides itself. What
comes of that takes requests from one of them, one after the other. The other one is what it lives
by: the kernel sends SIGIO when its far end is closed, whatever the process is doing.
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

from meshrt.crash_report import export_panic
from meshrt.loader import install
from meshrt.multicore.protocol import FUNCTIONS_KEPT, HEADER, frame
from meshrt.multicore.serialization import decode, encode
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.system.gc_tuning import set_collector
from meshrt.system.recursion_limit import allow_recursion

# Seconds that it may take to write down what calls give. To read it takes as long, over there.
_PATIENCE: Final = 0.1


class NeedsScheduler(BaseException):
    """A function does what can only be done in its own process."""


class _NoDispatcher:
    """In place of the dispatcher: who waits here waits for ever."""

    def switch(self, _why: object) -> NoReturn:
        raise NeedsScheduler


def _read(connection: socket.socket) -> Any:
    """The next message; the worker ends if there is none."""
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
    """The first process: `descriptor` is its socket, and its standard input what it lives by."""
    # Ctrl-C is for the program, which ends this process.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    # The kernel forgets the processes that come of this one.
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    exit_with_parent(0)
    connection = socket.socket(fileno=descriptor)
    set_collector()
    allow_recursion(depth)
    _load(*_read(connection))
    # What is there now is shared by all, as long as nothing writes to it.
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
    """A worker: answer requests for ever."""
    exit_with_parent(life)
    connection = socket.socket(fileno=descriptor)
    functions: OrderedDict[int, Callable[..., Any]] = OrderedDict()
    while True:
        key, function, calls = _read(connection)
        connection.sendall(frame(answer(functions, key, function, calls)))


def exit_with_parent(life: int) -> None:
    """End at once when the other end of the socket `life` is closed."""
    # Outside of Linux the kernel ends nobody for it; then Python does, between two steps of its
    # code.
    ends = sys.platform == "linux"
    signal.signal(signal.SIGIO, signal.SIG_DFL if ends else lambda *_: os._exit(0))
    fcntl.fcntl(life, fcntl.F_SETOWN, os.getpid())
    flags = fcntl.fcntl(life, fcntl.F_GETFL)
    fcntl.fcntl(life, fcntl.F_SETFL, flags | os.O_ASYNC | os.O_NONBLOCK)
    try:
        ended = os.read(life, 1) == b""
    except BlockingIOError:
        ended = False
    if ended:
        os._exit(0)


def _load(arguments: list[str], codes: dict[str, Any], lets: list[tuple[str, str, bytes]]) -> None:
    """Become a process of the program."""
    sys.argv = arguments
    install(codes)
    for module in codes:
        __import__(module)
    for module, name, value in lets:
        names = sys.modules[module].__dict__
        if name not in names:
            names[name] = decode(value)


def answer(
    functions: OrderedDict[int, Callable[..., Any]], key: int, function: bytes | None, calls: bytes
) -> tuple[float, bytes | None]:
    """What is replied to a request; `functions` are those sent before."""
    try:
        if function is not None:
            functions[key] = decode(function)
            if len(functions) > FUNCTIONS_KEPT:
                functions.popitem(last=False)
        arguments = decode(calls)
        called = functions[key]
        start = thread_time()
        outcomes = [_outcome(called, given) for given in arguments]
        seconds = thread_time() - start
        return seconds, encode(outcomes, _PATIENCE)
    except (NeedsScheduler, Exception):
        # Not by the function itself: it, what it needs or what it gives is of no use here.
        return 0.0, None


def _outcome(function: Callable[..., Any], arguments: tuple[Any, ...]) -> tuple[Any, ...]:
    """`(value,)`, or what `crash_report.WorkerPanic` takes."""
    # A process of its own, as a job has: `Random.seed`, say, holds for it alone.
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
        # A top-level `let` that could not be sent.
        raise NeedsScheduler from None
    except Exception as failure:
        return export_panic(failure)
    finally:
        me.exit_reason = NORMAL
        me.close()


def _run(steps: Any) -> Any:
    """What a generator returns that never yields."""
    try:
        steps.send(None)
    except StopIteration as end:
        return end.value
    raise NeedsScheduler


scheduler.main_greenlet = _NoDispatcher()
