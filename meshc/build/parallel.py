"""Parallel compilation: runs the work for some modules in forks of the compiler.

The work for a module is a coroutine of `meshc.optimize.linking`. The coroutines are divided among
this OS process and its forks, which inherit everything that the build has computed so far. In each
round, a fork sends the requests and the results of its share, and waits for the replies.

Parallelism never affects the outcome. The solver gets the requests in the order of a serial build.
After any failure, such as an error in the program or a killed fork, the work is repeated serially.

Parsing and lowering run in parallel, and each OS process gets an equal share of the source code.
Type checking is serial, because a module's check can read any module before it. The build does not
fork if its OS process has other threads.
"""

import os
import pickle
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from importlib import import_module
from typing import Any
lazy import signal
lazy import socket
lazy import threading

from meshc.optimize.linking import Linking, Memo, advance, answer, run_together
lazy from meshrt.system.cores import usable_cores

MIN_SHARE_BYTES = 20_000
"""The least amount of source code that justifies an OS process."""

MAX_PROCESSES = 8
"""CPU cores that compile the modules of one project. `MESH_CORES` can lower the number.

Limit (tools, cores): The compiler leaves the other cores unused.

Beyond this number, the serial type check dominates and more forks only use memory.
"""

TIMEOUT_SECONDS = 120.0
"""The longest wait for a fork, after this OS process has finished its own share of a round."""

_PACKAGES = "meshc.", "meshrt."

type Start[T] = Callable[[str], Linking[T]]
"""A function that returns a new coroutine for a name."""


def run_in_parallel[T](
    start: Start[T], sizes: Mapping[str, int], memo: Memo | None = None
) -> dict[str, T]:
    """Return the result of `run_together` for the coroutines of the names in `sizes`.

    Args:
        start: Returns the coroutine for a name. It may be called twice. The result must support
            `pickle`, and any other effect of the coroutine may be lost.
        sizes: The bytes of source code that each coroutine processes. Those with 0 are never moved
            to a fork.
        memo: The solvers' results from an earlier build.
    """
    own, *others = _shares(sizes)
    if others:
        with suppress(Exception), ExitStack() as stack:
            forks = [stack.enter_context(_fork(start, share)) for share in others]
            return _coordinate({name: start(name) for name in own}, forks, sizes, memo)
    return run_together({name: start(name) for name in sizes}, memo)


def map_in_parallel[T](function: Callable[[str], T], sizes: Mapping[str, int]) -> dict[str, T]:
    """Return the result of `function` for each name, with the rules of `run_in_parallel`."""

    def start(name: str) -> Linking[T]:
        yield from ()
        return function(name)

    return run_in_parallel(start, sizes)


def _shares(sizes: Mapping[str, int]) -> list[list[str]]:
    """Divide the names evenly. The first share is that of this OS process."""
    movable = sorted((name for name in sizes if sizes[name]), key=lambda name: -sizes[name])
    # No division is faster than the largest module.
    count = 1 + sum(sizes[name] for name in movable[1:]) // MIN_SHARE_BYTES
    if count == 1 or not _can_fork():
        return [[*sizes]]
    shares: list[list[str]] = [
        [] for _ in range(min(count, len(movable), usable_cores(), MAX_PROCESSES))
    ]
    loads = [0] * len(shares)
    for name in movable:
        lightest = loads.index(min(loads))
        shares[lightest].append(name)
        loads[lightest] += sizes[name]
    shares[0] += (name for name in sizes if not sizes[name])
    return shares


def _can_fork() -> bool:
    """Return whether the platform can fork, and no other thread can hold a lock."""
    if not hasattr(os, "fork"):
        return False
    try:
        # This includes the threads of native libraries.
        return len(os.listdir("/proc/self/task")) == 1
    except OSError:
        return threading.active_count() == 1


class _Channel:
    """One end of the connection between the build and a fork."""

    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection

    def send(self, message: object) -> None:
        self._connection.sendall(pickle.dumps(message))

    def receive(self) -> Any:
        # The ends take turns, so the buffer never holds a part of the next message.
        with self._connection.makefile("rb") as stream:
            return pickle.load(stream)


def _coordinate[T](
    coroutines: dict[str, Linking[T]],
    forks: list[_Channel],
    order: Iterable[str],
    memo: Memo | None,
) -> dict[str, T]:
    results: dict[str, T] = {}
    replies: dict[str, Any] = dict.fromkeys(coroutines)
    while True:
        requests, finished = advance(coroutines, replies)
        own = [*requests]
        waiting: dict[_Channel, list[str]] = {}
        for fork in forks:
            more_requests, more_finished, imported = fork.receive()
            requests |= more_requests
            finished |= more_finished
            if more_requests:
                waiting[fork] = [*more_requests]
            # A cache entry lists the compiler's files that this OS process has loaded.
            for module in imported:
                import_module(module)
        results |= finished
        if not requests:
            return {name: results[name] for name in order}
        answers = answer({name: requests[name] for name in order if name in requests}, memo)
        for fork, names in waiting.items():
            fork.send({name: answers[name] for name in names})
        forks, replies = [*waiting], {name: answers[name] for name in own}


@contextmanager
def _fork[T](start: Start[T], names: list[str]) -> Iterator[_Channel]:
    """Start a fork that runs the coroutines of `names`. Kill and reap it at the end."""
    with ExitStack() as stack:
        ours, theirs = map(stack.enter_context, socket.socketpair())
        # Only this OS process handles Ctrl-C, and only once it is able to kill the fork.
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
        try:
            if not (pid := os.fork()):
                try:
                    # The fork's next message fails if the build has been killed.
                    ours.close()
                    _serve(_Channel(theirs), {name: start(name) for name in names})
                finally:
                    os._exit(0)
            stack.callback(_kill, pid)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        theirs.close()
        ours.settimeout(TIMEOUT_SECONDS)
        yield _Channel(ours)


def _serve[T](build: _Channel, coroutines: dict[str, Linking[T]]) -> None:
    inherited = set(sys.modules)
    replies: dict[str, Any] = dict.fromkeys(coroutines)
    while replies:
        requests, finished = advance(coroutines, replies)
        new = (name for name in sys.modules if name not in inherited)
        build.send((requests, finished, [name for name in new if name.startswith(_PACKAGES)]))
        replies = build.receive() if requests else {}


def _kill(pid: int) -> None:
    # A host that ignores SIGCHLD has no zombies to reap.
    with suppress(ProcessLookupError, ChildProcessError):
        if not os.waitpid(pid, os.WNOHANG)[0]:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
