"""Guards that fail the run when the program does something that is not simulated.

An audit hook (PEP 578) covers the runtime and Python code alike. Functions that raise no audit
event, such as those of libpq, are replaced instead.
"""

from __future__ import annotations

import _thread
import select
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable
from types import FrameType
from typing import Any, Final, NoReturn

from meshrt.sim import patches
from meshrt.sim.kernel import mesh_position, sim
from meshrt.sim.results import Position

AUDITED: Final[dict[str, Callable[..., object]]] = {}
"""The handlers of audit events. Each receives the event's arguments while a machine is running."""

CALLER: Final[list[Position | None]] = [None]
"""The position of the process on whose behalf the runtime is working outside that process."""

_ADVICE: Final = "Pass this operation to the code as a function, so that the test can replace it"

_SOCKET: Final = "a socket"
_PROGRAM: Final = "starting another program"
_SIGNAL: Final = "a signal"

_EVENTS: Final = {
    _SOCKET: "socket.connect socket.sendto socket.sendmsg",
    "DNS": "socket.getaddrinfo socket.gethostbyname socket.gethostbyaddr socket.getnameinfo",
    _PROGRAM: "subprocess.Popen os.system os.exec os.fork os.forkpty os.posix_spawn",
    _SIGNAL: "os.kill os.killpg signal.pthread_kill",
    "the system log": "syslog.syslog",
}

# For each private module, the functions that are rejected, and the name of each in the failure.
_FUNCTIONS: Final = {
    "meshrt.std.command": {"run_bytes": _PROGRAM, "run_bytes_now": _PROGRAM},
    "meshrt.std.http_client": dict.fromkeys(("_send", "_stream", "download"), "the HTTP client"),
    "meshrt.std.http_shortcuts": {"_fetch": "the HTTP client"},
    "meshrt.std.ws_client": {"connect_with": "the WebSocket client"},
    "meshrt.std.test_snapshots": {"_load": "`Test.assert_snapshot`"},
    "meshrt.sql.postgres.lazy_open": {"_open": "PostgreSQL"},
    "meshrt.entities.store.opening": {"PostgresStore": "PostgreSQL, which MESH_STORE selects"},
    "meshrt.python.asyncio": {"by_asyncio": "asyncio"},
    "meshrt.python.embedding": {"reject_scheduler_thread": "a Python thread that waits for Mesh"},
}

# libpq connects without an audit event. Python's drivers reach it through these functions.
_DRIVERS: Final = {"psycopg.waiting": "wait_conn", "psycopg2": "_connect"}


def reject(subject: str, advice: str = _ADVICE) -> NoReturn:
    """Fail the run, because `subject` is not simulated. The program cannot catch the failure."""
    position = mesh_position(sys._getframe()) or CALLER[0] or _position_of_main()
    sim.fail("not simulated", f"not simulated: {subject}. {advice}", position=position)


def _position_of_main() -> Position | None:
    from meshrt.observe.process_info import position
    from meshrt.process import scheduler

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
        return outside(*arguments, **options)

    return call


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in AUDITED and sim.current is not None:
        AUDITED[event](*arguments)


def _on_new_socket(*_arguments: object) -> None:
    # An asyncio loop reveals itself only by the socket pair that wakes it up.
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if frame.f_globals.get("__name__", "").startswith("asyncio."):
            reject("asyncio")
        frame = frame.f_back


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
    AUDITED.update(
        {"socket.__new__": _on_new_socket, "socket.bind": _on_bind, "import": _on_import}
    )
    sys.addaudithook(_audit)
    for owner, name, subject in (
        (time, "sleep", "Python's `time.sleep`"),
        (threading.Thread, "start", "a thread"),
        (_thread, "start_new_thread", "a thread"),
        (threading.Condition, "wait", "waiting for a Python event, queue or condition"),
        (select, "select", "Python's `select.select`"),
        # A Python module may have opened a socket when it was imported, before the run.
        *((socket.socket, name, _SOCKET) for name in ("listen", "send", "sendall", "recv")),
        *((signal, name, _SIGNAL) for name in ("signal", "alarm", "setitimer", "raise_signal")),
    ):
        patches.replace(owner, name, _rejecting(subject, getattr(owner, name)))


@patches.on_start
def _reject_loaded_drivers(_incarnation: object) -> None:
    for module, name in _DRIVERS.items():
        if module in sys.modules:
            patches.replace(sys.modules[module], name, _rejecting("PostgreSQL"))


def _reject_functions(module: Any) -> None:
    for name, subject in _FUNCTIONS[module.__name__].items():
        patches.replace(module, name, _rejecting(subject))


for _module in _FUNCTIONS:
    patches.each_copy(_module)(_reject_functions)
