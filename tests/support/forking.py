"""Fork server for `meshc` commands: drop-in replacements for `subprocess.Popen` and `run`.

Importing the compiler and Trio takes about half a second, which is most of the time of a short
program. The server imports them once and forks for each command. The command still gets its own OS
process, working directory, environment, standard streams and exit status.

Only `python -m meshc ...` and `python -c SCRIPT ...` are forked. Any other command, and any option
or environment variable that a fork cannot reproduce, starts a new process as `subprocess` does. Set
`MESH_TEST_FORK=0` to start a new process for every command. Tests of start-up and of lazy imports
must use `subprocess`, and so must a script that patches a module before another one imports it.
A forked command never warns of a slow `:here` call. Without `--all`, it also skips Python's last
collection of cycles, so mark a test of that `slow`.
"""

import atexit
import functools
import gc
import json
import math
import os
import runpy
import select
import signal
import socket
import struct
import subprocess
import sys
import weakref
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from importlib import import_module
from itertools import repeat
from pathlib import Path
from typing import Any

from tests.support.log_lines import without_heads

ROOT = Path(__file__).parents[2]
MESHC = [sys.executable, "-m", "meshc"]

NO_CACHE = {"XDG_CACHE_HOME": os.devnull}
"""The environment for a program that runs once. Caching it would take an eighth of a short run."""

_FORKABLE_OPTIONS = {
    *("stdin", "stdout", "stderr", "cwd", "env", "start_new_session"),
    *("text", "encoding", "errors", "bufsize"),
}
_PRELOADED = (
    *(
        "meshc.cli.arguments",
        "meshc.cli.commands.run",
        "meshc.cli.compile",
        "meshc.reporting.reporter",
    ),
    *("meshrt.program.startup", "meshrt.process.lifecycle", "meshrt.cluster.wire.self_signed"),
    *("meshrt.cluster.wire.dialling", "meshrt.cluster.state.cluster", "glob", "resource"),
    *("meshc.cli.options.run", "meshc.cli.options.test", "meshc.cli.commands.test"),
    *("meshc.manifest.schema", "meshc.manifest.toml_spans", "tests.checked_build.assertions"),
    *("meshrt.durable.store.tables", "meshrt.durable.entities.rules.turn"),
    *("packaging.requirements", "importlib.metadata", "sqlite3", "urllib.request"),
    *("meshrt.durable.entities.rules.inbox", "meshrt.durable.entities.rules.activation"),
    *("meshrt.durable.workflows.rules.record", "meshrt.durable.workflows.rules.lifecycle"),
    *("meshrt.durable.store.opening", "meshrt.durable.entities.schemas.check"),
    *("meshrt.cluster.clients.client.requests", "meshrt.web.http.request_parser"),
    *("cryptography.hazmat.backends.openssl.backend", "re2", "difflib", "encodings.idna", "shlex"),
)
_KEPT_MODULES: list[str] = []
"""The names of the modules that this fork does not destroy when it exits."""

_INT = struct.Struct("i")


