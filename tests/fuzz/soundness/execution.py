"""Execution of compiled programs in a forked OS process, in virtual time and with limits."""

import gc
import marshal
import os
import resource
import select
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cache, partial
from importlib import import_module
from pathlib import Path
from typing import NamedTuple

import trio
from trio.testing import MockClock

from meshc.build.program import ENTRY_MODULE, Program
from meshrt.program.startup import finish, start
from meshrt.system.loading import loader
from tests.support import forking
from tests.support.cpu_time import scaled

_MAX_OUTPUT_BYTES = 1 << 20
_MAX_MEMORY_BYTES = 2 << 30

# The real time after which a run is killed. Only a run that blocks in the OS reaches it.
_MAX_IDLE_SECONDS = 60

_TRIO_RUN = trio.run
_SEPARATOR = "\0end of run\0"

_PRELOADED = (
    *(
        "meshrt.process.lifecycle",
        "tests.checked_build.assertions",
        "meshrt.process.observe.crash_context",
    ),
    *("meshrt.process.behaviours.service_receive", "meshrt.process.behaviours.service_init"),
    *("meshrt.process.behaviours.supervisor", "meshrt.values.generic_operators"),
)

_server: forking.Popen | None = None


class Run(NamedTuple):
    """The result of a run. `status` is negative if a signal stopped it, as at a limit."""

    status: int
    output: str
    errors: str


def execute(programs: Sequence[Program], cpu_seconds: Sequence[float]) -> list[Run]:
    """Run builds of one program in order, each with a CPU time limit for the reference machine.

    They share one OS process, because a fork costs more than a typical run. If a run stops that
    process, it is the last one in the result. A caller with threads must use `fork_server`.
    """
    if _server is None:
        return _execute_in_fork(programs, cpu_seconds)
    assert _server.stdin is not None and _server.stdout is not None
    builds = [(program.codes, program.uses_processes) for program in programs]
    marshal.dump((builds, [*cpu_seconds]), _server.stdin)
    _server.stdin.flush()
    return [Run(*fields) for fields in marshal.load(_server.stdout)]


@contextmanager
def fork_server() -> Iterator[None]:
    """Make `execute` fork a single-threaded server instead of this process, during the block.

    A test worker has threads, so its fork could inherit a lock that is never released.
    """
    global _server
    command = [sys.executable, "-c", f"from {__name__} import _serve; _serve()"]
    with forking.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=forking.ROOT, finalize=False
    ) as _server:
        try:
            yield
        finally:
            _server = None


def _serve() -> None:
    """Answer the requests of `execute` until standard input is closed."""
    with open(os.dup(0), "rb") as requests, open(os.devnull, "rb") as nothing:
        # A program that reads its input must not consume requests.
        os.dup2(nothing.fileno(), 0)
        while requests.peek(1):
            builds, cpu_seconds = marshal.load(requests)
            programs = [Program(*build, warnings=("", "")) for build in builds]
            runs = _execute_in_fork(programs, cpu_seconds)
            marshal.dump([*map(tuple, runs)], sys.stdout.buffer)
            sys.stdout.flush()
    sys.exit(0)


def _execute_in_fork(programs: Sequence[Program], cpu_seconds: Sequence[float]) -> list[Run]:
    clock_users, limits = _clock_users(), [*map(scaled, cpu_seconds)]
    sys.stdout.flush()
    sys.stderr.flush()
    with tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as errors:
        # The child holds the pipe open until it exits.
        exited, alive = os.pipe()
        pid = os.fork()
        if pid == 0:
            try:
                os.dup2(output.fileno(), 1)
                os.dup2(errors.fileno(), 2)
                _isolate()
                for program, limit in zip(programs, limits, strict=False):
                    status = _run(program, limit, clock_users)
                    os.write(1, f"{_SEPARATOR}{status}{_SEPARATOR}".encode())
                    os.write(2, _SEPARATOR.encode())
            finally:
                os._exit(1)
        os.close(alive)
        try:
            select.select([exited], [], [], _MAX_IDLE_SECONDS)
        finally:
            os.close(exited)
            # A child that is exiting keeps its exit status.
            os.kill(pid, signal.SIGKILL)
        status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        output.seek(0)
        errors.seek(0)
        printed, reports = (
            file.read().decode(errors="replace").split(_SEPARATOR) for file in (output, errors)
        )
    statuses = [*map(int, printed[1::2]), status]
    return [*map(Run, statuses, printed[::2], reports, strict=False)][: len(programs)]


@cache
def _clock_users() -> list[dict[str, object]]:
    """Load the runtime, and return the globals of its modules that have imported the clock."""
    for name in _PRELOADED:
        import_module(name)
    # Trio imports some of its modules in its first run.
    trio.run(trio.sleep, 0, clock=MockClock(autojump_threshold=0))
    modules = [module for name, module in sys.modules.items() if name.startswith("meshrt.")]
    return [vars(module) for module in modules if vars(module).get("monotonic") is time.monotonic]


def _isolate() -> None:
    sys.stdout = open(1, "w", encoding="utf-8", closefd=False)  # noqa: SIM115
    sys.stderr = open(2, "w", encoding="utf-8", closefd=False)  # noqa: SIM115
    os.environ.update(MESH_CRASH="short", MESH_LOG="error")
    resource.setrlimit(resource.RLIMIT_FSIZE, (_MAX_OUTPUT_BYTES, _MAX_OUTPUT_BYTES))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    if sys.platform == "linux":
        # The inherited address space depends on the libraries that the parent has loaded.
        inherited = int(Path("/proc/self/statm").read_text().split()[0]) * resource.getpagesize()
        resource.setrlimit(resource.RLIMIT_AS, (inherited + _MAX_MEMORY_BYTES,) * 2)
    # A collection would copy the parent's heap, which can take longer than the run may.
    gc.freeze()
    for number in (signal.SIGPROF, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    # Preemption depends on real time, so it would make the order of processes unrepeatable.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])


def _run(program: Program, cpu_seconds: float, clock_users: list[dict[str, object]]) -> int:
    signal.setitimer(signal.ITIMER_PROF, cpu_seconds)
    clock = MockClock(autojump_threshold=0)
    time.monotonic = clock.current_time
    for names in clock_users:
        names["monotonic"] = clock.current_time
    trio.run = partial(_TRIO_RUN, clock=clock)
    loader.install(program.codes)
    status = start(ENTRY_MODULE, uses_processes=program.uses_processes, admin=False)
    return finish(status)
