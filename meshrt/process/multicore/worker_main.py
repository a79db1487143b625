"""The main loop of a worker for pure jobs, which serves its requests sequentially.

It runs no scheduler, because portable functions never wait.
"""

import os
import socket
from collections import OrderedDict
from collections.abc import Callable
from time import thread_time
from types import GeneratorType
from typing import Any, Final, NoReturn

from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.unwinding import throw
from meshrt.process.multicore.fork_server_main import NeedsScheduler
from meshrt.process.multicore.protocol import FUNCTION_CACHE_SIZE, frame, read_message
from meshrt.process.multicore.serialization import decode, encode
from meshrt.system.crash.report import export_panic

_ENCODE_TIMEOUT: Final = 0.1
"""The CPU time to serialize the results of CPU-bound jobs on another core.

Limit (processes, seconds): The jobs run again in the main OS process.

The parent needs as long to decode them.
"""


class _NoDispatcher:
    """A stub for the dispatcher. It raises, because a process that parked here would never
    resume.
    """

    def switch(self, _reason: object) -> NoReturn:
        raise NeedsScheduler


def prepare() -> None:
    """Prepare the fork server, before it loads the program."""
    scheduler.main_greenlet = _NoDispatcher()
    # The program has already shown what its Python modules print when they are imported.
    with open(os.devnull, "w") as null:
        os.dup2(null.fileno(), 1)


def work(connection: socket.socket) -> NoReturn:
    """Serve requests until the worker is killed."""
    functions: OrderedDict[int, Callable[..., Any]] = OrderedDict()
    while True:
        key, function, calls = read_message(connection)
        connection.sendall(frame(handle_request(functions, key, function, calls)))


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
    except NeedsScheduler, Exception:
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
        # Clean-up code may yield again.
        while True:
            throw(steps, NeedsScheduler())
    except StopIteration as end:
        return end.value