def _interpreter_settings(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the environment variables that Python or a preloaded module reads only at start-up."""
    prefixes = ("PYTHON", "LANG", "LC_", "TZ", "COVERAGE_", "OTEL_")
    return {name: value for name, value in environment.items() if name.startswith(prefixes)}


_SERVER_ENVIRONMENT = dict(os.environ)

EXITS_QUICKLY = False
"""Whether forks skip most of Python's finalization. conftest.py sets it for the default tier."""

SERVER_PIDS: list[int] = []
"""The pid of the server once it runs. Its CPU time includes that of the finished commands."""


class Popen(subprocess.Popen[Any]):
    """A `subprocess.Popen` that forks its command from the server where it can.

    The forked process is not a child of this one, so its exit status arrives over a socket. With
    `finalize=False` it exits without destroying its modules, which saves a third of a short run.
    With `late_preemption=True` it uses `tests.support.late_preemption`.

    In the default tier, an exit neither destroys the server's modules nor collects cycles. Both
    would copy the server's whole heap, which takes several times as long as a short program.
    """

    _status_socket: socket.socket | None = None

    def __init__(
        self, command: Any, *, finalize: bool = True, late_preemption: bool = False, **options: Any
    ) -> None:
        environment = os.environ if options.get("env") is None else options["env"]
        self._request = None
        if (
            (list(command[:3]) == MESHC or list(command[:2]) == [sys.executable, "-c"])
            and options.keys() <= _FORKABLE_OPTIONS
            and _interpreter_settings(environment) == _interpreter_settings(_SERVER_ENVIRONMENT)
            and os.environ.get("MESH_TEST_FORK") != "0"
        ):
            self._request = {
                "script": command[2] if command[1] == "-c" else None,
                "arguments": [os.fsdecode(argument) for argument in command[3:]],
                "directory": os.path.abspath(options.get("cwd") or "."),
                "environment": dict(environment),
                "new_session": options.get("start_new_session", False),
                "finalize": finalize,
                "exits_quickly": EXITS_QUICKLY,
                "late_preemption": late_preemption,
            }
        super().__init__(command, **options)

    def _execute_child(self, *arguments: Any) -> None:
        # `subprocess` calls this hook after it has created the pipes. Arguments 10 to 15 are their
        # ends, in all versions since Python 3.3.
        if self._request is None:
            super()._execute_child(*arguments)  # type: ignore[misc]
            return
        pipes = arguments[10:16]
        child_ends = pipes[0], pipes[3], pipes[5]
        streams = [number if end == -1 else end for number, end in enumerate(child_ends)]
        ours, theirs = socket.socketpair()
        # With `__del__`, the collector could finalize the socket first, which would then warn.
        weakref.finalize(self, ours.close)
        with theirs:
            socket.send_fds(_server(), [b"\0"], [theirs.fileno(), *streams])
        ours.sendall(json.dumps(self._request).encode() + b"\n")
        (self.pid,) = _INT.unpack(ours.recv(_INT.size))
        self._status_socket = ours
        self._close_pipe_fds(*pipes)  # type: ignore[attr-defined]

    def poll(self) -> int | None:
        if self._status_socket is None:
            return super().poll()
        return self._read_status(0)

    def wait(self, timeout: float | None = None) -> int:
        if self._status_socket is None:
            return super().wait(timeout)
        status = self._read_status(timeout)
        if status is None:
            raise subprocess.TimeoutExpired(self.args, timeout or 0)
        return status

    def _read_status(self, timeout: float | None) -> int | None:
        """Return the exit status, or None if the process still runs after `timeout` seconds."""
        channel = self._status_socket
        assert channel is not None
        if self.returncode is None:
            poller = select.poll()
            poller.register(channel, select.POLLIN)
            if poller.poll(None if timeout is None else max(timeout, 0) * 1000):
                # Peek, because several threads may wait for one process.
                (self.returncode,) = _INT.unpack(channel.recv(_INT.size, socket.MSG_PEEK))
        return self.returncode


def run(
    command: Any,
    *,
    input: str | bytes | None = None,
    capture_output: bool = False,
    timeout: float | None = None,
    check: bool = False,
    **options: Any,
) -> subprocess.CompletedProcess[Any]:
    """Run a command like `subprocess.run`, through the fork server where possible.

    Standard error that is captured as text has passed through `log_lines.without_heads`.
    """
    if input is not None:
        options["stdin"] = subprocess.PIPE
    if capture_output:
        options["stdout"] = options["stderr"] = subprocess.PIPE
    with Popen(command, **options) as process:
        try:
            output, errors = process.communicate(input, timeout)
        except BaseException:
            process.kill()
            raise
    if isinstance(errors, str):
        errors = without_heads(errors)
    done = subprocess.CompletedProcess(command, process.wait(), output, errors)
    if check:
        done.check_returncode()
    return done


def meshc(
    arguments: list[str],
    directory: Path,
    environment: Mapping[str, str],
    input: str = "",
    *,
    late_preemption: bool = False,
    launcher: Sequence[str] = MESHC,
) -> subprocess.CompletedProcess[str]:
    """Run `meshc ARGUMENTS` in `directory` and capture its output as text."""
    return run(
        [*launcher, *arguments],
        cwd=directory,
        env=environment,
        input=input,
        capture_output=True,
        encoding="utf-8",
        # This only ends a hang. A search over many seeds takes minutes on a busy machine.
        timeout=500,
        finalize=False,
        late_preemption=late_preemption,
    )


def meshc_with(constants: Mapping[str, object]) -> list[str]:
    """Return a replacement for `MESHC` that first changes constants, such as timeouts.

    Each key is a qualified name, as in `meshrt.process.multicore.driver._IDLE`, and each value is a
    literal. The module must read the constant when it uses it, not when it is imported.
    """
    if not constants:
        return MESHC
    lines = ["import runpy"]
    for name, value in constants.items():
        # Reading the constant first makes the command fail if the constant has been renamed.
        lines += [f"import {name.rpartition('.')[0]}", name, f"{name} = {value!r}"]
    lines.append("runpy.run_module('meshc', run_name='__main__', alter_sys=True)")
    return [sys.executable, "-c", "\n".join(lines)]


@functools.cache
def _server() -> socket.socket:
    """Start the server and return the socket for requests. The server exits when it is closed."""
    ours, theirs = socket.socketpair()
    with theirs:
        process = subprocess.Popen(
            [sys.executable, "-m", "tests.support.forking"],
            cwd=ROOT,
            env=_SERVER_ENVIRONMENT,
            stdin=theirs,
            stdout=subprocess.DEVNULL,
        )
    SERVER_PIDS.append(process.pid)
    atexit.register(process.wait)
    atexit.register(ours.close)
    return ours


def _preload() -> None:
    """Import the compiler and the runtime, and fill the caches that a first compilation fills.

    These include the grammar and its variant for syntax errors, which no fork then builds again.
    """
    # Python destroys only the modules in `sys.modules`. This handler runs last, and it executes no
    # bytecode, so no daemon thread can run after it and miss a module.
    atexit.register(deque, map(sys.modules.pop, _KEPT_MODULES, repeat(None)), 0)
    for name in _PRELOADED:
        import_module(name)
    from meshc.build.pipeline import compile_program
    from meshc.discovery import discover
    from meshc.source import Source
    from meshc.syntax import parse
    from meshrt import std

    std.load()
    compile_program(discover(str(ROOT / "samples" / "arguments.mpl")))
    parse(Source("broken.mpl", "let = 1"))
    # A frozen cycle is never freed, so it keeps the modules alive.
    cycle: list[object] = [*sys.modules.values()]
    cycle.append(cycle)
    # Otherwise each garbage collection in a fork would copy all these pages.
    gc.collect()
    gc.freeze()


def _fork_on_request() -> list[int]:
    """Fork for each request, and report the exit status of each fork over its status socket.

    Only a fork returns. The result is its status socket and its three standard streams.
    """
    status_sockets: dict[int, int] = {}
    requests = socket.socket(fileno=os.dup(0))
    exits, wakeup = socket.socketpair()
    wakeup.setblocking(False)
    signal.set_wakeup_fd(wakeup.fileno())
    signal.signal(signal.SIGCHLD, lambda _number, _frame: None)
    with requests, exits, wakeup:
        while True:
            if exits in select.select([requests, exits], [], [])[0]:
                exits.recv(4096)
                _report_exits(status_sockets)
                continue
            _, descriptors, _, _ = socket.recv_fds(requests, 1, 4)
            if not descriptors:
                os._exit(0)
            child = os.fork()
            if not child:
                break
            status_sockets[child] = descriptors[0]
            for descriptor in descriptors[1:]:
                os.close(descriptor)
        signal.set_wakeup_fd(-1)
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    for descriptor in status_sockets.values():
        os.close(descriptor)
    return descriptors


def _report_exits(status_sockets: dict[int, int]) -> None:
    """Send the status of each fork that has exited, and remove its socket. The keys are pids."""
    for child, descriptor in list(status_sockets.items()):
        has_exited, status = os.waitpid(child, os.WNOHANG)
        if has_exited:
            # The test may have dropped its `Popen`.
            with suppress(ConnectionError):
                os.write(descriptor, _INT.pack(os.waitstatus_to_exitcode(status)))
            os.close(status_sockets.pop(child))


def _serve() -> dict[str, Any]:
    """Fork for each request. In the process that is to run the command, return the request."""
    from meshrt.process.scheduling import preemption, stall_detector
    from tests.support.late_preemption import late_tick_handler

    late_tick = late_tick_handler()
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    descriptors = _fork_on_request()
    with socket.socket(fileno=descriptors[0]) as channel:
        with channel.makefile("rb") as lines:
            request = json.loads(lines.readline())
        signal.signal(signal.SIGINT, signal.default_int_handler)
        if request["new_session"]:
            os.setsid()
        channel.sendall(_INT.pack(os.getpid()))
    _adopt_streams(descriptors[1:])
    os.chdir(request["directory"])
    os.environ.clear()
    os.environ.update(request["environment"])
    sys.path[0] = os.getcwd()
    sys.argv[1:] = request["arguments"]
    if request["exits_quickly"]:
        _KEPT_MODULES.extend(sys.modules.keys() - {"__main__", "builtins", "sys"})
        atexit.register(gc.freeze)
    if request["late_preemption"]:
        preemption._on_tick = late_tick
    # Any `:here` call would otherwise cause a warning if the OS suspends the program in it.
    stall_detector._STALL_THRESHOLD = math.inf
    return request


def _adopt_streams(descriptors: list[int]) -> None:
    """Install three descriptors as the standard streams, configured as at Python start-up."""
    for number, name in enumerate(("stdin", "stdout", "stderr")):
        os.dup2(descriptors[number], number)
        os.close(descriptors[number])
        old = getattr(sys, name)
        unbuffered = number > 0 and old.write_through
        binary = os.fdopen(number, "wb" if number else "rb", 0 if unbuffered else -1, closefd=False)
        stream = type(old)(
            binary,
            old.encoding,
            old.errors,
            newline="\n",
            line_buffering=not unbuffered and (number == 2 or os.isatty(number)),
            write_through=unbuffered,
        )
        setattr(sys, name, stream)
        setattr(sys, f"__{name}__", stream)


def _run(request: dict[str, Any]) -> None:
    """Run the requested script or `meshc`, and exit with its status."""
    try:
        if request["script"] is None:
            runpy.run_module("meshc", run_name="__main__", alter_sys=True)
        else:
            sys.argv[0] = "-c"
            code = compile(request["script"], "<string>", "exec", dont_inherit=True)
            exec(code, {"__name__": "__main__"})
    except SystemExit as status:
        if request["finalize"] or not isinstance(status.code, int):
            raise
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(status.code)


if __name__ == "__main__":
    _preload()
    _run(_serve())
