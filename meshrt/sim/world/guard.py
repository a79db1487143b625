"""Guards that fail the run when the program does something that is not simulated.

An audit hook (PEP 578) covers the runtime and Python code alike. Functions that raise no audit
event, such as those of libpq, are replaced instead. `seccomp` covers other C code.

The simulator imports the program's Python modules before it forks. If their top-level code does
something that is not simulated, the import continues, and every run inherits the failure. A read of
`/dev/urandom` also records a failure and continues. The seed therefore runs twice, and the report
can show where the traces differ.
"""

import _thread
import os
import resource
import select
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable
from functools import partial
from traceback import walk_stack
from typing import Any, Final, NoReturn

from meshrt.sim import patches
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.kernel import Incarnation, mesh_position, sim
from meshrt.sim.results import TEST, Failure, Position

AUDITED: Final[dict[str, Callable[..., object]]] = {}
"""The handlers of audit events. Each receives the event's arguments while a machine is running."""

AT_IMPORT: Final[dict[str, Callable[..., object]]] = {}
"""The handlers that replace those of `AUDITED` while the program imports its Python modules."""

CALLER: Final[list[Position | None]] = [None]
"""The position of the process on whose behalf the runtime is working outside that process."""

_ADVICE: Final = "Pass this operation to the code as a function, so that the test can replace it"

_SOCKET: Final = "a socket"
_PROGRAM: Final = "starting another program"
_SIGNAL: Final = "a signal"
_THREAD: Final = "a thread"

_EVENTS: Final = {
    _SOCKET: "socket.connect socket.sendto socket.sendmsg",
    "DNS": "socket.getaddrinfo socket.gethostbyname socket.gethostbyaddr socket.getnameinfo",
    _PROGRAM: "subprocess.Popen os.system os.exec os.fork os.forkpty os.posix_spawn",
    _SIGNAL: "os.kill os.killpg signal.pthread_kill",
    "the system log": "syslog.syslog",
}

# `threading` keeps private aliases of these functions of `_thread`. They vary with the version.
_THREAD_STARTERS: Final = ("start_new", "start_new_thread", "start_joinable_thread")

# For each private module, the functions that are rejected, and the name of each in the failure.
_FUNCTIONS: Final = {
    "meshrt.std.command": {"run_bytes": _PROGRAM, "run_bytes_now": _PROGRAM},
    "meshrt.std.test_snapshots": {"_load": "`Test.assert_snapshot`"},
    "meshrt.sql.postgres.lazy_open": {"_open": "PostgreSQL"},
    "meshrt.durable.store.opening": {
        "PostgresStore": "PostgreSQL, which MESH_STORE selects",
        "DistributedStore": "distributed SQL, which MESH_STORE selects",
    },
    "meshrt.python.calls.asyncio": {"by_asyncio": "asyncio"},
    "meshrt.python.calls.awaitables": {"_open_portal": "asyncio"},
    "meshrt.python.hosting.embedding": {"check_can_wait": "a Python thread that waits for Mesh"},
}

# libpq connects without an audit event. Python's drivers reach it through these functions.
_DRIVERS: Final = {"psycopg.waiting": "wait_conn", "psycopg2": "_connect"}


def reject(subject: str, advice: str = _ADVICE) -> NoReturn:
    """Fail the run, because `subject` is not simulated. The program cannot catch the failure."""
    position = mesh_position(sys._getframe()) or CALLER[0] or _position_of_main()
    sim.fail("not simulated", f"not simulated: {subject}. {advice}", position=position)


def reject_later(subject: str, advice: str = _ADVICE) -> None:
    """Let the run continue, but have it fail at its end because `subject` is not simulated."""
    message, position = f"not simulated: {subject}. {advice}", mesh_position(sys._getframe())
    sim.failure = sim.failure or Failure("not simulated", subject, message, position, sim.now)


def top_level_code() -> tuple[str, bool]:
    """Return `FILE:LINE` of the innermost Python import, or "", and whether it is in a library.

    Libraries inspect the computer when they are imported. They may run programs and use any file.
    """
    for frame, line in walk_stack(sys._getframe()):
        file, module = frame.f_code.co_filename, frame.f_globals.get("__name__", "")
        if module == "ctypes.util" or (frame.f_code.co_name == "<module>" and file.endswith(".py")):
            is_installed = "/site-packages/" in file or "/dist-packages/" in file
            is_standard = module.partition(".")[0] in {"meshrt", *sys.stdlib_module_names}
            return f"{file}:{line}", is_installed or is_standard
    return "", False


def reject_import(subject: str, *_arguments: object) -> None:
    """Fail every run if the top-level code of a Python module is using `subject`."""
    place, is_library = top_level_code()
    if place and (not is_library or subject in (_SOCKET, _THREAD)):
        advice = "Move it into a function that the test can replace"
        reject_later(f"{subject} in the top-level code at {place}", advice)


@patches.on_start
def _stop_after_rejected_import(incarnation: Incarnation) -> None:
    if incarnation.name == TEST and sim.failure is not None:
        sim.finish()


def _position_of_main() -> Position | None:
    from meshrt.process.api import scheduler
    from meshrt.process.observe.process_info import position

    main: Any = scheduler.main
    _, file, line = position(main) if main else ("", "", 0)
    return (file, line) if line else None


def _rejecting(subject: str, outside: Callable[..., Any] | None = None) -> Callable[..., Any]:
    """Return a function that rejects `subject`, or calls `outside` if no machine is running."""

    def call(*arguments: Any, **options: Any) -> Any:
        # The main thread is the watchdog. Trio calls `signal` to test whether it is in that thread.
        is_exempt = threading.get_ident() == threading.main_thread().ident or (
            sys._getframe(1).f_globals.get("__name__", "").startswith(("trio.", "meshrt.sim."))
        )
        if outside is None or not (sim.current is None or is_exempt):
            reject(subject)
        if IMPORTER.depth:
            reject_import(subject)
        return outside(*arguments, **options)

    return call


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in AUDITED and sim.current is not None:
        AUDITED[event](*arguments)
    elif IMPORTER.depth and event in AT_IMPORT:
        AT_IMPORT[event](*arguments)


def _on_new_socket(*_arguments: object) -> None:
    # An asyncio loop reveals itself only by the socket pair that wakes it up.
    for frame, _ in walk_stack(sys._getframe()):
        if frame.f_globals.get("__name__", "").startswith("asyncio."):
            reject("asyncio")


def _on_bind(_socket: object, address: Any) -> None:
    # Libraries such as urllib3 bind port 0 during their import, to detect IPv6.
    if not isinstance(address, tuple) or address[1]:
        reject(_SOCKET)


def _on_import(module: str, *_arguments: object) -> None:
    if module in ("psycopg", "psycopg2"):
        reject("PostgreSQL")


@patches.once
def _install() -> None:
    for subject, events in _EVENTS.items():
        AUDITED.update(dict.fromkeys(events.split(), _rejecting(subject)))
        AT_IMPORT.update(dict.fromkeys(events.split(), partial(reject_import, subject)))
    AT_IMPORT["socket.bind"] = partial(reject_import, "binding a socket")
    AUDITED.update(
        {"socket.__new__": _on_new_socket, "socket.bind": _on_bind, "import": _on_import}
    )
    sys.addaudithook(_audit)
    for owner, name, subject in (
        (time, "sleep", "Python's `time.sleep`"),
        (threading.Thread, "start", _THREAD),
        *(
            (module, name, _THREAD)
            for module in (_thread, threading)
            for name in dir(module)
            if name.lstrip("_") in _THREAD_STARTERS
        ),
        (threading.Condition, "wait", "waiting for a Python event, queue or condition"),
        (select, "select", "Python's `select.select`"),
        *((os, name, "a FIFO or a device") for name in ("mkfifo", "mknod")),
        (os, "getloadavg", "the load average"),
        (resource, "getrusage", "Python's `resource.getrusage`"),
        # These methods raise no audit event.
        *((socket.socket, name, _SOCKET) for name in ("listen", "send", "sendall", "recv")),
        *((signal, name, _SIGNAL) for name in ("signal", "alarm", "setitimer", "raise_signal")),
    ):
        patches.replace(owner, name, _rejecting(subject, getattr(owner, name)))


@patches.on_start
def _reject_loaded_drivers(_incarnation: object) -> None:
    for module, name in _DRIVERS.items():
        if module in sys.modules:
            patches.replace(sys.modules[module], name, _rejecting("PostgreSQL"))


@patches.each_copy(*_FUNCTIONS)
def _reject_functions(module: Any) -> None:
    for name, subject in _FUNCTIONS[module.__name__].items():
        patches.replace(module, name, _rejecting(subject))
